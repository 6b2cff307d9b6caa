// Copyright 2026 The muster maintainers
// SPDX-License-Identifier: Apache-2.0

/** Draws occupancy maps, doors, lifts, and the directions and speed limits of lanes. */

/** @typedef {import('../types.js').Floor} Floor */
/** @typedef {import('./viewport.js').Viewport} Viewport */
/** @typedef {import('./colours.js').Colours} Colours */

const ARROW_PX = 5;
/** Lanes shorter than this on the screen get no speed label. */
const LABEL_PX = 60;

/** Of doors and lifts. Each state has its own line, for those who cannot tell the colours apart. */
const LOOKS = {
  open: { colour: 'good', width: 2, dashes: [2, 4] },
  shut: { colour: 'warn', width: 3, dashes: [] },
  unknown: { colour: 'ink-quiet', width: 3, dashes: [7, 5] },
  out_of_service: { colour: 'bad', width: 5, dashes: [] },
};

/** The floor with the present state of each door and lift. @param {Floor} floor @param {import('../types.js').Document} now */
export function withStates(floor, now) {
  return {
    ...floor,
    doors: (floor.doors ?? []).map((one) => ({ ...one, ...now.doors[`#${one.name}`] })),
    lifts: (floor.lifts ?? []).map((one) => ({ ...one, ...now.lifts[`#${one.name}`] })),
  };
}

/** Decoded maps by their text; null while one is being decoded. @type {Map<string, ImageBitmap | null>} */
const images = new Map();

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor
 * @param {() => void} loaded called when an image has become ready to draw
 */
export function drawMaps(ink, view, { maps = [] }, loaded) {
  for (const { png, origin, resolution } of maps) {
    const image = images.get(png);
    if (image === undefined) decode(png).then(loaded);
    if (!image) continue;
    const [width, height] = [image.width, image.height].map((cells) => cells * resolution * view.scale);
    ink.save();
    ink.translate(...view.toScreen(origin[0], origin[1]));
    ink.rotate(-origin[2]);
    ink.globalAlpha = 0.55;
    ink.imageSmoothingEnabled = resolution * view.scale < 1;
    ink.drawImage(image, 0, -height, width, height);
    ink.restore();
  }
}

/** @param {string} png */
async function decode(png) {
  images.set(png, null);
  const bytes = Uint8Array.from(atob(png), (letter) => letter.charCodeAt(0));
  images.set(png, await createImageBitmap(new Blob([bytes], { type: 'image/png' })));
}

/**
 * @param {CanvasRenderingContext2D} ink
 * @param {Viewport} view
 * @param {Floor} floor
 * @param {Colours} colours
 */
export function drawBuilding(ink, view, floor, colours) {
  const { places = {}, doors = [], lifts = [], one_way = [], limits = [] } = floor;
  const at = (/** @type {string} */ name) => places[name] && view.toScreen(places[name].x, places[name].y);
  ink.save();
  const look = (/** @type {keyof typeof LOOKS} */ state) => {
    ink.strokeStyle = colours[LOOKS[state].colour];
    ink.lineWidth = LOOKS[state].width;
    ink.setLineDash(LOOKS[state].dashes);
  };
  for (const { posts, state = 'shut' } of doors) {
    look(state);
    ink.beginPath();
    ink.moveTo(...view.toScreen(posts[0], posts[1]));
    ink.lineTo(...view.toScreen(posts[2], posts[3]));
    ink.stroke();
  }
  ink.fillStyle = colours.accent;
  for (const { places: stops, width, state, level } of lifts) {
    const side = width * view.scale;
    for (const stop of stops.filter(at)) {
      const [x, y] = at(stop);
      ink.globalAlpha = 0.18;
      ink.fillRect(x - side / 2, y - side / 2, side, side);
      ink.globalAlpha = 1;
      if (!state) continue;
      look(state === 'open' && places[stop].level !== level ? 'shut' : state);
      ink.strokeRect(x - side / 2, y - side / 2, side, side);
    }
  }
  ink.setLineDash([]);
  ink.fillStyle = colours['floor-wall'];
  for (const [from, to] of one_way.map((ends) => ends.map(at))) if (from && to) drawArrow(ink, from, to);
  ink.font = '10px Inter, "Segoe UI", Roboto, system-ui, sans-serif';
  ink.textAlign = 'center';
  ink.textBaseline = 'bottom';
  for (const [a, b, speed] of limits) {
    const [from, to] = [at(a), at(b)];
    if (!from || !to || Math.hypot(to[0] - from[0], to[1] - from[1]) < LABEL_PX) continue;
    ink.fillText(`${speed} m/s`, 0.65 * from[0] + 0.35 * to[0], 0.65 * from[1] + 0.35 * to[1] - 3);
  }
  ink.restore();
}

/** @param {CanvasRenderingContext2D} ink @param {number[]} from @param {number[]} to */
function drawArrow(ink, [x1, y1], [x2, y2]) {
  ink.save();
  ink.translate((x1 + x2) / 2, (y1 + y2) / 2);
  ink.rotate(Math.atan2(y2 - y1, x2 - x1));
  ink.beginPath();
  ink.moveTo(ARROW_PX, 0);
  ink.lineTo(-ARROW_PX, -0.8 * ARROW_PX);
  ink.lineTo(-ARROW_PX, 0.8 * ARROW_PX);
  ink.fill();
  ink.restore();
}
