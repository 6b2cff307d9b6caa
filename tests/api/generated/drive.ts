// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

// An integrator's program, with the types that openapi-typescript generates.

import createClient from 'openapi-fetch';
import type { paths } from './muster.js';

declare const process: { argv: string[] };
const [baseUrl, token] = process.argv.slice(2);
const team = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${token}` } });

function answer<Data>(result: { data?: Data; error?: unknown }): Data {
  if (result.data === undefined) throw new Error(JSON.stringify(result.error));
  return result.data;
}

async function read(task_id: string, wait_s = 0) {
  return answer(await team.GET('/tasks/{task_id}', { params: { path: { task_id }, query: { wait_s } } }));
}

const { task_id } = answer(
  await team.POST('/tasks', {
    params: { header: { 'Idempotency-Key': 'PO/2027/ts' } },
    body: { kind: 'go_to', stops: ['west'], robot: 'r1', retries: 5, earliest_start: '1h', parameters: { speed: 0.5 } },
  }),
);
const params = { path: { task_id }, header: { 'If-Match': (await read(task_id)).revision } };
answer(await team.PATCH('/tasks/{task_id}', { params, body: { priority: 200 } }));
const stale = await team.PATCH('/tasks/{task_id}', { params, body: { priority: 1 } });
const { responses } = answer(
  await team.POST('/requests', {
    body: { requests: [{ type: 'patch', request_id: 'ts-now', task_id, spec: { earliest_start: null } }] },
  }),
);
const { spec, state } = await read(task_id, 30);
const { actions } = answer(await team.GET('/actions', { params: { query: { id: [task_id] } } }));
console.log(
  JSON.stringify({
    task: [state, spec.priority, spec.robot, spec.retries],
    stale: stale.error?.status,
    batch: responses.map((one) => one?.accepted),
    by: actions[0].by,
    leader: answer(await team.GET('/team')).team.leader,
  }),
);
