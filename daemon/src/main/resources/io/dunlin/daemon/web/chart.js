// Draws the traffic of the last two minutes: sent above the axis, received below it, and drops as marks on it.

import {set, svg, write} from './dom.js';
import {bits} from './text.js';

const SAMPLES = 120;
const WIDTH = 360;
const HEIGHT = 120;
const MIDDLE = HEIGHT / 2;

/** The minimum full-scale value in bytes per second, so that the traffic of an idle node does not fill the chart. */
const MIN_SCALE = 2500;

const samples = [];
const drawing = document.getElementById('traffic');
set(drawing, 'viewBox', `0 0 ${WIDTH} ${HEIGHT}`);
set(drawing, 'preserveAspectRatio', 'none');
const sent = svg('path', {class: 'sent'});
const received = svg('path', {class: 'received'});
const drops = svg('path', {class: 'dropped'});
drawing.append(svg('line', {class: 'axis', x1: 0, x2: WIDTH, y1: MIDDLE, y2: MIDDLE}), sent, received, drops);

/** Appends one sample to the chart and redraws it. */
export function drawTraffic(rates) {
  samples.push(rates);
  if (samples.length > SAMPLES) {
    samples.shift();
  }
  const scale = samples.reduce((top, each) => Math.max(top, each.sent, each.received), MIN_SCALE);
  set(sent, 'd', area(samples.map(each => MIDDLE - 2 - each.sent / scale * (MIDDLE - 6)), MIDDLE - 1));
  set(received, 'd', area(samples.map(each => MIDDLE + 2 + each.received / scale * (MIDDLE - 6)), MIDDLE + 1));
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
