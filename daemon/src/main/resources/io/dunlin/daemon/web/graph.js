// Lays out a graph of calls in layers, callers before their targets. This module does not touch the DOM.

import {compare} from './text.js';

export const BOX = {width: 156, height: 58};
const MARGIN = 8;
const MIN_COLUMN_GAP = 130;
const ROW_GAP = 92;
const BOX_GAP = 44;
const LABEL_HEIGHT = 18;

/** The factors by which the vertical gaps grow until every label has a place. */
const STRETCHES = [1, 1.5, 2.2, 3];

/** The sideways offsets with which an arrow tries to pass the boxes in its way, and the places that its label tries. */
const BOWS = [0, 50, -50, 100, -100, 150, -150, 210, -210];
const LABEL_PLACES = Array.from({length: 29}, (_, i) => 0.5 + Math.ceil(i / 2) * (i % 2 ? -0.03 : 0.03));

/**
 * Sets x and y of each box to its center, and path and at of each arrow to its curve and the rectangle of its label. The
 * layers run from left to right if they fit, and otherwise from top to bottom. A label never overlaps another or a box:
 * in a graph that is too dense for all, at is null for some of the last arrows.
 *
 * @param arrows objects with a labelWidth, whose from and to are different boxes
 * @return the height of the drawing
 */
export function layOutGraph(boxes, arrows, width) {
  const layers = layered(boxes, arrows);
  const gap = Math.max(MIN_COLUMN_GAP, ...arrows.map(arrow => arrow.labelWidth + 4 * MARGIN));
  const isWide = layers.length * (BOX.width + gap) - gap + 2 * MARGIN <= width;
  let height = 0;
  for (const stretch of STRETCHES) {
    height = isWide ? placeColumns(layers, width, 2 * gap, stretch) : placeRows(layers, width, stretch);
    const curves = arrows.map(arrow => best(BOWS.map(bow => curve(arrow, arrows, isWide, bow)), each => obstacles(each, boxes, width, height)));
    curves.forEach(([start, ...rest], i) => arrows[i].path = `M${start.x} ${start.y}C${rest.map(({x, y}) => x + ' ' + y).join(' ')}`);
    placeLabels(arrows, curves, boxes, width);
    if (arrows.every(arrow => arrow.at)) {
      break;
    }
  }
  return height;
}

/** Puts each label on a free part of its curve, where it hides the fewest other curves. */
function placeLabels(arrows, curves, boxes, width) {
  const taken = boxes.map(({x, y}) => ({x, y, width: BOX.width + 2 * MARGIN, height: BOX.height + 2 * MARGIN}));
  const traces = curves.map(points => Array.from({length: 41}, (_, i) => ({...pointAt(points, i / 40), width: 4, height: 4})));
  arrows.forEach((arrow, i) => {
    const free = LABEL_PLACES.map(t => label(pointAt(curves[i], t), arrow.labelWidth, width))
      .filter(each => !taken.some(other => overlap(each, other)));
    arrow.at = best(free, each => traces.filter((trace, other) => other !== i && trace.some(point => overlap(each, point))).length) ?? null;
    if (arrow.at) {
      taken.push({...arrow.at, width: arrow.at.width + 6, height: LABEL_HEIGHT + 6});
    }
  });
}

function best(candidates, cost) {
  const costs = candidates.map(cost);
  return candidates[costs.indexOf(Math.min(...costs))];
}

/** Puts each box one layer before its nearest target. An arrow that closes a cycle is ignored. */
function layered(boxes, arrows) {
  const sorted = [...boxes].sort((one, other) => compare(one.key, other.key));
  const heights = new Map();
  const heightOf = box => {
    if (!heights.has(box)) {
      heights.set(box, -1);
      heights.set(box, 1 + Math.max(-1, ...arrows.filter(arrow => arrow.from === box).map(arrow => heightOf(arrow.to))));
    }
    return heights.get(box);
  };
  const callers = box => arrows.filter(arrow => arrow.to === box).map(arrow => arrow.from);
  [...sorted.filter(box => callers(box).length === 0), ...sorted].forEach(heightOf);
  const layers = [];
  const positions = new Map();
  for (let height = Math.max(...heights.values()); height >= 0; height--) {
    const position = box => mean(callers(box).filter(each => positions.has(each)).map(each => positions.get(each)));
    const layer = sorted.filter(box => heights.get(box) === height).sort((one, other) => position(one) - position(other));
    layer.forEach((box, i) => positions.set(box, (i + 0.5) / layer.length));
    layers.push(layer);
  }
  return layers;
}

function mean(values) {
  return values.length ? values.reduce((sum, value) => sum + value) / values.length : 1;
}

function placeColumns(layers, width, maxGap, stretch) {
  const height = Math.max(3, ...layers.map(layer => layer.length)) * (BOX.height + Math.round(BOX_GAP * stretch));
  const step = Math.min(BOX.width + maxGap, (width - 2 * MARGIN - BOX.width) / Math.max(1, layers.length - 1));
  layers.forEach((layer, column) => layer.forEach((box, i) => {
    box.x = Math.round(width / 2 + (column - (layers.length - 1) / 2) * step);
    box.y = Math.round((i + 0.5) * height / layer.length);
  }));
  return height;
}

function placeRows(layers, width, stretch) {
  const gap = Math.round(ROW_GAP * stretch);
  const perRow = Math.max(1, Math.floor(width / (BOX.width + 2 * MARGIN)));
  const rows = layers.flatMap(layer => Array.from({length: Math.ceil(layer.length / perRow)}, (_, i) => layer.slice(i * perRow, (i + 1) * perRow)));
  rows.forEach((boxes, row) => boxes.forEach((box, i) => {
    box.x = Math.round((i + 0.5) * width / boxes.length);
    box.y = MARGIN + BOX.height / 2 + row * (BOX.height + gap);
  }));
  return rows.length * (BOX.height + gap) - gap + 2 * MARGIN;
}

/** Returns the four points of a Bézier curve between the facing sides of two boxes. */
function curve(arrow, arrows, isWide, bow) {
  const [along, across, depth, side] = isWide ? ['x', 'y', BOX.width, BOX.height] : ['y', 'x', BOX.height, BOX.width];
  const anchor = (box, other) => {
    const direction = Math.sign(other[along] - box[along]) || 1;
    const far = each => each.from === box ? each.to : each.from;
    const sharing = arrows.filter(each => (each.from === box || each.to === box) && (Math.sign(far(each)[along] - box[along]) || 1) === direction)
      .sort((one, next) => far(one)[across] - far(next)[across]);
    return {[along]: box[along] + direction * (depth / 2 + 2), [across]: box[across] + side * ((sharing.indexOf(arrow) + 1) / (sharing.length + 1) - 0.5)};
  };
  const [start, end] = [anchor(arrow.from, arrow.to), anchor(arrow.to, arrow.from)];
  const reach = (end[along] - start[along]) * (bow ? 0.3 : 0.5);
  return [start, {[along]: start[along] + reach, [across]: start[across] + bow}, {[along]: end[along] - reach, [across]: end[across] + bow}, end];
}

function pointAt(points, t) {
  const weights = [(1 - t) ** 3, 3 * t * (1 - t) ** 2, 3 * t * t * (1 - t), t ** 3];
  const sum = axis => points.reduce((total, point, i) => total + weights[i] * point[axis], 0);
  return {x: sum('x'), y: sum('y')};
}

/** Returns at how many points a curve touches a box or leaves the drawing. */
function obstacles(points, boxes, width, height) {
  return Array.from({length: 15}, (_, i) => ({...pointAt(points, 0.15 + i * 0.05), width: 12, height: 12}))
    .filter(at => at.x < 0 || at.x > width || at.y < MARGIN || at.y > height - MARGIN || boxes.some(({x, y}) => overlap(at, {x, y, ...BOX})))
    .length;
}

function label({x, y}, width, available) {
  return {x: Math.round(Math.max(width / 2, Math.min(available - width / 2, x))), y: Math.round(y), width, height: LABEL_HEIGHT};
}

function overlap(one, other) {
  return Math.abs(one.x - other.x) < (one.width + other.width) / 2 && Math.abs(one.y - other.y) < (one.height + other.height) / 2;
}
