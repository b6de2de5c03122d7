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
