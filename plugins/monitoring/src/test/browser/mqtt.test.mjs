import { button, card, dialog, logIn, open, picture, row, scenario, see, submit } from './browser.mjs';
import { PASSWORD, startServer, until } from './servers.mjs';
import assert from 'node:assert/strict';
import { connectAsync } from 'mqtt';

const server = await startServer({ more: 'mqtt { listen: "127.0.0.1:-1", max_queued_messages: 3 }' });
const { port } = (await server.read('varz')).mqtt;
const device = (clientId, more) => connectAsync(`mqtt://127.0.0.1:${port}`, { clientId, username: 'app', password: PASSWORD, protocolVersion: 5, reconnectPeriod: 0, ...more });

scenario('the queue of a sleeping device is no problem', async () => {
  const meter = await device('meter', { clean: false, properties: { sessionExpiryInterval: 3600 } });
  await meter.subscribeAsync('meter/read', { qos: 1 });
  await meter.endAsync();
  const { jsm } = await server.connect();
  const [{ name }] = await jsm.consumers.list('$MQTT_msgs').next();
  await jsm.consumers.update('$MQTT_msgs', name, { metadata: { 'natrium.max_delay': '1ms' } });
  const office = await device('office');
  await office.publishAsync('meter/read', 'now', { qos: 1 });
  await office.endAsync();
  await until(async () => (await jsm.consumers.info('$MQTT_msgs', name)).num_pending === 1);
  await see(card(await open(server), 'Needs attention'), 'all well');
});

scenario('the search finds an absent MQTT session, which only a user with the right deletes', async () => {
  const id = 'Hall/<b>Pump 7%';
  const kept = { clean: false, properties: { sessionExpiryInterval: 3600 } };
  const pump = await device(id, { ...kept, will: { topic: 'status/pump', payload: 'secret', qos: 1, retain: true, properties: { willDelayInterval: 600 } } });
  await pump.subscribeAsync('commands/pump/#', { qos: 1 });
  await pump.endAsync(true);
  const page = await open(server, 'connections');
  await page.getByRole('searchbox').fill(id);
  await row(page, 'absent').waitFor();
  await picture(page, 'mqtt-search');
  const panel = await device('panel');
  for (let i = 0; i < 5; i++) await panel.publishAsync('commands/pump/on', 'secret', { qos: 1 });
  await row(page, 'absent').click();
  await see(card(page, 'Queue'), /Messages3.*Dropped2/);
  await see(card(page, 'Will'), /status\/pump.*Due/);
  await see(page, 'commands/pump/#');
  await see(page, 'Last disconnect');
  assert.doesNotMatch(await page.content(), /secret/);
  assert.equal(await button(page, 'Delete').count(), 0);
  await picture(page, 'mqtt-session');

  await logIn(page, 'reader');
  await button(page, 'Delete').click();
  await button(dialog(page, `Delete ${id}?`), 'Delete').click();
  await see(dialog(page, `Delete ${id}?`), /permission/i);
  await button(page, 'Cancel').click();
  await logIn(page, 'app');
  await button(page, 'Delete').click();
  await submit(page, `Delete ${id}?`, 'Delete');
  await see(page, /^ended$/);
  assert.equal((await device(id, kept)).connackPacket.sessionPresent, false);
});

scenario('a connection leads to its clean MQTT session', async () => {
  const meter = await device('meter-1');
  await meter.subscribeAsync('tariffs/+');
  const page = await logIn(await open(server, 'connections'), 'app');
  await row(page, 'meter-1').click();
  await page.getByRole('link', { name: 'meter-1' }).click();
  await see(page, 'tariffs/+');
  await see(page, 'A clean session stores no messages.');
  await button(page, 'Delete').click();
  await submit(page, 'Delete meter-1?', 'Delete');
  await until(() => !meter.connected);
});
