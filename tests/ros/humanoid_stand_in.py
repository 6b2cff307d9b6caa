# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""A stand-in for a G1 or T1, on the DDS topics that its maker's client library uses.

Run as `humanoid_stand_in.py MODEL FOLDER`. It writes each velocity command to `FOLDER/commands` as
`time vx duration`, and lies fallen while `FOLDER/fallen` exists. The T1's commands never expire.

Booster's library did not discover Cyclone DDS on loopback, so the T1 is a ROS node on Fast DDS. It
needs the ROS packages `booster_msgs` and `booster_interface`, with the messages of that library.
"""

import json
import os
import sys
import threading
import time
from pathlib import Path

MODEL, FOLDER = sys.argv[1], Path(sys.argv[2])
motion = {'vx': 0.0, 'until': 0.0}


def command(vx, duration):
    now = time.monotonic()
    motion.update(vx=vx, until=now + duration)
    with (FOLDER / 'commands').open('a') as file:
        file.write(f'{now} {vx} {duration}\n')


def unitree_g1():
    from unitree_sdk2py.core.channel import ChannelFactoryInitialize, ChannelPublisher
    from unitree_sdk2py.idl.default import unitree_go_msg_dds__SportModeState_
    from unitree_sdk2py.idl.unitree_go.msg.dds_ import PathPoint_
    from unitree_sdk2py.idl.unitree_hg.msg.dds_ import BmsState_
    from unitree_sdk2py.rpc.server import Server

    def set_velocity(text):
        given = json.loads(text)
        command(given['velocity'][0], given['duration'])
        return 0, ''

    ChannelFactoryInitialize(0, 'lo')
    server = Server('sport')
    server._RegistHandler(7105, set_velocity, False)
    server._RegistHandler(7001, lambda text: (0, '{"data": 500}'), False)
    server.Start()
    state = unitree_go_msg_dds__SportModeState_()
    state.path_point = [PathPoint_(*[0.0] * 7)] * 10
    battery = BmsState_(0, 0, 0, [0] * 40, [0] * 3, 0, 64, 0, [30] * 12, 0, 0, [0] * 5, [0] * 3)
    odometry = ChannelPublisher('rt/odommodestate', type(state))
    charge = ChannelPublisher('rt/lf/bmsstate', BmsState_)
    odometry.Init()
    charge.Init()

    def publish(x, is_fallen):
        state.position[0], state.imu_state.rpy[1] = x, 1.5 * is_fallen
        odometry.Write(state)
        charge.Write(battery)

    return publish


def booster_t1():
    os.environ.update(ROS_DOMAIN_ID='0', ROS_AUTOMATIC_DISCOVERY_RANGE='SUBNET')
    os.environ['FASTDDS_BUILTIN_TRANSPORTS'] = 'UDPv4'
    import rclpy
    from booster_interface.msg import BatteryState, FallDownState, Odometer
    from booster_msgs.msg import RpcReqMsg, RpcRespMsg
    from rclpy.qos import qos_profile_sensor_data

    def on_request(request):
        if json.loads(request.header)['api_id'] == 2001:
            command(json.loads(request.body)['vx'], float('inf'))
        else:
            answer = RpcRespMsg(uuid=request.uuid, header='{"status": 0}', body='{"mode": 2}')
            answers.publish(answer)

    rclpy.init()
    node = rclpy.create_node('t1')
    answers = node.create_publisher(RpcRespMsg, 'LocoApiTopicResp', 10)
    node.create_subscription(RpcReqMsg, 'LocoApiTopicReq', on_request, qos_profile_sensor_data)
    odometry = node.create_publisher(Odometer, 'odometer_state', 1)
    battery = node.create_publisher(BatteryState, 'battery_state', 1)
    falls = node.create_publisher(FallDownState, 'fall_down', 1)
    threading.Thread(target=rclpy.spin, args=(node,), daemon=True).start()

    def publish(x, is_fallen):
        odometry.publish(Odometer(x=x))
        battery.publish(BatteryState(soc=64.0))
        falls.publish(FallDownState(fall_down_state=2 * is_fallen))

    return publish


publish_state, position = {'unitree_g1': unitree_g1, 'booster_t1': booster_t1}[MODEL](), 0.0
while True:
    time.sleep(0.01)
    position += 0.01 * motion['vx'] * (time.monotonic() < motion['until'])
    publish_state(position, (FOLDER / 'fallen').exists())
