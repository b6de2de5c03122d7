// With 5,000 streams of one consumer each, 100,000 keys and 10,000 connections: how long each page takes to appear, and
// what it costs the server while it is open. Needs Linux and 11,000 file descriptors. WATCH is the seconds for each page,
// and ONLY the name of a single one.

import { PASSWORD, fill, numbered, startServer } from './servers.mjs';
import { closeAll, closePages, go, logIn, open, see } from './browser.mjs';
import { Kvm } from '@nats-io/kv';
import { connect } from 'node:net';
import { loadavg } from 'node:os';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const WATCH = Number(process.env.WATCH ?? 60);
const TICKS_PER_SECOND = 100;
const DEFAULT_MAX_DELAY_MS = 30_000;

const server = await startServer();
const app = await server.connect();

async function inParts(count, size, make) {
  for (let done = 0; done < count; done += size) await Promise.all(numbered(size, i => make(done + i)));
}

function client(i) {
  const socket = connect(server.port, '127.0.0.1').unref();
  socket.write(`CONNECT {"user":"app","pass":"${PASSWORD}","name":"client-${i}","verbose":false}\r\nSUB s.${i} 1\r\nPING\r\n`);
  return new Promise((resolve, reject) => socket.on('error', reject).on('data', data => {
    if (data.includes('PING')) socket.write('PONG\r\n');
    if (data.includes('PONG')) resolve();
  }));
}

function cpuSeconds() {
  const fields = readFileSync(`/proc/${server.pid}/stat`, 'utf8').split(') ')[1].split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

async function percentOfCore() {
  const before = cpuSeconds();
  await sleep(WATCH * 1000);
  return ((cpuSeconds() - before) / WATCH * 100).toFixed(2);
}

/** Each page with its path, a text that shows that it has loaded, and what to search for. */
const PAGES = {
  overview: ['overview', ' › worker'],
  connections: ['connections', '1 to 100 of'],
  'connection search': ['connections', '1 connection', 'client-9999'],
  accounts: ['accounts', 'OTHER'],
  streams: ['streams', '1 to 50 of 5,001'],
  'stream search': ['streams', 's4999.>', 's4999'],
  stream: ['streams/APP/KV_large', /^#[\d,]+$/],
  consumer: ['streams/APP/S4999/worker', 'Ack floor'],
  buckets: ['buckets', '100,000'],
  keys: ['buckets/APP/KV_large', '1 to 50 of 100,000'],
  'key search': ['buckets/APP/KV_large', 'value 99999', '99999'],
  cluster: ['cluster', 'No route'],
  server: ['server', 'monitoring'],
};
const isWanted = name => name === (process.env.ONLY ?? name);
const WATCHED = ['overview', 'connections', 'connection search', 'streams', 'keys'].filter(isWanted);

async function appear(page, [path, text, search]) {
  await go(page, 'messages');
  await see(page, 'Listen');
  let began = performance.now();
  await go(page, path);
  if (search) {
    await page.locator('tbody tr').first().waitFor();
    began = performance.now();
    await page.locator('input[type=search]').fill(search);
  }
  await page.waitForFunction(wanted => globalThis.document.querySelector('main').textContent.includes(wanted), text, { polling: 20 })
    .catch(async cause => {
      throw new Error(`${path} lacks "${text}": ${await page.locator('main').textContent()}`, { cause });
    });
  return Math.round(performance.now() - began);
}

try {
  await inParts(5000, 100, async i => {
    await fill(app, `S${i}`, {}, [[`s${i}.a`, 'x']]);
    await app.jsm.consumers.add(`S${i}`, { durable_name: 'worker', ack_policy: 'explicit' });
  });
  const allLate = sleep(DEFAULT_MAX_DELAY_MS); // the overview lists no consumer before it is late
  const kv = await new Kvm(app.js).create('large');
  await inParts(100_000, 1000, i => kv.put(`key.${i}`, `value ${i}`));
  await inParts(10_000, 200, client);
  await allLate;

  const page = await logIn(await open(server, 'messages'), 'app');
  const results = {};
  for (const [name, how] of Object.entries(PAGES).filter(([each]) => isWanted(each))) {
    const times = [];
    for (let i = 0; i < 6; i++) times.push(await appear(page, how));
    results[name] = { 'first ms': times.shift(), 'median of 5 more': times.sort((a, b) => a - b)[2], load: loadavg()[0].toFixed(1) };
  }
  for (const name of WATCHED) {
    await appear(page, PAGES[name]);
    await sleep(1000);
    results[name]['% of a core'] = await percentOfCore();
  }
  await closePages();
  results['no dashboard'] = { '% of a core': await percentOfCore(), load: loadavg()[0].toFixed(1) };
  console.table(results);
} finally {
  await closeAll();
}
