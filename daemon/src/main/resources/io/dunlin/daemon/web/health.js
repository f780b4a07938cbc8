// Draws the verdict in the header, the notice of stale data, and the list of problems. "Healthy" needs current data from every source.

import {drawCommand, makeCommand} from './command.js';
import {html, reconcile, set, write} from './dom.js';
import {drawLink, makeLink} from './filter.js';
import {calls, node, swarm} from './sources.js';
import {ago, counted, integer} from './text.js';

/** The number of problems that are listed until the user asks for all. */
const MAX_PROBLEMS = 10;

const at = id => document.getElementById(id);
let showsAll = false;
let redraw = () => {};

at('all-problems').addEventListener('click', () => {
  showsAll = !showsAll;
  redraw();
});

/** @param now the view model, or null if the node has never responded */
export function drawHealth(now) {
  redraw = () => drawHealth(now);
  const stale = node.isStale ? [node] : [swarm, calls].filter(source => source.isStale);
  const problems = [...stale.map(unknown), ...now?.problems ?? []]
    .sort((one, other) => (other.level === 'bad') - (one.level === 'bad'));
  const [level, text] = verdict(problems);
  set(at('health'), 'class', 'health ' + level);
  write(at('health'), text);
  at('notice').hidden = stale.length === 0;
  write(at('notice'), stale.map(describeAge).join(' '));
  document.body.classList.toggle('stale', node.isStale);
  drawProblems(level === 'good'
    ? [{level, what: 'No problems', why: describeHealthy(now)}]
    : problems);
}

function describeHealthy({hosts, endpoints, swarm: {isComplete}}) {
  const others = hosts.length > 1 && !isComplete ? ' Only a swarm\'s manager also shows the problems of other nodes, such as a full disk.' : '';
  return `${counted(hosts.length, 'node')} and ${counted(endpoints.length, 'endpoint')} are up.${others}`;
}

function unknown(source) {
  return {level: source === node ? 'bad' : 'poor', what: source.title, why: `${source.error || 'No response yet'}. Problems may be missing.`};
}

function describeAge({title, data, receivedAt}) {
  return data ? `The ${title} was last updated ${ago(receivedAt)}.` : `The ${title} is unavailable.`;
}

function verdict(problems) {
  if (node.isStale) {
    return [node.error ? 'bad' : 'waits', node.error || 'Waiting for the node…'];
  }
  if (problems.length) {
    return [problems[0].level, counted(problems.length, 'problem needs', 'problems need') + ' attention'];
  }
  return [node, swarm, calls].every(source => source.data) ? ['good', 'Healthy'] : ['waits', 'Loading…'];
}

function drawProblems(items) {
  at('all-problems').hidden = items.length <= MAX_PROBLEMS;
  write(at('all-problems'), showsAll ? 'Show fewer problems' : `Show all ${integer(items.length)} problems`);
  // A problem with a command or a link keeps its element when its text changes, because they may have the focus.
  const key = item => JSON.stringify([item.what, item.kind, item.command || item.errorsOf || item.why]);
  reconcile(at('attention'), showsAll ? items : items.slice(0, MAX_PROBLEMS), key, makeProblem, (element, item) => {
    const [what, why, cause, link, command] = element.children;
    set(element, 'class', item.level);
    write(what, item.what);
    write(why, item.why);
    write(cause, item.cause ?? '');
    drawLink(link, item.errorsOf && {selected: item.errorsOf, search: '', list: 'errors'});
    drawCommand(command, item.command ?? '');
  });
}

function makeProblem() {
  return html('li', {}, html('strong'), html('span'), html('p', {class: 'cause'}), makeLink('Show the task errors'), makeCommand());
}
