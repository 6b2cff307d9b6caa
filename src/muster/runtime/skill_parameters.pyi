from muster.execution.skill_parameters import *  # noqa: F403
