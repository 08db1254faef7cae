// One host on the map, with its names.

import {SHAPES, isAlarming, nodePage, s} from '/dom.js';
import {address, count, plural} from '/format.js';
import {HEAD_HEIGHT, LINE_HEIGHT, MAX_NODES} from '/layout.js';

/**
 * @param inside the link of the cables within this host, if there are any
 * @param choice {sides, choose} where cuts can work; without it, names lead to their pages
 */
export function box(host, inside, choice) {
  const {width} = host;
  const isHealthy = host.state === 'up' || host.state === 'elsewhere';
  const role = !isHealthy ? `◐ ${host.state}` : host.self ? 'this peer' : '';
  const hasCableAlarm = inside && inside.kind !== 'cable open';
  const cables = inside && `${inside.words} inside`;
  const note = hasCableAlarm ? cables
    : [contents(host), cables ?? (host.relay && 'relay'), !host.id && 'no peer'].filter(Boolean).join(' · ');
  const side = choice?.sides.get(host.name);
  const room = width - 24 - (side ? 18 : role.length * 6.6);
  const about = [host.name, role, note].filter(Boolean).join(', ');
  const head = [
    s('title', {}, about),
    s('rect', {class: 'hit', x: 1, y: 1, width: width - 2, height: HEAD_HEIGHT - 4, rx: 5}),
    s('text', {class: 'title', x: 10, y: 19}, clip(host.name, room / 9)),
    side ? badge(side, width - 16, 15)
      : s('text', {class: isHealthy ? 'note' : 'note alarm', x: width - 10, y: 19, 'text-anchor': 'end'}, role),
    s('text', {class: hasCableAlarm ? 'note alarm' : 'note', x: 10, y: 35}, clip(note, (width - 16) / 6.3))];
  return s('g', {class: 'host ' + host.state, transform: `translate(${host.x} ${host.y})`},
    s('rect', {class: 'box', width, height: host.height, rx: 6}),
    choice ? pick(host.name, 'host ' + about, choice, head) : s('g', {}, head),
    host.nodes.slice(0, MAX_NODES).map((node, i) =>
      s('g', {transform: `translate(0 ${HEAD_HEIGHT + i * LINE_HEIGHT})`, 'data-name': node.name.toLowerCase()},
        line(node, host, choice))),
    host.nodes.length > MAX_NODES && s('a', {href: '#/names'},
      s('text', {class: 'note', x: 26, y: HEAD_HEIGHT + MAX_NODES * LINE_HEIGHT + 16},
        `and ${count(host.nodes.length - MAX_NODES)} more`)));
}

function contents({nodes, mappings}) {
  const registered = nodes.length - mappings;
  return [registered && plural(registered, 'node'), mappings && plural(mappings, 'mapping')]
    .filter(Boolean).join(', ') || 'no nodes';
}

function line(node, host, choice) {
  const {width} = host;
  const side = choice?.sides.get(node.node);
  const about = `${node.node}: ${node.state} ${node.state === 'mapped' ? 'to' : 'at'} `
    + address(node.address, node.port);
  const name = host.names.includes(node.host) ? node.name : node.node;
  const port = name.length * 7.3 + 82 > width ? '' : ':' + node.port;
  const children = [
    s('title', {}, about),
    s('rect', {class: 'hit', x: 1, width: width - 2, height: LINE_HEIGHT}),
    s('text', {class: isAlarming(node.state) ? 'label alarm' : 'label', x: 10, y: 16}, SHAPES[node.state]),
    s('text', {class: 'label name', x: 26, y: 16}, clip(name, (width - (side ? 52 : 34)) / 7.3)),
    side ? badge(side, width - 16, LINE_HEIGHT / 2)
      : s('text', {class: 'label note', x: width - 10, y: 16, 'text-anchor': 'end'}, port)];
  return choice ? pick(node.node, 'node ' + about, choice, children)
    : s('a', {href: nodePage(node.node), id: 'to-' + node.node, 'aria-label': about}, children);
}

function pick(what, label, {sides, choose}, children) {
  const side = sides.get(what);
  return s('g', {
    role: 'button', tabindex: '0', id: 'pick-' + what, class: side && 'picked',
    'aria-pressed': side ? 'true' : 'false', 'aria-label': label + (side ? `, side ${side}` : ''),
    onclick: () => choose(what),
    onkeydown: (event) => {
      if (event.key === 'Enter' || event.key === ' ') {
        event.preventDefault();
        choose(what);
      }
    },
  }, children);
}

const badge = (side, x, y) => [
  s('circle', {class: 'badge', cx: x, cy: y, r: 8}),
  s('text', {class: 'badgetext', x, y: y + 4, 'text-anchor': 'middle'}, side)];

const clip = (text, most) => (text.length > most ? text.slice(0, Math.max(1, most - 1)) + '…' : text);
