// Pages of the dashboard. Each test fails if its page throws, loads from another host, or is sent the password.

import { PASSWORD, stopAll, until } from './servers.mjs';
import { after, test } from 'node:test';
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';
import { firefox } from 'playwright-for-firefox-esr';
import { readFileSync } from 'node:fs';

const FLAGS = ['--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'];

// Later releases of Playwright send a command that Firefox ESR does not have.
const launch = () => (process.env.FIREFOX
  ? firefox.launch({ channel: 'moz-firefox', executablePath: process.env.FIREFOX })
  : chromium.launch({ executablePath: process.env.CHROMIUM, args: FLAGS }));

let launched;
let pages = [];

export async function open(server, path = '', options = {}) {
  const browser = await (launched ??= launch());
  const page = await (await browser.newContext({ viewport: { width: 1280, height: 900 }, timezoneId: 'UTC', ...options })).newPage();
  const errors = [];
  pages.push({ page, errors });
  page.setDefaultTimeout(Number(process.env.PATIENCE ?? 30) * 1000);
  page.on('pageerror', error => /^Firefox can’t establish a connection/.test(error.stack) || errors.push(error.stack));
  // The browser logs status 503, which is what /healthz answers during an election.
  page.on('console', message => message.type() === 'error' && !message.location().url.includes('/healthz') && errors.push(`${message.text()} ${message.location().url}`));
  page.on('request', request => request.url().startsWith(server.url) || /^(data|blob):/.test(request.url()) || errors.push(`loads ${request.url()}`));
  page.on('websocket', socket => socket.on('framereceived', ({ payload }) => payload.includes(PASSWORD) && errors.push('the password in a frame')));
  await page.goto(`${server.url}/#/${path}`);
  return page;
}

export const go = (page, path) => page.evaluate(hash => (globalThis.location.hash = hash), '#/' + path);
export const button = (within, name) => within.getByRole('button', { name, exact: true });
export const see = (within, text) => within.getByText(text).first().waitFor();
export const row = (page, text) => page.getByRole('row').filter({ hasText: text });
export const card = (page, title) => page.locator('section.card').filter({ has: page.getByRole('heading', { name: title }) });
export const dialog = (page, name) => page.getByRole('dialog', { name, exact: typeof name === 'string' });

/** Presses the button of a dialog and waits until that has worked. */
export async function submit(page, name, action) {
  await button(dialog(page, name), action).click();
  await dialog(page, name).waitFor({ state: 'detached' });
}

export async function logIn(page, user, inboxPrefix) {
  await page.locator('header.top').getByRole('button', { name: /^(Connect|Add a login)$/ }).click();
  await page.getByLabel('User', { exact: true }).fill(user);
  await page.getByLabel('Password', { exact: true }).fill(PASSWORD);
  if (inboxPrefix) {
    await page.getByText('More', { exact: true }).click();
    await page.getByLabel('Inbox prefix').fill(inboxPrefix);
  }
  await submit(page, 'Connect as a client', 'Connect');
  return page;
}

/** Fills fields by their labels. */
export async function enter(within, values) {
  for (const [label, value] of Object.entries(values)) await within.getByLabel(label).fill(value);
}

/** The sequences of the messages that a page lists. */
export const sequences = async page => (await page.locator('.stored td:first-child').allTextContents()).map(text => Number(text.replace(/\D/g, '')));
export const shows = (page, expected) => until(async () => (await sequences(page)).join() === expected.join(), 30);

/** Opens a message in the table of a stream, and returns its dialog. */
export async function openMessage(page, seq) {
  await page.getByRole('cell', { name: `#${seq}`, exact: true }).click();
  return dialog(page, `Message ${seq}`);
}

/** Gives files, as their contents by name, to the open dialog for imports. */
export async function review(page, files) {
  await page.getByLabel('Files').setInputFiles(Object.entries(files).map(([name, content]) => ({ name, mimeType: 'application/json', buffer: Buffer.from(content) })));
  await button(page, 'Review').click();
}

/** Takes a screenshot if $PICTURES is set. */
export const picture = (page, name) => process.env.PICTURES && page.screenshot({ path: `pictures/${name}.png` });

export const openAs = async (server, user, path) => logIn(await open(server, path), user);

/** Playwright sees no downloads of Firefox, so this reads what the page hands to the browser. */
async function offered(page, control) {
  await page.evaluate(() => {
    const { createObjectURL } = URL;
    globalThis.offered = new Promise(resolve => (URL.createObjectURL = blob => (resolve(blob), createObjectURL(blob))));
  });
  await control.click();
  return Buffer.from(await page.evaluate(async () => (await (await globalThis.offered).bytes()).toBase64()), 'base64');
}

/** The content of the file that a click downloads. */
export async function downloaded(page, control) {
  if (process.env.FIREFOX) return offered(page, control);
  const [download] = await Promise.all([page.waitForEvent('download'), control.click()]);
  return readFileSync(await download.path());
}

/** Waits until the page has refreshed itself twice. */
export async function refreshed(page, document = 'varz') {
  for (let i = 0; i < 2; i++) await page.waitForResponse(answer => answer.url().includes(document));
}

export async function closePages() {
  const closing = pages;
  pages = [];
  await Promise.all(closing.map(({ page }) => page.context().close()));
  assert.deepEqual(closing.flatMap(({ errors }) => errors), []);
}

export async function closeAll() {
  await (await launched)?.close();
  await stopAll();
}

let hasTests = false;

export function scenario(name, body) {
  if (!hasTests) after(closeAll);
  hasTests = true;
  if (!name.includes(process.env.ONLY ?? '')) return;
  test(name, async () => {
    try {
      await body();
    } catch (failure) {
      await pages.at(-1)?.page.screenshot({ path: `pictures/failed-${name.replace(/\W+/g, '-')}.png`, fullPage: true });
      throw failure;
    } finally {
      await closePages();
    }
  });
}
