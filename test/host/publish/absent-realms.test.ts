import assert from 'node:assert/strict';
import test from 'node:test';
import { withPassedPublishes } from '../../../src/host/backup/passed-publishes.ts';
import { reachText, refuseUntried, unreachedLogs } from '../../../src/host/publish/absent-realms.ts';
import { whyHeldUp } from '../../../src/host/publish/held-up-events.ts';
import { viewOf, type WorldView } from '../../../src/host/status/view.ts';
import { KAFKA_TROUBLE } from '../../../src/services/events/stream-events.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import { event, feature, holdings, removed, t, table, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { MISSED_MAX, missedAfter, parseMissed } from '../../../src/services/topology/missed-publishes.ts';
import type { Feature } from '../../../src/world/core/feature.ts';

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const SIZE = { size: t.int(0, 9) };

/** Each option has the columns of one table or event. */
function game(
  {
    regional = SIZE,
    owned = SIZE,
    shared = SIZE,
    sent = SIZE,
    kinds = ['ore'],
  }: Partial<Record<'regional' | 'owned' | 'shared' | 'sent', {}> & { kinds: string[] }> = {},
  more: {} = { wells: table({ id: t.id }) },
): readonly Feature[] {
  const goods = holdings.with({ kinds: kinds.map((kind) => ({ kind, stack: 9 })) });
  const maps = tilemaps({ town }, { start: 'town', realms: true });
  const field = feature('regional', {
    maps,
    huts: table({ id: t.id, ...regional }),
    built: event({ player: t.player, ...sent }),
    ...more,
  });
  const farm = feature('linearizable', {
    goods,
    plots: table({ player: t.player.key, ...owned }).ownedBy('player'),
    prices: table({ id: t.id, ...shared }),
  }).on(field, 'built', () => {});
  return world({ field, farm }, { topology: 'small', stock: [] });
}

const former = game();
const topology = withFirstRealms(
  withAllFeatures(firstTopology({ world: 'realms' }, former), former),
  ['eu', 'asia'],
  worldFeatures(former),
);
const without = (...away: string[]) =>
  ({
    nodes: topology.nodes.map(({ name }) => ({ name, condition: away.includes(name) ? 'away' : 'up' })),
  }) as unknown as WorldView;
const ASIA = unreachedLogs(topology, without('asia-1', 'asia-2'));

function verdict(features: readonly Feature[], isWayBack = false, untried = ASIA): string {
  try {
    refuseUntried(untried, {
      world: { topology, own: undefined },
      former,
      featuresOf: () => former,
      read: { features, digest: 'next' },
      isWayBack,
    });
    return 'goes on';
  } catch (cause) {
    return String(cause);
  }
}

test('a publish leaves only an added realm behind, and names the logs on both sides', () => {
  assert.deepEqual(unreachedLogs(topology, without('asia-1')), []);
  assert.deepEqual(unreachedLogs(topology, without(...topology.nodes.slice(0, 3).map(({ name }) => name))), []);
  const [reached = '', unreached = ''] = reachText(topology, ASIA).split('\n');
  assert.equal(ASIA.length, 3);
  assert.ok(unreached.startsWith(`These logs were not reached: ${ASIA.join(', ')}. `));
  assert.match(reached, /^These logs are decided by the published file: .*economy/);
  assert.doesNotMatch(reached, /asia/);
});

test('a change that fits any rows goes on without a realm', () => {
  const changes = [
    { size: t.int(0, 99) },
    { ...SIZE, level: t.int.default(1), note: t.text(9).optional },
    { width: t.int(0, 9).was('size') },
  ];
  for (const columns of changes)
    assert.equal(verdict(game({ regional: columns, owned: columns, sent: columns })), 'goes on');
  assert.equal(
    verdict(game({ regional: { size: removed }, sent: {}, kinds: ['ore', 'gem'] }, { wells: removed })),
    'goes on',
  );
  assert.equal(verdict(game({ shared: { size: t.int(0, 3) } })), 'goes on', 'the trial has seen all shared rows');
});

test("a change that depends on a realm's rows, events or goods waits for that realm", () => {
  for (const part of ['regional', 'owned', 'sent']) {
    assert.match(
      verdict(game({ [part]: { size: t.int(0, 3) } })),
      /the realm asia can't be reached.*\n.*size.* bounds/,
    );
    assert.match(verdict(game({ [part]: { ...SIZE, level: t.int } })), /level.*default/);
  }
  assert.match(verdict(game({ owned: {} })), /size: removed/);
  assert.match(verdict(game({}, {})), /wells: removed/);
  assert.match(verdict(game({ kinds: ['gem'] })), /catalogue doesn't fit if a player holds.*ore/);
  assert.equal(verdict(game({ owned: {} }), true), 'goes on', 'a rollback only hides values');
  assert.equal(verdict(game({ owned: {} }), false, []), 'goes on');
});

test('a realm whose nodes are killed or paused is absent, and one whose nodes are busy or starting is not', () => {
  const unreached = (condition: string): readonly string[] => {
    const nodes = without('asia-1', 'asia-2').nodes.map((node) =>
      node.condition === 'up' ? node : { ...node, condition },
    );
    return unreachedLogs(topology, { nodes } as unknown as WorldView);
  };
  assert.deepEqual(['down', 'failed', 'paused'].map(unreached), [ASIA, ASIA, ASIA]);
  assert.deepEqual(['silent', 'starting', 'restarting'].map(unreached), [[], [], []]);
});

test('owned rows and events that are under way keep their former names until the realm is back', () => {
  const [renamed, plain] = [{ width: t.int(0, 9).default(0).was('size') }, { width: t.int(0, 9).default(0) }];
  const after = (part: string, columns: object, digests = ['a'], between: object = renamed): string => {
    const own = { file: 'world.ts', versions: {}, digest: 'b' };
    const missed = digests.flatMap((replaced) => missedAfter([], ASIA, { topology, replaced }));
    try {
      refuseUntried(ASIA, {
        world: { topology, own, published: { number: 1, own, former: [], missed } },
        former: game({ [part]: between }),
        featuresOf: () => former,
        read: { features: game({ [part]: columns }), digest: 'c' },
        isWayBack: false,
      });
      return 'goes on';
    } catch (cause) {
      return String(cause);
    }
  };
  for (const part of ['owned', 'sent']) {
    assert.match(after(part, plain), /earlier file.*\.was/);
    assert.match(after(part, { depth: t.int(0, 9).default(0).was('width') }), /earlier file.*\.was/);
    const added = { ...SIZE, level: t.int.default(1) };
    assert.match(after(part, { ...SIZE, level: t.int }, ['a'], added), /earlier file.*default/);
    assert.equal(after(part, { ...renamed, level: t.int.default(1) }), 'goes on');
    assert.equal(after(part, plain, ['b', 'a']), 'goes on', 'a rollback has taken that file back');
  }
  assert.equal(after('regional', plain), 'goes on');
});

/** The supervisor hears all nodes but the `busy` ones. The nodes `apart` have links only among themselves. */
function viewPast(apart: readonly string[], busy: readonly string[] = []): WorldView {
  const statuses = topology.nodes
    .filter(({ name }) => !busy.includes(name))
    .map(({ id, name, kind }) => {
      const near = topology.nodes.filter(
        (other) => other.id !== id && apart.includes(other.name) === apart.includes(name),
      );
      const idle = { groups: [], copies: [], spaces: [], troubles: [] };
      return [
        name,
        { ...idle, node: id, kind, peersConnected: near.map((other) => other.id) } as unknown as NodeStatus,
      ] as const;
    });
  const facts = { condition: 'up', pid: 1, selfExits: 0, outsideEnds: 0, cause: undefined } as const;
  const nodes = topology.nodes.map(({ name }) => ({ name, ...facts }));
  const around = { upMs: 0, nodes, leaderChanges: 0, linkFaults: [], crowd: undefined };
  return viewOf(topology, { atMs: 0, statuses: new Map(statuses), audits: new Map() }, undefined, around);
}

const ASIAN = ['asia-1', 'asia-2', 'asia-3'];

/** Publishes each file after the first, and sees these links each time. Returns the last verdict. */
function lastVerdict(files: readonly (readonly Feature[])[], views: readonly WorldView[]): string {
  const featuresOf = (digest: string): readonly Feature[] => files[Number(digest)] ?? [];
  let missed = parseMissed([]);
  for (const [at, view] of views.entries()) {
    const [replaced, digest] = [String(at), String(at + 1)];
    const own = { file: 'world.ts', versions: {}, digest: replaced };
    const stored = { topology, own, published: { number: 1, own, former: [], ...(missed.length > 0 && { missed }) } };
    const heldUp = whyHeldUp(stored, view);
    const read = { features: featuresOf(digest), digest };
    try {
      refuseUntried([], { world: stored, former: featuresOf(replaced), featuresOf, read, isWayBack: false, heldUp });
    } catch (cause) {
      return `${digest}: ${String(cause)}`;
    }
    missed = parseMissed(missedAfter(missed, [], { topology, replaced, isHeldUp: heldUp !== undefined }));
    assert.deepEqual(
      missed.flatMap(({ by }) => by),
      [],
      'each log goes straight to the file',
    );
  }
  return 'goes on';
}

test('events are held up by a realm without its hub, by a silent shard and by Kafka, but not by one node', () => {
  const why = (view: WorldView): string | undefined => whyHeldUp({ topology }, view);
  const whole = viewPast([]);
  assert.deepEqual([whole, viewPast(['asia-1']), viewPast([], ASIAN)].map(why), [undefined, undefined, undefined]);
  assert.equal(why(viewPast(ASIAN)), 'the realm asia is cut off');
  assert.equal(why(viewPast(ASIAN, ['asia-1', 'asia-2'])), 'the realm asia is cut off');
  const home = { shard: 'economy', waiting: 0, late: 0, loans: 0, unfit: 0, inHub: [], repaired: [], unnamed: 0 };
  const silent = ASIA.filter((log) => log.startsWith('economy'));
  assert.equal(why({ ...whole, homes: [{ ...home, silent }] }), 'the realm asia is cut off');
  const trouble = { node: 'eu-1', about: KAFKA_TROUBLE, text: '', times: 1, lastsMs: 0 };
  assert.equal(why({ ...whole, troubles: [trouble] }), "Kafka doesn't take events");
});

test('a publish that reaches all logs keeps what waiting events and owned rows need, until the links are back', () => {
  const [cut, whole, unheard] = [viewPast(ASIAN), viewPast([]), viewPast(ASIAN, ASIAN)];
  const [renamed, plain] = [{ width: t.int(0, 9).default(0).was('size') }, { width: t.int(0, 9).default(0) }];
  const narrower = { size: t.int(0, 3) };
  for (const part of ['owned', 'sent']) {
    const files = [SIZE, renamed, renamed, plain].map((columns) => game({ [part]: columns }));
    assert.match(lastVerdict(files, [cut, cut, cut]), /^3: .*asia is cut off.*that wait:\n.*earlier file.*\.was/);
    assert.match(lastVerdict(files, [cut, unheard, unheard]), /^3: .*\n.*earlier file/);
    assert.equal(lastVerdict(files, [cut, cut, whole]), 'goes on');
    assert.equal(lastVerdict(files, [whole, cut, cut]), 'goes on', 'the rename came before the cut');
    assert.equal(lastVerdict(files, [cut, whole, cut]), 'goes on', 'those events have arrived between the cuts');
    assert.match(lastVerdict([former, game({ [part]: narrower })], [cut]), /size.* bounds/);
  }
  assert.equal(lastVerdict([former, game({ regional: narrower }, {})], [cut]), 'goes on', 'the trial sees these rows');
});

test('a log must pass each publish since its last trial, and none after the next one', () => {
  const first = missedAfter([], ASIA, { topology, replaced: 'a' });
  const second = missedAfter(first, ASIA, { topology, replaced: 'b' });
  assert.deepEqual(
    second.map(({ digest }) => digest),
    ['a', 'b'],
  );
  assert.deepEqual(parseMissed(JSON.parse(JSON.stringify(second))), second);
  assert.deepEqual(missedAfter(second, ASIA, { topology, replaced: undefined }), second);
  assert.deepEqual(missedAfter(second, [], { topology, replaced: 'c' }), []);
  const own = { file: 'world.ts', versions: {}, digest: 'z' };
  const published = { number: 1, own, former: [], missed: Array.from({ length: MISSED_MAX }, () => first).flat() };
  const change = {
    world: { topology, own, published },
    former,
    featuresOf: () => former,
    read: { features: former, digest: 'next' },
    isWayBack: false,
  };
  assert.throws(() => refuseUntried(ASIA, change), /has missed 64 publishes/);
});

test('restored logs pass each publish since their moment again', () => {
  const at = (minute: number, digest: string) => ({
    atMs: minute * 60_000,
    world: { topology, own: { file: 'world.ts', versions: {}, digest } },
  });
  const versions = [at(0, 'old'), at(10, 'a'), at(20, 'b'), at(25, 'b'), at(30, 'c')];
  const from = (minute: number, missed = missedAfter([], [], { topology, replaced: undefined })) =>
    withPassedPublishes(missed, versions, { realm: 'asia', atMs: minute * 60_000, digest: 'c' });
  const whole = ['a', 'b'].flatMap((replaced) => missedAfter([], ASIA, { topology, replaced }));
  assert.deepEqual([from(15), from(20.1)], [whole, whole]);
  assert.deepEqual([from(22), from(40)], [[], []]);
  assert.equal(from(15, whole), whole);
});
