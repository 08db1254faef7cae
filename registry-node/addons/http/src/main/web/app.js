// Chooses the view, and handles what all views share.

import {duration} from '/format.js';
import {listen, mesh, pollCables, start} from '/mesh.js';
import {strip} from '/strip.js';
import {mapView} from '/map.js';
import {namesView} from '/names.js';
import {mappingsView} from '/mappings.js';
import {peersView} from '/peers.js';
import {eventsView} from '/events.js';
import {nodeView} from '/node.js';

const main = document.getElementById('main');
const search = document.getElementById('search');
let view = null;
let current = null;

const VIEWS = {'': mapView, names: namesView, mappings: mappingsView,
  peers: peersView, events: eventsView, node: nodeView};
const TITLES = {'': 'Map', names: 'Names', mappings: 'Mappings',
  peers: 'Peers', events: 'Events', node: 'Node'};

/** Shows the view in the URL: {element, update(parts), full?, showsCables?, go?, search?, close?}. */
function go() {
  const [, name = '', ...rest] = location.hash.split('/');
  const known = Object.hasOwn(VIEWS, name) ? name : '';
  const argument = decode(rest.join('/'));
  if (current === known && view.go?.(argument)) return;
  view?.close?.();
  current = known;
  view = VIEWS[known](argument, {search});
  pollCables(Boolean(view.showsCables));
  main.className = view.full ? 'full' : '';
  main.replaceChildren(...view.element);
  view.update(new Set(['all']));
  document.title = `${argument || TITLES[known]} · epmesh`;
  document.querySelectorAll('nav a').forEach((link) => {
    const isCurrent = link.getAttribute('href') === '#/' + known;
    if (isCurrent) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  });
}

function decode(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text; // typed by hand
  }
}

function showMeshName() {
  const element = document.getElementById('mesh-name');
  const text = mesh.status ? `mesh ${mesh.status.mesh}` : '';
  if (element.textContent !== text) element.textContent = text;
}

function showLink() {
  const link = document.getElementById('link');
  link.className = 'link' + (mesh.link === 'broken' ? ' broken' : '');
  document.body.classList.toggle('away', mesh.link === 'broken');
  const text = mesh.link === 'live' ? (mesh.readOnly ? 'read-only' : '')
    : mesh.link === 'connecting' ? 'connecting…'
      : `no answer from the peer for ${duration(Date.now() - mesh.since)}, trying again…`;
  if (link.textContent !== text) link.textContent = text;
  document.getElementById('stale').hidden = mesh.link !== 'broken';
}

listen((parts) => {
  document.body.classList.toggle('read-only', mesh.readOnly);
  if (parts.has('link') || parts.has('time')) showLink();
  showMeshName();
  strip(document.getElementById('strip'), parts);
  view?.update(parts);
});

addEventListener('hashchange', go);
// The URL's fragment names the view, so this link must not change it.
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
addEventListener('keydown', (event) => {
  const typing = /^(INPUT|SELECT|TEXTAREA)$/.test(document.activeElement?.tagName ?? '');
  if (event.key === '/' && !typing && !event.ctrlKey && !event.metaKey && !event.altKey) {
    event.preventDefault();
    search.focus();
    search.select();
  } else if (event.key === 'Escape' && document.activeElement === search) {
    search.value = '';
    search.dispatchEvent(new Event('input'));
    main.focus();
  }
});
search.addEventListener('input', () => {
  if (search.value && !view?.search) location.hash = '#/names';
  else view?.search?.();
});
setInterval(() => { if (mesh.link !== 'live') showLink(); }, 1000);

go();
showLink();
start();
