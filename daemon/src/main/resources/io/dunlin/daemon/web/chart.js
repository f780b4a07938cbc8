// Draws the traffic of the last two minutes: sent above the axis, received below it, and drops as marks on it.
// A time without current data is a gap.

import {set, svg, write} from './dom.js';
import {node} from './sources.js';
import {bits, perSecond} from './text.js';

/** The time that the chart covers, in milliseconds. */
const PERIOD = 120_000;
const WIDTH = 360;
const HEIGHT = 120;
const MIDDLE = HEIGHT / 2;

/** The minimum full-scale value in bytes per second, so that the traffic of an idle node does not fill the chart. */
const MIN_SCALE = 2500;

/** The rates, each with the wall-clock times between which it was measured. */
let samples = [];
let recordedAt = -Infinity;

const drawing = document.getElementById('traffic');
set(drawing, 'viewBox', `0 0 ${WIDTH} ${HEIGHT}`);
set(drawing, 'preserveAspectRatio', 'none');
const sent = svg('path', {class: 'sent'});
const received = svg('path', {class: 'received'});
const drops = svg('path', {class: 'dropped'});
drawing.append(svg('line', {class: 'axis', x1: 0, x2: WIDTH, y1: MIDDLE, y2: MIDDLE}), sent, received, drops);

/** Adds the rates since the previous call, unless they are an average over a time in which the data was stale. */
export function recordTraffic(rates) {
  const [from, to] = [recordedAt, Date.now()];
  recordedAt = to;
  if (to - from <= node.maxAge) {
    samples.push({...rates, from, to});
  }
  drawTraffic();
}

/** Redraws the chart up to the present, and the current rates. */
export function drawTraffic() {
  const now = Date.now();
  samples = samples.filter(each => each.from >= now - PERIOD && each.to <= now);
  const x = time => (WIDTH - (now - time) * WIDTH / PERIOD).toFixed(1);
  const scale = samples.reduce((top, each) => Math.max(top, each.sent, each.received), MIN_SCALE);
  const area = (field, direction) => samples.map((each, i) => {
    const [base, y] = [MIDDLE + direction, (MIDDLE + direction * (2 + each[field] / scale * (MIDDLE - 6))).toFixed(1)];
    const start = samples[i - 1]?.to === each.from ? '' : `M${x(each.from)} ${base}L${x(each.from)} ${y}`;
    const end = samples[i + 1]?.from === each.to ? '' : `L${x(each.to)} ${base}Z`;
    return `${start}L${x(each.to)} ${y}${end}`;
  }).join('');
  set(sent, 'd', area('sent', -1));
  set(received, 'd', area('received', 1));
  set(drops, 'd', samples.map(each => each.dropped > 0 ? `M${x(each.to)} ${MIDDLE - 1.5}v3` : '').join(''));
  const latest = samples.at(-1);
  const isCurrent = !node.isStale && latest?.to === recordedAt;
  for (const [field, format] of [['sent', bits], ['received', bits], ['dropped', perSecond]]) {
    write(document.getElementById(field), isCurrent ? format(latest[field]) : '–');
  }
}
