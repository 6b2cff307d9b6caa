# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The cases that a referee does not judge. Every run counts how often each one applies."""

from __future__ import annotations

import enum


class Exemption(enum.Enum):
    """The value is the name in a summary, and ends with the unit of its count."""

    DISTURBED = 'I4, I10: a fault or an order was in force, so I15 and I16 applied (s)'
    BEHIND_SILENCE = 'I10: a robot stood before a crossing, or where one fell silent (waits)'
    BEHIND_PERSON = 'I10: a robot stood while a person was near it or on its route (robot s)'

    OVERLAP_AT_START = 'I9: bodies overlapped when they were put down (pairs)'
    TAKEN_AWAY = 'I9: a body passed the spot of one that had been taken away (passes)'
    UNGUIDED = 'I9: walls and outlines, for a body that was cut off or not commanded (steps)'
    UNREPORTED_FALL = 'I9: the length of a fallen body, before the team could know of it (falls)'
    UNDER_A_FALL = 'I9: a robot stood within the height of one that fell (robots)'
    BRUSHED_WALL = 'I9: a body of the usual size came up against something solid (steps)'
    CAREFUL_CREW = 'I9: the crew waited for a clear spot to put a robot down (s)'
    RESTARTED_AFTER_MOVE = 'I9: the crew started a silent robot that it had moved (robots)'

    ROBOT_DOWN = 'I15: the robot was down, cut off or held by an order (robot s)'
    ROBOT_WAITS = 'I15: the idle robot had a true cause to wait (robot s)'
    LOW_BATTERY = 'I15: the free robot had half its charge or less (task s)'
    NOT_FOR_ONE_ROBOT = 'I15: the task needed several robots (task s)'
    TASK_NOT_DUE = 'I15: the task was interrupted, not due, or behind a predecessor (task s)'
    STATION_AWAITED = 'I15: the task waited for a station, or for the outcome of a step (task s)'
    TASK_QUEUED = 'I15: a robot that was not free had the task (task s)'
    TOOL_TAKEN = 'I15: another robot had a tool that the task needed (task s)'
    BODY_ON_ROUTE = 'I15: a vehicle or a stalled robot was near every route (task s)'
    CRATES_ON_ROUTE = 'I15: crates lay, or had lately lain, near every route (task s)'
    PERSON_ON_ROUTE = 'I15: a person had lately stood for long near every route (task s)'
    BUILDING_ON_ROUTE = 'I15: every route had a door or lift that had lately failed (task s)'
    RULE_ON_ROUTE = 'I15: closed lanes, areas or restrictions barred every route (task s)'
    SILENCE_ON_ROUTE = 'I15: a robot had lately fallen silent near every route (task s)'
    NO_CROSSING = 'I15: every route had no radio, and a member was absent (task s)'
    NO_DOCK = 'I15: no free route led from the task to a dock (task s)'

    WORK_ON_THE_SPOT = 'I16: a skill worked on the spot, within its ordered duration (robot s)'
    MISGRASP = 'I16: a robot lost time to a grasp that went wrong by chance (grasps)'
    SLOWED = 'I16: a robot walked, and said why it was slow, but had yet to get on (robot s)'
    OLD_NEWS = 'I16: a robot that was cut off stated a cause that had ended (robot s)'
    TEAM_UNSETTLED = 'I16: no alert named a robot that was down, as links had changed (robot s)'
    MAY_BE_CROSSING = 'I16: no alert named a robot that was down during a crossing (robot s)'
    BEHIND_PROGRESS = 'I16: a task waited for work that got on, or for a set time (task s)'
    BEHIND_ALERT = 'I16: a task waited for something that a true alert named (task s)'
    TEAM_SILENT = 'I16: no robot ran, so only an API server could raise an alert (s)'
    UNSEEN_REPAIR = 'I16: a fault was named after a repair that no robot could see (statements)'
    DISPENSED_LOAD = 'I16: a stray load came from a machine, whose loads have no body (alerts)'
    GIVEN_UP = 'I16: an operator cancelled a task or gave it up (tasks)'
    NO_ROUTE_FOR_LOAD = 'I16: a load for two failed, and had no wide, straight route (tasks)'

    UNKNOWN_IN_REACH = 'I21: the team could not know of a robot near a machine (commands)'

    PERSON_HIDDEN = 'I22: a person was hidden, or out of view, until too late (encounters)'
    PERSON_PLACED = 'I22: a person or a robot was put down too near the other (encounters)'
    PERSON_STEPPED_IN = 'I22: a person turned into the way of a robot too late (encounters)'
    PERSON_TOO_FAST = 'I22: a person was faster than the team file states (encounters)'
    SEPARATION_BEGAN = 'I22: the separation of an area had only just begun to apply (encounters)'

    POSE_UNKNOWN = 'I23: a robot walked with faulty odometry, or had just been carried (looks)'

    UNSENSED_CHANGE = 'I24: nobody could yet have sensed a change of a load or a station (changes)'
