// The user's filter, which lives in the URL: one selected thing, a search text, and the open list.
//
// Each item of the view model has a set of relations, such as "node=host1" or "service=shop/db". Selecting a thing shows
// exactly the items that have its relation.

import {html, set, write} from './dom.js';

const KINDS = {node: 'Node', network: 'Network', service: 'Service', endpoint: 'Endpoint', outside: 'Published ports of', unknown: 'Unassigned addresses of'};

const header = document.querySelector('header');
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

/** Creates a link to a filter. It leads to the lists without reloading the page, which would empty the chart. */
export function makeLink(text) {
  const link = html('a', {}, text);
  link.addEventListener('click', event => {
    if (!event.ctrlKey && !event.metaKey && !event.shiftKey) {
      event.preventDefault();
      change(link.filter, 'pushState');
      document.getElementById('lists').focus();
      revealFocus();
    }
  });
  return link;
}

/** Points a link from makeLink to a filter, or hides it if there is none. */
export function drawLink(link, target) {
  link.filter = target;
  link.hidden = !target;
  set(link, 'href', target && urlOf(target));
}

export function onFilter(action) {
  listener = action;
}

function change(changes, historyMethod) {
  Object.assign(filter, changes);
  show();
  history[historyMethod](null, '', urlOf(filter));
  if (document.activeElement.matches(':focus-visible')) { // The filter may have moved it, or made the header taller.
    revealFocus();
  }
}

function urlOf({selected, search, list}) {
  const parameters = [split(selected), ['q', search], ['list', list]].filter(([, value]) => value);
  return location.pathname + (parameters.length ? '?' + new URLSearchParams(parameters) : '');
}

/** Tells the style sheet how much of the screen the header covers. */
function measureHeader() {
  document.documentElement.style.setProperty('--header-height', header.offsetHeight + 'px');
}

function revealFocus() {
  if (!header.contains(document.activeElement)) {
    measureHeader();
    document.activeElement.scrollIntoView({block: 'nearest'});
  }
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

new ResizeObserver(measureHeader).observe(header);
input.addEventListener('input', () => {
  change({search: input.value}, 'replaceState');
  scrollTo(0, 0); // The results are at the top.
});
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
