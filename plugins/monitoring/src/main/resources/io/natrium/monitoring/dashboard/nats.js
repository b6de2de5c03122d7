// A client of the server: the NATS protocol over WebSocket, with the rights of whoever signs in.

import { sign } from './nkeys.js';

const PATIENCE = 5000;
const CR = 13;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

function join(chunks) {
  const all = new Uint8Array(chunks.reduce((length, chunk) => length + chunk.length, 0));
  chunks.reduce((at, chunk) => (all.set(chunk, at), at + chunk.length), 0);
  return all;
}

/** An error that the server's API answered with. */
export class ApiError extends Error {
  constructor({ description, err_code: code }) {
    super(description);
    this.code = code;
  }
}

export class Client {
  account = '';
  accountId = '';
  user = '';
  info = null;
  onClose = () => {};
  #socket;
  #received = new Uint8Array(0);
  #subscriptions = new Map();
  #requests = new Map();
  #next = 1;
  #inbox = '_INBOX.' + crypto.getRandomValues(new Uint32Array(4)).join('');
  #settle;
  #failure = '';

  /**
   * Connects with credentials: user and pass, token, nkey seed, or jwt and seed. An empty object stands for whoever
   * the server lets in without.
   */
  static async connect(credentials) {
    const client = new Client();
    await client.#open(credentials);
    const { data } = await client.request('$SYS.REQ.USER.INFO', '').then(m => m.json()).catch(() => ({}));
    client.accountId = data?.account || '$G';
    client.account = data?.account_name || client.accountId;
    client.user = data?.user_name || data?.user || '';
    return client;
  }

  #open(credentials) {
    const url = new URL('dashboard/client', document.baseURI);
    this.#socket = new WebSocket(url.href.replace(/^http/, 'ws'));
    this.#socket.binaryType = 'arraybuffer';
    this.#socket.onmessage = event => this.#take(new Uint8Array(event.data));
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        reject(new Error('The server does not answer.'));
        this.close();
      }, PATIENCE);
      this.#settle = error => {
        clearTimeout(timer);
        if (error) reject(error);
        else resolve();
      };
      this.#socket.onclose = async () => {
        const reason = this.#failure || (this.info ? '' : await refusal(url));
        this.#settle(new Error(reason || 'The server closed the connection.'));
        this.#requests.forEach(({ fail }) => fail(new Error('The connection is closed.')));
        this.onClose(reason);
      };
      this.credentials = credentials;
    });
  }

  close() {
    this.#socket.close();
  }

  async #introduce() {
    const { user, pass, token, jwt, seed } = this.credentials;
    delete this.credentials;
    const signed = seed ? await sign(seed, this.info.nonce) : {};
    const connect = {
      lang: 'dashboard', version: this.info.version, name: 'dashboard', protocol: 1, verbose: false, pedantic: false,
      headers: true, no_responders: true, user, pass, auth_token: token, jwt, ...signed,
    };
    if (jwt) delete connect.nkey;
    this.#send(`CONNECT ${JSON.stringify(connect)}\r\nSUB ${this.#inbox}.* 0\r\nPING\r\n`);
  }

  #send(...parts) {
    this.#socket.send(join(parts.map(part => (typeof part === 'string' ? encoder.encode(part) : part))));
  }

  // ---- what comes

  #take(bytes) {
    const all = join([this.#received, bytes]);
    let at = 0;
    for (let end; (end = all.indexOf(CR, at)) >= 0 && end + 1 < all.length;) {
      const line = decoder.decode(all.subarray(at, end));
      const message = /^H?MSG /i.test(line);
      const length = message ? Number(line.slice(line.lastIndexOf(' ') + 1)) : 0;
      const next = end + 2 + (message ? length + 2 : 0);
      if (next > all.length) break;
      if (message) this.#message(line.split(/\s+/), all.slice(end + 2, end + 2 + length));
      else this.#control(line);
      at = next;
    }
    this.#received = all.slice(at);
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
    } else if (line.startsWith('-ERR')) {
      this.#failure = line.slice(5).replace(/^'|'$/g, '');
      if (/permissions violation/i.test(this.#failure)) this.#deny(this.#failure);
      else this.#settle(new Error(this.#failure));
    }
  }

  /** The error does not name the request, only its subject. */
  #deny(text) {
    for (const [id, { subject, fail }] of this.#requests) {
      if (text.includes(`"${subject}"`)) {
        this.#requests.delete(id);
        fail(new Error(text));
      }
    }
    this.onDenied?.(text);
  }

  #message(words, payload) {
    const headed = words[0].toUpperCase() === 'HMSG';
    const [subject, sid] = words.slice(1);
    const reply = words.length > (headed ? 5 : 4) ? words[3] : '';
    const split = headed ? Number(words[words.length - 2]) : 0;
    const message = new Message(subject, reply, payload.subarray(split), headed ? payload.subarray(0, split) : null);
    if (sid !== '0') {
      this.#subscriptions.get(sid)?.(message);
      return;
    }
    const id = subject.slice(subject.lastIndexOf('.') + 1);
    const asked = this.#requests.get(id);
    this.#requests.delete(id);
    if (message.status === '503') asked?.fail(new Error(`Nobody answers on ${asked.subject}.`));
    else asked?.done(message);
  }

  // ---- what goes

  publish(subject, payload, { reply = '', headers = [] } = {}) {
    const body = typeof payload === 'string' ? encoder.encode(payload) : payload;
    const head = headers.length
      ? encoder.encode('NATS/1.0\r\n' + headers.map(([name, value]) => `${name}: ${value}\r\n`).join('') + '\r\n')
      : null;
    const sizes = head ? `${head.length} ${head.length + body.length}` : body.length;
    this.#send(`${head ? 'HPUB' : 'PUB'} ${subject} ${reply} ${sizes}\r\n`, head ?? '', body, '\r\n');
  }

  /** Calls back for each message; returns what ends it. */
  subscribe(subject, listener) {
    const sid = String(this.#next++);
    this.#subscriptions.set(sid, listener);
    this.#send(`SUB ${subject} ${sid}\r\n`);
    return () => {
      if (this.#subscriptions.delete(sid) && this.#socket.readyState === WebSocket.OPEN) this.#send(`UNSUB ${sid}\r\n`);
    };
  }

  request(subject, payload, options = {}) {
    const id = String(this.#next++);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#requests.delete(id);
        reject(new Error(`No answer on ${subject} within ${PATIENCE / 1000} seconds.`));
      }, PATIENCE);
      const settle = how => value => {
        clearTimeout(timer);
        how(value);
      };
      this.#requests.set(id, { subject, done: settle(resolve), fail: settle(reject) });
      this.publish(subject, payload, { ...options, reply: `${this.#inbox}.${id}` });
    });
  }

  /** Asks the JetStream API. */
  async api(what, body) {
    const answer = await this.request('$JS.API.' + what, body ? JSON.stringify(body) : '').then(m => m.json());
    if (answer.error) throw new ApiError(answer.error);
    return answer;
  }
}

/** Why the server does not take the page as a client; a browser does not tell it of a WebSocket. */
async function refusal(url) {
  const answer = await fetch(url).catch(() => null);
  return answer?.status === 403 ? (await answer.text()).trim() : '';
}

/** A message as it was received. */
export class Message {
  constructor(subject, reply, payload, head) {
    Object.assign(this, { subject, reply, payload, time: Date.now() });
    const [status, ...lines] = head ? decoder.decode(head).split('\r\n') : [''];
    this.status = status.split(' ')[1] ?? '';
    this.headers = lines.filter(Boolean).map(line => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1).trim()]);
  }

  text() {
    return decoder.decode(this.payload);
  }

  /** Any client may have written it: without "constructor" no object of it passes for an element of the page. */
  json() {
    return JSON.parse(this.text(), (name, value) => (name === 'constructor' ? undefined : value));
  }
}
