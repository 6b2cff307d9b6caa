from muster.models.rollout.managed_ladder import *  # noqa: F403
