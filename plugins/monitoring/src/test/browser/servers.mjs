// Servers for a test, on free loopback ports, and official clients of them.

import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect } from '@nats-io/transport-node';
import { createServer } from 'node:net';
import { jetstreamManager } from '@nats-io/jetstream';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { execFile, spawn } from 'node:child_process';
import { tmpdir } from 'node:os';

export const PASSWORD = 'keep-me-hidden';
export const SECOND = 1e9;

const ACCOUNTS = `
system_account: SYS
authorization { timeout: 60 }
accounts {
  SYS { users: [{user: sys, password: ${PASSWORD}}] }
  OTHER { jetstream: enabled, users: [{user: other, password: ${PASSWORD}}] }
  APP {
    jetstream { check_subscribe_permissions: true }
    users: [
      {user: app, password: ${PASSWORD}}
      {user: reader, password: ${PASSWORD}, permissions: {publish: ["$JS.API.STREAM.INFO.*", "$JS.API.STREAM.MSG.GET.*", "$SYS.REQ.USER.INFO"]}}
      {user: alice, password: ${PASSWORD}, permissions: {publish: ["$JS.API.STREAM.INFO.*", "$JS.API.STREAM.MSG.GET.*"], subscribe: ["$KV.*.alice.>", "_INBOX_alice.>"]}}
    ]
  }
}`;

/** Waits until a condition holds, and returns its value. Errors count as "not yet". */
export async function until(condition, seconds = 90) {
  let failure;
  for (const end = Date.now() + seconds * 1000; Date.now() < end; await sleep(100)) {
    const value = await Promise.resolve().then(condition).catch(error => void (failure = error));
    if (value) return value;
  }
  throw new Error(`never true: ${condition}`, { cause: failure });
}

const started = [];
const clients = [];

/** A copy of the plugins with the optional one for archives. */
function pluginsWithArchives(folder) {
  const home = dirname(dirname(process.env.NATS_SERVER));
  const copy = join(folder, 'plugins');
  mkdirSync(copy);
  const take = (from, wanted) => readdirSync(join(home, from)).filter(name => wanted.test(name)).forEach(name => copyFileSync(join(home, from, name), join(copy, name)));
  take('plugins', /\.(jar|jvmargs)$/);
  take('optional-plugins', /store-s3/);
  return copy;
}

export async function startServer({ name = 'tested', more = '', accounts = ACCOUNTS, jetStream = true, archives = false } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'dashboard-'));
  writeFileSync(join(folder, 'server.conf'), `
    listen: "127.0.0.1:-1", http: "127.0.0.1:-1", server_name: ${name}, ports_file_dir: "${folder}", log_file: "${folder}/log"
    ${jetStream ? `jetstream { store_dir: "${folder}/js", max_mem: 128MB, max_file: 2GB }` : ''}
    ${archives ? `plugins { store-s3 { archives { cold { directory: "${folder}/cold", accounts: "*", chunk_size: 16KB, upload_delay: "1s" } } } }` : ''}
    ${accounts}
    ${more}`);
  mkdirSync(join(folder, 'cold'));
  const env = { NATRIUM_CACHE: 'off', ...process.env, ...(archives && { NATRIUM_JAVA_OPTS: `${process.env.NATRIUM_JAVA_OPTS ?? ''} -Dnatrium.plugins=${pluginsWithArchives(folder)}` }) };
  const child = spawn(process.env.NATS_SERVER, ['-c', join(folder, 'server.conf')], { env, stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  const kill = () => (child.kill('SIGKILL'), exited);
  started.push({ kill, folder });
  const ports = await until(() => {
    const file = readdirSync(folder).find(each => each.endsWith('.ports'));
    return child.exitCode === null ? file && JSON.parse(readFileSync(join(folder, file), 'utf8')) : {};
  });
  if (!ports.nats) throw new Error(`${name} does not start: ${existsSync(join(folder, 'log')) ? readFileSync(join(folder, 'log'), 'utf8') : ''}`);
  const url = ports.monitoring[0];
  return {
    name, url, kill, folder, pid: child.pid, port: Number(new URL(ports.nats[0]).port),
    read: path => fetch(`${url}/${path}`).then(answer => answer.json()),
    /** The token of the link in the log. */
    token: () => until(() => /\?token=(\w+)/.exec(readFileSync(join(folder, 'log'), 'utf8'))[1]),
    /** Runs the nats CLI as a user, and returns what it prints. */
    cli: async (user, ...words) => (await promisify(execFile)('nats', ['--no-context', '-s', ports.nats[0], '--user', user, '--password', PASSWORD, '--timeout', '30s', ...words], { cwd: folder })).stdout,
    /** A client: {nc, jsm, js}. */
    async connect(user = 'app', options = {}) {
      const nc = await connect({ servers: ports.nats[0], ...(accounts && { user, pass: PASSWORD }), reconnect: false, ...options });
      clients.push(nc);
      const jsm = await jetstreamManager(nc, { checkAPI: false, timeout: 30_000 });
      return { nc, jsm, js: jsm.jetstream() };
    },
  };
}

async function freePort() {
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address();
  await once(listener.close(), 'close');
  return port;
}

/** Servers n1, n2 and so on, each with its options, once they know each other and have a meta leader. */
export async function startCluster(...options) {
  const ports = await Promise.all(options.map(freePort));
  const routes = ports.filter((_, i) => options[i].jetStream !== false || options.every(one => one.jetStream === false)).map(port => `"nats://127.0.0.1:${port}"`);
  const servers = await Promise.all(options.map((own, i) =>
    startServer({ ...own, name: `n${i + 1}`, more: `${own.more ?? ''}\ncluster { name: east, listen: "127.0.0.1:${ports[i]}", routes: [${routes}] }` })));
  for (const server of servers) {
    await until(async () => {
      const { remotes, jetstream: { stats, meta } } = await server.read('varz');
      return remotes === servers.length - 1 && (!stats || meta.leader);
    });
  }
  return servers;
}

export async function stopAll() {
  await Promise.all(clients.splice(0).map(nc => nc.close()));
  for (const { kill, folder } of started.splice(0)) {
    await kill();
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

process.on('exit', () => started.forEach(({ kill }) => kill()));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

/** Creates a stream on the subjects "name.>" in lower case, and stores messages [subject, payload, options]. */
export async function fill({ jsm, js }, name, config = {}, messages = []) {
  await jsm.streams.add({ name, ...(!config.mirror && { subjects: [name.toLowerCase() + '.>'] }), ...config });
  await Promise.all(messages.map(message => js.publish(...message)));
}

/** Takes messages from a pull consumer without acknowledging them. */
export async function take({ js }, stream, consumer, count) {
  const taken = [];
  for await (const message of await (await js.consumers.get(stream, consumer)).fetch({ max_messages: count })) taken.push(message);
  return taken;
}

export const numbered = (count, make) => Array.from({ length: count }, (_, i) => make(i + 1));
