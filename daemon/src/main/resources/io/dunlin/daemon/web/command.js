// Shows a suggested command with a button that copies it.

import {html, set, write} from './dom.js';

export function makeCommand() {
  const code = html('code');
  const button = html('button', {type: 'button', 'aria-live': 'polite'}, 'Copy');
  button.addEventListener('click', () => {
    // navigator.clipboard is missing on a page that is served over HTTP from another host than localhost.
    getSelection().selectAllChildren(code);
    write(button, document.execCommand('copy') ? 'Copied' : 'Selected');
  });
  button.addEventListener('blur', () => write(button, 'Copy'));
  return html('div', {class: 'command'}, code, button);
}

/** Shows a command in an element from makeCommand, or hides the element if the command is empty. */
export function drawCommand(element, command) {
  const [code, button] = element.children;
  element.hidden = !command;
  if (code.textContent !== command) { // Each word gets an element, so that no line breaks inside a flag.
    code.replaceChildren(...command.split(/( )/).map(word => word.trim() ? html('span', {}, word) : word));
    write(button, 'Copy');
    set(button, 'title', 'Copy ' + command);
  }
}
