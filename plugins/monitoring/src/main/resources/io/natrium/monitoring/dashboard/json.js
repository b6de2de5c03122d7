// JSON as text. JavaScript's numbers would round 64-bit integers and drop the zero of 10.50.

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s"{}[\],:]+/g;
const MAX_INDENT = 32;

const opens = token => token === '{' || token === '[';
const closes = token => token === '}' || token === ']';

/** Any client may have written it: without "constructor" no object of it passes for an element of the page. */
export const parse = text =>
  (/constructor|\\u/.test(text) ? JSON.parse(text, (name, value) => (name === 'constructor' && typeof value !== 'string' ? undefined : value)) : JSON.parse(text));

export function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Breaks valid JSON into lines and changes nothing but the blanks between its tokens. */
export function indent(json) {
  const tokens = json.match(TOKEN) ?? [];
  let level = 0;
  const line = () => '\n' + '  '.repeat(Math.min(level, MAX_INDENT));
  return tokens.map((token, i) => {
    if (opens(token) && !closes(tokens[i + 1])) {
      level++;
      return token + line();
    }
    if (closes(token) && !opens(tokens[i - 1])) {
      level--;
      return line() + token;
    }
    return token === ',' ? token + line() : token === ':' ? ': ' : token;
  }).join('');
}

/** The members of a valid JSON object, each as its own text without blanks. */
export function members(json) {
  const found = new Map();
  let level = 0;
  let member = [];
  for (const token of json.match(TOKEN)) {
    if (closes(token)) level--;
    if (level === 0 || (level === 1 && token === ',')) {
      if (member.length) found.set(JSON.parse(member[0]), member.slice(2).join(''));
      member = [];
    } else {
      member.push(token);
    }
    if (opens(token)) level++;
  }
  return found;
}

export const isObject = value => Boolean(value) && typeof value === 'object' && !Array.isArray(value);

/** A BigInt as a number, if that is exact. */
export const narrowed = big => (Number.isSafeInteger(Number(big)) ? Number(big) : big);

/** As JSON.parse, but an integer that a number would round is a BigInt. */
export function decode(json) {
  JSON.parse(json); // for its error, which has the position
  const tokens = json.match(TOKEN).filter(token => token !== ',' && token !== ':');
  let at = 0;
  const value = level => {
    const token = tokens[at++];
    if (!opens(token)) return /^-?\d{16,20}$/.test(token) ? narrowed(BigInt(token)) : JSON.parse(token);
    if (level > MAX_INDENT) throw new Error('The JSON is nested too deeply.');
    const items = [];
    while (!closes(tokens[at])) items.push(token === '[' ? value(level + 1) : [value(level + 1), value(level + 1)]);
    at++;
    return token === '[' ? items : Object.fromEntries(items);
  };
  return value(0);
}

/** The reverse of `decode`. */
export function encode(value) {
  if (Array.isArray(value)) return `[${value.map(encode).join()}]`;
  if (!isObject(value)) return typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  return `{${Object.entries(value).filter(([, one]) => one !== undefined).map(([name, one]) => `${JSON.stringify(name)}:${encode(one)}`).join()}}`;
}
