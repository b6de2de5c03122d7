// The token from the link in the server's log, with which the page may connect without credentials.

const KEPT = `natrium-token ${new URL(document.baseURI).pathname}`;

/** Moves the token out of the address, so that no bookmark or copied link has it. */
function take() {
  const [, place, token] = /^(.*)\?token=([0-9a-f]+)$/.exec(location.hash) ?? [];
  if (!token) return;
  localStorage.setItem(KEPT, token);
  history.replaceState(history.state, '', location.pathname + location.search + place);
}

take();
addEventListener('hashchange', take); // after a restart, the new link may be opened in the same tab

/** The WebSocket subprotocols that show it to the server. */
export const tokenProtocols = () => [localStorage.getItem(KEPT)].filter(Boolean).map(token => `token.${token}`);
