# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides which of several models answers, so that whoever needs the answer has one in time.

The same question can be put to a *ladder* of models: a large one, cheaper ones that answer worse,
and at the end no model but a safe answer that costs nothing. The governor goes down as soon as
the computer is too slow for the rung that it is on, or its answers cannot be trusted, and up again
when there has been quiet for a while and a trial went well. Models are run by others
(`muster.models.serving`); here are only times, verdicts and choices.

May import `core.types`.
"""
