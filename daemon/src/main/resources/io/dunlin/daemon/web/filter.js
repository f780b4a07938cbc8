// The user's filter, which lives in the URL: one selected thing, a search text, and the open list.
//
// Each item of the view model has a set of relations, such as "node=host1" or "service=shop/db". Selecting a thing shows
// exactly the items that have its relation.

import {write} from './dom.js';

const KINDS = {node: 'Node', network: 'Network', service: 'Service', endpoint: 'Endpoint', outside: 'Published ports of', unknown: 'Unassigned addresses of'};

const input = document.getElementById('search');
const chip = document.getElementById('selected');
let listener = () => {};

export const filter = {selected: '', search: '', list: ''};

/** Returns whether an item is related to the selection, and every word of the search occurs in one of its texts. */
export function isShown(item, ...texts) {
  const words = filter.search.toLowerCase().split(/\s+/).filter(Boolean);
  const all = words.length ? texts.flat().join(' ').toLowerCase() : '';
  return (!filter.selected || item.relations.has(filter.selected)) && words.every(word => all.includes(word));
}

/** Selects a relation, or clears the selection if it is that one. */
export function choose(relation) {
  change({selected: relation === filter.selected ? '' : relation}, 'pushState');
}

export function openList(list) {
  change({list}, 'replaceState');
}

export function onFilter(action) {
  listener = action;
}

function change(changes, historyMethod) {
  Object.assign(filter, changes);
  show();
  const parameters = [split(filter.selected), ['q', filter.search], ['list', filter.list]].filter(([, value]) => value);
  history[historyMethod](null, '', location.pathname + (parameters.length ? '?' + new URLSearchParams(parameters) : ''));
}

function split(relation) {
  const [kind, ...name] = relation.split('=');
  return [kind, name.join('=')];
}

function readUrl() {
  const parameters = new URLSearchParams(location.search);
  const kind = Object.keys(KINDS).find(each => parameters.get(each));
  Object.assign(filter, {selected: kind ? `${kind}=${parameters.get(kind)}` : '', search: parameters.get('q') ?? '', list: parameters.get('list') ?? ''});
  show();
}

function show() {
  if (input.value !== filter.search) {
    input.value = filter.search;
  }
  if (!filter.selected && document.activeElement === chip) {
    input.focus();
  }
  const [kind, name] = split(filter.selected);
  chip.hidden = !kind;
  write(chip.lastChild, kind && `${KINDS[kind]} ${name}`);
  listener();
}

input.addEventListener('input', () => change({search: input.value}, 'replaceState'));
chip.addEventListener('click', () => choose(filter.selected));
window.addEventListener('popstate', readUrl);
document.addEventListener('keydown', event => {
  if (event.key === '/' && document.activeElement !== input) {
    event.preventDefault();
    input.focus();
  } else if (event.key === 'Escape' && (filter.search || filter.selected)) {
    change({search: '', selected: ''}, 'pushState');
  }
});
readUrl();
