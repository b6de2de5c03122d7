// Sends the README's first message, on the page $README_PAGE of the server that .ci/readme.sh has started.

import { button, card, enter, go, open, picture, row, scenario, see, submit } from './browser.mjs';

scenario('the first message needs only a browser', async () => {
  const [url, path] = process.env.README_PAGE.split('/#/');
  const page = await open({ url }, path);
  await button(page.getByRole('main'), 'Connect').click();
  const listener = card(page, 'Listen');
  await enter(listener, { Subject: 'greeting' });
  await button(listener, 'Subscribe').click();
  const publisher = card(page, 'Publish');
  await enter(publisher, { Subject: 'greeting', Payload: 'hello' });
  await button(publisher, 'Publish').click();
  await see(listener, 'hello');
  await picture(page, 'first-message');

  await go(page, 'streams');
  await button(page, 'Create').click();
  await enter(page.getByRole('dialog'), { Name: 'GREETINGS', Subjects: 'greeting' });
  await submit(page, /Create a stream/, 'Create');
  await go(page, 'messages');
  await enter(publisher, { Subject: 'greeting', Payload: 'hello' });
  await button(publisher, 'Publish').click();
  await go(page, 'streams');
  await row(page, 'GREETINGS').click();
  await see(page, 'hello');
});
