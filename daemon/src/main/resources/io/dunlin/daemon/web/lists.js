// Shows the data of the map as sortable tables, which are also accessible by keyboard and screen reader.

import {html, reconcile, set, write} from './dom.js';
import {matches} from './model.js';
import {ago, bits, compare, integer} from './text.js';

/** Defines a column by its title and cell text. "by" is the sort key, by default the text; "state" selects the status color. */
const column = (title, text, {by = text, state = null, isNumber = false, color = null} = {}) => ({title, text, by, state, isNumber, color});

const NETWORK = column('Network', row => row.network, {color: row => row.color});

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
      column('Last contact', row => row.lastContact ? ago(row.lastContact) : ''),
      column('Endpoints', row => integer(row.endpoints.length), {by: row => row.endpoints.length, isNumber: true}),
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
      column('Connections', row => integer(row.connections), {by: row => row.connections, isNumber: true}),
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
    const next = LISTS[(LISTS.indexOf(shown) + step + LISTS.length) % LISTS.length];
    show(next);
    next.tab.focus();
  }
});
showHead();

function show(list) {
  shown = list;
  sortedBy = 0;
  isDescending = false;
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
  isDescending = i === sortedBy ? !isDescending : shown.columns[i].isNumber;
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
  for (const list of LISTS) {
    list.found = list.items(now).filter(row => matches(search, list.columns.map(each => each.text(row)), list.id === 'services' ? row.backends.map(backend => backend.name) : ''));
    write(list.count, integer(list.found.length));
  }
  const {by} = shown.columns[sortedBy];
  const order = (one, other) => typeof by(one) === 'number' ? by(one) - by(other) : compare(by(one), by(other));
  reconcile(rows, shown.found.sort((one, other) => isDescending ? order(other, one) : order(one, other)), shown.key, makeRow, drawRow);
  nothing.hidden = shown.found.length > 0;
  write(nothing, search ? `Nothing here matches “${search}”.` : 'No entries.');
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
    if (each.color) {
      set(text, 'class', 'network c' + each.color(row));
    }
  });
}
