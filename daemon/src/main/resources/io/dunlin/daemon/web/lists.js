// The same as on the map, as lists: for those who read, compare or use no pointer.

import {html, reconcile, set, write} from './dom.js';
import {matches} from './model.js';
import {ago, bits, compare, whole} from './text.js';

/** A column: its title, a cell's text, and what rows are sorted by if not by the text. "state" colours the text. */
const column = (title, text, {by = text, state = null, isNumber = false, colour = null} = {}) => ({title, text, by, state, isNumber, colour});

const NETWORK = column('Network', row => row.network, {colour: row => row.colour});

const LISTS = [
  {
    id: 'endpoints', title: 'Endpoints', items: now => now.endpoints, key: row => row.key,
    columns: [
      column('Name', row => row.name),
      NETWORK,
      column('Node', row => row.host),
      column('Addresses', row => row.addresses.join(', ')),
      column('Service', row => row.service ? row.service + ' · ' + row.state : '', {state: row => row.state}),
      column('Sent', row => row.isHere ? bits(row.sent) : '', {by: row => row.sent, isNumber: true}),
      column('Received', row => row.isHere ? bits(row.received) : '', {by: row => row.received, isNumber: true}),
      column('Device', row => row.isHere ? row.where : ''),
    ],
  },
  {
    id: 'nodes', title: 'Nodes', items: now => now.hosts, key: row => row.name,
    columns: [
      column('Name', row => row.name),
      column('State', row => row.isSelf ? 'this node' : row.state, {state: row => row.state}),
      column('Packets', row => row.isSelf || row.state === 'failed' ? '' : row.packets, {state: row => row.packets}),
      column('Data path', row => row.address),
      column('Last answer', row => row.lastContact ? ago(row.lastContact) : ''),
      column('Endpoints', row => whole(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
    ],
  },
  {
    id: 'networks', title: 'Networks', items: now => now.networks, key: row => row.name,
    columns: [
      column('Name', row => row.name, {colour: row => row.colour}),
      column('VNI', row => String(row.vni), {by: row => row.vni, isNumber: true}),
      column('Subnets', row => row.subnets.join(', ')),
      column('Kind', row => [row.encrypted ? 'encrypted' : 'in the clear', row.internal ? 'internal' : ''].filter(Boolean).join(', ')),
      column('Endpoints', row => whole(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
      column('Sent', row => bits(row.sent), {by: row => row.sent, isNumber: true}),
      column('Received', row => bits(row.received), {by: row => row.received, isNumber: true}),
    ],
  },
  {
    id: 'services', title: 'Services', items: now => now.services, key: row => row.key,
    columns: [
      column('Name', row => row.name),
      NETWORK,
      column('Address', row => row.vips.join(', ') || row.mode),
      column('Ports', row => row.ports.join(', ') || 'all'),
      column('Backends', row => `${row.healthy} of ${row.backends.length} healthy`, {by: row => row.healthy, state: row => serviceState(row)}),
      column('Connections', row => whole(row.connections), {by: row => row.connections, isNumber: true}),
    ],
  },
];

function serviceState(service) {
  return service.backends.length === 0 ? 'unknown' : service.healthy === 0 ? 'unhealthy' : service.healthy < service.backends.length ? 'draining' : 'healthy';
}

const tabs = document.getElementById('tabs');
const panel = document.getElementById('panel');
const head = html('div', {role: 'row', class: 'head'});
const rows = html('div', {role: 'rowgroup', class: 'rows'});
const table = html('div', {role: 'table'}, html('div', {role: 'rowgroup'}, head), rows);
const nothing = html('p', {class: 'quiet nothing'});
panel.append(table, nothing);

let shown = LISTS[0];
let sortedBy = 0;
let isDown = false;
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
    const next = LISTS[(LISTS.indexOf(shown) + step + LISTS.length) % LISTS.length];
    show(next);
    next.tab.focus();
  }
});
showHead();

function show(list) {
  shown = list;
  sortedBy = 0;
  isDown = false;
  showHead();
  redraw();
}

function showHead() {
  for (const list of LISTS) {
    set(list.tab, 'aria-selected', String(list === shown));
    set(list.tab, 'tabindex', list === shown ? 0 : -1);
  }
  set(panel, 'aria-labelledby', shown.tab.id);
  set(table, 'class', 'table ' + shown.id);
  set(table, 'aria-label', shown.title);
  rows.known = undefined;
  rows.replaceChildren();
  head.replaceChildren(...shown.columns.map((each, i) => {
    const button = html('button', {type: 'button'}, each.title);
    button.addEventListener('click', () => sort(i));
    return html('div', {role: 'columnheader', class: each.isNumber ? 'number' : null}, button);
  }));
  markSorted();
}

function sort(i) {
  isDown = i === sortedBy ? !isDown : shown.columns[i].isNumber;
  sortedBy = i;
  markSorted();
  redraw();
}

function markSorted() {
  [...head.children].forEach((cell, i) => set(cell, 'aria-sort', i === sortedBy ? (isDown ? 'descending' : 'ascending') : null));
}

/** Shows the lists as they are now, without what the search does not find. */
export function drawLists(now, search) {
  redraw = () => drawLists(now, search);
  for (const list of LISTS) {
    list.found = list.items(now).filter(row => matches(search, list.columns.map(each => each.text(row)), list.id === 'services' ? row.backends.map(backend => backend.name) : ''));
    write(list.count, whole(list.found.length));
  }
  const {by} = shown.columns[sortedBy];
  const order = (one, other) => typeof by(one) === 'number' ? by(one) - by(other) : compare(by(one), by(other));
  reconcile(rows, shown.found.sort((one, other) => isDown ? order(other, one) : order(one, other)), shown.key, makeRow, drawRow);
  nothing.hidden = shown.found.length > 0;
  write(nothing, search ? `Nothing here matches “${search}”.` : 'There are none.');
}

function makeRow() {
  return html('div', {role: 'row'}, ...shown.columns.map(each => html('div', {role: 'cell', 'data-title': each.title, class: each.isNumber ? 'number' : null}, html('span'))));
}

function drawRow(element, row) {
  shown.columns.forEach((each, i) => {
    const text = element.children[i].firstChild;
    write(text, each.text(row));
    if (each.state) {
      set(text, 'class', 'state ' + each.state(row).replace(' ', '-'));
    }
    if (each.colour) {
      set(text, 'class', 'network c' + each.colour(row));
    }
  });
}
