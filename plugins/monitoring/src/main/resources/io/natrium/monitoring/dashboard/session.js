// The user's own connections to the server, one for each account. The tab stores no credentials, only a random
// ticket for each login, which the server takes in their place after a reload.

import { Client } from './nats.js';
import { Store, useStore } from './poll.js';
import { live } from './server.js';

const KEPT = `natrium-logins ${new URL(document.baseURI).pathname}`;

class Session extends Store {
  /** The latest login comes last. The array is replaced at each change. */
  clients = [];
  lost = '';
  asking = false;
  resuming = true;
  /** Counts the logins that have ended. Views are keyed by it, so that what a login has read leaves with it. */
  ended = 0;
  #chosen;

  /** The login of the system account, which sees every server. */
  get system() {
    return this.of(live.varz?.system_account);
  }

  /** The logins of other accounts. */
  get users() {
    return this.clients.filter(client => client !== this.system);
  }

  /** The login that publishes and creates streams: the chosen one, else the latest. */
  get client() {
    return this.of(this.#chosen) ?? this.users.at(-1) ?? this.system;
  }

  choose(account) {
    this.#chosen = account;
    this.tell();
  }

  of(account) {
    return this.clients.find(client => client.accountId === account);
  }

  /** Takes up the logins from before a reload. */
  async resume() {
    try {
      const kept = JSON.parse(sessionStorage.getItem(KEPT) ?? '[]');
      const results = await Promise.allSettled(kept.map(login => Client.connect(login)));
      results.forEach(({ value }) => value && this.#add(value));
      this.lost = results.flatMap(({ reason }, i) => (reason && kept[i].user ? [`The login of ${kept[i].user} was not resumed. ${reason.message}`] : [])).join(' ');
    } catch (error) {
      this.lost = `The logins were not resumed. ${error.message}`;
    }
    this.resuming = false;
    this.tell();
    this.#keep();
  }

  #keep() {
    sessionStorage.setItem(KEPT, JSON.stringify(this.clients.map(({ kept, user }) => ({ ...kept, user }))));
  }

  async signIn(credentials) {
    this.#add(await Client.connect(credentials));
    this.#keep();
  }

  #add(client) {
    this.#drop(this.of(client.accountId));
    this.clients = [...this.clients, client];
    this.#chosen = undefined;
    this.lost = '';
    client.onClose = reason => {
      if (this.clients.includes(client)) {
        this.lost = `The connection of ${client.user || client.account} was closed. ${reason}`;
        this.#drop(client); // some browsers close sockets before they unload, so the server judges the ticket
      }
    };
    this.tell();
  }

  signOut(client) {
    this.#drop(client);
    this.#keep();
  }

  #drop(client) {
    if (this.clients.includes(client)) this.ended++;
    this.clients = this.clients.filter(other => other !== client);
    client?.close();
    this.tell();
  }

  /** Signs in without credentials where the server allows that, and asks for them elsewhere. */
  async begin() {
    if (this.clients.length) this.ask(true);
    else await this.signIn({ ifOpen: true }).catch(() => this.ask(true));
  }

  ask(asking) {
    this.asking = asking;
    this.lost = '';
    this.tell();
  }
}

export const session = new Session();

export const useSession = () => useStore(session);
