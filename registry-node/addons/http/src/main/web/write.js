// Sends changes to the peer, and asks the user for what they need: a confirmation, or the token.

import {h} from '/dom.js';

/** Kept only in this page's memory. */
let token = '';

/** The changes that have not ended, so that a repeated click or key does not send one again. */
const running = new Map();

/** Sends a change. Returns {ok, status, body}, or null if the user gives no token. */
export function write(method, path, body) {
  const key = JSON.stringify([method, path, body]);
  if (!running.has(key)) running.set(key, authorized(method, path, body).finally(() => running.delete(key)));
  return running.get(key);
}

async function authorized(method, path, body) {
  const answer = await send(method, path, body);
  if (!answer.body.needsToken) return answer;
  token = '';
  const given = await promptForToken(answer.body.tokenFile);
  if (given === null) return null;
  // A token has only printable ASCII characters, and a header cannot carry most others.
  token = /^[!-~]+$/.test(given) ? given : '';
  const again = token ? await send(method, path, body) : answer;
  if (!again.body.needsToken) return again;
  token = '';
  return {...again, body: {error: `not authorized: that is not the token in ${again.body.tokenFile}`}};
}

// The second click of a double click would repeat a change, or answer the dialog that the first has opened.
addEventListener('click', (event) => {
  if (event.detail > 1 && event.target.closest('button.writes, .writes button, dialog button')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, {capture: true});

/** The timeout allows for the round trips that a rule takes on a slow link between two peers. */
async function send(method, path, body) {
  const headers = {'X-Epmesh': '1', 'Content-Type': 'application/json'};
  if (token) headers.Authorization = 'Bearer ' + token;
  try {
    const response = await fetch('/api/v1/' + path, {
      method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(30000),
    });
    return {ok: response.ok, status: response.status, body: await response.json()};
  } catch {
    return {ok: false, status: 0, body: {error: 'no answer from the peer; the change may have taken effect'}};
  }
}

/** Shows a dialog, unless one is open. Resolves to whether the user chose `yes`. */
export function confirmDialog(title, text, yes, ...fields) {
  if (document.querySelector('dialog')) return Promise.resolve(false);
  return new Promise((resolve) => {
    const close = (answer) => {
      dialog.close();
      dialog.remove();
      resolve(answer);
    };
    const dialog = h('dialog', {'aria-labelledby': 'asked', oncancel: () => close(false)},
      h('h2', {id: 'asked'}, title), h('p', {}, text), fields,
      h('div', {class: 'bar'},
        h('button', {onclick: () => close(false)}, 'Cancel'),
        h('button', {class: 'main', id: 'yes', onclick: () => close(true)}, yes)));
    document.body.append(dialog);
    dialog.showModal();
    dialog.querySelector('input')?.focus();
  });
}

async function promptForToken(file) {
  const input = h('input', {type: 'password', id: 'token', 'aria-label': 'Token', autocomplete: 'off',
    onkeydown(event) {
      if (event.key !== 'Enter') return;
      event.preventDefault(); // or the key would press the button that gets the focus back
      document.getElementById('yes').click();
    }});
  const yes = await confirmDialog('Operator token', `Enter the token from ${file} on the peer’s host. `
    + 'This page forgets it when you close it.', 'Continue', input);
  return yes ? input.value.trim() : null;
}
