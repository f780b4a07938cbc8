// Figures and times as people read them.

const UNITS = ['', 'k', 'M', 'G', 'T'];

/** Three digits and a unit: 1.25 Gbit/s. */
export function bits(bytesPerSecond) {
  return scaled(bytesPerSecond * 8) + 'bit/s';
}

/** The same for packets, or whatever else is counted by the second. */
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

export function whole(count) {
  return count.toLocaleString('en');
}

/** A number and its noun. */
export function counted(count, one, several = one + 's') {
  return whole(count) + ' ' + (count === 1 ? one : several);
}

const order = new Intl.Collator('en', {numeric: true});

/** Sorts texts as people do: web.2 before web.10. */
export function compare(one, other) {
  return order.compare(one, other);
}

/** DEVICE_FULL as the commands have it: device-full. */
export function typed(name) {
  return name.toLowerCase().replaceAll('_', '-');
}

/** How long ago a time was, roughly. */
export function ago(time, now = Date.now()) {
  const seconds = Math.max(0, Math.round((now - Date.parse(time)) / 1000));
  return seconds < 90 ? seconds + ' s ago' : seconds < 5400 ? Math.round(seconds / 60) + ' min ago' : Math.round(seconds / 3600) + ' h ago';
}
