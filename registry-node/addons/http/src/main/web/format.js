// Formats times and numbers for people.

const UNITS = [['d', 86400], ['h', 3600], ['min', 60], ['s', 1]];

/** A duration in its largest unit; below 3, with the next unit too: 3 d, 1 h 20 min. */
export function duration(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  const at = UNITS.findIndex(([, size]) => seconds >= size);
  if (at < 0) return '0 s';
  const [unit, size] = UNITS[at];
  const count = Math.floor(seconds / size);
  const next = UNITS[at + 1];
  const rest = next && count < 3 ? Math.floor((seconds % size) / next[1]) : 0;
  return `${count} ${unit}` + (rest > 0 ? ` ${rest} ${next[0]}` : '');
}

export const age = (iso, now = Date.now()) => duration(now - Date.parse(iso));

const two = (n) => String(n).padStart(2, '0');

export function clock(iso) {
  const at = new Date(iso);
  return `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`
    + `.${String(at.getMilliseconds()).padStart(3, '0')}`;
}

export const day = (iso) =>
  new Date(iso).toLocaleDateString(undefined, {weekday: 'long', day: 'numeric', month: 'long'});

export const count = (n) => n.toLocaleString('en-US').replaceAll(',', '\u2009');

export const plural = (n, one, many = one + 's') => `${count(n)} ${n === 1 ? one : many}`;

export const rate = (n) => (n > 0 && n < 10 ? n.toFixed(1) : count(Math.round(n)));

export function bytes(n) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let at = 0;
  while (n >= 1024 && at < units.length - 1) {
    n /= 1024;
    at++;
  }
  return `${at && n < 10 ? n.toFixed(1) : Math.round(n)} ${units[at]}`;
}

const LONG_IPV6 = /(?<![\w:@])[0-9a-f]{1,4}(:[0-9a-f]{1,4}){7}(?![\w@]|:[0-9a-f])/g;

/** Writes the IPv6 addresses in a text in their short form. Node names stay as they are. */
export const shortAddresses = (text) => (text.includes('0:0') ? text.replace(LONG_IPV6, compress) : text);

/** Replaces the longest run of zero groups. */
function compress(literal) {
  const [longest] = [...literal.matchAll(/(^|:)0(:0)+(:|$)/g)]
    .sort(([a], [b]) => b.split('0').length - a.split('0').length);
  return longest ? `${literal.slice(0, longest.index)}::${literal.slice(longest.index + longest[0].length)}` : literal;
}

export const address = (host, port) => (host.includes(':') ? `[${shortAddresses(host)}]:${port}` : `${host}:${port}`);
