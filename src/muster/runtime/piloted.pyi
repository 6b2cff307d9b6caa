from muster.execution.piloted import *  # noqa: F403
