// Shows the data of the map as sortable tables, which are also accessible by keyboard and screen reader.

import {html, reconcile, set, write} from './dom.js';
import {choose, filter, isShown, openList} from './filter.js';
import {NO_SWARM} from './model.js';
import {accessText, ago, bits, compare, counted, integer, milliseconds, partyText, pathText, portText, shortImage, someOf, verdictText} from './text.js';

/** The maximum number of rows in a table. More make a page that is redrawn every second slow to use. */
const MAX_ROWS = 500;

/** Values that stay on one line, such as "no rules" and "*:8080->80/tcp". */
const SHORT = /^(.{0,8}|\S{0,16})$/;

/**
 * Defines a column by its title and cell text. "by" is the sort key and "full" the unabbreviated text, both by
 * default the cell text; "state" selects the status color; "when" tells from the node's swarm whether to show the column.
 */
const column = (title, text, {by = text, full = text, state = null, isNumber = false, color = null, when = () => true} = {}) => ({title, text, by, full, state, isNumber, color, when});

const inSwarm = swarm => swarm.role !== 'none';
const onManager = swarm => swarm.role === 'manager';

/** A click on a row selects its "relation", if the list has one. */
const LISTS = [
  {
    id: 'services', title: 'Services', items: now => now.services, key: row => row.key, relation: row => 'service=' + row.key,
    keywords: row => row.backends?.map(backend => backend.name) ?? [],
    columns: [
      column('Name', row => row.name),
      column('Image or program', row => shortImage(row.image), {full: row => row.image, when: inSwarm}),
      column('Replicas', row => replicasText(row.replicas), {by: row => row.replicas ? reached(row.replicas) - row.replicas.desired : 0, state: row => replicasState(row.replicas), when: onManager}),
      column('Update', row => row.updateText, {state: row => row.update?.state ?? '', when: onManager}),
      column('Published', row => row.published, {when: inSwarm}),
      column('Network', row => row.networks.join(', '), {color: row => row.color}),
      column('Nodes', row => someOf(row.nodes), {full: row => row.nodes.join(', ')}),
      column('Address', row => row.vips.join(', ') || row.mode),
      column('Ports', row => row.ports.join(', ') || 'all', {when: swarm => !onManager(swarm)}),
      column('Backends', row => row.backends ? `${row.healthy} of ${row.backends.length} healthy` : '', {by: row => row.healthy, state: row => serviceState(row)}),
      column('Access', row => row.callers ? accessText(row.callers) : '', {state: row => row.callers?.state ?? ''}),
    ],
  },
  {
    id: 'calls', title: 'Calls', items: now => now.calls, key: row => JSON.stringify([row.from, row.to, row.protocol, row.port]),
    columns: [
      column('Caller', row => partyText(row.from)),
      column('Target', row => partyText(row.to)),
      column('Network', row => row.networks.join(', ')),
      column('Port', portText),
      column('Latest verdict', verdictText, {state: row => row.level}),
      column('Latest call', row => ago(row.last), {by: row => -Date.parse(row.last)}),
      column('Passed', row => integer(row.passedCalls), {by: row => row.passedCalls, isNumber: true}),
      column('Unanswered', row => integer(row.unansweredCalls), {by: row => row.unansweredCalls, isNumber: true}),
      column('Refused', row => integer(row.refusedCalls), {by: row => row.refusedCalls, isNumber: true}),
      column('Unknown', row => integer(row.unknownCalls), {by: row => row.unknownCalls, isNumber: true}),
    ],
  },
  {
    id: 'errors', title: 'Task errors', items: now => now.errors, key: row => row.id, when: onManager,
    note: ({swarm}) => swarm.omittedErrors ? `${counted(swarm.omittedErrors, 'older error')}: use overlay-node service ps.` : '',
    columns: [
      column('Task', row => row.name),
      column('Network', row => row.network),
      column('Node', row => row.node),
      column('State', row => row.state, {state: row => row.state}),
      column('Since', row => ago(row.since), {by: row => -Date.parse(row.since)}),
      column('Failures', row => integer(row.failures), {by: row => row.failures, isNumber: true}),
      column('Error', row => row.why || 'unknown: see overlay-node service logs'),
    ],
  },
  {
    id: 'nodes', title: 'Nodes', items: now => now.hosts, key: row => row.name, relation: row => 'node=' + row.name,
    keywords: row => row.services,
    columns: [
      column('Name', row => row.name),
      column('State', row => row.isSelf ? 'this node' : row.state, {state: row => row.state}),
      column('Role', row => roleText(row.member), {when: onManager}),
      column('Availability', row => row.member?.availability ?? '', {when: onManager}),
      column('Platform', row => row.member?.platform ?? '', {when: onManager}),
      column('Packets', row => row.isSelf || row.state === 'failed' ? '' : row.packets, {state: row => row.packets}),
      column('Path', row => pathText(row.path), {full: row => [pathText(row.path), row.path?.address].filter(Boolean).join(' at '), state: row => row.path?.kind ?? ''}),
      column('Round trip', row => milliseconds(row.path?.roundTripMillis), {by: row => row.path?.roundTripMillis ?? -1, isNumber: true}),
      column('Data path', row => row.address),
      column('Keys', row => row.keys ?? ''),
      column('Last contact', row => row.lastContact ? ago(row.lastContact) : ''),
      column('Endpoints', row => integer(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
    ],
  },
  {
    id: 'endpoints', title: 'Endpoints', items: now => now.endpoints, key: row => row.key, relation: row => `endpoint=${row.network}/${row.name}`,
    columns: [
      column('Name', row => row.name),
      column('Network', row => row.network, {color: row => row.color}),
      column('Node', row => row.host),
      column('Addresses', row => row.addresses.join(', ')),
      column('Service', row => [row.service, row.state].filter(Boolean).join(' · '), {state: row => row.state}),
      column('Sent', row => row.isHere ? bits(row.sent) : '', {by: row => row.sent, isNumber: true}),
      column('Received', row => row.isHere ? bits(row.received) : '', {by: row => row.received, isNumber: true}),
      column('Device', row => row.isHere ? row.where : ''),
    ],
  },
  {
    id: 'networks', title: 'Networks', items: now => now.networks, key: row => row.name, relation: row => 'network=' + row.name,
    columns: [
      column('Name', row => row.name, {color: row => row.color}),
      column('VNI', row => String(row.vni), {by: row => row.vni, isNumber: true}),
      column('Subnets', row => row.subnets.join(', ')),
      column('Kind', row => [row.encrypted ? 'encrypted' : 'unencrypted', row.internal ? 'internal' : ''].filter(Boolean).join(', ')),
      column('Endpoints', row => integer(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
      column('Sent', row => row.isJoined ? bits(row.sent) : '', {by: row => row.sent, isNumber: true}),
      column('Received', row => row.isJoined ? bits(row.received) : '', {by: row => row.received, isNumber: true}),
    ],
  },
];

function serviceState(service) {
  if (service.callers?.state === 'refusing-all') {
    return 'unhealthy';
  }
  return !service.backends?.length ? 'unknown' : service.healthy === 0 ? 'unhealthy' : service.healthy < service.backends.length ? 'draining' : 'healthy';
}

function reached(replicas) {
  return replicas.completed ?? replicas.running;
}

function replicasText(replicas) {
  if (!replicas) {
    return '';
  }
  const suffix = replicas.completed !== null ? ' done' : replicas.mode === 'global' ? ' global' : '';
  return `${integer(reached(replicas))}/${integer(replicas.desired)}${suffix}`;
}

function replicasState(replicas) {
  return !replicas ? '' : reached(replicas) >= replicas.desired ? 'healthy' : replicas.running ? 'draining' : 'unhealthy';
}

function roleText(member) {
  return !member ? '' : member.managerStatus ? 'manager, ' + member.managerStatus : 'worker';
}

const card = document.getElementById('lists');
const total = document.getElementById('found');
const tabs = document.getElementById('tabs');
const panel = document.getElementById('panel');
const head = html('div', {role: 'row', class: 'head'});
const rows = html('div', {role: 'rowgroup', class: 'rows'});
const table = html('div', {role: 'table'}, html('div', {role: 'rowgroup'}, head), rows);
const nothing = html('p', {class: 'quiet nothing'});
panel.append(table, nothing);

const listed = id => LISTS.find(list => list.id === id);
let shown = null;
let swarm = NO_SWARM;
let columns = [];
let sortedBy = 0;
let isDescending = false;
let redraw = () => {};

/** The search for which the user has chosen the open list. For any other, a list with results opens instead of an empty one. */
let chosenFor = filter.list ? filter.search : '';

/** The width in pixels that the open list has needed as a table. In less, each row becomes a block of labeled values. */
let neededWidth = 0;

for (const list of LISTS) {
  list.count = html('span', {class: 'number'});
  list.tab = html('button', {type: 'button', role: 'tab', id: 'tab-' + list.id, 'aria-controls': 'panel'}, list.title + ' ', list.count);
  list.tab.addEventListener('click', () => chooseList(list));
  tabs.append(list.tab);
}
tabs.addEventListener('keydown', event => {
  const step = {ArrowRight: 1, ArrowLeft: -1}[event.key];
  if (step) {
    const visible = LISTS.filter(list => !list.tab.hidden);
    const next = visible[(visible.indexOf(shown) + step + visible.length) % visible.length];
    chooseList(next);
    next.tab.focus();
  }
});

function chooseList(list) {
  chosenFor = filter.search;
  openList(list.id);
}

function showHead() {
  columns = columnsOf(shown);
  sortedBy = 0;
  isDescending = false;
  neededWidth = 0;
  for (const list of LISTS) {
    list.tab.hidden = !(list.when?.(swarm) ?? true);
    set(list.tab, 'aria-selected', String(list === shown));
    set(list.tab, 'tabindex', list === shown ? 0 : -1);
  }
  set(panel, 'aria-labelledby', shown.tab.id);
  set(table, 'class', 'table ' + shown.id);
  set(table, 'aria-label', shown.title);
  rows.known = undefined;
  rows.replaceChildren();
  head.replaceChildren(...columns.map((each, i) => {
    const button = html('button', {type: 'button'}, each.title);
    button.addEventListener('click', () => sort(i));
    return html('div', {role: 'columnheader', class: each.isNumber ? 'number' : null}, button);
  }));
  markSorted();
}

function columnsOf(list) {
  return list.columns.filter(each => each.when(swarm));
}

function sort(i) {
  isDescending = i === sortedBy ? !isDescending : columns[i].isNumber;
  sortedBy = i;
  markSorted();
  redraw();
}

function markSorted() {
  [...head.children].forEach((cell, i) => set(cell, 'aria-sort', i === sortedBy ? (isDescending ? 'descending' : 'ascending') : null));
}

/** Redraws the tables with the rows that the filter selects. */
export function drawLists(now) {
  redraw = () => drawLists(now);
  const hasNewRole = now.swarm.role !== swarm.role;
  swarm = now.swarm;
  for (const list of LISTS) {
    const searched = filter.search ? columnsOf(list) : [];
    list.found = list.items(now).filter(row => isShown(row, searched.map(each => each.full(row)), list.keywords?.(row) ?? []));
    write(list.count, integer(list.found.length));
  }
  const open = listToOpen();
  if (open !== shown || hasNewRole) {
    shown = open;
    showHead();
  }
  write(total, filter.search ? counted(LISTS.reduce((sum, list) => sum + list.found.length, 0), 'result') : '');
  placeCard();
  const {by} = columns[sortedBy];
  const order = (one, other) => typeof by(one) === 'number' ? by(one) - by(other) : compare(by(one), by(other));
  const sorted = shown.found.sort((one, other) => (isDescending ? order(other, one) : order(one, other)) || compare(shown.key(one), shown.key(other)));
  reconcile(rows, sorted.slice(0, MAX_ROWS), shown.key, makeRow, drawRow);
  const note = sorted.length > MAX_ROWS ? `${counted(sorted.length - MAX_ROWS, 'more row')}: search or sort to see them.` : shown.note?.(now) ?? '';
  write(nothing, sorted.length || note ? note : describeEmpty(now));
  nothing.hidden = !nothing.textContent;
  fit();
}

function listToOpen() {
  const wanted = listed(filter.list);
  const chosen = wanted && (wanted.when?.(swarm) ?? true) ? wanted : listed(inSwarm(swarm) ? 'services' : 'endpoints');
  const yields = filter.search && filter.search !== chosenFor && chosen.found.length === 0;
  return yields && LISTS.find(list => list.found.length) || chosen;
}

/** Puts the lists first during a search, and otherwise last. The element moves, so that the order of Tab follows. */
function placeCard() {
  const main = card.parentElement;
  if (card !== (filter.search ? main.firstElementChild : main.lastElementChild)) {
    const focused = document.activeElement;
    main.insertBefore(card, filter.search ? main.firstElementChild : null);
    focused.focus({preventScroll: true});
  }
}

function describeEmpty(now) {
  if (filter.selected && !LISTS.some(list => list.items(now).some(row => row.relations.has(filter.selected)))) {
    return `This node knows no ${filter.selected.replace('=', ' ')}.`;
  }
  return filter.search || filter.selected ? 'Nothing here matches the filter.' : 'No entries.';
}

function fit() {
  const isStacked = table.classList.toggle('stacked', neededWidth > panel.clientWidth);
  if (!isStacked && table.offsetWidth > panel.clientWidth) {
    neededWidth = table.offsetWidth;
    table.classList.add('stacked');
  }
}

function makeRow(row) {
  const relation = shown.relation?.(row);
  const content = i => relation && i === 0 ? html('button', {type: 'button'}) : html('span');
  const element = html('div', {role: 'row'}, ...columns.map((each, i) => html('div', {role: 'cell', 'data-title': each.title, class: each.isNumber ? 'number' : null}, content(i))));
  if (relation) {
    element.addEventListener('click', event => {
      const isSelectingText = event.detail > 0 && !getSelection().isCollapsed && element.contains(getSelection().anchorNode);
      if (!isSelectingText) {
        choose(relation);
      }
    });
  }
  return element;
}

function drawRow(element, row) {
  if (shown.relation) {
    set(element.firstChild.firstChild, 'aria-pressed', String(filter.selected === shown.relation(row)));
  }
  columns.forEach((each, i) => {
    const text = element.children[i].firstChild;
    write(text, each.text(row));
    const full = each.full(row);
    element.children[i].classList.toggle('short', SHORT.test(text.textContent));
    set(text, 'title', full === text.textContent ? null : full);
    if (each.state) {
      set(text, 'class', 'state ' + each.state(row).replace(' ', '-'));
    }
    if (each.color) {
      set(text, 'class', 'network c' + each.color(row));
    }
  });
}
