// Shows the data of the map as sortable tables, which are also accessible by keyboard and screen reader.

import {html, reconcile, set, write} from './dom.js';
import {filter, isShown, openList} from './filter.js';
import {NO_SWARM} from './model.js';
import {accessText, ago, bits, compare, counted, integer, milliseconds, partyText, pathText, portText, shortImage, verdictText} from './text.js';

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

const LISTS = [
  {
    id: 'services', title: 'Services', items: now => now.services, key: row => row.key,
    keywords: row => row.backends?.map(backend => backend.name) ?? [],
    columns: [
      column('Name', row => row.name),
      column('Image or program', row => shortImage(row.image), {full: row => row.image, when: inSwarm}),
      column('Replicas', row => replicasText(row.replicas), {by: row => row.replicas ? reached(row.replicas) - row.replicas.desired : 0, state: row => replicasState(row.replicas), when: onManager}),
      column('Update', row => row.updateText, {state: row => row.update?.state ?? '', when: onManager}),
      column('Published', row => row.published, {when: inSwarm}),
      column('Network', row => row.networks.join(', '), {color: row => row.color}),
      column('Address', row => row.vips.join(', ') || row.mode),
      column('Ports', row => row.ports.join(', ') || 'all', {when: swarm => !onManager(swarm)}),
      column('Backends', row => row.backends ? `${row.healthy} of ${row.backends.length} healthy` : '', {by: row => row.healthy, state: row => serviceState(row)}),
      column('Access', row => row.callers ? accessText(row.callers) : '', {state: row => row.callers?.state ?? ''}),
      column('Connections', row => row.backends ? integer(row.connections) : '', {by: row => row.connections, isNumber: true}),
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
      column('Error', row => row.why || 'restarted after a failure'),
    ],
  },
  {
    id: 'nodes', title: 'Nodes', items: now => now.hosts, key: row => row.name,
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
    id: 'endpoints', title: 'Endpoints', items: now => now.endpoints, key: row => row.key,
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
    id: 'networks', title: 'Networks', items: now => now.networks, key: row => row.name,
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

/** The width in pixels that the open list has needed as a table. In less, each row becomes a block of labeled values. */
let neededWidth = 0;

for (const list of LISTS) {
  list.count = html('span', {class: 'number'});
  list.tab = html('button', {type: 'button', role: 'tab', id: 'tab-' + list.id, 'aria-controls': 'panel'}, list.title + ' ', list.count);
  list.tab.addEventListener('click', () => openList(list.id));
  tabs.append(list.tab);
}
tabs.addEventListener('keydown', event => {
  const step = {ArrowRight: 1, ArrowLeft: -1}[event.key];
  if (step) {
    const visible = LISTS.filter(list => !list.tab.hidden);
    const next = visible[(visible.indexOf(shown) + step + visible.length) % visible.length];
    openList(next.id);
    next.tab.focus();
  }
});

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
  const chosen = listed(filter.list);
  const open = chosen && (chosen.when?.(now.swarm) ?? true) ? chosen : listed(inSwarm(now.swarm) ? 'services' : 'endpoints');
  const hasNewHead = open !== shown || now.swarm.role !== swarm.role;
  [shown, swarm] = [open, now.swarm];
  if (hasNewHead) {
    showHead();
  }
  for (const list of LISTS) {
    const searched = filter.search ? columnsOf(list) : [];
    list.found = list.items(now).filter(row => isShown(row, searched.map(each => each.full(row)), list.keywords?.(row) ?? []));
    write(list.count, integer(list.found.length));
  }
  const {by} = columns[sortedBy];
  const order = (one, other) => typeof by(one) === 'number' ? by(one) - by(other) : compare(by(one), by(other));
  const sorted = shown.found.sort((one, other) => (isDescending ? order(other, one) : order(one, other)) || compare(shown.key(one), shown.key(other)));
  reconcile(rows, sorted.slice(0, MAX_ROWS), shown.key, makeRow, drawRow);
  const note = sorted.length > MAX_ROWS ? `${counted(sorted.length - MAX_ROWS, 'more row')}: search or sort to see them.` : shown.note?.(now) ?? '';
  write(nothing, sorted.length || note ? note : describeEmpty(now));
  nothing.hidden = !nothing.textContent;
  fit();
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

function makeRow() {
  return html('div', {role: 'row'}, ...columns.map(each => html('div', {role: 'cell', 'data-title': each.title, class: each.isNumber ? 'number' : null}, html('span'))));
}

function drawRow(element, row) {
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
