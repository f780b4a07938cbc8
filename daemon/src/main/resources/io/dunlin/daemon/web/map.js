// Draws the map: each node with its endpoints as dots around it, and the paths from this node to its peers.

import {onActivate, reconcile, set, svg, write} from './dom.js';
import {choose, filter, isShown} from './filter.js';
import {dotPosition, layOut, layOutGrid} from './layout.js';
import {bits, counted, milliseconds, pathText, shortName} from './text.js';

/** The maximum number of endpoints drawn per host. More would overlap on most screens. */
const MAX_DOTS = 1200;

/** The number of hosts above which they form a grid, without labels and paths. */
const CROWD = 40;
const MAX_NAME_LENGTH = 15;

const drawing = document.getElementById('map');
const paths = svg('g', {class: 'paths'});
const hosts = svg('g', {class: 'hosts'});
const tip = document.getElementById('tip');
drawing.append(paths, hosts);

let layout;

/** The scale factor that keeps labels readable when the map is scaled down. */
let zoom = 1;
let shape = '';

/** Redraws the map. What the filter does not select is dimmed. */
export function drawMap(now) {
  const {clientWidth: width, clientHeight: height} = drawing;
  const isCrowded = now.hosts.length > CROWD;
  const next = width + ':' + height + now.hosts.map(host => host.name + ':' + Math.ceil(Math.sqrt(host.endpoints.length + 1))).join();
  if (next !== shape) {
    shape = next;
    layout = isCrowded ? layOutGrid(now.hosts, width, height) : layOut(now.hosts, width, height);
    const box = view(layout.box, width);
    zoom = Math.min(isCrowded ? Infinity : 1.6, Math.max(1, box[2] / width, box[3] / height));
    set(drawing, 'viewBox', box.join(' '));
    drawing.style.setProperty('--zoom', zoom.toFixed(2));
  }
  set(drawing, 'class', [filter.search || filter.selected ? 'searched' : '', isCrowded ? 'crowded' : ''].join(' '));
  const self = layout.byName.get(now.node);
  reconcile(paths, now.hosts.filter(host => !host.isSelf), host => host.name, () => svg('line'), (line, host) => {
    const place = layout.byName.get(host.name);
    set(line, 'class', 'path ' + (host.state === 'failed' ? 'failed' : [host.packets, host.path?.kind].join(' ')));
    set(line, 'x1', Math.round(self.x));
    set(line, 'y1', Math.round(self.y));
    set(line, 'x2', Math.round(place.x));
    set(line, 'y2', Math.round(place.y));
  });
  const names = isCrowded ? [] : now.hosts.map(host => host.name);
  reconcile(hosts, now.hosts, host => host.name, makeHost, (element, host) => drawHost(element, host, names));
}

/** Returns a view box that contains all hosts. Its minimum size keeps a small cluster from filling the screen. */
function view({left, top, width, height}, availableWidth) {
  const wider = Math.max(0, Math.min(560, availableWidth) - width);
  const higher = Math.max(0, Math.min(400, availableWidth * 0.8) - height);
  return [left - wider / 2, top - higher / 2, width + wider, height + higher].map(Math.round);
}

function makeHost(host) {
  const element = svg('g', {role: 'button', tabindex: 0},
    svg('circle', {class: 'ring'}), svg('circle', {class: 'ground'}), svg('g', {class: 'dots'}), svg('circle', {class: 'hub', r: 9}), svg('text', {class: 'name'}), svg('text', {class: 'count'}));
  return onActivate(element, () => choose('node=' + host.name));
}

function drawHost(element, host, names) {
  const place = layout.byName.get(host.name);
  const isFound = isShown(host, host.name, host.address, host.state, pathText(host.path), host.services) || host.endpoints.some(isFoundEndpoint);
  const [ring, ground, dots, , name, count] = element.children;
  set(element, 'transform', `translate(${Math.round(place.x)} ${Math.round(place.y)})`);
  const role = {leader: 'leader', reachable: 'manager', unreachable: 'manager'}[host.member?.managerStatus];
  const isWell = host.state === 'alive' && host.packets !== 'blocked';
  set(element, 'class', ['host', host.isSelf && 'self', role && 'manager', host.state.replace(' ', '-'), host.packets, !isFound && 'dim'].filter(Boolean).join(' '));
  set(element, 'aria-label', `${host.name}, ${host.isSelf ? 'this node' : host.state}, ${counted(host.endpoints.length, 'endpoint')}: show it in the lists`);
  set(element, 'aria-pressed', String(filter.selected === 'node=' + host.name));
  set(ring, 'r', Math.round(place.radius + 4 * zoom));
  set(ground, 'r', Math.round(place.radius));
  set(name, 'y', Math.round(place.radius + 3 + 12 * zoom));
  set(count, 'y', Math.round(place.radius + 3 + 24 * zoom));
  write(name, shortName(host.name, names, MAX_NAME_LENGTH));
  const state = host.isSelf ? 'this node' : isWell ? counted(host.endpoints.length, 'endpoint') : host.state === 'alive' ? 'packets blocked' : host.state;
  write(count, role && isWell && !host.isSelf ? role : state);
  element.summary = [host.name, role, state, pathText(host.path), milliseconds(host.path?.roundTripMillis)].filter(Boolean).join(' · ');
  reconcile(dots, host.endpoints.slice(0, MAX_DOTS), endpoint => endpoint.key, () => svg('circle'), (dot, endpoint) => {
    const at = dotPosition(endpoint.index);
    const busy = Math.log10(1 + (endpoint.sent + endpoint.received) / 1000);
    dot.endpoint = endpoint;
    set(dot, 'cx', at.x.toFixed(1));
    set(dot, 'cy', at.y.toFixed(1));
    set(dot, 'r', (2.9 + Math.min(2.4, busy * 0.5)).toFixed(1));
    set(dot, 'class', `dot c${endpoint.color} ${endpoint.state}${isFoundEndpoint(endpoint) ? '' : ' dim'}`);
  });
}

function isFoundEndpoint(endpoint) {
  return isShown(endpoint, endpoint.name, endpoint.addresses, endpoint.network, endpoint.host, endpoint.service, endpoint.state);
}

function describe(endpoint) {
  const traffic = endpoint.isHere ? bits(endpoint.sent + endpoint.received) : '';
  return [endpoint.name, endpoint.host, endpoint.network, endpoint.addresses.join(', '), endpoint.state, traffic].filter(Boolean).join(' · ');
}

drawing.addEventListener('pointermove', event => {
  const endpoint = event.target.endpoint;
  const text = endpoint ? describe(endpoint) : event.target.closest('.host')?.summary;
  tip.hidden = !text;
  if (text) {
    write(tip, text);
    const frame = drawing.parentElement.getBoundingClientRect();
    const left = Math.min(event.clientX - frame.left + 12, frame.width - tip.offsetWidth - 8);
    tip.style.transform = `translate(${Math.max(8, left)}px, ${event.clientY - frame.top + 14}px)`;
  }
});
drawing.addEventListener('pointerleave', () => {
  tip.hidden = true;
});
