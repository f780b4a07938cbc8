// Creates and updates DOM elements. Text is never inserted as markup, because names and paths are untrusted.

const SVG = 'http://www.w3.org/2000/svg';

/** Creates an HTML element with the given attributes and children. Strings become text nodes. */
export function html(tag, attributes = {}, ...children) {
  return filled(document.createElement(tag), attributes, children);
}

/** Creates an SVG element with the given attributes and children. */
export function svg(tag, attributes = {}, ...children) {
  return filled(document.createElementNS(SVG, tag), attributes, children);
}

function filled(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    set(element, name, value);
  }
  element.append(...children);
  return element;
}

/** Sets an attribute if its value has changed. Null, undefined and false remove it. */
export function set(element, name, value) {
  if (value === null || value === undefined || value === false) {
    element.removeAttribute(name);
  } else if (element.getAttribute(name) !== String(value)) {
    element.setAttribute(name, value === true ? '' : value);
  }
}

/** Sets the text content if it has changed. */
export function write(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

/**
 * Updates the children of an element to match the items. Existing children are reused, so only changes are redrawn.
 *
 * @param key returns the unique key of an item
 * @param make creates the element for an item
 * @param update updates an element to show its item
 */
export function reconcile(parent, items, key, make, update) {
  const known = parent.known ??= new Map();
  const wanted = new Map();
  for (const item of items) {
    const id = key(item);
    wanted.set(id, wanted.get(id) ?? item);
  }
  for (const [id, element] of known) {
    if (!wanted.has(id)) {
      element.remove();
      known.delete(id);
    }
  }
  const focused = document.activeElement;
  let place = parent.firstChild;
  for (const [id, item] of wanted) {
    const element = known.get(id) ?? make(item);
    known.set(id, element);
    update(element, item);
    if (element === place) {
      place = place.nextSibling;
    } else {
      parent.insertBefore(element, place);
    }
  }
  if (focused !== document.activeElement && parent.contains(focused)) { // Moving an element takes its focus.
    focused.focus({preventScroll: true});
  }
}

/** Makes an element that is no button act like one. */
export function onActivate(element, action) {
  element.addEventListener('click', action);
  element.addEventListener('keydown', event => {
    if (event.key === 'Enter' || event.key === ' ') {
      event.preventDefault();
      action();
    }
  });
  return element;
}
