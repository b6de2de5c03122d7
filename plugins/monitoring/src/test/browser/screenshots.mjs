// Pictures of every page of a small cluster, light and dark, wide and narrow. Fails if a page is wider than its window.
// The manual's pictures are overview, cluster and consumer at 1,280 pixels in light.

import { SECOND, fill, numbered, startCluster, take, until } from './servers.mjs';
import { go, logIn, open, scenario, see } from './browser.mjs';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import assert from 'node:assert/strict';

const servers = await startCluster({}, {}, {});
const app = await servers[0].connect('app', { name: 'checkout' });
const order = id => `{"id":123456789012345678${id % 10},"customer":"c-${id % 7}","total":${10 + id}.50}`;

await until(() => fill(app, 'DEAD', { num_replicas: 3 }).then(() => true));
await fill(app, 'ORDERS', { num_replicas: 3, max_bytes: 64 << 20, description: 'Orders of the shop' }, numbered(40, i => [`orders.c-${i % 3}.new`, order(i)]));
await fill(app, 'AUDIT', { discard: 'new', max_msgs: 20 }, numbered(20, i => ['audit.login', `user ${i}`]));
await fill(app, 'METRICS', { storage: 'memory', max_msgs: 5000 });
await app.jsm.consumers.add('ORDERS', {
  durable_name: 'billing', ack_policy: 'explicit', ack_wait: 5 * SECOND, metadata: { 'natrium.dead_letter': 'DEAD', 'natrium.order_by': 'token:2' },
});
await app.jsm.consumers.add('ORDERS', { durable_name: 'shipping', ack_policy: 'explicit' });
(await take(app, 'ORDERS', 'billing', 1))[0].term('the card was declined');
const biller = await servers[1].connect('app', { name: 'billing-1' });
await (await biller.js.consumers.get('ORDERS', 'billing')).consume({ callback: message => message.seq === 17 || message.ack() });
await (await app.js.consumers.get('ORDERS', 'shipping')).consume({ callback: message => message.ack() });
const kv = await new Kvm(app.js).create('settings', { history: 5 });
for (const [key, value] of [['shop.currency', 'USD'], ['shop.currency', 'EUR'], ['shop.limits', '{"basket":50,"weight":31.50}']]) await kv.put(key, value);
const store = await new Objm(app.js).create('invoices', { metadata: { 'natrium.versions': '3' } });
for (const size of [180_000, 210_000]) await store.putBlob({ name: 'march.pdf' }, new Uint8Array(size));
for (const [i, name] of ['search', 'mailer', 'pricing', 'gateway'].entries()) {
  (await servers[i % 2].connect('app', { name })).nc.subscribe(i < 2 ? 'metrics.>' : 'orders.>', { callback() {} });
}
let turn = 0;
setInterval(() => {
  if (app.nc.isClosed()) return;
  numbered(Math.round(20 + 10 * Math.sin(++turn / 25)), () => app.nc.publish('metrics.cpu', '0.42'));
  if (turn % 5 === 0) app.nc.publish(`orders.c-${turn % 3}.new`, order(turn));
}, 200).unref();

/** Each page with its path and a text that shows that it has loaded. */
const PAGES = {
  connections: ['connections', 'mailer'],
  connection: [`connections/${app.nc.info.client_id}`, 'Last activity'],
  accounts: ['accounts', 'Subscriptions'],
  streams: ['streams', 'METRICS'],
  stream: ['streams/APP/ORDERS', '"customer"'],
  buckets: ['buckets', 'invoices'],
  keys: ['buckets/APP/KV_settings', 'EUR'],
  key: ['buckets/APP/KV_settings/shop.currency', 'USD'],
  objects: ['buckets/APP/OBJ_invoices', 'march.pdf'],
  object: [`buckets/APP/OBJ_invoices/${btoa('march.pdf')}`, '2 versions'],
  messages: ['messages', 'Listen'],
  server: ['server', 'monitoring'],
  consumer: ['streams/APP/ORDERS/billing', 'Send again'],
  overview: ['overview', 'AUDIT is full'],
};

scenario('every page fits its window', async () => {
  const page = await logIn(await logIn(await open(servers[0]), 'sys'), 'app');
  const tooWide = [];
  const shoot = async (name, path, text) => {
    await go(page, path);
    await see(page, text);
    if (['stream', 'consumer', 'overview', 'cluster'].includes(name)) await page.waitForTimeout(15_000); // for charts and rates
    for (const theme of ['light', 'dark']) {
      for (const width of [1280, 400]) {
        await page.setViewportSize({ width, height: 900 });
        await page.screenshot({ path: `pictures/${name}-${width}-${theme}.png`, fullPage: name !== 'stream' || width > 400 });
        if (await page.evaluate(() => globalThis.document.documentElement.scrollWidth) > width) tooWide.push(`${name} at ${width}`);
      }
      await page.setViewportSize({ width: 1280, height: 900 });
      await page.locator('[aria-label="Light or dark"]').dispatchEvent('click'); // also behind a dialog
    }
  };
  for (const [name, [path, text]] of Object.entries(PAGES)) await shoot(name, path, text);
  await servers[2].kill();
  await shoot('cluster', 'cluster', 'misses n3');
  assert.deepEqual(tooWide, []);
});
