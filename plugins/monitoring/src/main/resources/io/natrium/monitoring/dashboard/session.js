// The user's own connections to the server, one for each account. Credentials stay in this page and go with it.

import { Client } from './nats.js';
import { Store, useStore } from './poll.js';
import { live } from './server.js';

class Session extends Store {
  /** The latest login comes last. The array is replaced at each change. */
  clients = [];
  lost = '';
  asking = false;

  /** The login of the system account, which sees every server. */
  get system() {
    return this.of(live.varz?.system_account);
  }

  /** The logins of other accounts. */
  get users() {
    return this.clients.filter(client => client !== this.system);
  }

  /** The login that publishes and creates streams. */
  get client() {
    return this.users.at(-1) ?? this.system;
  }

  of(account) {
    return this.clients.find(client => client.accountId === account);
  }

  async signIn(credentials) {
    const client = await Client.connect(credentials);
    this.signOut(this.of(client.accountId));
    this.clients = [...this.clients, client];
    this.lost = '';
    client.onClose = reason => {
      if (this.clients.includes(client)) {
        this.lost = `The connection of ${client.user || client.account} was closed. ${reason}`;
        this.signOut(client);
      }
    };
    this.tell();
  }

  signOut(client) {
    this.clients = this.clients.filter(other => other !== client);
    client?.close();
    this.tell();
  }

  /** Signs in without credentials where the server allows that, and asks for them elsewhere. */
  async begin() {
    if (this.clients.length) this.ask(true);
    else await this.signIn({}).catch(() => this.ask(true));
  }

  ask(asking) {
    this.asking = asking;
    this.lost = '';
    this.tell();
  }
}

export const session = new Session();

export const useSession = () => useStore(session);
