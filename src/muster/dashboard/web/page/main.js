// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Puts the page together: one team, one choice, and everything that shows them. */

import { banners } from './banners.js';
import { bar } from './bar.js';
import { details } from './details/details.js';
import { keys } from './keys.js';
import { connect } from './live/connection.js';
import { Team } from './live/team.js';
import { TeamMap } from './map/map.js';
import { consensusView } from './panel/consensus.js';
import { eventsView } from './panel/events.js';
import { helpView } from './panel/help.js';
import { historyView } from './panel/history.js';
import { incidentList } from './panel/incidents.js';
import { loadsView } from './panel/loads.js';
import { modelsView } from './panel/models.js';
import { Panel } from './panel/panel.js';
import { robotsView } from './panel/robots.js';
import { schedulesView } from './panel/schedules.js';
import { siteView } from './panel/site.js';
import { stationsView } from './panel/stations.js';
import { tasksView } from './panel/tasks.js';
import { trafficView } from './panel/traffic.js';
import { byId, element } from './parts/elements.js';
import { sight } from './sight.js';
import { emergency } from './steer/emergency.js';
import { Identity } from './steer/identity.js';
import { evacuation } from './steer/evacuation.js';
import { pause } from './steer/pause.js';
import { Steering } from './steer/steering.js';
import { theme } from './theme.js';

/** @typedef {import('./types.js').Choice} Choice */

const team = new Team();
const steering = new Steering();
const identity = new Identity();
const editFile = element('button.button', { type: 'button' }, 'Edit a world file …');
// The first to hear of a change: it learns the colours of the squads, which all others use.
const seen = sight(team, choose, element('p', {}, editFile));
const map = new TeamMap(team, choose);
const tasks = tasksView(team, choose);
const robots = robotsView(team, choose);
const site = siteView(team, steering, map, choose);
const help = helpView(team, steering, choose);
const panel = new Panel(team, [
  tasks,
  robots,
  consensusView(team, choose),
  eventsView(team, choose),
  trafficView(map),
  schedulesView(team, steering, choose),
  modelsView(team, steering),
  historyView(),
  site,
  help,
  stationsView(team, choose),
  loadsView(team, choose),
]);
const chosen = details(team, steering, map, choose);

/** @param {Choice | null} choice */
function choose(choice) {
  chosen.show(choice);
  panel.mark(choice);
  map.mark(choice);
}

function write() {
  if (!steering.mayNot) choose({ kind: 'new', id: '' });
}

bar(team, (view, kind) => {
  if (view === 'tasks') tasks.filterBy(kind);
  if (view === 'robots') robots.filterBy(kind);
  panel.show(view);
});
const states = banners(team, choose);
incidentList(team, choose, steering);
emergency(team, steering);
pause(team, steering);
evacuation(team, steering);
theme(byId('theme'), () => map.repaint());
byId('new-task').addEventListener('click', write);
byId('close-lane').addEventListener('click', () => choose({ kind: 'closures', id: '' }));
editFile.addEventListener('click', () => {
  panel.show('site');
  site.chooseFile();
});
keys({
  n: write,
  Escape: () => choose(null),
  '/': () => panel.open.input?.focus(),
  ...Object.fromEntries(panel.views.map((view, index) => [view.key ?? index + 1, () => panel.show(view.name)])),
});

let version = '';
await identity.bring();
connect({
  message(message) {
    if ('may_not_act' in message) {
      // The server was updated meanwhile: so must this page be.
      // Or the session has ended: then nothing stays that it alone could see or press.
      if (version && (version !== message.version || steering.who !== message.who)) location.reload();
      version = message.version;
      steering.mayNot = message.may_not_act;
      steering.who = message.who;
      editFile.hidden = Boolean(steering.mayNot);
      identity.show(message.who, message.may_not_view);
      for (const id of ['new-task', 'close-lane', 'go-on', 'pause', 'resume', 'evacuate', 'end-evacuation']) {
        byId(id).disabled = Boolean(steering.mayNot);
      }
      byId('stop-all').disabled = Boolean(message.may_not_stop);
      byId('new-task').title = steering.mayNot || 'New task (N)';
    } else {
      team.take(message);
    }
  },
  change(isLive) {
    if (!isLive) help.letGo();
    seen.connection(isLive);
    states.connection(isLive);
  },
});
