// Formats numbers and times for display.

const UNITS = ['', 'k', 'M', 'G', 'T'];

/** Formats a bit rate with three significant digits, such as 1.25 Gbit/s. */
export function bits(bytesPerSecond) {
  return scaled(bytesPerSecond * 8) + 'bit/s';
}

/** Formats a per-second count, such as a packet rate, with three significant digits. */
export function perSecond(count) {
  return scaled(count).trimEnd() + '/s';
}

function scaled(value) {
  let unit = 0;
  while (value >= 999.5 && unit < UNITS.length - 1) {
    value /= 1000;
    unit++;
  }
  const digits = value === 0 || value >= 99.5 || unit === 0 ? 0 : value >= 9.95 ? 1 : 2;
  return value.toFixed(digits) + '\u202f' + UNITS[unit];
}

/** Formats a round-trip time, or returns an empty string if it has not been measured. */
export function milliseconds(time) {
  return time === undefined ? '' : time.toFixed(time < 10 ? 2 : time < 100 ? 1 : 0) + '\u202fms';
}

/** Describes the path to a peer, such as "relayed by host1". */
export function pathText(path) {
  return !path ? '' : path.relay ? `${path.kind} by ${path.relay}` : path.kind;
}

/** Describes whether other nodes can dial this one, or returns an empty string if that is unknown. */
export function reachabilityText({state = 'unknown', observedAddress, homes} = {}) {
  const homeText = state === 'outbound-only' && `home nodes: ${homes.join(', ') || 'none'}`;
  return state === 'unknown' ? '' : [`This node is ${state}`, observedAddress && `seen as ${observedAddress}`, homeText].filter(Boolean).join(' · ');
}

export function integer(count) {
  return count.toLocaleString('en');
}

/** Formats a count with a singular or plural noun. */
export function counted(count, one, several = one + 's') {
  return integer(count) + ' ' + (count === 1 ? one : several);
}

const order = new Intl.Collator('en', {numeric: true});

/** Compares strings in natural order: web.2 sorts before web.10. */
export function compare(one, other) {
  return order.compare(one, other);
}

/** Converts an enum name to its command-line form: DEVICE_FULL becomes device-full. */
export function kebabCase(name) {
  return name.toLowerCase().replaceAll('_', '-');
}

/** Abbreviates a long image or program name to its last path segment, which includes the tag. */
export function shortImage(name) {
  const last = name.replace(/@.*/, '').split('/').at(-1);
  return name.length <= 24 ? name : name.includes('/') ? '…/' + last : last;
}

/** Shortens a name to a length. It keeps the start and the end, or else the place where it differs from a similar name. */
export function shortName(name, allNames, length) {
  const side = Math.floor((length - 1) / 2);
  const ends = text => text.length <= length ? text : text.slice(0, side) + '…' + text.slice(-side);
  if (name.length <= length) {
    return name;
  }
  const differences = allNames.filter(other => other !== name && ends(other) === ends(name)).map(other => commonPrefix(name, other));
  if (differences.length === 0) {
    return ends(name);
  }
  const start = Math.max(0, Math.max(...differences) - side);
  return '…' + name.slice(start, start + length - 2) + (start + length - 2 < name.length ? '…' : '');
}

function commonPrefix(one, other) {
  let length = 0;
  while (length < one.length && one[length] === other[length]) {
    length++;
  }
  return length;
}

/** Says what the page cannot show, or returns an empty string if it shows the whole cluster. */
export function partialText({swarm, hosts}) {
  const text = 'Partial view: only the networks that this node has joined.';
  return swarm.isComplete || swarm.role === 'none' && hosts.length === 1 ? '' : text + (swarm.role === 'worker' ? ' A manager shows the whole swarm.' : '');
}

/** Formats the approximate time elapsed since a timestamp. */
export function ago(time, now = Date.now()) {
  const seconds = Math.max(0, Math.round((now - new Date(time)) / 1000));
  return seconds < 90 ? seconds + ' s ago' : seconds < 5400 ? Math.round(seconds / 60) + ' min ago' : Math.round(seconds / 3600) + ' h ago';
}

/** Lists the first few names, and counts the others. */
export function someOf(names, max = 3) {
  return names.slice(0, max).join(', ') + (names.length > max ? ` and ${integer(names.length - max)} more` : '');
}

/** Describes the port of a call on the service map. */
export function portText({port, protocol}) {
  return port === 0 ? 'port scan' : `${port}/${protocol}`;
}

/** Returns the name of a caller or target. */
export function partyText({name, removed}) {
  return removed ? name + ' (removed)' : name;
}

/** Returns the verdict of a call in words, such as "no backend". */
export function verdictText({verdict}) {
  return verdict.replaceAll('-', ' ');
}

/** Describes whether a service of the service map refuses callers, or else its rules. */
export function accessText({state, mode, rules}) {
  const ruleText = rules.length ? counted(rules.length, 'rule') + (mode === 'audit' ? ', audit' : '') : 'no rules';
  return {'refusing-all': 'refuses all callers', 'refusing-some': 'refuses some callers', incomplete: 'incomplete'}[state] ?? ruleText;
}
