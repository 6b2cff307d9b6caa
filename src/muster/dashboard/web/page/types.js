// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * What the server tells, as `muster.dashboard.web.document` describes it. Types only: this file holds
 * no code.
 *
 * @typedef {'well' | 'limited' | 'holding' | 'unfit' | 'lost'} Mode
 * @typedef {'PENDING' | 'AWARDED' | 'EXECUTING' | 'DONE' | 'FAILED' | 'CANCELLED'} State
 * @typedef {'DEBUG' | 'INFO' | 'WARNING' | 'ERROR'} Severity
 * @typedef {[number, number, string?]} Point metres in the map frame, and perhaps a level
 * @typedef {string | Point} Stop a place by name, or a point
 *
 * @typedef {{kind: string, words: string, by?: string}} Wait
 * @typedef {{state: 'open' | 'shut' | 'unknown' | 'out_of_service', doubt: string}} Door
 * @typedef {Door & {level: string, user: string, waiting: string[]}} Lift
 *
 * @typedef {object} Robot
 * @property {Mode} mode
 * @property {string} reason why it is not well
 * @property {string} squad
 * @property {number} [battery] 0 to 1, if known
 * @property {string} task
 * @property {number} [lost_s] for which its leader has not heard it
 * @property {number} [x]
 * @property {number} [y]
 * @property {number} [yaw]
 * @property {string} [level]
 * @property {string} [activity]
 * @property {Wait} [wait]
 * @property {string} [waits_for] the robot that holds it up
 * @property {{line: Point[], radius: number}[]} [held] the floor on which its body may be
 * @property {Point[]} [route] by the traffic controller; `way` and `later` are estimates
 * @property {number} [progress] 0 to 1
 * @property {string[]} [queue]
 * @property {number} [speed] 0 to 1
 * @property {boolean} [is_stopped] by an operator
 * @property {boolean} [is_sent_home] likewise
 * @property {boolean} [has_fallen]
 * @property {string[]} [capabilities]
 * @property {string[]} [lacks]
 * @property {number} [unheard_s] for which this page has not heard it
 * @property {Point[]} [way]
 * @property {Point[]} [later]
 *
 * @typedef {object} Task
 * @property {string} kind
 * @property {Stop[]} stops
 * @property {{loads: string[], stops: Stop[]}} [delivery] its first source and last destination
 * @property {State} state
 * @property {number} priority
 * @property {number} submitted seconds of the team's clock, as the other moments
 * @property {string[]} [crew]
 * @property {number} [attempt]
 * @property {string} [why]
 * @property {number} [earliest]
 * @property {number} [deadline]
 * @property {boolean} [is_soft]
 * @property {number} [robots_needed]
 * @property {string[]} [after]
 * @property {boolean} [is_critical]
 * @property {string} [backup]
 * @property {number} [failures]
 * @property {string} [requester]
 * @property {boolean} [changes]
 * @property {string[]} [labels] each as name=value
 * @property {string} [for_robot]
 * @property {{kind: string, stops: Stop[], name?: string, status?: string}[]} [steps] of a mission
 * @property {number} [step] how many of them are done
 * @property {boolean} [awaits_confirmation]
 * @property {boolean} [is_interrupted]
 * @property {number} [awarded]
 * @property {number} [started]
 * @property {number} [ended]
 *
 * @typedef {object} Schedule
 * @property {string} name
 * @property {string} kind
 * @property {Stop[]} stops
 * @property {number} every_s
 * @property {string} whenever the station of a standing order
 * @property {number} after_success_s
 * @property {number} due_by after which such work is overdue
 * @property {string} cron
 * @property {string} time_zone
 * @property {number} next 0: never
 * @property {string} last_task
 * @property {number} made
 * @property {string} schedule all of it, as JSON
 * @property {string} revision
 *
 * @typedef {{name: string, kind: string, stops: Stop[], spec: string, revision: string}} Job a saved one; `spec` is JSON
 *
 * @typedef {{name: string, key: string, kind: string, help: string, unit: string, least: number, most: number,
 *   refers_to: string, amending: string, initial: any}} TaskSetting see `muster.core.task_fields`
 *
 * @typedef {{at: Point, size: number, is_seen?: boolean}} Parcel
 *
 * @typedef {object} Parameter see `muster.execution.skill_parameters`
 * @property {string} name
 * @property {string} help
 * @property {string} type
 * @property {string} default as a hint
 * @property {boolean} is_required
 * @property {string[]} choices
 * @property {number} [min]
 * @property {number} [max]
 *
 * @typedef {object} Member
 * @property {string} group
 * @property {string} robot
 * @property {'FOLLOWER' | 'CANDIDATE' | 'LEADER'} role
 * @property {number} term
 * @property {string} leader
 * @property {number} commit
 * @property {number} applied
 * @property {number} level 0 when all is well
 * @property {string} says
 * @property {number} elections
 * @property {number} disk_bytes
 * @property {number} [sync_ms]
 * @property {number} [commit_ms]
 * @property {number} [slowest_ms]
 *
 * @typedef {{label: string, operation: string, arguments: Record<string, string | boolean>}} Remedy
 *
 * @typedef {object} Station
 * @property {string} name
 * @property {string} group
 * @property {number} capacity
 * @property {'ready' | 'empty' | 'full' | 'faulty' | 'unknown'} state
 * @property {number} [count] of its loads, if that is known
 * @property {string} reason
 * @property {string[]} loads
 * @property {string[]} claims tasks
 * @property {number} waiting tasks
 * @property {string} link the member that reads its equipment
 * @property {string[]} values each with its name
 * @property {{name: string, number: number, task: string, state: string, is_open: boolean}} [command]
 *
 * @typedef {object} Alert
 * @property {number} since
 * @property {Severity} severity
 * @property {string} kind its code
 * @property {string} robot which raised it
 * @property {string} subject
 * @property {string} subject_kind
 * @property {string} detail
 * @property {Remedy[]} remedies
 * @property {string} seen_by
 * @property {Point} [where]
 *
 * @typedef {object} Incident
 * @property {string} id
 * @property {string} title
 * @property {'critical' | 'high' | 'medium' | 'low'} priority
 * @property {string} subject
 * @property {string} subject_kind
 * @property {string} place
 * @property {number} since 0 if it is not known
 * @property {string} next_step
 * @property {string} view_of the cut-off robot that alone reports it
 * @property {boolean} is_acknowledged
 * @property {boolean} is_stale
 * @property {Remedy[]} remedies
 * @property {string[]} alerts their ids
 *
 * @typedef {object} Banner as `muster.dashboard.banners.Banner`
 * @property {string} kind
 * @property {string} title
 * @property {string} headline
 * @property {string} text
 * @property {string} way_back
 * @property {string} by
 * @property {number} [since]
 * @property {string[]} robots
 * @property {string[]} [unconfirmed]
 * @property {number} [as_of]
 *
 * @typedef {object} Event
 * @property {number} at
 * @property {Severity} severity
 * @property {string} kind
 * @property {string} [task]
 * @property {string} [robot]
 * @property {number} [attempt]
 * @property {string} [detail]
 * @property {boolean} [has_parts] it sums up a stop or a release
 * @property {string} [part_of] the number of the event that sums it up
 *
 * @typedef {object} Place
 * @property {number} x
 * @property {number} y
 * @property {string} kind
 * @property {string} [level]
 *
 * @typedef {object} Area
 * @property {string} name
 * @property {'keep_out' | 'slow' | 'no_radio'} kind
 * @property {number[][]} polygon
 * @property {string} [level]
 * @property {number} [speed]
 * @property {string} [until]
 * @property {string} [cron]
 * @property {number} [duration_s]
 * @property {string} [time_zone]
 * @property {boolean} [is_dormant] it is not in force now
 *
 * @typedef {object} Restriction
 * @property {string} name
 * @property {[string, string][]} [lanes]
 * @property {string[]} [lifts]
 * @property {string[]} [stairs]
 * @property {string[]} [requires]
 * @property {number} [max_width_m]
 *
 * @typedef {object} Floor
 * @property {Area[]} [areas]
 * @property {Restriction[]} [restrictions]
 * @property {{name: string, at: number[], level?: string}[]} [gates] where restrictions apply
 * @property {{name: string, elevation: number}[]} [levels]
 * @property {[string, string][]} [one_way]
 * @property {[string, string, number][]} [limits] lanes with their speed limit
 * @property {{name: string, posts: number[], level: string}[]} [doors]
 * @property {{name: string, places: string[], width: number}[]} [lifts]
 * @property {{png: string, origin: number[], resolution: number, level: string}[]} [maps]
 * @property {[number, number, number, number]} [bounds]
 * @property {Record<string, Place>} [places]
 * @property {[string, string][]} [lanes]
 * @property {{name: string, lanes: [string, string][], width: number}[]} [zones] with room for one robot
 * @property {[number, number, number, number, string?][]} [walls]
 * @property {{name: string, at: [number, number, number], size: Point}[]} [boxes]
 * @property {{at: [number, number, number], size: Point}[]} [steps] each level of all stairs
 * @property {Record<string, {stops: [number, number], requires: string[], parameters?: Parameter[]}>} [skills]
 *
 * @typedef {object} Leadership
 * @property {string} [name]
 * @property {string} [leader]
 * @property {number} [term]
 * @property {number} [commit]
 * @property {boolean} [has_quorum]
 * @property {'NONE' | 'FINISHING' | 'HOLDING'} [pause]
 * @property {number} [silent_s]
 *
 * @typedef {Robot & {is_watched: boolean, radius: number, base: Point[], horizon: Point[], speaker: string, errors: string[]}} Vehicle
 *
 * @typedef {{cause: string, name: string, seconds: number, share: number}} Waited
 *
 * @typedef {object} Traffic see `muster.dashboard.traffic.summary`; empty until there is a team
 * @property {number} [span_s]
 * @property {number} [done]
 * @property {number} [tasks_per_hour]
 * @property {[number, number][]} [trend]
 * @property {number} [trend_s]
 * @property {number} [waited_share]
 * @property {Waited[]} [causes]
 * @property {Waited[]} [resources]
 * @property {number} [cell_m]
 * @property {{level: string, tasks_per_hour: number, causes: Waited[], cells: number[][]}[]} [levels]
 *
 * @typedef {object} Rollout
 * @property {string} ladder
 * @property {string} version
 * @property {string} stage
 * @property {number} since
 * @property {string[]} acting
 * @property {boolean} is_paused
 * @property {boolean} [can_go_further]
 * @property {string} reason why it was rolled back
 *
 * @typedef {object} Learning
 * @property {number} version
 * @property {boolean} is_frozen
 * @property {{robot: string, quantity: string, unit: string, stated: number, learned: number}[]} values
 * @property {{at: number, version: number, stated: number, learned: number}[]} errors
 *
 * @typedef {object} LadderStatus
 * @property {string} robot
 * @property {string} ladder
 * @property {string} version
 * @property {string} rung
 * @property {number} latency_s
 * @property {number} energy_j
 * @property {string} phase
 * @property {number} fetched
 * @property {string} reason
 *
 * @typedef {object} HelpRequest
 * @property {string} id
 * @property {string} robot
 * @property {string} task_id
 * @property {string} cause
 * @property {string} reason
 * @property {number} step of a mission, from 1; 0 for any other task
 * @property {number} asked_at
 * @property {string} helper who has taken it
 *
 * @typedef {{version: number, name: string, by: string, at: number}} SiteVersion
 *
 * @typedef {object} Document
 * @property {number} now
 * @property {{state: 'waiting' | 'nobody' | 'silent' | 'leaderless' | 'led', advice?: string,
 *   switch_on?: string[], silent_s?: number}} sight
 * @property {Banner[]} banners
 * @property {TaskSetting[]} task_settings
 * @property {Incident[]} incidents
 * @property {Leadership} team
 * @property {Floor} floor
 * @property {Record<string, [string, string]>} closed
 * @property {Record<string, [string, string]>} blocked
 * @property {Record<string, Robot>} robots
 * @property {Record<string, Vehicle>} vehicles
 * @property {Record<string, Member>} members
 * @property {Record<string, Task>} tasks
 * @property {Record<string, number>} ends when tasks should end
 * @property {Record<string, true>} cut_off tasks to which closed lanes leave no way
 * @property {Record<string, Wait[]>} waits of tasks that have not started
 * @property {Record<string, Door>} doors by # and name
 * @property {Record<string, Lift>} lifts likewise
 * @property {Record<string, Schedule>} schedules by # and name
 * @property {Record<string, Station>} stations by # and name
 * @property {Record<string, Job>} jobs likewise
 * @property {Record<string, {name: string, history: LoadEntry[], now: string}>} loads likewise
 * @property {{rollouts?: Rollout[], ladders?: LadderStatus[], learning?: Learning}} models
 * @property {Record<string, Parcel>} parcels
 * @property {Record<string, Alert>} alerts by id
 * @property {{is_evacuating?: boolean, is_shut_down?: boolean, paused?: string[], sequences?: Record<string, string[]>,
 *   help?: HelpRequest[], sites?: SiteVersion[], demand?: import('./panel/demand.js').Demand}} controls
 * @property {Record<string, Event>} events
 * @property {Record<string, Record<string, Point>>} walked
 * @property {Record<string, Record<string, number>>} charge
 * @property {Traffic} traffic
 * @property {Record<string, {what: string, needs_duration: boolean}>} failures that a simulator offers
 *
 * @typedef {{kind: 'task' | 'robot' | 'squad' | 'place' | 'lane' | 'closures' | 'new' | 'schedule' | 'job' | 'amend'
 *   | `copy_${'task' | 'job' | 'schedule'}` | `edit_${'job' | 'schedule'}`, id: string,
 *   given?: {spec: Record<string, any>, revision: string}}} Choice
 */
/** @typedef {{event: string, time: number, task_id: string, robot?: string, where?: string, is_assumed?: boolean}} LoadEntry */

export {};
