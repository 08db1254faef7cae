// The chart of the number of events over time, with its two axes.

import {h, s} from '/dom.js';
import {clock, count, duration, plural} from '/format.js';

const BARS = 60;
const HEIGHT = 60;
/** Each bar covers one of these times, in seconds, or a number of whole days. */
const STEPS = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600, 43200];
const DAY_MILLIS = 86_400_000;
/** The bars at whose left edge the time is written. */
const MARKS = [0, BARS / 3, 2 * BARS / 3, BARS];

/** @param isFault returns whether an event is shown as an alarm */
export function histogram(events, isFault) {
  // A clock can be set back, so the first event is not always the earliest.
  const times = events.map((event) => event.millis);
  const latest = Math.max(...times);
  const step = stepFor(latest - Math.min(...times));
  const start = (Math.floor(latest / step) + 1 - BARS) * step; // the axis does not run into the future
  const bars = Array.from({length: BARS}, () => ({all: 0, faults: 0, id: null}));
  for (const event of events) {
    const bar = bars[Math.floor((event.millis - start) / step)];
    const weight = Number(event.more ?? 1); // such an event stands for those that were left out
    bar.all += weight;
    if (isFault(event)) bar.faults += weight;
    bar.id ??= event.id;
  }
  const most = Math.max(...bars.map((bar) => bar.all));
  const timeAt = (i) => timeOf(start + i * step, step);
  const rect = (i, n, classes) => {
    const height = Math.max(2, HEIGHT * n / most); // one event stays visible next to thousands
    return n > 0 && s('rect', {class: classes, x: i * 8 + 1, width: 6, y: HEIGHT - height, height});
  };
  const title = `Events per ${step === 1000 ? 'second' : duration(step)}`;
  return h('figure', {class: 'chart'},
    h('figcaption', {}, title, bars.some((bar) => bar.faults) && h('span', {class: 'alarm'}, ' ■ faults, cuts and ended nodes')),
    h('div', {class: 'counts'}, h('span', {}, count(most)), h('span', {}, '0')),
    s('svg', {viewBox: `0 0 ${BARS * 8} ${HEIGHT}`, preserveAspectRatio: 'none', role: 'img',
      'aria-label': `${title}, from ${timeAt(0)} to ${timeAt(BARS)}: at most ${count(most)}`},
    bars.map((bar, i) => bar.all > 0 && s('g', {onclick: () => { location.hash = '#/events/' + bar.id; }},
      s('title', {}, `${plural(bar.all, 'event')} from ${timeAt(i)} to ${timeAt(i + 1)}`),
      rect(i, bar.all), rect(i, bar.faults, 'faults')))),
    h('div', {class: 'times'}, MARKS.map((i) => h('span', {}, h('time', {}, timeAt(i))))),
    h('div', {class: 'unit'}, 'Local time'));
}

/** One bar is spare, because the last ends at a round time after the latest event. */
function stepFor(spanMillis) {
  const least = Math.max(1, spanMillis / (BARS - 1));
  return STEPS.map((seconds) => seconds * 1000).find((step) => step >= least)
    ?? Math.ceil(least / DAY_MILLIS) * DAY_MILLIS;
}

function timeOf(millis, step) {
  const time = clock(millis).slice(0, step < 60_000 ? 8 : 5);
  return step * BARS < DAY_MILLIS ? time
    : `${new Date(millis).toLocaleDateString(undefined, {day: 'numeric', month: 'short'})} ${time}`;
}
