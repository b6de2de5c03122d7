// A client of the server: the NATS protocol over WebSocket, with the rights of whoever signs in.

import { encode, parse } from './json.js';
import { read } from './server.js';
import { serverTime } from './format.js';
import { sign } from './nkeys.js';
import { tokenProtocols } from './link-token.js';

const PATIENCE = 5000;
const GATHER_PATIENCE = 2000;
/** Close codes. A page that unloads sends neither, and so keeps its login. */
const SIGN_OUT = 1000;
const LOGIN_ENDED = 4001;
const CR = 13;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function join(chunks) {
  const all = new Uint8Array(chunks.reduce((length, chunk) => length + chunk.length, 0));
  chunks.reduce((at, chunk) => (all.set(chunk, at), at + chunk.length), 0);
  return all;
}

/** A copy of a small part, so that a message that is kept does not hold a large buffer. */
const detached = part => (2 * part.length < part.buffer.byteLength ? part.slice() : part);

/** Names come from links too, and a line break in one would be a command of its own. */
function requireSubject(subject) {
  if (!subject || /[ \t\r\n]/.test(subject)) throw new Error(`${JSON.stringify(subject)} is not a valid subject.`);
}

/** An error that the server's API answered with. */
export class ApiError extends Error {
  constructor({ description, err_code: code }) {
    super(description);
    this.code = code;
  }

  /** Whether the request is known to have had no effect. Neither a cluster without a leader nor a store that has stopped can tell. */
  get isDefinite() {
    return this.code !== 10008 && !this.message.includes('may have been stored');
  }
}

export class Client {
  account = '';
  accountId = '';
  user = '';
  info = null;
  /** The credentials with which a reloaded page resumes this login: {ticket, inboxPrefix}. */
  kept;
  onClose = () => {};
  #socket;
  #received = [];
  /** Bytes that the message at the start of #received still lacks. */
  #lacking = 0;
  #subscriptions = new Map();
  #requests = new Map();
  /** Those who wait for a PONG, each with the error that has come before it. */
  #flushes = [];
  #next = 1;
  #inbox;
  #settle;
  #failure = '';

  /**
   * Connects with credentials: user and pass, token, nkey seed, jwt and seed, or a ticket. An empty object stands for whoever
   * the server lets in without. `inboxPrefix` replaces _INBOX.
   */
  static async connect(credentials) {
    const client = new Client();
    client.#inbox = `${credentials.inboxPrefix || '_INBOX'}.${crypto.getRandomValues(new Uint32Array(4)).join('')}`;
    const ticket = credentials.ticket ?? Array.from(crypto.getRandomValues(new Uint8Array(32)), byte => byte.toString(16).padStart(2, '0')).join('');
    client.kept = { ticket, inboxPrefix: credentials.inboxPrefix };
    await client.#open(credentials).catch(error => {
      client.close();
      throw error;
    });
    const { data } = await client.userInfo().catch(() => identityInConnz(client));
    client.accountId = data?.account || '$G';
    client.account = data?.account_name || client.accountId;
    client.user = data?.user_name || data?.user || '';
    return client;
  }

  #open(credentials) {
    const url = new URL('dashboard/client', document.baseURI);
    this.#socket = new WebSocket(url.href.replace(/^http/, 'ws'), [`${credentials.ticket ? 'resume' : 'keep'}.${this.kept.ticket}`, ...tokenProtocols()]);
    this.#socket.binaryType = 'arraybuffer';
    this.#socket.onmessage = event => this.#take(new Uint8Array(event.data));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#failure = 'The server does not answer.';
        reject(new Error(this.#failure));
        this.close();
      }, PATIENCE);
      this.#settle = error => {
        clearTimeout(timer);
        if (error) reject(error);
        else resolve();
      };
      this.#socket.onclose = async ({ code }) => {
        if (code === LOGIN_ENDED) this.#failure = 'It has expired or was ended.';
        const reason = this.#failure || (this.info ? '' : await refusal(url));
        this.#settle(new Error(reason || 'The server closed the connection.'));
        [...this.#requests.values(), ...this.#flushes].forEach(({ fail }) => fail(new Error('The connection is closed.')));
        this.onClose(reason);
      };
      this.credentials = credentials;
    });
  }

  close() {
    this.#socket.close(SIGN_OUT);
  }

  async #introduce() {
    const { user, pass, token, jwt, seed, ticket, ifOpen } = this.credentials;
    delete this.credentials;
    if (ifOpen && this.info.auth_required) throw new Error('The server asks for credentials.'); // an attempt would be logged as a failed login
    const signed = seed ? await sign(seed, this.info.nonce) : {};
    const connect = {
      lang: 'dashboard', version: this.info.version, name: 'dashboard', protocol: 1, verbose: false, pedantic: false,
      headers: true, no_responders: true, user, pass, auth_token: token, jwt, ...signed,
    };
    if (jwt) delete connect.nkey;
    this.#send(ticket ? '' : `CONNECT ${JSON.stringify(connect)}\r\n`, `SUB ${this.#inbox}.* 0\r\nPING\r\n`);
  }

  #send(...parts) {
    this.#socket.send(join(parts.map(part => (typeof part === 'string' ? encoder.encode(part) : part))));
  }

  // ---- what comes

  #take(bytes) {
    this.#received.push(bytes);
    this.#lacking -= bytes.length;
    if (this.#lacking > 0) return;
    const all = join(this.#received);
    let at = 0;
    for (let end; (end = all.indexOf(CR, at)) >= 0 && end + 1 < all.length;) {
      const line = decoder.decode(all.subarray(at, end));
      const message = /^H?MSG /i.test(line);
      const length = message ? Number(line.slice(line.lastIndexOf(' ') + 1)) : 0;
      const next = end + 2 + (message ? length + 2 : 0);
      this.#lacking = next - all.length;
      if (this.#lacking > 0) break;
      if (message) this.#message(line.split(/\s+/), detached(all.subarray(end + 2, end + 2 + length)));
      else this.#control(line);
      at = next;
    }
    this.#received = [all.slice(at)];
  }

  #control(line) {
    if (line.startsWith('INFO')) {
      const first = !this.info;
      this.info = JSON.parse(line.slice(5));
      if (first) this.#introduce().catch(error => this.#settle(error));
    } else if (line.startsWith('PING')) {
      this.#send('PONG\r\n');
    } else if (line.startsWith('PONG')) {
      this.#settle();
      this.#flushes.shift()?.done();
    } else if (line.startsWith('-ERR')) {
      const text = line.slice(5).replace(/^'|'$/g, '');
      if (text.includes(`"${this.#inbox}.*"`)) {
        this.#settle(new Error(`This user may not subscribe to its inbox. Give an inbox prefix under "More". ${text}`));
      } else if (/permissions violation|invalid (publish )?subject|maximum subscriptions/i.test(text)) {
        this.#deny(text);
      } else {
        this.#failure = text;
        this.#settle(new Error(text));
      }
    }
  }

  /** The error does not name the request, only its subject. */
  #deny(text) {
    const denied = [...this.#requests.values()].filter(({ subject }) => text.includes(`"${subject}"`));
    denied.forEach(({ fail }) => fail(new Error(text)));
    if (denied.length) return;
    this.#flushes[0]?.fail(new Error(text));
    this.#subscriptions.forEach(({ subject, onError }) => text.includes(`Subscription to "${subject}"`) && onError(new Error(text)));
  }

  #message(words, payload) {
    const headed = words[0].toUpperCase() === 'HMSG';
    const [subject, sid] = words.slice(1);
    const reply = words.length > (headed ? 5 : 4) ? words[3] : '';
    const split = headed ? Number(words[words.length - 2]) : 0;
    const message = new Message(subject, reply, payload.subarray(split), headed ? payload.subarray(0, split) : null);
    if (sid !== '0') {
      this.#subscriptions.get(sid)?.listener(message);
      return;
    }
    const id = subject.slice(subject.lastIndexOf('.') + 1);
    const asked = this.#requests.get(id);
    if (message.status === '503') asked?.fail(Object.assign(new Error(`Nobody answers on ${asked.subject}.`), { noResponders: true }));
    else asked?.done(message);
  }

  // ---- what goes

  publish(subject, payload, { reply = '', headers = [] } = {}) {
    requireSubject(subject);
    const body = typeof payload === 'string' ? encoder.encode(payload) : payload;
    const head = headers.length
      ? encoder.encode('NATS/1.0\r\n' + headers.map(([name, value]) => `${name}: ${value}\r\n`).join('') + '\r\n')
      : null;
    if (body.length + (head?.length ?? 0) > this.info.max_payload) throw new Error(`The server takes messages of up to ${this.info.max_payload} bytes.`);
    const sizes = head ? `${head.length} ${head.length + body.length}` : body.length;
    this.#send(`${head ? 'HPUB' : 'PUB'} ${subject} ${reply} ${sizes}\r\n`, head ?? '', body, '\r\n');
  }

  /** Completes once the server has taken all that was sent, and throws what it has refused. */
  flush() {
    return new Promise((done, fail) => {
      this.#flushes.push({ done, fail });
      this.#send('PING\r\n');
      setTimeout(() => fail(new Error('The server does not answer.')), PATIENCE);
    });
  }

  /** Calls back for each message, and if the server refuses or ends the subscription; returns what ends it. */
  subscribe(subject, listener, onError) {
    requireSubject(subject);
    const sid = String(this.#next++);
    this.#subscriptions.set(sid, { subject, listener, onError });
    this.#send(`SUB ${subject} ${sid}\r\n`);
    this.flush().catch(onError);
    return () => {
      if (this.#subscriptions.delete(sid) && this.#socket.readyState === WebSocket.OPEN) this.#send(`UNSUB ${sid}\r\n`);
    };
  }

  /** Sends a request and collects answers until `enough` of them gives the milliseconds to wait for further ones. */
  #collect(subject, payload, { headers, patience = PATIENCE }, enough) {
    const id = String(this.#next++);
    const answers = [];
    let timer;
    return new Promise((resolve, reject) => {
      const end = () => (answers.length ? resolve(answers) : reject(new Error(`No answer on ${subject} within ${patience / 1000} seconds.`)));
      const done = answer => {
        answers.push(answer);
        const wait = enough(answers);
        if (wait === 0) end();
        if (wait > 0) {
          clearTimeout(timer);
          timer = setTimeout(end, wait);
        }
      };
      timer = setTimeout(end, patience);
      this.#requests.set(id, { subject, done, fail: reject });
      this.publish(subject, payload, { headers, reply: `${this.#inbox}.${id}` });
    }).finally(() => {
      clearTimeout(timer);
      this.#requests.delete(id);
    });
  }

  async request(subject, payload, options = {}) {
    return (await this.#collect(subject, payload, options, () => 0))[0];
  }

  /** Who this is. Other servers may answer too. */
  async userInfo() {
    const own = answers => answers.map(answer => answer.json()).find(one => one.server?.id === this.info.server_id);
    const found = own(await this.#collect('$SYS.REQ.USER.INFO', '', {}, answers => (own(answers) ? 0 : undefined)));
    if (!found?.data) throw new Error('The server does not say who this user is.');
    return found;
  }

  /** The answers of several servers: the `expected` number, and those that follow within `quiet` milliseconds. */
  gather(subject, payload, expected, quiet) {
    return this.#collect(subject, payload, { patience: GATHER_PATIENCE }, answers => (answers.length >= expected ? quiet : undefined));
  }

  /** The messages of a direct get with a batch. */
  async batch(stream, request) {
    const answers = await this.#collect('$JS.API.DIRECT.GET.' + stream, encode(request), {}, all => (all.at(-1).status ? 0 : PATIENCE));
    return answers.filter(answer => !answer.status);
  }

  /** Asks the JetStream API. The body is an object or its JSON. */
  async api(what, body, patience) {
    const json = typeof body === 'object' ? encode(body) : body ?? '';
    return checked(await this.request('$JS.API.' + what, json, { patience }));
  }

  /** An answer of the API as it was written. */
  async apiText(what, body) {
    const answer = await this.request('$JS.API.' + what, encode(body) ?? '');
    checked(answer);
    return answer.text();
  }

  /** Publishes to a stream and returns the PubAck. */
  async store(subject, payload, headers = []) {
    const answer = await this.request(subject, payload, { headers });
    const ack = answer.text().startsWith('{') ? checked(answer) : {};
    if (!ack.stream) throw new Error(`A subscriber of ${subject} has answered in place of a stream, so the message may not be stored.`);
    return ack;
  }
}

/** For a user who may not ask who it is. */
async function identityInConnz(client) {
  const [own] = (await read('connz', { auth: true, cid: client.info.client_id })).connections;
  return { data: own && { account: own.account, account_name: own.name_tag, user: own.authorized_user } };
}

function checked(message) {
  const answer = message.json();
  if (answer.error) throw new ApiError(answer.error);
  return answer;
}

/** Why the server does not take the page as a client; a browser does not tell it of a WebSocket. */
async function refusal(url) {
  const answer = await fetch(url).catch(() => null);
  return answer?.status === 403 ? (await answer.text()).trim() : '';
}

/** A message as it was received. */
export class Message {
  constructor(subject, reply, payload, head) {
    Object.assign(this, { subject, reply, payload, time: serverTime() });
    const [status, ...lines] = head ? decoder.decode(head).split('\r\n') : [''];
    this.status = status.split(' ')[1] ?? '';
    this.headers = lines.filter(Boolean).map(line => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1).trim()]);
  }

  text() {
    return decoder.decode(this.payload);
  }

  json() {
    return parse(this.text());
  }
}
