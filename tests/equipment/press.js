// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

// A press behind node-opcua, on loopback: node press.js PORT FOLDER
//
// It has no guard against repeats: every write of Request, and every call of Start, is a cycle.
// Only 0 means no request. While its program is `halted`, a request waits in memory.
// Each line of input is a JSON order of the test, and is answered with the press's memory.
// That memory survives a restart, as a controller's retained variables do.

const fs = require('fs');
const readline = require('readline');
const ua = require(process.env.NODE_OPCUA);

const [port, folder] = process.argv.slice(2);
const file = `${folder}/memory.json`;
const TYPES = {
  State: 'Int16', Parts: 'Byte', Part: 'String', Program: 'UInt16', Force: 'Float',
  Request: 'UInt32', Done: 'UInt32', Failed: 'UInt32', Cycles: 'UInt32',
  Life: 'UInt16', Door: 'Boolean', Go: 'Boolean', Over: 'Boolean', Job: 'SByte', JobDone: 'Int16',
};
const blank = () => ({
  State: 1, Parts: 0, Part: '', Program: 0, Force: 0, Request: 0, Done: 0, Failed: 0, Cycles: 0,
  Life: 0, Door: true, Go: false, Over: false, Job: 0, JobDone: 0, refusal: 0,
  quality: {}, answer: 'Good', halted: false, login_ms: 0,
});
const memory = fs.existsSync(file) ? JSON.parse(fs.readFileSync(file)) : blank();

function change(values) {
  fs.writeFileSync(file, JSON.stringify(Object.assign(memory, values)));
}

function start(number) {
  if (memory.halted || !number) return change({ Request: number }), ua.StatusCodes.Good;
  change({ Request: number, State: 2, Cycles: memory.Cycles + 1 });
  return ua.StatusCodes[memory.answer];
}

function read(name) {
  if (name === 'Life' && !memory.halted) memory.Life = (memory.Life + 1) % 65536;
  return memory[name] ?? NaN;
}

function addPress(space) {
  const names = space.registerNamespace('urn:press');
  const press = names.addObject({
    organizedBy: space.rootFolder.objects, browseName: 'Press', nodeId: 's=Press',
  });
  const writers = {
    Request: ({ value }) => start(value),
    Go: ({ value }) => {
      change({ Go: value, Over: value, Cycles: memory.Cycles + (value && !memory.Go) });
      return ua.StatusCodes.Good;
    },
    Job: ({ value }) => {
      change({ Job: value, JobDone: value, Cycles: memory.Cycles + (value !== memory.Job) });
      return ua.StatusCodes.Good;
    },
    Program: ({ value }) => {
      change({ Program: Math.min(value, 9000) });
      return value > 9000 ? ua.StatusCodes.GoodClamped : ua.StatusCodes.Good;
    },
  };
  for (const [name, dataType] of Object.entries(TYPES)) {
    const value = {
      timestamped_get: () => new ua.DataValue({
        value: { dataType, value: read(name) },
        statusCode: ua.StatusCodes[memory.quality[name] ?? 'Good'],
        sourceTimestamp: new Date(),
      }),
    };
    if (writers[name]) value.timestamped_set = async (data) => writers[name](data.value);
    names.addVariable({
      componentOf: press, browseName: name, nodeId: `s=${name}`, dataType, value,
      minimumSamplingInterval: 100,
    });
  }
  names.addMethod(press, {
    browseName: 'Start',
    nodeId: 's=Start',
    inputArguments: [{ name: 'number', dataType: ua.DataType.UInt32 }],
    outputArguments: [{ name: 'cycles', dataType: ua.DataType.UInt32 }],
  }).bindMethod(async ([number], _) => ({
    statusCode: start(number.value),
    outputArguments: [{ dataType: 'UInt32', value: memory.Cycles }],
  }));
  names.addMethod(press, {
    browseName: 'Run',
    nodeId: 's=Run',
    outputArguments: [{ name: 'Status', dataType: ua.DataType.Int32 }],
  }).bindMethod(async (_, __) => ({
    statusCode: memory.refusal ? ua.StatusCodes[memory.answer] : start(1),
    outputArguments: [{ dataType: 'Int32', value: memory.refusal }],
  }));
}

async function main() {
  const manager = (name) => new ua.OPCUACertificateManager({
    rootFolder: `${folder}/${name}`, automaticallyAcceptUnknownCertificate: true,
  });
  const server = new ua.OPCUAServer({
    host: '127.0.0.1',
    hostname: '127.0.0.1',
    port: Number(port),
    allowAnonymous: false,
    userManager: {
      isValidUserAsync: (name, word, answer) => setTimeout(
        () => answer(null, name === 'muster' && word === 'open sesame'), memory.login_ms,
      ),
    },
    serverCertificateManager: manager('pki'),
    userCertificateManager: manager('users'),
  });
  await server.initialize();
  addPress(server.engine.addressSpace);
  await server.start();
  fs.copyFileSync(server.certificateFile, `${folder}/server.pem`);
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const { reset, finish, load, ...values } = JSON.parse(line);
    if (load) {
      server.engine.addressSpace.registerNamespace(load).addVariable({
        browseName: 'Parts', nodeId: 's=Parts', dataType: 'Byte', value: { dataType: 'Byte', value: 1 },
      });
    }
    if (reset) change(blank());
    if (finish) change({ [finish]: memory.Request, State: 1, Force: 41.5 });
    change(values);
    if (values.halted === false) start(memory.Request);
    console.log(`memory ${JSON.stringify({ ...memory, sessions: server.currentSessionCount })}`);
  }
  process.exit();
}

main();
