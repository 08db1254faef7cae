package io.epmesh.daemon.dashboard;

/// Scripts that tests run in the page.
final class Scripts {
    /// Gives a page a frozen clock, and requests that never time out. Timers of less than a second
    /// only batch updates, so they still fire in real time.
    ///
    /// - `clock.pass(millis)` advances the clock, and runs the timers that are due.
    /// - `clock.poll()` runs each longer timer once, as a wait for the page's next poll would.
    /// - `clock.sleep(millis)` waits in real time.
    /// - `clock.useRealDeadlines()` lets requests time out again.
    static final String CLOCK =
            """
            (() => {
              const [later, cancel, deadline] = [setTimeout, clearTimeout, AbortSignal.timeout];
              const timers = new Map();
              let now = Date.now();
              let lastId = 0;
              const remove = (id) => {
                cancel(timers.get(id)?.real);
                timers.delete(id);
              };
              const run = (id) => {
                const timer = timers.get(id);
                if (timer?.repeats) timer.due = now + timer.millis;
                else remove(id);
                timer?.task();
              };
              const add = (repeats) => (task, millis = 0) => {
                const id = ++lastId;
                const real = !repeats && millis < 1000 ? later(() => run(id), millis) : undefined;
                timers.set(id, {task, millis, repeats, real, due: now + millis});
                return id;
              };
              const next = () => [...timers].sort(([, a], [, b]) => a.due - b.due)[0];
              Object.assign(window, {setTimeout: add(false), setInterval: add(true),
                clearTimeout: remove, clearInterval: remove});
              Date.now = () => now;
              AbortSignal.timeout = () => new AbortController().signal;
              window.clock = {
                pass(millis) {
                  const end = now + millis;
                  for (let it = next(); it && it[1].due <= end; it = next()) {
                    now = it[1].due;
                    run(it[0]);
                  }
                  now = end;
                },
                poll: () => [...timers].forEach(([id, {real}]) => real ?? run(id)),
                sleep: (millis) => new Promise((done) => later(done, millis)),
                useRealDeadlines() { AbortSignal.timeout = deadline; },
              };
            })()
            """;

    /// The cables and tags that are behind a host, in the map's own coordinates.
    static final String BEHIND =
            """
            (() => {
              const boxes = [...document.querySelectorAll('.map .host')].map((host) => {
                const {width, height} = host.querySelector('.box').getBBox();
                const {e: x, f: y} = host.transform.baseVal.consolidate().matrix;
                return {name: host.querySelector('.title').textContent, x, y, width, height};
              });
              const inside = (x, y) => boxes.find((box) => x > box.x + 1 && x < box.x + box.width - 1
                && y > box.y + 1 && y < box.y + box.height - 1);
              const cables = [...document.querySelectorAll('.map :is(.cable, .gossip)')].flatMap((cable) =>
                Array.from({length: 201}, (_, i) => {
                  const {x, y} = cable.getPointAtLength(cable.getTotalLength() * i / 200);
                  return inside(x, y) && cable.textContent + ' behind ' + inside(x, y).name;
                }));
              const tags = [...document.querySelectorAll('.map .tag')].flatMap((tag) => {
                const {x, y, width, height} = tag.getBBox();
                const hidden = inside(x, y + height / 2) ?? inside(x + width, y + height / 2);
                return hidden ? ['tag at ' + hidden.name] : [];
              });
              return [...new Set([...cables, ...tags])].filter(Boolean).join(', ');
            })()
            """;

    /// Texts of the map that are smaller than 11 pixels, leave their host, or overlap.
    static final String UNREADABLE =
            """
            [...document.querySelectorAll('.map text')].filter((text, i, all) => {
              const own = text.getBoundingClientRect();
              const box = (text.closest('.host')?.querySelector('.box') ?? text.ownerSVGElement)
                .getBoundingClientRect();
              return parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a < 10.9
                || own.left < box.left || own.right > box.right
                || all.slice(0, i).map((it) => it.getBoundingClientRect()).some((it) =>
                  Math.abs(it.top - own.top) < 8 && it.left < own.right && own.left < it.right);
            }).map((text) => text.textContent).join('|')
            """;

    /// The lowest contrast of the text colours with the backgrounds, as WCAG defines it.
    static final String CONTRAST =
            """
            (() => {
              const probe = document.createElement('i');
              document.body.append(probe);
              const canvas = new OffscreenCanvas(1, 1).getContext('2d', {willReadFrequently: true});
              const light = (name) => {
                probe.style.color = `var(--${name})`;
                canvas.fillStyle = getComputedStyle(probe).color;
                canvas.fillRect(0, 0, 1, 1);
                const [r, g, b] = [...canvas.getImageData(0, 0, 1, 1).data].slice(0, 3)
                  .map(c => c / 255)
                  .map(c => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4);
                return 0.2126 * r + 0.7152 * g + 0.0722 * b;
              };
              const ratio = (a, b) => (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
              const least = Math.min(...['ink', 'soft', 'accent', 'alarm'].flatMap(
                (text) => ['paper', 'raised', 'hover', 'chosen'].map(
                  (on) => ratio(light(text), light(on)))));
              probe.remove();
              return least;
            })()
            """;

    /// Controls without a name for a screen reader.
    static final String UNNAMED =
            """
            [...document.querySelectorAll('button, input, select, a, [role=button]')].filter(e =>
              !(e.getAttribute('aria-label') || e.textContent.trim() || e.labels?.length))
              .map(e => e.outerHTML).join('\\n')
            """;

    /// Feeds the page a fake mesh with relays, built by the script that replaces `%s`. The first
    /// host is the one that serves the page. Each node is also listed as a mapping. The promise
    /// resolves when the page has loaded all the data.
    static final String FLEET =
            """
            import('/mesh.js').then(({mesh, listen}) => {
              const [peers, cables, cuts, groups] = [[], [], [], [{digest: 'a'.repeat(32), peers: []}]];
              const status = {joined: true, converged: true, groups, silent: [], orphaned: [], spells: {}};
              const peer = (name) => peers.find((it) => it.host === name);
              const node = (full) => {
                const [name, host] = full.split('@');
                return mesh.names.set(full, {node: full, name, host, peer: peer(host).id, state: 'up',
                  source: 'live', type: 'normal', address: '192.0.2.1', port: 25672,
                  since: '2020-01-01T00:00:00Z'}).get(full);
              };
              const host = (name, ...nodes) => {
                peers.push({id: 'id-' + name, host: name, hosts: [name], state: 'up', self: !peers.length,
                  names: nodes.length, advertise: [], lags: []});
                groups[0].peers.push(peers.at(-1));
                nodes.forEach((it) => node(`${it}@${name}`));
              };
              const hosts = (prefix, count, ...nodes) => {
                for (let i = 1; i <= count; i++) host(`${prefix}-${i}`, ...nodes);
              };
              const differs = (name) => {
                groups[0].peers = groups[0].peers.filter((it) => it.host !== name);
                groups.push({digest: 'b'.repeat(32), peers: [peer(name)]});
              };
              const cable = (source, target, effect = 'open') =>
                cables.push({source, target, state: 'joined', toTarget: {effect}, toSource: {effect}});
              const cluster = (name, isCut) => {
                const all = [...mesh.names.keys()].filter((it) => it.startsWith(name + '@'));
                all.forEach((a, i) => all.slice(0, i).forEach((b) => cable(a, b, isCut(a, b) ? 'stall' : 'open')));
              };
              mesh.names.clear();
              %s;
              const answers = {
                peers: {peers}, status, services: {relays: peers.map((it) => it.id)},
                cables: {cables, cuts, silent: []},
                mappings: {mappings: [...mesh.names.values()].map((it) => ({...it, when: it.since, conflicts: []}))},
              };
              window.fetch = async (path) => ({ok: true, headers: new Headers(), text: () => '',
                json: () => answers[path.split('/').at(-1)]});
              document.dispatchEvent(new Event('visibilitychange'));
              return new Promise((done) => listen(() => mesh.peers === peers && mesh.services === answers.services
                && mesh.status?.groups === groups && mesh.cables.cables === cables && done()));
            })
            """;

    private Scripts() {}
}
