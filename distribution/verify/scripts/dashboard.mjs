// Started by dashboard.sh. Ends with 1 and says what was wrong if a step fails or the page reports an error.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { chromium } from 'playwright-core';

const [executable, executablePath, pictures] = process.argv.slice(2);
const SECRET = 'keep-me-hidden';
const folder = mkdtempSync(join(tmpdir(), 'dashboard-'));
const config = join(folder, 'server.conf');
writeFileSync(config, `
port: -1, http: "127.0.0.1:-1", server_name: tested, ports_file_dir: "${folder}"
jetstream { store_dir: "${folder}/js", max_mem: 64MB, max_file: 256MB }
accounts { APP: { jetstream: enabled, users: [{user: app, password: ${SECRET}}] } }
`);
const server = spawn(executable, ['-c', config], { stdio: ['ignore', 'ignore', 'inherit'] });

async function monitoringUrl() {
  for (let i = 0; i < 300; i++) {
    const file = readdirSync(folder).find(name => name.endsWith('.ports'));
    if (file) return JSON.parse(readFileSync(join(folder, file), 'utf8')).monitoring[0];
    await sleep(100);
  }
  throw new Error('the server does not start');
}

const browser = await chromium.launch({ executablePath });
const errors = [];

async function open(url, options) {
  const page = await (await browser.newContext(options)).newPage();
  page.setDefaultTimeout(10_000);
  page.on('pageerror', error => errors.push(error.stack));
  page.on('console', message => message.type() === 'error' && errors.push(`${message.text()} ${message.location().url}`));
  page.on('response', answer => answer.text().then(text => text.includes(SECRET) && errors.push(`a secret in ${answer.url()}`), () => {}));
  page.on('websocket', socket => socket.on('framereceived', ({ payload }) => payload.includes(SECRET) && errors.push('a secret in a frame')));
  page.on('request', request => request.url().startsWith(url) || request.url().startsWith('data:') || errors.push(`loads ${request.url()}`));
  await page.goto(url);
  return page;
}

const steps = {
  async 'shows the server'(page) {
    await page.getByRole('heading', { name: 'Overview' }).waitFor();
    await page.getByText('tested · up').waitFor();
    await page.getByText('healthy').waitFor();
  },
  async 'goes to every view by a key'(page) {
    for (const [key, name] of ['Overview', 'Connections', 'Accounts', 'Streams', 'Messages', 'Cluster', 'Server'].entries()) {
      await page.keyboard.press(String(key + 1));
      await page.getByRole('heading', { name, exact: true, level: 1 }).waitFor();
    }
    await page.getByText('monitoring', { exact: true }).waitFor(); // the plugin
  },
  async 'refuses a wrong password and takes the right one'(page) {
    await page.getByRole('button', { name: 'Connect' }).click();
    await page.getByLabel('User', { exact: true }).fill('app');
    await page.getByLabel('Password', { exact: true }).fill('guess');
    const connect = page.getByRole('dialog').getByRole('button', { name: 'Connect' });
    await connect.click();
    await page.getByText('Authorization Violation').waitFor();
    await page.getByLabel('Password', { exact: true }).fill(SECRET);
    await connect.click();
    await page.getByTitle('Disconnect').getByText('APP').waitFor();
  },
  async 'creates a stream'(page) {
    await page.keyboard.press('4');
    await page.getByRole('button', { name: 'Create' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name').fill('ORDERS');
    await dialog.getByLabel('Subjects').fill('orders.>');
    await dialog.getByRole('button', { name: 'Create' }).click();
    await dialog.waitFor({ state: 'detached' }); // keys do nothing while it is open
    await page.getByRole('cell', { name: 'ORDERS' }).waitFor();
  },
  async 'listens and publishes'(page) {
    await page.keyboard.press('5');
    await page.getByLabel('Subject').last().fill('orders.>');
    await page.getByRole('button', { name: 'Subscribe' }).click();
    await page.getByLabel('Subject').first().fill('orders.new');
    await page.getByLabel('Payload').fill('{"order": 7}');
    await page.getByRole('button', { name: 'Request' }).click();
    await page.getByText('"ORDERS"').waitFor(); // the acknowledgement of the stream
    await page.locator('.live').getByText('orders.new').waitFor();
  },
  async 'looks into the stream'(page) {
    await page.keyboard.press('4');
    await page.getByRole('cell', { name: 'ORDERS' }).click();
    await page.locator('.messages').getByText('orders.new').waitFor();
  },
  async 'asks before it purges and deletes'(page) {
    await page.getByRole('button', { name: 'Purge' }).click();
    await page.getByText('1 message will be gone for good').waitFor();
    await page.getByRole('dialog').getByRole('button', { name: 'Purge' }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Delete' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await page.getByText('Nothing is kept yet.').waitFor();
  },
};

let failed = 0;
try {
  const url = await monitoringUrl();
  const page = await open(url, { viewport: { width: 1440, height: 900 } });
  for (const [name, step] of Object.entries(steps)) {
    try {
      await step(page);
      console.log(`ok    ${name}`);
    } catch (error) {
      failed++;
      console.log(`FAIL  ${name}: ${error.message}`);
      await page.screenshot({ path: join(pictures, `failed-${failed}.png`) });
      break;
    }
  }
  const phone = await open(url, { viewport: { width: 390, height: 844 }, colorScheme: 'dark' });
  for (const view of ['overview', 'connections', 'streams', 'cluster', 'server']) {
    await phone.goto(`${url}/#/${view}`);
    await phone.waitForTimeout(500);
    const beside = await phone.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    assert.ok(beside <= 0, `${view} is ${beside} pixels too wide for a phone`);
    await phone.screenshot({ path: join(pictures, `phone-${view}.png`) });
  }
  assert.deepEqual(errors.filter(text => !text.includes('dashboard/client')), []);
} catch (error) {
  failed++;
  console.log(`FAIL  ${error.message}`);
} finally {
  await browser.close();
  server.kill();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}
process.exit(failed ? 1 : 0);
