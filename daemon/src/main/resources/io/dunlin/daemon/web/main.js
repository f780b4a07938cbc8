// The page: asks the node each second, and has all parts show the answer.

import {drawTraffic} from './chart.js';
import {html, reconcile, set, write} from './dom.js';
import {drawLists} from './lists.js';
import {drawMap} from './map.js';
import {model} from './model.js';
import {counted, perSecond, typed, whole} from './text.js';

const PAUSE = 1000;

/** A tunnel that has lost its other end says nothing. The node itself ends each answer after as long. */
const PATIENCE = 10_000;
const MOST_DROPS = 8;

const at = id => document.getElementById(id);
const search = at('search');
let now = null;

async function ask(question) {
  const answer = await fetch('v1/' + question, {signal: AbortSignal.timeout(PATIENCE)});
  if (!answer.ok) {
    throw new Error((await answer.text()).trim());
  }
  return answer.json();
}

async function look() {
  try {
    const [status, stats] = await Promise.all([ask('status'), ask('stats')]);
    now = model(status, stats, now, performance.now());
    drawTraffic(now.rates);
    draw();
  } catch (error) {
    const isGone = error instanceof TypeError || error.name === 'TimeoutError'; // otherwise the program answers, and has no node yet
    set(at('health'), 'class', 'health ' + (isGone ? 'bad' : 'waits'));
    write(at('health'), isGone ? 'The node does not answer' : error.message);
  }
}

function draw() {
  if (!now) {
    return;
  }
  document.title = `${now.node} · Dunlin`;
  write(at('node'), now.node);
  drawHealth();
  drawLegend();
  drawDrops();
  drawMap(now, search.value, choose);
  drawLists(now, search.value);
  write(at('about'), 'Data path: ' + now.socket);
}

function drawHealth() {
  const {troubles} = now;
  const isBad = troubles.some(trouble => trouble.level === 'bad');
  set(at('health'), 'class', 'health ' + (isBad ? 'bad' : troubles.length ? 'poor' : 'good'));
  write(at('health'), troubles.length ? counted(troubles.length, 'thing needs', 'things need') + ' attention' : 'All is well');
  const items = troubles.length ? troubles : [{level: 'good', what: 'Nothing', why: `${counted(now.hosts.length, 'node')} and ${counted(now.endpoints.length, 'endpoint')} are up`}];
  reconcile(at('attention'), items, item => item.what + item.why, () => html('li', {}, html('strong'), html('span')), (element, item) => {
    set(element, 'class', item.level);
    write(element.children[0], item.what);
    write(element.children[1], item.why);
  });
}

function drawLegend() {
  reconcile(at('legend'), now.networks, network => network.name, network => {
    const button = html('button', {type: 'button'}, network.name);
    button.addEventListener('click', () => choose(network.name));
    return button;
  }, (button, network) => {
    set(button, 'class', 'network c' + network.colour);
    set(button, 'aria-pressed', String(search.value === network.name));
  });
}

function drawDrops() {
  const all = Object.entries(now.drops).sort((one, other) => other[1] - one[1]);
  const most = all[0]?.[1] ?? 0;
  const shown = all.slice(0, MOST_DROPS).map(([reason, count]) => ({reason: typed(reason), count}));
  write(at('dropped'), perSecond(now.rates.dropped));
  reconcile(at('drops'), shown.length ? shown : [{reason: 'none', count: 0}], item => item.reason, () => html('li', {}, html('span'), html('meter', {min: 0}), html('span', {class: 'number'})), (element, item) => {
    write(element.children[0], item.reason);
    set(element.children[1], 'max', most || 1);
    set(element.children[1], 'value', item.count);
    set(element.children[1], 'aria-label', item.reason);
    write(element.children[2], whole(item.count));
  });
}

/** Searches for a name, or for everything if it was searched for already. */
function choose(name) {
  search.value = search.value === name ? '' : name;
  draw();
}

search.addEventListener('input', draw);
document.addEventListener('keydown', event => {
  if (event.key === '/' && document.activeElement !== search) {
    event.preventDefault();
    search.focus();
  } else if (event.key === 'Escape' && search.value) {
    search.value = '';
    draw();
  }
});

/** The chosen theme; null: the system's. Browsers that keep nothing for pages throw when they are asked. */
function keptTheme() {
  try {
    return localStorage.getItem('theme');
  } catch {
    return null;
  }
}

function keepTheme(theme) {
  try {
    localStorage.setItem('theme', theme);
  } catch {
    // it holds until the page is closed
  }
}

function applyTheme(theme) {
  set(document.documentElement, 'data-theme', theme);
}
applyTheme(keptTheme());
at('theme').addEventListener('click', () => {
  const chosen = document.documentElement.dataset.theme;
  const isDark = chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
  const theme = isDark ? 'light' : 'dark';
  keepTheme(theme);
  applyTheme(theme);
});

async function watch() {
  if (!document.hidden) {
    await look();
  }
  setTimeout(watch, PAUSE);
}
watch();
