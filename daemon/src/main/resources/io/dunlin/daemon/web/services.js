// Draws the service map: who calls whom, and each service's rules with the command that would admit the calls seen.

import {drawCommand, makeCommand} from './command.js';
import {html, onActivate, reconcile, set, svg, write} from './dom.js';
import {choose, filter, isShown} from './filter.js';
import {BOX, layOutGraph} from './graph.js';
import {relationOf} from './model.js';
import {accessText, ago, compare, counted, portText, shortName, verdictText} from './text.js';

/** More arrows or services than this are unreadable. The search narrows them down. */
const MAX_ARROWS = 60;
const MAX_SERVICES = 20;
const MAX_NAME_LENGTH = 17;
const MAX_LABEL_PORTS = 2;
const LABEL_PADDING = 6;

/** The age in milliseconds at which an arrow fades. */
const OLD = 5 * 60_000;

/** The order in which services are listed. */
const STATES = ['refusing-all', 'refusing-some', 'incomplete', 'serving', 'idle'];

const KIND_TEXT = {endpoint: 'endpoint', outside: 'published ports', unknown: 'unassigned address', service: 'service'};

const at = id => document.getElementById(id);
const drawing = at('calls');
const ruler = document.createElement('canvas').getContext('2d');
let placed = {shape: '', boxes: [], arrows: []};
const arrowLayer = svg('g');
const boxLayer = svg('g');
const labelLayer = svg('g', {'aria-hidden': 'true'});
drawing.append(svg('defs', {}, ...['passed', 'doubtful', 'refused'].map(level =>
  svg('marker', {id: 'head-' + level, class: level, viewBox: '0 0 10 10', refX: 9, refY: 5, markerWidth: 10, markerHeight: 10, markerUnits: 'userSpaceOnUse', orient: 'auto'},
    svg('path', {d: 'M0 0L10 5L0 10z'})))), arrowLayer, boxLayer, labelLayer);

/** Redraws the card, or hides it if there is nothing to show. */
export function drawServiceMap(now) {
  const map = now.serviceMap;
  at('service-map').hidden = map.services.length + map.calls.length + map.warnings.length === 0;
  write(at('calls-since'), map.since ? 'recording started ' + ago(map.since) : '');
  const all = arrowsOf(now.calls.filter(call => isShown(call, call.from.name, call.to.name, call.networks, portText(call), verdictText(call))), map.services);
  const arrows = all.slice(0, MAX_ARROWS);
  const services = now.services.filter(({callers}) => callers)
    .filter(service => isShown(service, service.name, service.networks, service.callers.rules, accessText(service.callers)))
    .map(service => service.callers)
    .sort((one, other) => STATES.indexOf(one.state) - STATES.indexOf(other.state) || compare(one.name, other.name));
  const warnings = [
    ...map.warnings.map(warning => 'Incomplete: ' + warning),
    all.length > MAX_ARROWS && `${counted(all.length - MAX_ARROWS, 'more arrow')}: search to see them.`,
    services.length > MAX_SERVICES && `${counted(services.length - MAX_SERVICES, 'more service')}: search to see them.`,
  ];
  drawTexts(at('calls-warnings'), warnings.filter(Boolean));
  at('no-calls').hidden = arrows.length > 0;
  drawGraph(arrows);
  reconcile(at('rules'), services.slice(0, MAX_SERVICES), service => service.network + '/' + service.name, makeService, drawService);
}

/** Joins the calls that have the same parties and verdict into one arrow. Refused ones come first. */
function arrowsOf(calls, services) {
  const boxes = new Map();
  const boxOf = (party, call) => {
    const key = relationOf(party);
    if (!boxes.has(key)) {
      boxes.set(key, {...party, key, networks: new Set([party.network]), service: party.kind === 'service' && services.find(each => each.name === party.name && each.network === party.network)});
    }
    if (party.removed) { // Only its calls tell in which networks it was.
      call.networks.forEach(network => boxes.get(key).networks.add(network));
    }
    return boxes.get(key);
  };
  const arrows = new Map();
  for (const call of calls) {
    const [from, to] = [boxOf(call.from, call), boxOf(call.to, call)];
    const verdict = call.port === 0 ? '' : verdictText(call);
    const key = [from.key, to.key, verdict].join(' ');
    if (!arrows.has(key)) {
      arrows.set(key, {key, from, to, verdict, level: call.level, last: call.last, ports: new Set()});
    }
    arrows.get(key).ports.add(portText(call));
  }
  return [...arrows.values()].sort((one, other) => (other.level === 'refused') - (one.level === 'refused') || compare(one.key, other.key));
}

function labelOf({ports, level, verdict}) {
  const sorted = [...ports].sort(compare);
  const text = sorted.slice(0, MAX_LABEL_PORTS).join(', ') + (sorted.length > MAX_LABEL_PORTS ? ', …' : '');
  return level === 'passed' ? text : `${level === 'refused' ? '×' : '?'} ${text} ${verdict}`.trimEnd();
}

function drawGraph(all) {
  const boxes = [...new Set(all.flatMap(arrow => [arrow.from, arrow.to]))];
  const arrows = all.filter(arrow => arrow.from !== arrow.to);
  all.forEach(arrow => arrow.label = labelOf(arrow));
  place(boxes, arrows);
  const classOf = arrow => arrow.level + (Date.now() - Date.parse(arrow.last) > OLD ? ' old' : '');
  reconcile(arrowLayer, arrows, arrow => arrow.key, () => svg('path', {role: 'img'}, svg('title')), (path, arrow) => {
    set(path, 'class', 'arrow ' + classOf(arrow));
    set(path, 'd', arrow.path);
    set(path, 'marker-end', `url(#head-${arrow.level})`);
    set(path, 'aria-label', `${arrow.from.name} to ${arrow.to.name}: ${[...arrow.ports].join(', ')} ${arrow.verdict}`);
    write(path.firstChild, path.getAttribute('aria-label'));
  });
  reconcile(labelLayer, arrows.filter(arrow => arrow.at), arrow => arrow.key, () => svg('g', {}, svg('rect', {rx: 5}), svg('text', {y: 4})), (label, arrow) => {
    const [frame, text] = label.children;
    const {x, y, width, height} = arrow.at;
    set(label, 'class', 'label ' + classOf(arrow));
    set(label, 'transform', `translate(${x} ${y})`);
    Object.entries({x: -width / 2, y: -height / 2, width, height}).forEach(([name, value]) => set(frame, name, value));
    write(text, arrow.label);
  });
  const names = boxes.flatMap(box => [box.name, box.network]);
  reconcile(boxLayer, boxes, box => box.key, makeBox, (element, box) => {
    const [title, , name, network, detail] = element.children;
    const own = all.filter(arrow => arrow.from === box && arrow.to === box);
    set(element, 'class', ['box', box.removed ? 'removed' : box.kind, box.service?.state].join(' '));
    set(element, 'transform', `translate(${box.x} ${box.y})`);
    set(element, 'aria-pressed', String(filter.selected === box.key));
    const networks = [...box.networks].join(', ');
    write(title, [`${box.name} in network ${networks}`, ...own.map(arrow => 'calls itself: ' + arrow.label)].join('\n'));
    write(name, shortName(box.name, names, MAX_NAME_LENGTH) + (own.length ? ' ↻' : ''));
    write(network, 'in ' + shortName(networks, names, MAX_NAME_LENGTH));
    write(detail, box.removed ? 'removed' : box.service ? accessText(box.service) : KIND_TEXT[box.kind]);
  });
}

/** Lays the graph out, or copies the previous layout if the graph is the same, because a dense one takes many attempts. */
function place(boxes, arrows) {
  const shape = JSON.stringify([drawing.clientWidth, boxes.map(box => box.key), arrows.map(arrow => [arrow.key, arrow.label])]);
  if (shape === placed.shape) {
    boxes.forEach((box, i) => Object.assign(box, {x: placed.boxes[i].x, y: placed.boxes[i].y}));
    arrows.forEach((arrow, i) => Object.assign(arrow, {path: placed.arrows[i].path, at: placed.arrows[i].at}));
    return;
  }
  for (const arrow of arrows) {
    ruler.font = `${arrow.level === 'refused' ? 'bold' : 'normal'} 12px ${getComputedStyle(drawing).fontFamily}`;
    arrow.labelWidth = Math.ceil(ruler.measureText(arrow.label).width) + 2 * LABEL_PADDING;
  }
  set(drawing, 'height', boxes.length ? layOutGraph(boxes, arrows, drawing.clientWidth) : 0);
  placed = {shape, boxes, arrows};
}

function makeBox(box) {
  const element = svg('g', {role: 'button', tabindex: 0},
    svg('title'), svg('rect', {x: -BOX.width / 2, y: -BOX.height / 2, ...BOX, rx: 10}),
    svg('text', {class: 'name', y: -10}), svg('text', {class: 'place', y: 5}), svg('text', {class: 'detail', y: 20}));
  return onActivate(element, () => choose(box.key));
}

function makeService() {
  return html('li', {},
    html('div', {class: 'title'}, html('strong'), html('span')),
    html('p', {class: 'allowed'}),
    html('div', {class: 'suggestion'}, html('span', {class: 'quiet'}), makeCommand()),
    html('ul', {class: 'notes quiet'}));
}

function drawService(element, service) {
  const [title, allowed, suggestion, notes] = element.children;
  write(title.children[0], service.name);
  write(title.children[1], accessText(service));
  set(title.children[1], 'class', 'state ' + service.state);
  write(allowed, `In ${service.network}, allows ${service.rules.length ? service.rules.join(', ') : 'everyone'}`);
  suggestion.hidden = !service.command;
  write(suggestion.children[0], service.rules.length ? 'To admit the calls seen:' : 'To admit only the calls seen, and refuse all others:');
  drawCommand(suggestion.children[1], service.command);
  drawTexts(notes, service.notes);
}

function drawTexts(list, texts) {
  reconcile(list, texts, text => text, () => html('li'), write);
}
