// The live screen and the plain lines: complete, readable, never larger than the terminal.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CrowdStats } from '../../../src/crowd/messages.ts';
import { Tally } from '../../../src/crowd/tally.ts';
import { byteCount, fit, grouped, type Line, milliseconds, piece } from '../../../src/host/core/lines.ts';
import { renderPlain, renderScreen } from '../../../src/host/status/screen.ts';
import { type NodeView, type RegionView, viewOf, type WorldView } from '../../../src/host/status/view.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { factsOf, founded, sampleOf, topology } from '../../support/world-views.ts';

const UNUSED = {
  gateway: { connections: 0, players: 0, bytesOut: 0, bytesIn: 0, framesSkipped: 0 },
};

function crowdStats(): CrowdStats {
  const tally = new Tally();
  const names = ['trade.withdraw', 'trade.offer', 'trade.accept', 'trade.give', 'holdings.mine'];
  names.forEach((name, place) => {
    for (let i = 0; i <= place; i++) tally.record(name, 'done', 3);
  });
  const calls = tally.summarize(1_000);
  return { players: 200, joined: 198, trades: 1_234, said: 12, crafted: 34, calls };
}

const BOOKS = {
  players: 200,
  goldMinted: 200_000,
  goldHeld: 199_000,
  goldLocked: 1_000,
  itemsMinted: 600,
  itemsHeld: 590,
  itemsLocked: 10,
  itemsConsumed: 0,
};

function busyView(): WorldView {
  const groups = {
    auth: { leader: 1, term: 3 },
    economy: { leader: 2, term: 7, lag: 12_345, facts: { 'holdings.audit': BOOKS } },
    guild: { leader: 3, term: 1 },
    world: { leader: 1, term: 1 },
  };
  const nodes = factsOf({ 'global-5': 'restarting', eu: 'paused' });
  const around = { upMs: 83_000, nodes, leaderChanges: 2, linkFaults: [], crowd: crowdStats() };
  return viewOf(topology, sampleOf(groups, { placement: founded() }), undefined, around);
}

const textOf = (lines: readonly Line[]): readonly string[] =>
  lines.map((line) => line.map(({ text }) => text).join(''));

test('the whole screen fits a terminal of 80 by 24, with the last events at its foot', () => {
  const lines = textOf(renderScreen(busyView(), ['first', 'second', 'third'], { columns: 80, rows: 24 }));
  assert.ok(lines.length <= 23);
  for (const line of lines) assert.ok(line.length <= 80, line);
  assert.deepEqual(lines.slice(-2), ['second', 'third']);
  const text = lines.join('\n');
  const gold = '200,000 expected, 200,000 counted';
  for (const word of ['economy', 'global-2', 'na-west', gold, '12,345']) {
    assert.ok(text.includes(word), `${word} is missing`);
  }
});

test('gateways of nodes that are first in no region have lines of their own', () => {
  const small = smallTopology({ basePort: 7_400, gateways: 1 });
  const gate = sampleOf({}, { atMs: 1_000, done: 30 }).statuses.get('eu');
  assert.ok(gate !== undefined);
  const now = { ...sampleOf({}, { answering: [] }), statuses: new Map([['gate-1', gate]]) };
  const around = { upMs: 1_000, nodes: [], leaderChanges: 0, linkFaults: [], crowd: undefined };
  const before = { ...now, statuses: new Map([['gate-1', { ...gate, uptimeMs: 1, ...UNUSED }]]) };
  const view = viewOf(small, now, before, around);
  assert.deepEqual(
    view.gateways.map(({ gateway }) => gateway),
    ['spare', 'gate-1'],
  );
  const text = textOf(renderScreen(view, [], { columns: 80, rows: 24 })).join('\n');
  assert.match(text, /^GATEWAY +LINKS +PLAYERS +OUT\/S +IN\/S +SKIPPED$/m);
  assert.match(text, /^spare +\? +\? +\? +\? +\?$/m);
  assert.match(text, /^gate-1 +50 +50 +3 kB +300 B +0$/m);
  assert.ok(
    !textOf(renderScreen(busyView(), [], { columns: 80, rows: 40 }))
      .join()
      .includes('GATEWAY'),
  );
});

test('a small terminal shows the top and the last events, and nothing beyond its edges', () => {
  const lines = textOf(renderScreen(busyView(), ['an event'], { columns: 40, rows: 8 }));
  assert.equal(lines.length, 7);
  for (const line of lines) assert.ok(line.length <= 40, line);
  assert.match(lines[0] ?? '', /^2 PROBLEMS  7 of 9 nodes/);
  assert.equal(lines.at(-1), 'an event');
});

test('the first line says that all is well only while all nodes run and all copies keep up', () => {
  const view = busyView();
  const firstOf = (condition: NodeView['condition'], isHealthy = true): string => {
    const regions = view.regions.map((region) => ({
      ...region,
      copies: region.copies.map((copy, place) => ({ ...copy, isHealthy: isHealthy || place === 0 })),
    }));
    const nodes = view.nodes.map((node, place) => ({
      ...node,
      condition: place === 0 ? condition : ('up' as const),
      cause: undefined,
    }));
    return textOf(renderScreen({ ...view, nodes, regions }, [], { columns: 80, rows: 24 }))[0] ?? '';
  };
  assert.match(firstOf('up'), /^All is well  9 of 9 nodes/);
  assert.match(firstOf('up', false), /^Catching up  9 of 9 nodes/);
  assert.match(firstOf('starting'), /^Starting  8 of 9 nodes/);
  assert.match(firstOf('down'), /^1 PROBLEM  8 of 9 nodes/);
});

test('a node stands in its column, whatever is said of it', () => {
  const view = busyView();
  const nodes = view.nodes.map((node, place): NodeView => {
    const doubted = { ...node, condition: 'up' as const, residentBytes: 128_000_000 };
    return { ...doubted, standing: 'suspected', seesMajority: place !== 1 };
  });
  const lines = textOf(renderScreen({ ...view, nodes }, [], { columns: 80, rows: Infinity }));
  const first = lines.find((line) => line.startsWith('global-1'));
  assert.match(first ?? '', /^global-1 suspected 128 MB global-2 sees no majority global-3 suspected/);
});

test('of a region whose primary does not answer, nobody knows how many players it has', () => {
  const view = busyView();
  const regions = view.regions.map((region) => ({ ...region, isAnswering: region.region !== 'eu' }));
  const lines = textOf(renderScreen({ ...view, regions }, [], { columns: 132, rows: Infinity }));
  assert.match(lines.find((line) => line.startsWith('asia ')) ?? '', /^asia \D+ 1 +0 +50 /);
  assert.match(lines.find((line) => line.startsWith('eu ')) ?? '', /^eu \D+ 1 +0 +\? /);
});

/** The view of a world in which every name has 32 characters; copies trail, by entries and not by age. */
function longView(copies: number): WorldView {
  const view = trailingView();
  const long = (name: string): string => name.padEnd(30, 'x') + name.slice(-2);
  const named = <Named extends { readonly name: string }>(each: Named): Named => {
    return { ...each, name: long(each.name) };
  };
  const more = Array.from({ length: 4 }, (_, place) => `spare-${place}`);
  const regions = view.regions.map((region) => {
    const all = [...region.copies, ...more.map((name) => ({ ...region.copies[0], name }))];
    const held = all.slice(0, copies).map((copy) => named({ ...region.copies[0], ...copy, lagMs: 0 }));
    const some = { copies: held as RegionView['copies'], primary: held[0]?.name };
    return { ...region, ...some, region: long(region.region) };
  });
  const groups = view.groups.map((group) => {
    const leader = long(group.leader ?? group.members[0]?.name ?? '');
    const members = group.members.map((member) => ({ ...named(member), lag: 27 }));
    return { ...group, group: long(group.group), leader, members };
  });
  return { ...view, groups, regions, nodes: view.nodes.map(named) };
}

test('names of 32 characters push nothing out of 80 columns', () => {
  const view = longView(3);
  const lines = textOf(renderScreen(view, [], { columns: 80, rows: Infinity }));
  for (const line of lines) {
    assert.ok(line.length <= 80, line);
    assert.doesNotMatch(line, /…$/);
  }
  const head = lines.find((line) => line.startsWith('REGION')) ?? '';
  assert.match(head, /^REGION +PRIMARY +EPOCH +LOST +PLAYERS +LAG OF COPIES$/);
  const first = lines.find((line) => line.startsWith('na-')) ?? '';
  assert.match(first, /^na-w…xst na-w…xst +1 +1,234 +4,321 (?: \S+…\S+:12,345\/0 ms){2}$/);
  assert.equal(first.indexOf('4,321') + 5, head.indexOf('PLAYERS') + 7, 'figures stand below their heads');
  const economy = lines.find((line) => line.startsWith('ec…my')) ?? '';
  assert.match(economy, /^ec…my +gl…-2 +7 +1,000 +5 +(?:g\d…-\d:27 ){4}$/);
  const nodes = lines.find((line) => line.startsWith('global-1')) ?? '';
  assert.match(nodes, /^global-1x+…x+-1 up 80\.0 MB +global-2x+…x+-2 up 80\.0 MB +$/);
});

test('seven copies with long names fit 80 columns while they do not trail', () => {
  const view = longView(7);
  const regions = view.regions.map((region) => {
    return { ...region, copies: region.copies.map((copy) => ({ ...copy, lagEntries: 0, lagMs: 0 })) };
  });
  for (const line of textOf(renderScreen({ ...view, regions }, [], { columns: 80, rows: Infinity }))) {
    assert.ok(line.length <= 80 && !line.endsWith('…'), line);
  }
});

test('names of a usual length are shown whole on a small terminal', () => {
  const lines = textOf(renderScreen(busyView(), [], { columns: 40, rows: Infinity }));
  assert.match(lines.find((line) => line.startsWith('global-1')) ?? '', /^global-1 up/);
});

test('names are shown whole where there is room for them', () => {
  const text = textOf(renderScreen(longView(3), [], { columns: 400, rows: Infinity })).join('\n');
  assert.doesNotMatch(text, /…/);
  assert.match(text, /na-westx{23}st /);
});

test('a wide terminal puts more nodes on a line', () => {
  const heights = [80, 240].map((columns) => {
    return renderScreen(busyView(), [], { columns, rows: 100 }).length;
  });
  assert.ok((heights[0] ?? 0) > (heights[1] ?? 0));
});

/** A world whose copies trail far, and whose promotions cost something. */
function trailingView(): WorldView {
  const view = busyView();
  const trailing = { lagEntries: 12_345, lagMs: 3_540_000, isHealthy: false };
  const regions = view.regions.map((region) => {
    const copies = region.copies.map((copy) => ({ ...copy, ...trailing }));
    return { ...region, copies, primary: copies[0]?.name, isSought: false, lost: 1_234, players: 4_321 };
  });
  return { ...view, regions };
}

test('80 columns show of each region its primary, losses and lags at the top, the rest at the foot', () => {
  const lines = textOf(renderScreen(trailingView(), [], { columns: 80, rows: Infinity }));
  const about = lines.filter((line) => /^na-west +(?! |up)/.test(line));
  const [first = '', second = ''] = about;
  assert.match(first, /^na-west +na-west +1 +1,234 +4,321 {2}\S+:12,345\/59 min \S+:12,345\/59 min$/);
  assert.match(second, /^na-west(?: +[\d.]+| +[\d.]+ k?B| +[\d.]+ ms){5}$/);
  assert.ok(lines.indexOf(first) < lines.findIndex((line) => line.startsWith('OUTCOMES')));
  assert.ok(lines.indexOf(second) > lines.findIndex((line) => line.startsWith('CALL')));
});

test('a wide terminal shows a region in one line, in columns that stand still', () => {
  const size = { columns: 132, rows: Infinity };
  const [level, trailing] = [busyView(), trailingView()].map((view) => {
    const lines = textOf(renderScreen(view, [], size)).filter((line) => !line.includes('ws://'));
    return lines.filter((line) => /^(?:REGION|na-west|eu|asia) /.test(line));
  });
  assert.equal(level?.length, 4);
  const widths = [...(level ?? []), ...(trailing ?? [])].map((line) => line.length);
  assert.equal(new Set(widths).size, 1, String(widths));
});

test('a group that nobody leads says so, and its lags are unknown', () => {
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf(topology, sampleOf({}), undefined, around);
  const [, , auth] = textOf(renderScreen(view, [], { columns: 80, rows: 24 }));
  assert.match(auth ?? '', /^auth +nobody .*g1:\? g2:\? g3:\?/);
});

test('a node that is being replaced is told for as long as it is', () => {
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const [busy, calm] = ['global-2 is being replaced', undefined].map((inHand) => {
    const view = viewOf(topology, sampleOf({}), undefined, { ...around, inHand });
    return textOf(renderScreen(view, [], { columns: 80, rows: Infinity })).join('\n');
  });
  assert.match(busy ?? '', /^IN HAND +global-2 is being replaced$/m);
  assert.doesNotMatch(calm ?? '', /IN HAND/);
});

test('the plain line names leaders, outcomes and players', () => {
  const line = renderPlain(busyView());
  assert.match(line, /1 min 23 s \| 7\/9 nodes up \| led by auth global-1, economy global-2, guild global-3/);
  assert.match(line, /198 of 200 players, 1,234 trades, 34 crafts, 12 messages/);
  assert.match(line, /15 calls\/s, p50 3\.0 ms/);
});

test('lines that are cut end in an ellipsis, and keep the tone of what is left', () => {
  const line = [piece('abc', 'good'), piece('defgh')];
  assert.deepEqual(fit(line, 8), line);
  assert.deepEqual(fit(line, 5), [piece('abc', 'good'), piece('d'), piece('…')]);
  assert.equal(textOf([fit(line, 1)])[0], '…');
  assert.deepEqual(fit([piece('abc', 'good'), piece('de  ')], 5), [piece('abc', 'good'), piece('de')]);
});

test('figures are written as people read them', () => {
  assert.deepEqual([0, 999, 1_000, 12_345_678].map(grouped), ['0', '999', '1,000', '12,345,678']);
  assert.deepEqual([0, 0.416, 3.14, 128.4].map(milliseconds), ['-', '0.42', '3.1', '128']);
  const bytes = [640, 12_000, 3_400_000, 128_000_000];
  assert.deepEqual(bytes.map(byteCount), ['640 B', '12 kB', '3.4 MB', '128 MB']);
});

test('why a node does not run, and what nodes report, stands there in whole sentences', () => {
  const full = "can't write journal-1.log: no space left on the device, so nothing is kept";
  const nodes = factsOf({ 'global-5': 'restarting' }).map((facts) => {
    return facts.name === 'global-5' ? { ...facts, cause: "can't be started: spawn ETXTBSY" } : facts;
  });
  const trouble = { about: 'disk', text: full, times: 1, lastsMs: 9 };
  const view = {
    ...busyView(),
    nodes: busyView().nodes.map((node, at) => ({ ...node, ...nodes[at] })),
    troubles: ['global-1', 'eu'].map((node) => ({ node, ...trouble })),
  };
  for (const columns of [40, 80, 200]) {
    const lines = textOf(renderScreen(view, [], { columns, rows: Infinity }));
    for (const line of lines) assert.ok(line.length <= columns, line);
    const text = lines.join(' ').replaceAll(/\s+/g, ' ');
    assert.ok(text.includes("TROUBLE global-5: can't be started: spawn ETXTBSY"), text);
    assert.ok(text.includes(`TROUBLE global-1, eu: ${full}`), text);
  }
  assert.match(renderPlain(view), /trouble at global-5: can't be started: spawn ETXTBSY \(and 1 more\)/);
});

test('the status says where players connect, to be copied', () => {
  const lines = textOf(renderScreen(busyView(), [], { columns: 80, rows: Infinity }));
  assert.ok(
    lines.some((line) => /^eu +ws:\/\/127\.0\.0\.1:7408\/v1\/ws\b/.test(line)),
    lines.join('\n'),
  );
});

test('a small terminal counts the lines that it leaves out', () => {
  const shown = (rows: number) => textOf(renderScreen(busyView(), [], { columns: 80, rows }));
  const all = shown(100);
  assert.deepEqual(shown(all.length + 1), all);
  assert.deepEqual(shown(all.length), [...all.slice(0, -2), '... 2 more lines: see `bluemarble status`']);
});

function statusOf(sample: ReturnType<typeof sampleOf>, nodes = factsOf()): string {
  const view = viewOf(topology, sample, undefined, {
    upMs: 0,
    nodes,
    leaderChanges: 0,
    linkFaults: [],
    crowd: undefined,
  });
  return textOf(renderScreen(view, [], { columns: 200, rows: Infinity })).join('\n');
}

test('a leader that is only slow is not reported as missing, but a stopped one is', () => {
  const followers = sampleOf({ auth: { leader: 1, term: 1 } }, { answering: ['global-2', 'global-3'] });
  assert.match(statusOf(followers), /auth.*: no leader answered in time/);
  assert.match(statusOf(followers, factsOf({ 'global-1': 'down' })), /auth.*: no leader, so/);
  assert.doesNotMatch(statusOf(sampleOf({}, { answering: [] })), /no (leader|primary), so/);
});

test('the first line also counts players without a position', () => {
  const sample = sampleOf({});
  const statuses = new Map([...sample.statuses].map(([name, status]) => [name, { ...status, spaces: [] }]));
  assert.match(statusOf({ ...sample, statuses }), / 0 players, 200 connected /);
});

test('`status` shows the names of added nodes whole while their copies keep up', () => {
  const view = busyView();
  const regions = view.regions.map((region) => {
    const copies = region.copies.map((copy) => ({ ...copy, name: `${copy.name}-12`, lagEntries: 0, lagMs: 0 }));
    return { ...region, primary: copies[0]?.name, copies };
  });
  for (const columns of [80, 120])
    assert.doesNotMatch(textOf(renderScreen({ ...view, regions }, [], { columns, rows: Infinity })).join(), /na-\w*…/);
});

test("status names the studio's rules in the hub, sums up those of regions, and wraps its advice", () => {
  const hubText = (...rules: readonly (readonly [string, string])[]): string => {
    const inHub = rules.map(([rule, cause]) => ({ rule, cause, count: 2 }));
    const homes = [
      { shard: 'economy', waiting: 0, late: 0, loans: 0, unfit: 0, silent: [], repaired: [], unnamed: 0, inHub },
    ];
    const lines = textOf(renderScreen({ ...busyView(), homes }, [], { columns: 80, rows: Infinity }));
    const block = /IN THE HUB.*(\n(IN THE HUB| {12}).*)*/.exec(lines.join('\n'))?.[0] ?? '';
    return block.replaceAll(/\s+/g, ' ');
  };
  const internal = [
    ['$whereabouts on $whereabouts.changed-in', '$whereabouts'],
    ['holdings.open', 'opening or closing holdings'],
  ] as const;
  assert.equal(hubText(...internal), '');
  assert.equal(
    hubText(...internal, ['$goods on $goods.joined', '$goods.abandoned'], ['$goods on $goods.reviewed', 'a bag']),
    'IN THE HUB Regional rules need the hub for their bags, costs and orders (4 ×)',
  );
  assert.equal(
    hubText(...internal, ['market.order', 'market.orders']),
    'IN THE HUB market.order needs market.orders (2 ×) ' +
      "IN THE HUB If the rows of market.orders belong to players and have no bag, add .ownedBy('player')",
  );
});

test('a gateway with a url is listed with it, because clients are sent there', () => {
  const nodes = topology.nodes.map((node) => (node.name === 'eu' ? { ...node, url: 'wss://eu.example.com' } : node));
  const around = { upMs: 1, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf({ ...topology, nodes }, sampleOf({}), undefined, around);
  const screen = textOf(renderScreen(view, [], { columns: 120, rows: 200 })).join('\n');
  assert.match(screen, /PLAYERS CONNECT TO[^]*\beu +wss:\/\/eu\.example\.com/);
});
