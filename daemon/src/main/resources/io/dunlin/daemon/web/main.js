// Entry point: polls the node once a second and updates every part of the page.

import {drawTraffic} from './chart.js';
import {html, reconcile, set, write} from './dom.js';
import {drawLists} from './lists.js';
import {drawMap} from './map.js';
import {model, NO_CALLS, NO_SWARM} from './model.js';
import {drawServiceMap} from './services.js';
import {drawSwarm} from './swarm.js';
import {counted, perSecond, kebabCase, integer, reachabilityText} from './text.js';

const POLL_INTERVAL = 1000;

/** The request timeout in milliseconds, which detects a dead tunnel. The node uses the same timeout for its responses. */
const REQUEST_TIMEOUT = 10_000;
const MAX_DROP_REASONS = 8;

/** The number of problems that are listed until the user asks for all. */
const MAX_PROBLEMS = 10;

const at = id => document.getElementById(id);
const search = at('search');
let now = null;
let overview = NO_SWARM;
let serviceMap = NO_CALLS;
let showsAllProblems = false;

async function get(resource) {
  const response = await fetch('v1/' + resource, {signal: AbortSignal.timeout(REQUEST_TIMEOUT)});
  if (!response.ok) {
    throw new Error((await response.text()).trim());
  }
  return response.json();
}

async function refresh() {
  try {
    const [status, stats] = await Promise.all([get('status'), get('stats')]);
    now = model(status, stats, overview, serviceMap, now, performance.now());
    drawTraffic(now.rates);
    draw();
  } catch (error) {
    const isUnreachable = error instanceof TypeError || error.name === 'TimeoutError'; // otherwise the daemon is up but its node has not started
    set(at('health'), 'class', 'health ' + (isUnreachable ? 'bad' : 'waits'));
    write(at('health'), isUnreachable ? 'The node is not responding' : error.message);
  }
}

/** Polled on its own, because a manager without a quorum is slow to answer, and the rest of the page must stay current. */
async function refreshOverview() {
  try {
    overview = await get('overview');
  } catch (error) {
    overview = {...NO_SWARM, role: overview.role, error: error.name === 'TimeoutError' ? 'the managers are not responding' : error.message};
  }
}

/** Polled on its own too, because it waits for the other nodes. */
async function refreshServiceMap() {
  try {
    serviceMap = await get('service-map');
  } catch (error) {
    serviceMap = {...NO_CALLS, warnings: [`the calls are unavailable (${error.message})`]};
  }
}

function draw() {
  if (!now) {
    return;
  }
  document.title = `${now.node} · Dunlin`;
  write(at('node'), now.node);
  write(at('reachability'), reachabilityText(now.reachability));
  drawHealth();
  drawSwarm(now);
  drawLegend();
  drawDrops();
  drawMap(now, search.value, choose);
  drawServiceMap(now, search.value, choose);
  drawLists(now, search.value);
  write(at('about'), 'Data path: ' + now.socket);
}

function drawHealth() {
  const {problems} = now;
  const isBad = problems.some(problem => problem.level === 'bad');
  set(at('health'), 'class', 'health ' + (isBad ? 'bad' : problems.length ? 'poor' : 'good'));
  write(at('health'), problems.length ? counted(problems.length, 'problem needs', 'problems need') + ' attention' : 'Healthy');
  const items = problems.length ? problems : [{level: 'good', what: 'No problems', why: `${counted(now.hosts.length, 'node')} and ${counted(now.endpoints.length, 'endpoint')} are up`}];
  at('all-problems').hidden = showsAllProblems || items.length <= MAX_PROBLEMS;
  write(at('all-problems'), `Show all ${integer(items.length)} problems`);
  reconcile(at('attention'), showsAllProblems ? items : items.slice(0, MAX_PROBLEMS), item => item.what + item.why, () => html('li', {}, html('strong'), html('span')), (element, item) => {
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
    set(button, 'class', 'network c' + network.color);
    set(button, 'aria-pressed', String(search.value === network.name));
  });
}

function drawDrops() {
  const all = Object.entries(now.drops).sort((one, other) => other[1] - one[1]);
  const max = all[0]?.[1] ?? 0;
  const shown = all.slice(0, MAX_DROP_REASONS).map(([reason, count]) => ({reason: kebabCase(reason), count}));
  write(at('dropped'), perSecond(now.rates.dropped));
  reconcile(at('drops'), shown.length ? shown : [{reason: 'none', count: 0}], item => item.reason, () => html('li', {}, html('span'), html('meter', {min: 0}), html('span', {class: 'number'})), (element, item) => {
    write(element.children[0], item.reason);
    set(element.children[1], 'max', max || 1);
    set(element.children[1], 'value', item.count);
    set(element.children[1], 'aria-label', item.reason);
    write(element.children[2], integer(item.count));
  });
}

/** Filters by a name, or clears the filter if that name is already selected. */
function choose(name) {
  search.value = search.value === name ? '' : name;
  draw();
}

search.addEventListener('input', draw);
window.addEventListener('resize', draw);
at('all-problems').addEventListener('click', () => {
  showsAllProblems = true;
  draw();
});
document.addEventListener('keydown', event => {
  if (event.key === '/' && document.activeElement !== search) {
    event.preventDefault();
    search.focus();
  } else if (event.key === 'Escape' && search.value) {
    search.value = '';
    draw();
  }
});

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

async function poll(action) {
  if (!document.hidden) {
    await action();
  }
  setTimeout(poll, POLL_INTERVAL, action);
}
poll(refreshOverview);
poll(refreshServiceMap);
poll(refresh);
