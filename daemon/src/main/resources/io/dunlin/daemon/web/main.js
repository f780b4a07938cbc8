// Entry point: polls the node once a second and updates every part of the page.

import {drawTraffic, recordTraffic} from './chart.js';
import {html, reconcile, set, write} from './dom.js';
import {choose, filter, onFilter} from './filter.js';
import {drawHealth} from './health.js';
import {drawLists} from './lists.js';
import {drawMap} from './map.js';
import {model, NO_CALLS, NO_SWARM} from './model.js';
import {drawServiceMap} from './services.js';
import {calls, node, swarm} from './sources.js';
import {drawSwarm} from './swarm.js';
import {kebabCase, integer, partialText, reachabilityText} from './text.js';

/** How often the age of the data is checked, in milliseconds. A request may hang for much longer. */
const AGE_INTERVAL = 1000;
const MAX_DROP_REASONS = 8;

const at = id => document.getElementById(id);
let now = null;

/** The two latest responses of the node, from which rates are computed. */
let [earlier, latest] = [null, null];

function rebuild() {
  const hasNewSample = node.data !== latest;
  if (hasNewSample) {
    [earlier, latest] = [latest, node.data];
  }
  now = latest && model(latest, earlier, swarm.data ?? NO_SWARM, calls.data ?? NO_CALLS);
  if (hasNewSample) {
    recordTraffic(now.rates);
  }
  draw();
}

function draw() {
  drawHealth(now);
  if (!now) {
    return;
  }
  document.title = `${now.node} · Dunlin`;
  write(at('node'), now.node);
  write(at('partial'), partialText(now));
  write(at('reachability'), reachabilityText(now.reachability));
  drawSwarm(now);
  drawLegend();
  drawDrops();
  drawMap(now);
  drawServiceMap(now);
  drawLists(now);
  write(at('about'), 'Data path: ' + now.socket);
}

function drawLegend() {
  reconcile(at('legend'), now.networks, network => network.name, network => {
    const button = html('button', {type: 'button'}, network.name);
    button.addEventListener('click', () => choose('network=' + network.name));
    return button;
  }, (button, network) => {
    set(button, 'class', 'network c' + network.color);
    set(button, 'aria-pressed', String(filter.selected === 'network=' + network.name));
  });
}

function drawDrops() {
  const all = Object.entries(now.drops).sort((one, other) => other[1] - one[1]);
  const max = all[0]?.[1] ?? 0;
  const shown = all.slice(0, MAX_DROP_REASONS).map(([reason, count]) => ({reason: kebabCase(reason), count}));
  reconcile(at('drops'), shown.length ? shown : [{reason: 'none', count: 0}], item => item.reason, () => html('li', {}, html('span'), html('meter', {min: 0}), html('span', {class: 'number'})), (element, item) => {
    write(element.children[0], item.reason);
    set(element.children[1], 'max', max || 1);
    set(element.children[1], 'value', item.count);
    set(element.children[1], 'aria-label', item.reason);
    write(element.children[2], integer(item.count));
  });
}

/** Returns the saved theme, or null for the system theme. localStorage throws if the browser has storage disabled. */
function savedTheme() {
  try {
    return localStorage.getItem('theme');
  } catch {
    return null;
  }
}

function saveTheme(theme) {
  try {
    localStorage.setItem('theme', theme);
  } catch {
    // storage is disabled: the theme lasts until the page is closed
  }
}

function applyTheme(theme) {
  set(document.documentElement, 'data-theme', theme);
}
applyTheme(savedTheme());
at('theme').addEventListener('click', () => {
  const chosen = document.documentElement.dataset.theme;
  const isDark = chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  const theme = isDark ? 'light' : 'dark';
  saveTheme(theme);
  applyTheme(theme);
});

onFilter(draw);
window.addEventListener('resize', draw);
setInterval(() => {
  drawHealth(now);
  drawTraffic();
}, AGE_INTERVAL);
for (const source of [node, swarm, calls]) {
  source.poll(() => document.hidden || rebuild());
}
