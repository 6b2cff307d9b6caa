from muster.execution.skills import *  # noqa: F403
