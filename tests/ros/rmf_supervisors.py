# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A stand-in for Open-RMF's supervisors, with one door and one lift that obey at once.

It has the rules of those in `rmf_fleet_adapter`: no session expires; a lift's session excludes all
others until it is ended in its own name; a door is open while anybody's request stands, and a
release that is older than the request is ignored; door sessions are listed only after a request.
"""

from rclpy.qos import DurabilityPolicy, QoSProfile
from rmf_door_msgs import msg as doors
from rmf_lift_msgs.msg import LiftRequest, LiftState

DOOR, LIFT = 'gate', 'a'


class Supervisors:
    def __init__(self, node):
        self.door_sessions = {}
        self.lift = LiftState(
            lift_name=LIFT,
            current_floor='ground',
            door_state=LiftState.DOOR_OPEN,
            current_mode=LiftState.MODE_AGV,
        )
        latched = QoSProfile(depth=100, durability=DurabilityPolicy.TRANSIENT_LOCAL)
        node.create_subscription(LiftRequest, '/adapter_lift_requests', self._on_lift, latched)
        node.create_subscription(doors.DoorRequest, '/adapter_door_requests', self._on_door, 10)
        self._heartbeats = node.create_publisher(
            doors.SupervisorHeartbeat, '/door_supervisor_heartbeat', 10
        )
        self._door_states = node.create_publisher(doors.DoorState, '/door_states', 10)
        self._lift_states = node.create_publisher(LiftState, '/lift_states', 10)

    def publish(self):
        mode = doors.DoorMode.MODE_OPEN if self.door_sessions else doors.DoorMode.MODE_CLOSED
        state = doors.DoorState(door_name=DOOR, current_mode=doors.DoorMode(value=mode))
        self._door_states.publish(state)
        self._lift_states.publish(self.lift)

    def _on_lift(self, request):
        if self.lift.session_id in ('', request.session_id):
            is_over = request.request_type == LiftRequest.REQUEST_END_SESSION
            self.lift.session_id = '' if is_over else request.session_id

    def _on_door(self, request):
        who, time = request.requester_id, request.request_time
        known = self.door_sessions.get(who, time)
        if (time.sec, time.nanosec) >= (known.sec, known.nanosec):
            self.door_sessions[who] = time
            if request.requested_mode.value == doors.DoorMode.MODE_CLOSED:
                del self.door_sessions[who]
        sessions = [
            doors.Session(requester_id=name, request_time=at)
            for name, at in self.door_sessions.items()
        ]
        listed = doors.DoorSessions(door_name=DOOR, sessions=sessions)
        self._heartbeats.publish(doors.SupervisorHeartbeat(all_sessions=[listed]))
