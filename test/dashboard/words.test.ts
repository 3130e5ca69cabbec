// What the page says in plain words.
import assert from 'node:assert/strict';
import test from 'node:test';
import { meanwhile, stateOf } from '../../src/dashboard/words.ts';
import { WorldModel } from '../../src/dashboard/world-model.ts';
import { underWay } from '../../src/host/page/page-facts.ts';
import { viewOf } from '../../src/host/status/view.ts';
import type { FeatureFacts, LookBody } from '../../src/wire/page/watch.ts';
import { factsOf, founded, sampleOf, topology } from '../support/world-views.ts';

const features: readonly FeatureFacts[] = [
  { name: 'trade', promise: 'linearizable', isOwn: false },
  { name: 'land', promise: 'linearizable', isOwn: false },
  { name: 'chat', promise: 'regional', isOwn: false },
  { name: 'crafting', promise: 'regional', isOwn: false },
  { name: 'friends', promise: 'convergent', isOwn: false },
  { name: 'position', promise: 'ephemeral', isOwn: false },
];

const LED = Object.fromEntries(topology.groups.map(({ name }) => [name, { leader: 3, term: 1 }]));

function look(o: {
  readonly nodes?: Parameters<typeof factsOf>[0];
  readonly linkFaults?: readonly string[];
}): LookBody {
  const around = {
    upMs: 1,
    leaderChanges: 0,
    linkFaults: o.linkFaults ?? [],
    crowd: undefined,
    nodes: factsOf(o.nodes),
  };
  const view = viewOf(topology, sampleOf(LED, { placement: founded() }), undefined, around);
  return { atMs: 1, view, standings: [], invariants: [], audits: [], underWay: underWay(new Map(), []), crowdAtMs: [] };
}

function reported(body: LookBody, nowMs = 1_000): WorldModel {
  const model = new WorldModel();
  model.heard({ kind: 'look', number: 1, happenings: [], body }, nowMs);
  return model;
}

test('the sentence at the top says the worst', () => {
  const said = (body: LookBody): string => stateOf(reported(body), 1_000).text;
  assert.equal(said(look({})), 'All 9 nodes are up');
  assert.equal(said(look({ nodes: { eu: 'down' }, linkFaults: ['x'] })), 'eu is down; links are faulty');
  const cut = ['frames vanish: global-1,asia / eu,global-2,na-east'];
  assert.equal(said(look({ linkFaults: cut })), 'frames vanish around global-1 and asia');
  const broken = { ...look({ nodes: { eu: 'down' } }), invariants: [{ name: 'gold', isHeld: false, text: '9 of 10' }] };
  assert.equal(said(broken), 'A guarantee is broken: 9 of 10');
});

test('a world that falls silent is away, and there again when it speaks', () => {
  const beganMs = Date.UTC(2030, 0, 1);
  const model = reported(look({}), beganMs);
  assert.match(stateOf(model, beganMs + 4_000).text, /^The world does not answer since \d\d:\d\d:\d\d/);
  model.heard({ kind: 'deeds', trades: [], said: [], others: 0 }, beganMs + 5_000);
  assert.equal(stateOf(model, beganMs + 5_000).isBad, false);
  assert.equal(stateOf(new WorldModel(), 5_000).text, 'Looking for the world');
});

test('what each promise does meanwhile is said for the regions that it concerns', () => {
  const calm = { region: 'eu', gateway: 'eu', waiting: [] };
  assert.deepEqual(meanwhile(features, [calm]), []);
  const cut = { gateway: 'asia', waiting: ['trade', 'land', 'chat', 'crafting'] };
  assert.deepEqual(meanwhile(features, [calm, { region: 'asia', ...cut }, { region: 'na-west', ...cut }]), [
    'asia and na-west: players walk and make friends on. To trade, talk and craft they wait for a majority.',
  ]);
  assert.deepEqual(
    meanwhile(features, [{ region: 'asia', gateway: 'eu', waiting: ['chat', 'crafting', 'position'] }]),
    [
      'asia: players make friends and trade on. To talk, craft and walk they wait until another copy takes the region over.',
    ],
  );
  assert.deepEqual(meanwhile(features, [{ region: 'eu', gateway: 'eu', waiting: ['land'] }]), [
    'eu: players walk, make friends, talk and craft on. Without an answer for now: land.',
  ]);
  const waiting = ['a', 'b', 'c', 'd', 'e'];
  const own = waiting.map((name) => ({ name, promise: 'linearizable' as const, isOwn: true }));
  assert.match(meanwhile([...features, ...own], [{ region: 'eu', gateway: 'eu', waiting }]).join(), /c and 2 more/);
});

test("the words name only what the world has, and a studio's own chat is called by its name", () => {
  const few: readonly FeatureFacts[] = [
    { name: 'trade', promise: 'linearizable', isOwn: false },
    { name: 'shop', promise: 'linearizable', isOwn: true },
    { name: 'spawns', promise: 'regional', isOwn: false },
    { name: 'chat', promise: 'regional', isOwn: true },
    { name: 'position', promise: 'ephemeral', isOwn: false },
  ];
  assert.deepEqual(meanwhile(few, [{ region: 'eu', gateway: 'eu', waiting: ['trade', 'shop', 'spawns', 'chat'] }]), [
    'eu: players walk on. To trade, use shop and use chat they wait for a majority.',
  ]);
});
