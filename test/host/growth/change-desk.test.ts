// What a supervisor tells an operator about a change.
import assert from 'node:assert/strict';
import test from 'node:test';
import { answerChange, type GrowingWorld } from '../../../src/host/growth/change-desk.ts';
import type { MachineReport } from '../../../src/host/machines/machine-questions.ts';
import { OperationLock } from '../../../src/host/repair/changeable-world.ts';
import { viewOf } from '../../../src/host/status/view.ts';
import type { TopologyChange } from '../../../src/services/changes/changes.ts';
import { newRealm } from '../../../src/services/topology/realms.ts';
import type { RegionPlan } from '../../../src/services/topology/topology.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { factsOf, sampleOf, topology } from '../../support/world-views.ts';

const change = { kind: 'split-zone', from: 'eu', on: null, around: null, map: null, nonce: 7 } as const;

/** No region has a player. With `zone`, the topology has the zone of `change`. */
function emptyWorld(zone?: Partial<RegionPlan>): GrowingWorld {
  const eu = topology.regions.find(({ name }) => name === 'eu') ?? assert.fail();
  const zones = zone === undefined ? [] : [{ ...eu, number: 105, name: 'eu-105', zoneOf: 103, nonce: 7, ...zone }];
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf(topology, sampleOf({}), undefined, around);
  const regions = view.regions.map((region) => ({ ...region, isAnswering: true, players: 0 }));
  return {
    clock: new VirtualClock(),
    nodeControl: () => undefined,
    topology: () => ({ ...topology, revision: 1, regions: [...topology.regions, ...zones] }),
    view: () => Promise.resolve({ ...view, regions }),
    membersOf: () => undefined,
    adopt: () => assert.fail('no topology changes'),
    learn: () => assert.fail('no topology changes'),
    event: () => {},
    inHand: new OperationLock(),
    isEnding: () => false,
  };
}

test('a split by players is refused in a region without any, unless it is a repeat', async () => {
  const answer = await answerChange(emptyWorld(), { kind: 'wish', wish: change });
  assert.match(answer.kind === 'refused' ? answer.sentence : '', /eu has no players to divide.*--at/);
  assert.notEqual((await answerChange(emptyWorld({}), { kind: 'wish', wish: change })).kind, 'refused');
});

test('a split names its zone, also if that stays as a spare', async () => {
  const question = { kind: 'wish-progress', wish: change, revision: 1 } as const;
  const finished = await answerChange(emptyWorld({}), question);
  assert.deepEqual(finished.kind === 'wish-progress' && [finished.awaited, finished.zone], [[], 'eu-105']);
  const empty = await answerChange(emptyWorld({ isSpare: true }), question);
  assert.match(empty.kind === 'refused' ? empty.sentence : '', /No cell has moved.* eu-105 stays as a spare/);
});

type Reported = Pick<MachineReport, 'inHand' | 'purpose'>;

/** Answers a change in a world whose other machines report this work. No node runs, so a free change finds none. */
async function answerBeside(
  wish: TopologyChange,
  reported: readonly Reported[],
  inHand = new OperationLock(),
): Promise<string> {
  const world = emptyWorld();
  const nodes = topology.nodes.map((node) => (node.name === 'eu' ? { ...node, isGateway: true as const } : node));
  const view = { ...(await world.view()), inHand: inHand.work ?? reported[0]?.inHand };
  const reports = new Map(reported.map((report, at) => [`m${at}`, report as MachineReport]));
  const machines = { reports, askOne: () => Promise.resolve(undefined) } as unknown as GrowingWorld['machines'];
  const busy = { ...world, inHand, machines, topology: () => ({ ...topology, nodes }), view: async () => view };
  const answer = await answerChange(busy, { kind: 'wish', wish });
  return 'sentence' in answer ? answer.sentence : '';
}

const DRAIN = { kind: 'drain-nodes', nodes: ['eu'] } as const;
const WAITS = /^Nothing was changed yet/;

test('even the change of a gateway waits while a log moves, whatever the words and the machine', async () => {
  const lock = new OperationLock();
  lock.take('any words', { kind: 'move-log' });
  assert.match(await answerBeside(DRAIN, [], lock), WAITS);
  const other: Reported = { inHand: 'the log of economy moves nowhere', purpose: { kind: 'other' } };
  assert.doesNotMatch(await answerBeside(DRAIN, [other]), WAITS);
  const move: Reported = { inHand: 'any words', purpose: { kind: 'move-log' } };
  assert.match(await answerBeside(DRAIN, [other, move]), /yet, because any words from m1/);
});

test('a replacement passes only the lock that was taken for its own node', async () => {
  const wish = {
    kind: 'replace-node',
    id: topology.nodes.find(({ name }) => name === 'eu')?.id ?? 0,
    host: null,
  } as const;
  const refused = /^Nothing was changed, because .*must finish first/;
  const own: Reported = { inHand: 'any words', purpose: { kind: 'replace', node: 'eu' } };
  assert.doesNotMatch(await answerBeside(wish, [own]), /^Nothing was changed,/);
  assert.match(
    await answerBeside(wish, [{ inHand: 'any words', purpose: { kind: 'replace', node: 'west-eu' } }]),
    refused,
  );
});

/** Answers a change while a log waits for its rules. No node runs, so a free change finds none. */
async function answerWithoutRules(wish: TopologyChange, state: 'open' | 'opening'): Promise<string> {
  const world = emptyWorld();
  const realms = [
    newRealm({ name: 'eu', region: 103, shard: null, site: null }),
    { ...newRealm({ name: 'asia', region: 104, shard: null, site: 'asia' }), state },
  ];
  const troubles = [{ node: 'asia', about: 'rules of realm-asia', text: 'new rules wait', times: 1, lastsMs: 0 }];
  const view = { ...(await world.view()), troubles };
  const waiting = { ...world, topology: () => ({ ...topology, realms }), view: async () => view };
  const answer = await answerChange(waiting, { kind: 'wish', wish });
  return 'sentence' in answer ? `${answer.kind}: ${answer.sentence}` : '';
}

const addRealm = (name: string): TopologyChange => ({ kind: 'add-realm', name, nodes: [], playersMax: null });
const FREE = /No node runs/;

test('the command that adds a realm can be repeated during an unfinished publish', async () => {
  assert.match(await answerWithoutRules({ kind: 'add-realm-nodes', name: 'asia' }, 'opening'), FREE);
  assert.match(await answerWithoutRules(addRealm('asia'), 'opening'), FREE);
});

test("an unfinished publish refuses a new realm, but not a change of a realm's seats", async () => {
  assert.match(await answerWithoutRules({ kind: 'set-realm', name: 'eu', playersMax: 9 }, 'open'), FREE);
  assert.match(await answerWithoutRules(addRealm('us'), 'open'), /^refused: .*a publish isn't finished/);
});
