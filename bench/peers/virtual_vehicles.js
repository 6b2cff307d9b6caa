// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

// Runs virtual vehicles of npm's vda-5050-lib, and writes what they really do as lines of JSON.
// Their behaviour is the library's. Usage: node virtual_vehicles.js LIBRARY SETTINGS_AS_JSON

const fs = require('fs');
const { AgvController, VirtualAgvAdapter } = require(process.argv[2]);

const { url, caFile, speed, timeLapse, starts } = JSON.parse(process.argv[3]);

function note(controller, kind, fields) {
  const line = { at: Date.now() / 1000, vehicle: controller.agvId.serialNumber, kind, ...fields };
  console.log(JSON.stringify(line));
}

class Adapter extends VirtualAgvAdapter {
  executeAction(context) {
    const { actionType: type, actionParameters: parameters = [] } = context.action;
    const label = parameters.find((one) => one.key === 'label')?.value;
    note(this.controller, 'action', { type, label });
    super.executeAction(context);
  }

  _onTick(...times) {
    super._onTick(...times);
    const { x, y } = this.vehicleState.position;
    note(this.controller, 'pose', {
      x,
      y,
      is_driving: this.vehicleState.isDriving,
      is_paused: this.vehicleState.isPaused,
    });
  }
}

class Controller extends AgvController {
  _acceptOrder(order, mode) {
    const released = order.nodes.filter((one) => one.released).length - 1;
    note(this, 'order', { released, sent_at: Date.parse(order.timestamp) / 1000 });
    super._acceptOrder(order, mode);
  }

  _emitConnectionStateChange(state) {
    if (this._connectionState === 'online' && state !== 'online') note(this, 'disconnected', {});
    super._emitConnectionStateChange(state);
  }

  _rejectOrder(error) {
    note(this, 'refusal', { words: error.errorDescription });
    super._rejectOrder(error);
  }

  _updateActionStatus(context, change) {
    const { actionType: type, actionParameters: parameters = [] } = context.action;
    const label = parameters.find((one) => one.key === 'label')?.value;
    if (change.actionStatus === 'FINISHED') note(this, 'finished', { type, label });
    super._updateActionStatus(context, change);
  }
}

for (const [serialNumber, [x, y]] of Object.entries(starts)) {
  const transport = {
    brokerUrl: url,
    username: process.env.MUSTER_BROKER_USERNAME,
    password: process.env.MUSTER_BROKER_PASSWORD,
    tlsOptions: caFile ? { ca: fs.readFileSync(caFile) } : {},
  };
  const vehicle = new Controller(
    { manufacturer: 'virtual', serialNumber },
    { interfaceName: 'uagv', vdaVersion: '2.0.0', transport },
    { agvAdapterType: Adapter },
    {
      initialPosition: { mapId: 'hall', x, y, theta: 0, lastNodeId: '' },
      vehicleSpeed: speed / timeLapse,
      timeLapse,
      tickRate: 20,
    },
  );
  vehicle.start();
}
