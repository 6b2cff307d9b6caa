from muster.models.serving.respondent import *  # noqa: F403
