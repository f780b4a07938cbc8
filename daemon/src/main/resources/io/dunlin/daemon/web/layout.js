// Computes the positions of hosts and endpoints on the map. The layout is deterministic.

import {compare} from './text.js';

/** The golden angle, which spreads the dots in a sunflower spiral so that no two line up. */
const GOLDEN = Math.PI * (3 - Math.sqrt(5));

const HUB = 13;
const SPACE = 8.4;
const LABEL = 36;
const GAP = 10;

/** Returns the position of the i-th endpoint relative to the center of its host. */
export function dotPosition(i) {
  const radius = HUB + 6 + SPACE * (Math.sqrt(i + 1) - 1);
  return {x: radius * Math.cos(i * GOLDEN), y: radius * Math.sin(i * GOLDEN)};
}

/** Returns the radius of a host. It grows in steps, so that adding or removing one endpoint rarely changes the layout. */
function hostRadius(endpoints) {
  const rings = Math.ceil(Math.sqrt(endpoints + 1));
  return HUB + 10 + SPACE * rings;
}

/**
 * Places the hosts on a spiral from the center outwards: this node first, then the others by name.
 *
 * @param width the width of the drawing, in the same unit as its height
 * @return each host's position and radius by name, and the bounding box; the spiral is round unless an ellipse fits much better
 */
export function layOut(hosts, width, height) {
  const size = each => Math.min(width / each.box.width, height / each.box.height);
  return [1, 0.7, 1.4, 1.9, 2.5].map(wide => spiral(hosts, wide)).reduce((best, each) => size(each) > size(best) * 1.25 ? each : best);
}

/** Places the hosts in rows, in the order of their names. A large cluster fills the drawing better this way than on a spiral. */
export function layOutGrid(hosts, width, height) {
  // All but the largest hosts get the same size, so that the rows line up.
  const radii = hosts.map(host => hostRadius(host.endpoints.length)).sort((one, other) => one - other);
  const usual = radii[Math.floor(radii.length * 0.98)];
  const area = radii.reduce((sum, radius) => sum + (2 * Math.max(usual, radius) + GAP) ** 2, 0);
  const rowWidth = Math.sqrt(area * width / height);
  const placed = [];
  let [x, y, rowHeight] = [0, 0, 0];
  for (const host of [...hosts].sort((one, other) => compare(one.name, other.name))) {
    const radius = Math.max(usual, hostRadius(host.endpoints.length));
    if (x >= rowWidth) {
      [x, y, rowHeight] = [0, y + rowHeight, 0];
    }
    placed.push({x: x + radius, y: y + radius, radius, name: host.name});
    x += 2 * radius + GAP;
    rowHeight = Math.max(rowHeight, 2 * radius + GAP);
  }
  return {byName: new Map(placed.map(place => [place.name, place])), box: box(placed)};
}

function spiral(hosts, wide) {
  const sorted = [...hosts].sort((one, other) => (other.isSelf ?? false) - (one.isSelf ?? false) || compare(one.name, other.name));
  const placed = [];
  let turn = 0;
  for (const host of sorted) {
    const radius = hostRadius(host.endpoints.length);
    let place = {x: 0, y: 0, radius, name: host.name};
    while (placed.some(other => overlap(place, other))) {
      turn += 0.12;
      const distance = 6.5 * turn;
      place = {x: distance * Math.cos(turn) * wide, y: distance * Math.sin(turn), radius, name: host.name};
    }
    placed.push(place);
    turn = Math.max(0, turn - 5); // step back, so that small hosts fill the gaps between large ones
  }
  return {byName: new Map(placed.map(place => [place.name, place])), box: box(placed)};
}

function overlap(one, other) {
  const distance = one.radius + other.radius + 14;
  return Math.abs(one.y - other.y) < distance + LABEL && Math.hypot(one.x - other.x, (one.y - other.y) * 0.9) < distance + LABEL / 2;
}

function box(placed) {
  const left = Math.min(...placed.map(place => place.x - place.radius)) - 30;
  const right = Math.max(...placed.map(place => place.x + place.radius)) + 30;
  const top = Math.min(...placed.map(place => place.y - place.radius)) - 12;
  const bottom = Math.max(...placed.map(place => place.y + place.radius)) + LABEL + 6;
  return {left, top, width: right - left, height: bottom - top};
}
