// Shows the data of the map as sortable tables, which are also accessible by keyboard and screen reader.

import {html, reconcile, set, write} from './dom.js';
import {matches, NO_SWARM} from './model.js';
import {accessText, ago, bits, compare, counted, integer, milliseconds, pathText, portText, shortImage, verdictText} from './text.js';

/** The maximum number of rows in a table. More make a page that is redrawn every second slow to use. */
const MAX_ROWS = 500;

/**
 * Defines a column by its title, CSS width and cell text. "by" is the sort key and "full" the unabbreviated text, both by
 * default the cell text; "state" selects the status color; "when" tells from the node's swarm whether to show the column.
 */
const column = (title, width, text, {by = text, full = text, state = null, isNumber = false, color = null, when = () => true} = {}) => ({title, width, text, by, full, state, isNumber, color, when});

const inSwarm = swarm => swarm.role !== 'none';
const onManager = swarm => swarm.role === 'manager';

const NETWORK = column('Network', '1fr', row => row.network, {color: row => row.color});

const LISTS = [
  {
    id: 'services', title: 'Services', items: now => now.services, key: row => row.key,
    keywords: row => row.backends?.map(backend => backend.name) ?? [],
    columns: [
      column('Name', '1.1fr', row => row.name),
      column('Image or program', '1.7fr', row => shortImage(row.image), {full: row => row.image, when: inSwarm}),
      column('Replicas', '1.1fr', row => replicasText(row.replicas), {by: row => row.replicas ? reached(row.replicas) - row.replicas.desired : 0, state: row => replicasState(row.replicas), when: onManager}),
      column('Update', '1.1fr', row => row.updateText, {state: row => row.update?.state ?? '', when: onManager}),
      column('Published', '1.4fr', row => row.published, {when: inSwarm}),
      NETWORK,
      column('Address', '1fr', row => row.vips.join(', ') || row.mode),
      column('Ports', '1fr', row => row.ports.join(', ') || 'all', {when: swarm => !onManager(swarm)}),
      column('Backends', '1.4fr', row => row.backends ? `${row.healthy} of ${row.backends.length} healthy` : '', {by: row => row.healthy, state: row => serviceState(row)}),
      column('Access', '2.1fr', row => row.callers ? accessText(row.callers) : '', {state: row => row.callers?.state ?? ''}),
      column('Connections', '90px', row => row.backends ? integer(row.connections) : '', {by: row => row.connections, isNumber: true}),
    ],
  },
  {
    id: 'calls', title: 'Calls', items: now => now.calls, key: row => JSON.stringify([row.from, row.to, row.protocol, row.port]),
    columns: [
      column('Caller', '1.3fr', row => row.from.name),
      column('Target', '1.3fr', row => row.to.name),
      column('Network', '1fr', row => row.to.network),
      column('Port', '1fr', portText),
      column('Latest verdict', '1.2fr', verdictText, {state: row => row.level}),
      column('Latest call', '1fr', row => ago(row.last), {by: row => -Date.parse(row.last)}),
      column('Passed', '90px', row => integer(row.passedCalls), {by: row => row.passedCalls, isNumber: true}),
      column('Refused', '90px', row => integer(row.refusedCalls), {by: row => row.refusedCalls, isNumber: true}),
    ],
  },
  {
    id: 'errors', title: 'Task errors', items: now => now.swarm.errors, key: row => row.id, when: onManager,
    note: ({swarm}) => swarm.unexamined ? `The tasks of ${counted(swarm.unexamined, 'more service')} are not shown: use overlay-node service ps.` : '',
    columns: [
      column('Task', '1fr', row => row.name),
      column('Node', '1fr', row => row.node),
      column('State', '1fr', row => row.state, {state: row => row.state}),
      column('Since', '1fr', row => ago(row.since), {by: row => -Date.parse(row.since)}),
      column('Failures', '70px', row => integer(row.failures), {by: row => row.failures, isNumber: true}),
      column('Error', '5fr', row => row.why),
    ],
  },
  {
    id: 'nodes', title: 'Nodes', items: now => now.hosts, key: row => row.name,
    columns: [
      column('Name', '1.3fr', row => row.name),
      column('State', '1fr', row => row.isSelf ? 'this node' : row.state, {state: row => row.state}),
      column('Role', '1.5fr', row => roleText(row.member), {when: onManager}),
      column('Availability', '1fr', row => row.member?.availability ?? '', {when: onManager}),
      column('Platform', '1.2fr', row => row.member?.platform ?? '', {when: onManager}),
      column('Packets', '1fr', row => row.isSelf || row.state === 'failed' ? '' : row.packets, {state: row => row.packets}),
      column('Path', '1.6fr', row => pathText(row.path), {full: row => [pathText(row.path), row.path?.address].filter(Boolean).join(' at '), state: row => row.path?.kind ?? ''}),
      column('Round trip', '90px', row => milliseconds(row.path?.roundTripMillis), {by: row => row.path?.roundTripMillis ?? -1, isNumber: true}),
      column('Data path', '1.8fr', row => row.address),
      column('Keys', '70px', row => row.keys ?? ''),
      column('Last contact', '1fr', row => row.lastContact ? ago(row.lastContact) : ''),
      column('Endpoints', '90px', row => integer(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
    ],
  },
  {
    id: 'endpoints', title: 'Endpoints', items: now => now.endpoints, key: row => row.key,
    columns: [
      column('Name', '1.3fr', row => row.name),
      NETWORK,
      column('Node', '1fr', row => row.host),
      column('Addresses', '1.5fr', row => row.addresses.join(', ')),
      column('Service', '1.3fr', row => row.service ? row.service + ' · ' + row.state : '', {state: row => row.state}),
      column('Sent', '88px', row => row.isHere ? bits(row.sent) : '', {by: row => row.sent, isNumber: true}),
      column('Received', '88px', row => row.isHere ? bits(row.received) : '', {by: row => row.received, isNumber: true}),
      column('Device', '1.5fr', row => row.isHere ? row.where : ''),
    ],
  },
  {
    id: 'networks', title: 'Networks', items: now => now.networks, key: row => row.name,
    columns: [
      column('Name', '1.3fr', row => row.name, {color: row => row.color}),
      column('VNI', '80px', row => String(row.vni), {by: row => row.vni, isNumber: true}),
      column('Subnets', '1.6fr', row => row.subnets.join(', ')),
      column('Kind', '1.2fr', row => [row.encrypted ? 'encrypted' : 'unencrypted', row.internal ? 'internal' : ''].filter(Boolean).join(', ')),
      column('Endpoints', '90px', row => integer(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
      column('Sent', '100px', row => bits(row.sent), {by: row => row.sent, isNumber: true}),
      column('Received', '100px', row => bits(row.received), {by: row => row.received, isNumber: true}),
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
let shown = listed('endpoints');
let isChosen = false;
let swarm = NO_SWARM;
let columns = [];
let sortedBy = 0;
let isDescending = false;
let redraw = () => {};

for (const list of LISTS) {
  list.count = html('span', {class: 'number'});
  list.tab = html('button', {type: 'button', role: 'tab', id: 'tab-' + list.id, 'aria-controls': 'panel'}, list.title + ' ', list.count);
  list.tab.addEventListener('click', () => show(list));
  tabs.append(list.tab);
}
tabs.addEventListener('keydown', event => {
  const step = {ArrowRight: 1, ArrowLeft: -1}[event.key];
  if (step) {
    const visible = LISTS.filter(list => !list.tab.hidden);
    const next = visible[(visible.indexOf(shown) + step + visible.length) % visible.length];
    show(next);
    next.tab.focus();
  }
});
showHead();

function show(list) {
  shown = list;
  isChosen = true;
  showHead();
  redraw();
}

function showHead() {
  columns = columnsOf(shown);
  sortedBy = 0;
  isDescending = false;
  table.style.setProperty('--columns', columns.map(each => each.width).join(' '));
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

/** Redraws the tables with the rows that match the search. */
export function drawLists(now, search) {
  redraw = () => drawLists(now, search);
  const hasNewRole = now.swarm.role !== swarm.role;
  swarm = now.swarm;
  if (hasNewRole) {
    if (!isChosen || shown.when) {
      shown = listed(inSwarm(swarm) ? 'services' : 'endpoints');
    }
    showHead();
  }
  for (const list of LISTS) {
    const searched = columnsOf(list);
    list.found = list.items(now).filter(row => !search || matches(search, searched.map(each => each.full(row)), list.keywords?.(row) ?? []));
    write(list.count, integer(list.found.length));
  }
  const {by} = columns[sortedBy];
  const order = (one, other) => typeof by(one) === 'number' ? by(one) - by(other) : compare(by(one), by(other));
  const sorted = shown.found.sort((one, other) => isDescending ? order(other, one) : order(one, other));
  reconcile(rows, sorted.slice(0, MAX_ROWS), shown.key, makeRow, drawRow);
  const note = sorted.length > MAX_ROWS ? `${counted(sorted.length - MAX_ROWS, 'more row')}: search or sort to see them.` : shown.note?.(now) ?? '';
  write(nothing, sorted.length || note ? note : search ? `Nothing here matches “${search}”.` : 'No entries.');
  nothing.hidden = !nothing.textContent;
}

function makeRow() {
  return html('div', {role: 'row'}, ...columns.map(each => html('div', {role: 'cell', 'data-title': each.title, class: each.isNumber ? 'number' : null}, html('span'))));
}

function drawRow(element, row) {
  columns.forEach((each, i) => {
    const text = element.children[i].firstChild;
    write(text, each.text(row));
    const full = each.full(row);
    set(text, 'title', full.length > 16 ? full : null); // the cell may be too narrow for it
    if (each.state) {
      set(text, 'class', 'state ' + each.state(row).replace(' ', '-'));
    }
    if (each.color) {
      set(text, 'class', 'network c' + each.color(row));
    }
  });
}
