// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/**
 * The live map: two canvases, so that the floor is drawn only when the view changes, and the robots
 * only while something moves.
 */

import { byId, icon, say } from '../parts/elements.js';
import { doing } from '../parts/words.js';
import { drawAlerts } from './alerts.js';
import { withStates } from './building.js';
import { readColours } from './colours.js';
import { drawFloor } from './floor.js';
import { gestures } from './gestures.js';
import { drawHeat } from './heat.js';
import { hit } from './hits.js';
import { Levels } from './levels.js';
import { Motion } from './motion.js';
import { drawCourse, drawHeldFloor, drawWaits } from './movement.js';
import { forgetNames } from './names.js';
import { drawParcels } from './parcels.js';
import { drawStations } from './stations.js';
import { past } from './past.js';
import { drawFallen, drawNames, drawRobot } from './robots.js';
import { drawOrder, drawVehicle } from './vehicles.js';
import { Viewport } from './viewport.js';
import { drawWaiting, placesOfWaiting, pointOf } from './waiting.js';

/** @typedef {import('../types.js').Choice} Choice */
/** @typedef {import('../types.js').Point} Point */

/** Up to so many robots every one's way is drawn; of more, that of the chosen one alone. */
const CROWD = 60;

export class TeamMap {
  #view = new Viewport();
  #motion = new Motion();
  #levels = new Levels(() => this.#moved());
  #colours = readColours();
  #isFloorStale = true;
  #isWaiting = false;
  /** @type {{at: Point, count: number}[]} */
  #waiting = [];
  /** @type {Record<string, Point[]>} */
  #walked = {};
  /** @type {Choice | null} */
  #chosen = null;
  /** What is shown instead of the present. @type {import('./past.js').Picture | null} */
  #past = null;
  /** Set while places are being chosen for a task. @type {((at: Point, name: string) => void) | null} */
  #place = null;
  /** @type {Point[]} */
  #marks = [];
  #showsHeat = false;
  /** Set while the map shows a site that is being edited. @type {import('../site/editor.js').Editor | null} */
  #editor = null;
  /** Called when the slider shows another moment. */
  onLookBack = () => {};

  /**
   * @param {import('../live/team.js').Team} team
   * @param {(choice: Choice | null) => void} choose
   */
  constructor(team, choose) {
    this.team = team;
    this.choose = choose;
    /** @type {HTMLCanvasElement} */
    this.floor = byId('map-floor');
    /** @type {HTMLCanvasElement} */
    this.surface = byId('map-team');
    this.tip = byId('map-tip');
    gestures(this.surface, this.#view, {
      moved: () => this.#moved(),
      click: (left, top) => this.#click(left, top),
      hover: (left, top) => this.#hover(left, top),
      grab: (left, top) => this.#editor?.grab(left, top) ?? null,
      leave: () => this.#tell(null),
      fit: () => this.fit(),
    });
    for (const [id, name, act] of /** @type {[string, string, () => void][]} */ ([
      ['zoom-in', 'plus', () => this.#view.zoom(1.5)],
      ['zoom-out', 'minus', () => this.#view.zoom(1 / 1.5)],
      ['zoom-fit', 'fit', () => this.fit()],
    ])) {
      byId(id).append(icon(name));
      byId(id).addEventListener('click', () => {
        act();
        this.#moved();
      });
    }
    new ResizeObserver(() => this.#resize()).observe(this.surface);
    team.listen((patch) => this.#hear(patch));
    past(team, (picture) => {
      if (picture === this.#past) return;
      this.#past = picture;
      this.#soon();
      this.onLookBack();
    });
  }

  /** At the moment that the map shows. */
  get traffic() {
    return this.#past?.traffic ?? this.team.now.traffic;
  }

  get view() {
    return this.#view;
  }

  get levels() {
    return this.#levels;
  }

  get #site() {
    return this.#editor?.floor ?? this.team.now.floor;
  }

  /**
   * Show an editor's site, and give it the pointer, until called with null.
   *
   * @param {import('../site/editor.js').Editor | null} editor
   */
  edit(editor) {
    if (editor === this.#editor) return;
    const before = String(this.#site.bounds);
    this.#editor = editor;
    document.body.toggleAttribute('data-editing', editor !== null);
    this.surface.classList.remove('placing');
    if (String(this.#site.bounds) !== before) this.fit();
    this.refloor();
  }

  /** The site is another. */
  refloor() {
    this.#levels.take(this.#site);
  }

  /** Bring a point into view. @param {number} x @param {number} y @param {string} [level] */
  reveal(x, y, level) {
    if (level) this.#levels.show(level);
    if (!this.#view.isFitted) this.#view.reveal(x, y);
    this.#moved();
  }

  /** Show or hide the heat map of waiting. @param {boolean} isShown */
  showHeat(isShown) {
    this.#showsHeat = isShown;
    this.#soon();
  }

  /** Show everything. */
  fit() {
    const [floor, { robots }] = [this.#site, this.team.now];
    const at = Object.values(robots).filter((robot) => robot.x !== undefined);
    const [xs, ys] = [at.map((robot) => robot.x ?? 0), at.map((robot) => robot.y ?? 0)];
    if (floor.bounds) this.#view.fit(floor.bounds);
    else if (at.length) {
      this.#view.fit([Math.min(...xs) - 2, Math.min(...ys) - 2, Math.max(...xs) + 2, Math.max(...ys) + 2]);
    }
  }

  /** The colours are others. */
  repaint() {
    this.#colours = readColours();
    this.#moved();
  }

  /** @param {Choice | null} choice */
  mark(choice) {
    this.#chosen = choice;
    const { robots, vehicles } = this.team.now;
    const robot = choice?.kind === 'robot' ? (robots[choice.id] ?? vehicles[choice.id]) : undefined;
    const [first] = choice?.kind === 'task' ? this.team.crewOf(choice.id) : [];
    const isAtIt = this.team.now.robots[first]?.task === choice?.id;
    const level = (isAtIt ? this.team.now.robots[first] : robot)?.level;
    if (level) this.#levels.show(level);
    if (robot?.x !== undefined && robot.y !== undefined && this.#view.reveal(robot.x, robot.y)) {
      this.#moved();
    }
    this.#soon();
  }

  /**
   * Have clicks choose places for a task instead, until called with null.
   *
   * @param {((at: Point, name: string) => void) | null} place
   */
  askForPlaces(place) {
    this.#place = place;
    this.surface.classList.toggle('placing', place !== null);
    if (!place) this.markStops([]);
  }

  /** Number the stops of a task that is being written. @param {import('../types.js').Stop[]} stops */
  markStops(stops) {
    this.#marks = stops
      .map((stop) => pointOf(stop, this.team.now.floor))
      .filter((point) => point !== null);
    this.#soon();
  }

  /** @param {import('../live/team.js').Patch | null} patch */
  #hear(patch) {
    const { now } = this.team;
    const time = performance.now();
    if (!patch || patch.floor) {
      this.refloor();
      if (this.#view.isFitted) this.fit();
      this.#isFloorStale = true;
    }
    if (!patch || patch.closed || patch.blocked || patch.doors || patch.lifts) this.#moved();
    if (!patch || patch.tasks || patch.floor) this.#waiting = placesOfWaiting(now.tasks, now.floor);
    if (!patch) this.#walked = {};
    for (const name of Object.keys(patch?.walked ?? now.walked)) {
      this.#walked[name] = Object.values(now.walked[name] ?? {});
    }
    if (!patch || patch.robots) {
      for (const name of Object.keys(patch?.robots ?? now.robots)) {
        const robot = now.robots[name];
        if (robot?.x !== undefined) {
          this.#motion.move(name, { x: robot.x, y: robot.y ?? 0, yaw: robot.yaw ?? 0 }, time);
        }
      }
      this.#motion.keep(now.robots);
      if (!this.#site.bounds && this.#view.isFitted) this.fit();
    }
    if (!patch || patch.robots || patch.tasks || patch.floor || patch.closed || patch.team) this.#soon();
    if (patch?.parcels || patch?.stations || patch?.vehicles || patch?.alerts) this.#soon();
    if (patch?.traffic && this.#showsHeat) this.#soon();
  }

  #resize() {
    const density = devicePixelRatio || 1;
    const { clientWidth, clientHeight } = this.surface;
    for (const canvas of [this.floor, this.surface]) {
      canvas.width = clientWidth * density;
      canvas.height = clientHeight * density;
    }
    this.#view.width = clientWidth;
    this.#view.height = clientHeight;
    if (this.#view.isFitted) this.fit();
    this.#isFloorStale = true;
    // At once: the browser has just emptied both canvases.
    this.#draw();
  }

  #moved() {
    this.#isFloorStale = true;
    this.#soon();
  }

  #soon() {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    requestAnimationFrame(() => {
      this.#isWaiting = false;
      this.#draw();
    });
  }

  /** @param {HTMLCanvasElement} canvas */
  #blank(canvas) {
    const ink = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
    const density = devicePixelRatio || 1;
    ink.setTransform(density, 0, 0, density, 0, 0);
    ink.clearRect(0, 0, canvas.width, canvas.height);
    forgetNames(ink);
    return ink;
  }

  #robots(time = performance.now()) {
    const { robots, team } = this.team.now;
    return Object.entries(this.#past?.robots ?? robots)
      .filter(([, robot]) => robot.x !== undefined && this.#levels.has(robot.level))
      .map(([name, robot]) => ({
        name,
        robot,
        pose: this.#past
          ? { x: robot.x ?? 0, y: robot.y ?? 0, yaw: robot.yaw ?? 0 }
          : this.#motion.at(name, time),
        waitsFor: robot.waits_for,
        isLeader: name === team.leader && !this.#past,
        isChosen: this.#isChosen(name),
      }));
  }

  /** The slider's pictures of the past have none. */
  #vehicles() {
    return Object.entries(this.#past ? {} : this.team.now.vehicles)
      .filter(([, vehicle]) => vehicle.x !== undefined && this.#levels.has(vehicle.level))
      .map(([name, vehicle]) => ({
        name,
        vehicle,
        waitsFor: vehicle.waits_for,
        pose: { x: vehicle.x ?? 0, y: vehicle.y ?? 0, yaw: vehicle.yaw ?? 0 },
        isChosen: this.#isChosen(name),
      }));
  }

  /** A robot is chosen itself, or by its squad or task. @param {string} name */
  #isChosen(name) {
    if (this.#chosen?.kind === 'robot') return this.#chosen.id === name;
    if (this.#chosen?.kind === 'squad') return this.team.now.robots[name]?.squad === this.#chosen.id;
    return this.#chosen?.kind === 'task' && this.team.crewOf(this.#chosen.id).includes(name);
  }

  #draw() {
    const time = performance.now();
    const view = this.#view;
    const colours = this.#colours;
    const levels = this.#levels;
    const { now } = this.team;
    if (this.#isFloorStale) {
      this.#isFloorStale = false;
      const shut = { ...now.blocked, ...now.closed };
      const inks = this.#editor ? { ...colours, 'floor-lane': colours['line-strong'] } : colours;
      drawFloor(this.#blank(this.floor), view, this.#editor ? levels.floor : withStates(levels.floor, now), shut, inks, () => this.#moved());
    }
    levels.count(Object.values(this.#past?.robots ?? now.robots));
    const ink = this.#blank(this.surface);
    if (this.#showsHeat) drawHeat(ink, view, this.traffic, levels);
    const robots = this.#robots(time);
    const vehicles = this.#vehicles();
    if (this.#editor && !this.#place) {
      // Routes and parcels would hide the lanes; robots matter, because they may be in the way.
      ink.globalAlpha = 0.45;
      for (const vehicle of vehicles) drawVehicle(ink, view, vehicle, colours);
      for (const robot of robots) drawRobot(ink, view, robot, colours);
      ink.globalAlpha = 1;
      this.#editor.draw(ink, colours);
      return;
    }
    const isCrowded = robots.length > CROWD;
    // Of a whole squad the ways would hide the floor.
    const isOne = this.#chosen?.kind !== 'squad';
    const canvas = { ink, view, colours, levels };
    if (!this.#past) drawStations(ink, view, Object.values(now.stations), levels.floor.places, colours);
    drawHeldFloor(canvas, Object.values(this.#past?.robots ?? now.robots));
    for (const one of robots) {
      const isChosen = one.isChosen && isOne;
      if (!isCrowded || isChosen) drawCourse(canvas, { ...one, isChosen }, (!this.#past && this.#walked[one.name]) || []);
    }
    for (const vehicle of vehicles) drawOrder(ink, view, vehicle, colours);
    this.#drawChosen(ink);
    const waiting = this.#waiting.filter((one) => levels.has(one.at[2]));
    if (!this.#past) drawWaiting(ink, view, waiting, colours);
    const upright = robots.filter(({ robot }) => !robot.has_fallen);
    for (const one of robots) if (one.robot.has_fallen) drawFallen(ink, view, one, colours);
    for (const vehicle of vehicles) drawVehicle(ink, view, vehicle, colours);
    for (const robot of upright) drawRobot(ink, view, robot, colours);
    const parcels = Object.entries(this.#past?.parcels ?? now.parcels).filter(([, one]) => levels.has(one.at[2]));
    drawParcels(ink, view, parcels, robots.map((one) => one.pose), colours);
    drawWaits(canvas, [...robots, ...vehicles]);
    drawNames(ink, view, [...upright, ...vehicles], colours);
    if (!this.#past) drawAlerts(canvas, now, [...upright, ...vehicles]);
    this.#drawMarks(ink);
    if (!this.#past && this.#motion.isUnderWay(time)) this.#soon();
  }

  /** A chosen place, lane or stops of a task. @param {CanvasRenderingContext2D} ink */
  #drawChosen(ink) {
    const { floor, tasks } = this.team.now;
    const choice = this.#chosen;
    /** @type {import('../types.js').Stop[]} */
    let stops = [];
    if (choice?.kind === 'place') stops = [choice.id];
    else if (choice?.kind === 'lane') stops = choice.id.split('|');
    else if (choice?.kind === 'task') stops = tasks[choice.id]?.stops ?? [];
    const points = stops.map((stop) => pointOf(stop, floor)).filter((point) => point && this.#levels.has(point[2]));
    ink.strokeStyle = this.#colours.accent;
    ink.lineWidth = 2.5;
    ink.beginPath();
    if (choice?.kind === 'lane') {
      for (const point of points) ink.lineTo(...this.#view.toScreen(...point));
    } else {
      for (const point of points) {
        const [left, top] = this.#view.toScreen(...point);
        ink.moveTo(left + 13, top);
        ink.arc(left, top, 13, 0, 2 * Math.PI);
      }
    }
    ink.stroke();
  }

  /** @param {CanvasRenderingContext2D} ink */
  #drawMarks(ink) {
    ink.font = '600 12px Inter, "Segoe UI", Roboto, system-ui, sans-serif';
    ink.textAlign = 'center';
    ink.textBaseline = 'middle';
    this.#marks.forEach((point, index) => {
      if (!this.#levels.has(point[2])) return;
      const [left, top] = this.#view.toScreen(...point);
      ink.fillStyle = this.#colours.accent;
      ink.beginPath();
      ink.arc(left, top, 11, 0, 2 * Math.PI);
      ink.fill();
      ink.fillStyle = this.#colours.surface;
      ink.fillText(String(index + 1), left, top + 0.5);
    });
  }

  /** @param {number} left @param {number} top */
  #find(left, top) {
    const bodies = this.#place ? [] : [...this.#robots(), ...this.#vehicles()];
    return hit(left, top, this.#view, bodies, this.#levels.floor);
  }

  /** @param {number} left @param {number} top */
  #click(left, top) {
    this.surface.focus({ preventScroll: true });
    if (this.#editor && !this.#place) {
      this.#editor.click(left, top);
      this.#soon();
      return;
    }
    const found = this.#find(left, top);
    const [x, y] = this.#view.toFloor(left, top);
    if (this.#place) this.#place([x, y, this.#levels.shown], found?.kind === 'place' ? found.id : '');
    else this.choose(found);
  }

  /** @param {number} left @param {number} top */
  #hover(left, top) {
    const name = this.#editor?.nameAt(left, top);
    if (this.#editor) this.#tell(name ? { kind: 'place', id: name } : null, left, top);
    else this.#tell(this.#find(left, top), left, top);
  }

  /** Say what is under the pointer. @param {Choice | null} choice */
  #tell(choice, left = 0, top = 0) {
    const { robots, vehicles, closed, blocked } = this.team.now;
    this.surface.classList.toggle('over', choice !== null && !this.#place);
    this.tip.hidden = !choice || (choice.kind === 'lane' && !(choice.id in { ...blocked, ...closed }));
    if (!choice || this.tip.hidden) return;
    const robot = robots[choice.id] ?? vehicles[choice.id];
    if (choice.kind === 'robot' && robot) say(this.tip, `${choice.id}: ${doing(choice.id, this.team.now)}`);
    else if (choice.kind === 'lane') say(this.tip, choice.id in closed ? 'closed' : 'blocked');
    else say(this.tip, choice.id);
    const x = Math.min(left + 14, this.#view.width - this.tip.offsetWidth - 4);
    this.tip.style.transform = `translate(${x}px, ${Math.max(top - 32, 4)}px)`;
  }
}
