// Numbers, sizes and times as people read them.

const grouped = new Intl.NumberFormat('en');
const UNITS = ['B', 'KB', 'MB', 'GB', 'TB', 'PB'];

/** 1234567 as 1,234,567. */
/** JavaScript has rounded a number above 2^53. */
export const whole = n => (n == null ? '–' : n > Number.MAX_SAFE_INTEGER ? `about ${n.toPrecision(3)}` : grouped.format(Math.round(n)));

const scaled = n => (n >= 100 || Number.isInteger(n) ? n.toFixed(0) : n >= 10 ? n.toFixed(1) : n.toFixed(2));

/** A number and its unit: 12345 as ['12.3', 'k']. */
export function short(n) {
  const value = Math.abs(n ?? 0);
  if (value < 1000) return [value < 10 && value % 1 ? n.toFixed(1) : String(Math.round(n ?? 0)), ''];
  const step = Math.min(3, Math.floor(Math.log10(value) / 3));
  return [scaled(n / 1000 ** step), ' kMG'[step]];
}

/** A size and its unit, in steps of 1024. */
export function size(n) {
  const step = n >= 1 ? Math.min(UNITS.length - 1, Math.floor(Math.log2(n) / 10)) : 0;
  return [step ? scaled(n / 1024 ** step) : String(Math.round(n ?? 0)), UNITS[step]];
}

export const count = n => short(n).join('');
export const bytes = n => (n == null ? '–' : size(n).join(' '));
export const rate = n => (n == null ? '–' : count(n) + '/s');
export const byteRate = n => (n == null ? '–' : bytes(n) + '/s');

/** Seconds in the two largest units. */
export function duration(seconds) {
  const parts = [['d', 86400], ['h', 3600], ['m', 60], ['s', 1]];
  const from = parts.findIndex(([, length]) => seconds >= length);
  if (from < 0) return seconds > 0 ? Math.round(seconds * 1000) + ' ms' : '0 s';
  let left = Math.floor(seconds);
  return parts.slice(from, from + 2).map(([unit, length]) => {
    const amount = Math.floor(left / length);
    left %= length;
    return amount + unit;
  }).filter((part, i) => i === 0 || !part.startsWith('0')).join(' ');
}

let skew = 0;

/** Takes the server's time, since the browser's clock may be wrong. */
export const setServerTime = time => (skew = time - Date.now());
export const serverTime = () => Date.now() + skew;

/** How long a moment is ago; nothing for the zero time of the server. */
export function ago(time) {
  const at = new Date(time).getTime();
  return !at || at < 0 ? 'never' : duration(Math.max(0, (serverTime() - at) / 1000)) + ' ago';
}

export const clock = time => new Date(time).toLocaleTimeString('en-GB');
const moments = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
export const moment = time => (Number.isNaN(new Date(time).getTime()) ? '–' : moments.format(new Date(time)));

/** 1 stream, 2 streams. */
export const plural = (n, noun) => `${whole(n)} ${noun}${n === 1 ? '' : 's'}`;

/** Servers without a name have their id as one. */
export const serverName = name => (/^N[A-Z2-7]{55}$/.test(name) ? name.slice(0, 8) + '…' : name);
