// Draws what passed within the last two minutes: sent upwards, received downwards, drops as marks in the middle.

import {set, svg, write} from './dom.js';
import {bits} from './text.js';

const SAMPLES = 120;
const WIDTH = 360;
const HEIGHT = 120;
const MIDDLE = HEIGHT / 2;

/** An idle node's few bytes are not to look like a storm: bytes a second that fill the chart at least. */
const LEAST = 2500;

const samples = [];
const drawing = document.getElementById('traffic');
set(drawing, 'viewBox', `0 0 ${WIDTH} ${HEIGHT}`);
set(drawing, 'preserveAspectRatio', 'none');
const sent = svg('path', {class: 'sent'});
const received = svg('path', {class: 'received'});
const drops = svg('path', {class: 'dropped'});
drawing.append(svg('line', {class: 'axis', x1: 0, x2: WIDTH, y1: MIDDLE, y2: MIDDLE}), sent, received, drops);

/** Adds a second to the chart. */
export function drawTraffic(rates) {
  samples.push(rates);
  if (samples.length > SAMPLES) {
    samples.shift();
  }
  const most = samples.reduce((top, each) => Math.max(top, each.sent, each.received), LEAST);
  set(sent, 'd', area(samples.map(each => MIDDLE - 2 - each.sent / most * (MIDDLE - 6)), MIDDLE - 1));
  set(received, 'd', area(samples.map(each => MIDDLE + 2 + each.received / most * (MIDDLE - 6)), MIDDLE + 1));
  set(drops, 'd', samples.map((each, i) => each.dropped > 0 ? `M${x(i)} ${MIDDLE - 1.5}v3` : '').join('') || 'M0 0');
  write(document.getElementById('sent'), bits(rates.sent));
  write(document.getElementById('received'), bits(rates.received));
}

function x(i) {
  return (WIDTH - (samples.length - 1 - i) * WIDTH / (SAMPLES - 1)).toFixed(1);
}

function area(heights, base) {
  const line = heights.map((y, i) => `${x(i)} ${y.toFixed(1)}`).join('L');
  return `M${x(0)} ${base}L${line}L${WIDTH} ${base}Z`;
}
