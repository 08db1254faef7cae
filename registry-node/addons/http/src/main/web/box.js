// The cards of the map: a host with its nodes, or a group of hosts.

import {SHAPES, isAlarming, nodePage, s} from '/dom.js';
import {address, count, plural} from '/format.js';
import {HEAD_HEIGHT, LINE_HEIGHT} from '/layout.js';
import {hostTrouble, nodeState} from '/words.js';

/** Short, because it shares a line with the host's name. */
const ROLES = {orphaned: '◐ no answer', quarantined: '⊘ ignored'};

/** @param choice {sides, choose} where cuts can work; without it, names lead to their pages */
export function hostBox(host, choice) {
  const {width, inside} = host;
  const isHealthy = host.state === 'up' || host.state === 'elsewhere';
  const role = !isHealthy && !host.trouble ? ROLES[host.state] ?? host.state : host.self ? 'this peer' : '';
  const cables = inside && `${inside.words} inside`;
  const alarm = isCableAlarm(inside) ? cables : troubleOf(host);
  const note = alarm
    || [contents(host), cables ?? (host.relay && 'relay on'), !host.id && 'runs no peer'].filter(Boolean).join(' · ');
  const side = choice?.sides.get(host.name);
  const room = width - 24 - (side ? 18 : role.length * 6.6);
  const about = [host.name, role, note].filter(Boolean).join(', ');
  const head = [
    s('title', {}, about),
    s('rect', {class: 'hit', x: 1, y: 1, width: width - 2, height: HEAD_HEIGHT - 4, rx: 5}),
    s('text', {class: 'title', x: 10, y: 19}, clip(host.name, room / 9)),
    side ? badge(side, width - 16, 15)
      : s('text', {class: isHealthy ? 'note' : 'note alarm', x: width - 10, y: 19, 'text-anchor': 'end'}, role),
    noteAt(35, note, width, alarm)];
  return frame(host,
    choice ? pick(host.name, 'host ' + about, choice, head) : s('g', {}, head),
    lines(host, (node) => nodeLine(node, host, choice)));
}

/** @param toggle opens or closes the group with a key */
export function groupBox(group, choice, toggle) {
  const {width, inside, hosts, isOpen} = group;
  const cables = inside && `${inside.words} inside`;
  const names = hosts.slice(0, 2).map(withoutDomain).join(', ') + (hosts.length > 2 ? ', …' : '');
  const note = [troubleOf(group), !group.lines.length && 'no nodes', names, isOpen && cables].filter(Boolean).join(' · ');
  const sides = ['A', 'B'].filter((side) => hosts.some((host) =>
    choice?.sides.get(host.name) === side || host.nodes.some((node) => choice?.sides.get(node.node) === side)));
  const about = [group.name, note, ...sides.map((side) => 'side ' + side)].join(', ');
  const head = button({id: 'group-' + group.key, 'aria-expanded': String(isOpen), 'aria-label': about},
    () => toggle(group.key), [
      s('title', {}, about),
      s('rect', {class: 'hit', x: 1, y: 1, width: width - 2,
        height: isOpen ? HEAD_HEIGHT - 4 : group.height - 2, rx: 5}),
      s('text', {class: 'opener', x: 10, y: 19}, isOpen ? '▾' : '▸'),
      s('text', {class: 'title', x: 26, y: 19}, clip(group.name, (width - 30 - sides.length * 18) / 7.5)),
      sides.map((side, i) => badge(side, width + 2 - 18 * (sides.length - i), 15)),
      noteAt(35, note, width, group.trouble)]);
  if (isOpen) return [frame(group, head), hosts.map((host) => hostBox(host, choice))];
  return frame(group, head, lines(group, (line) => groupLine(line, width)),
    inside && s('g', {}, s('title', {}, cables), noteAt(group.height - 12, cables, width, isCableAlarm(inside))));
}

/** An address stays whole. */
const withoutDomain = (host) => host.name.replace(/\.\D.*/, '');

const isCableAlarm = (link) => link && link.condition !== 'open';

const troubleOf = ({trouble}) => trouble && `${SHAPES[trouble] ?? '◐'} ${hostTrouble(trouble)}`;

/** A closed group looks like a stack of cards. */
function frame({x, y, width, height, state, trouble, hosts, isOpen}, ...children) {
  const classes = ['host', state, trouble && 'troubled', hosts && (isOpen ? 'unfolded' : 'folded')];
  return s('g', {class: classes.filter(Boolean).join(' '), transform: `translate(${x} ${y})`},
    hosts && !isOpen && s('rect', {class: 'behind', x: 5, y: 4, width: width - 10, height, rx: 6}),
    s('rect', {class: 'box', width, height, rx: 6}), children);
}

const noteAt = (y, text, width, isAlarm) =>
  s('text', {class: isAlarm ? 'note alarm' : 'note', x: 10, y}, clip(text, (width - 16) / 6.3));

const lines = (card, draw) => [
  card.lines.map((line, i) =>
    s('g', {transform: `translate(0 ${HEAD_HEIGHT + i * LINE_HEIGHT})`, 'data-name': line.name.toLowerCase()},
      draw(line))),
  card.more > 0 && s('a', {href: '#/names'},
    s('text', {class: 'note', x: 26, y: HEAD_HEIGHT + card.lines.length * LINE_HEIGHT + 16},
      `and ${count(card.more)} more`))];

const label = (state, name, width, room) => [
  s('rect', {class: 'hit', x: 1, width: width - 2, height: LINE_HEIGHT}),
  s('text', {class: isAlarming(state) ? 'label alarm' : 'label', x: 10, y: 16}, SHAPES[state]),
  s('text', {class: 'label name', x: 26, y: 16}, clip(name, room / 7.3))];

const figure = (text, width) => s('text', {class: 'label note', x: width - 10, y: 16, 'text-anchor': 'end'}, text);

function groupLine(line, width) {
  const times = '×' + count(line.count);
  return [label(line.state, line.name, width, width - 42 - times.length * 7), figure(times, width)];
}

function contents({nodes, mappings}) {
  const registered = nodes.length - mappings;
  return [registered && plural(registered, 'node'), mappings && plural(mappings, 'mapping')]
    .filter(Boolean).join(', ') || 'no nodes';
}

function nodeLine(node, host, choice) {
  const {width} = host;
  const side = choice?.sides.get(node.node);
  const where = address(node.address, node.port);
  const about = `${node.node}: ` + (node.state === 'mapped' ? `mapped to ${where}` : `${nodeState(node.state)}, at ${where}`);
  const name = host.names.includes(node.host) ? node.name : node.node;
  const port = name.length * 7.3 + 82 > width ? '' : ':' + node.port;
  const children = [
    s('title', {}, about),
    label(node.state, name, width, width - (side ? 52 : 34)),
    side ? badge(side, width - 16, LINE_HEIGHT / 2) : figure(port, width)];
  return choice ? pick(node.node, 'node ' + about, choice, children)
    : s('a', {href: nodePage(node.node), id: 'to-' + node.node, 'aria-label': about}, children);
}

function pick(what, about, {sides, choose}, children) {
  const side = sides.get(what);
  return button({id: 'pick-' + what, class: side && 'picked', 'aria-pressed': side ? 'true' : 'false',
    'aria-label': about + (side ? `, side ${side}` : '')}, () => choose(what), children);
}

function button(props, act, children) {
  return s('g', {
    role: 'button', tabindex: '0', ...props,
    onclick: act,
    onkeydown: (event) => {
      if (event.key === 'Enter' || event.key === ' ') {
        event.preventDefault();
        act();
      }
    },
  }, children);
}

const badge = (side, x, y) => [
  s('circle', {class: 'badge', cx: x, cy: y, r: 8}),
  s('text', {class: 'badgetext', x, y: y + 4, 'text-anchor': 'middle'}, side)];

const clip = (text, most) => (text.length > most ? text.slice(0, Math.max(1, most - 1)) + '…' : text);
