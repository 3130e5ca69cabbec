// What an operator is told before a group goes on without most of its members, and who goes on then.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { type ChangeableWorld, OperationLock } from '../../src/host/repair/changeable-world.ts';
import type { ChangeResult } from '../../src/host/supervisor/questions.ts';
import { type Rescue, rescueGroup } from '../../src/host/repair/promoting.ts';
import { lostTroubles, takeOversIn } from '../../src/host/status/awaited-members.ts';
import type { NodeCondition, WorldView } from '../../src/host/status/view.ts';
import { replaceNode } from '../../src/services/topology/replacement.ts';
import {
  ageOf,
  type GroupPlan,
  parseTopology,
  seedTopology,
  type Topology,
} from '../../src/services/topology/topology.ts';
import type { GroupStatus, NodeStatus } from '../../src/wire/status/status.ts';
import { skippingClock } from '../support/skipping-clock.ts';

/** Five global nodes: `auth` is on the first three, `guild` on the last three, `economy` and `world` on all. */
const founded = parseTopology(seedTopology({ world: 'mars' }));

interface Log {
  readonly last: number;
  readonly lastTerm?: number;
  readonly decided?: number;
  readonly role?: GroupStatus['role'];
}

/** By node: how far its logs are. Those that are not named do not answer. */
type Logs = Readonly<Record<string, Log>>;

function statusesOf(topology: Topology, logs: Logs): ReadonlyMap<string, NodeStatus> {
  const { groups, nodes, revision } = topology;
  return new Map(
    nodes
      .filter(({ name }) => logs[name] !== undefined)
      .map(({ id, name }) => {
        const { last, lastTerm = 1, decided = 0, role = 'follower' } = logs[name] ?? { last: 0 };
        // A new shard's last founder opens it only after the others are given up.
        const isOpen = ({ isOpening }: GroupPlan): boolean => isOpening !== true || topology.lost !== undefined;
        const held = groups.filter((plan) => plan.members.includes(id) && isOpen(plan));
        const statuses = held.map(({ name: group }) => ({
          group,
          last,
          lastTerm,
          decided,
          role,
          lastTimeMs: 1_700_000_000_000,
        }));
        return [
          name,
          {
            node: id,
            groups: statuses,
            replaced: ageOf(topology),
            revision,
            staleLogIns: 0,
            engineRevision: 2,
            peersConnected: [],
          } as unknown as NodeStatus,
        ];
      }),
  );
}

interface Told {
  readonly logs: Logs;
  /** Of those that do not answer; else `away`. */
  readonly conditions?: Readonly<Record<string, NodeCondition>>;
  readonly before?: Topology;
  /** Runs a release before 0.4.0. */
  readonly older?: string;
  /** What another machine has in hand, as a look tells. */
  readonly elsewhere?: string;
}

/** A world in which the survivor leads as soon as the topology says which nodes are lost. */
async function rescue(
  request: Partial<Rescue>,
  reported: Told,
): Promise<ChangeResult & { readonly topology: Topology }> {
  const { logs, conditions = {}, before = founded, older, elsewhere } = reported;
  let topology = before;
  let seen: string | undefined;
  const inHand = new OperationLock();
  const statusesNow = (): ReadonlyMap<string, NodeStatus> => {
    const statuses = [...statusesOf(topology, logs)];
    return new Map(
      statuses.map(([name, status]) => [name, name === older ? { ...status, engineRevision: undefined } : status]),
    );
  };
  const view = (): WorldView => {
    const statuses = statusesNow();
    const nodes = topology.nodes.map(({ name }) => ({
      name,
      condition: logs[name] ? 'up' : (conditions[name] ?? 'away'),
    }));
    const led = new Map(takeOversIn(topology, statuses).map(({ group, node }) => [group, node]));
    const groups = topology.groups.map(({ name }) => ({ group: name, leader: led.get(name) }));
    return { nodes, groups } as unknown as WorldView;
  };
  const world: ChangeableWorld = {
    clock: skippingClock({ nowMs: 0 }),
    topology: () => topology,
    view() {
      // The other one sees by the same rule what is in hand here.
      if (inHand.work !== undefined) seen = elsewhere;
      return Promise.resolve(view());
    },
    latest: () => ({ view: view(), statuses: statusesNow() }),
    inHandElsewhere: () => seen,
    membersOf: () => undefined,
    nodeControl: () => undefined,
    adopt: () => assert.fail('nobody is replaced by it'),
    home: {
      folder: '',
      world: () => ({ folder: '', basePort: 0, topology }),
      nodeControl: () => undefined,
      publish: (next) => void (topology = next),
    },
    event: () => {},
    inHand,
    isEnding: () => false,
  };
  return {
    ...(await rescueGroup(world, { group: 'economy', node: undefined, acceptLoss: false, ...request })),
    topology,
  };
}

const TWO_LEFT: Told = { logs: { 'global-4': { last: 80, decided: 85 }, 'global-5': { last: 90, decided: 90 } } };
/** Each group has a survivor. */
const ENDS_LEFT: Told = { logs: { 'global-1': { last: 80, decided: 85 }, 'global-5': { last: 90, decided: 90 } } };

test('it first says of each group how many members answer, whose log is the longest, and what is lost', async () => {
  const { done, text, topology } = await rescue({}, TWO_LEFT);
  assert.deepEqual([done, topology], [false, founded]);
  assert.match(
    text,
    /^economy: 2 of 5 members answer; global-5 has all up to entry 90, made at 2023-11-14T22:13:20\.000Z$/m,
  );
  assert.match(text, /^auth: none of its 3 members answers: nothing is left of it, and only a backup brings it back$/m);
  assert.doesNotMatch(text, /guild/, 'it has a majority');
  assert.match(
    (await rescue({}, ENDS_LEFT)).text,
    /^Nothing is changed\. Bring global-2 or global-3 or global-4 back.*add --accept-loss: what only/m,
  );
  const known = await rescue({}, { logs: { 'global-4': { last: 80, decided: 85 } } });
  assert.match(known.text, /entries 81 to 85 are lost/);
});

test('with the loss accepted the topology says who is lost, and whoever has most leads', async () => {
  const { text, topology } = await rescue({ acceptLoss: true }, ENDS_LEFT);
  assert.deepEqual(topology.lost, [2, 3, 4].map(nodeId));
  assert.equal(topology.rewind?.cause, 'loss');
  assert.match(text, /^global-5 leads economy:/m);
  assert.match(text, /`bluemarble node replace global-2`, `bluemarble node replace global-3`/);
});

test('the last copies of the accounts are never given up, and the preview says so', async () => {
  for (const acceptLoss of [false, true]) {
    const { done, text, topology } = await rescue({ acceptLoss }, TWO_LEFT);
    assert.deepEqual([done, topology], [false, founded]);
    assert.match(text, /nobody could play without auth\. Bring global-1 or global-2 or global-3 back.*--backup/);
    assert.doesNotMatch(text, /--accept-loss/);
  }
});

test('another group that is lost whole is named by the answer and by status', async () => {
  const logs = { 'global-1': { last: 9 }, 'global-2': { last: 9 } };
  const { text, topology } = await rescue({ acceptLoss: true }, { logs });
  assert.match(text, /^guild: none of its 3 members answers: .*only a backup brings it back$/m);
  assert.match(lostTroubles(topology)[0]?.text ?? '', /^guild has lost all its members/);
});

test('a survivor that has less than another is refused, one that has as much is not', async () => {
  const less = await rescue({ node: 'global-4', acceptLoss: true }, TWO_LEFT);
  assert.match(less.text, /^global-5 has more of economy than global-4: name global-5, and less is lost\.$/);
  assert.equal(less.topology, founded);
  const logs = { 'global-4': { last: 90 }, 'global-5': { last: 90 } };
  assert.equal((await rescue({ node: 'global-5' }, { logs })).text.startsWith('economy:'), true);
});

test('nothing is given up while a majority answers, or while a silent node can be brought back', async () => {
  const logs = { 'global-1': { last: 9 }, 'global-4': { last: 9 }, 'global-5': { last: 9 } };
  assert.match((await rescue({ acceptLoss: true }, { logs })).text, /^A majority of economy answers/);
  const led = { ...TWO_LEFT, conditions: { 'global-2': 'paused' } } as const;
  assert.match(
    (await rescue({ acceptLoss: true }, led)).text,
    /global-2 is paused, and `bluemarble fault resume global-2`/,
  );
  assert.match(
    (await rescue({ acceptLoss: true }, { logs: {} })).text,
    /^No member of economy answers.*start from a backup/,
  );
});

test('an operator whose only survivor is slow is told to repeat the command, and not to restore a backup', async () => {
  const { text, topology } = await rescue({ acceptLoss: true }, { logs: {}, conditions: { 'global-4': 'silent' } });
  assert.match(text, /^Nothing needs to be lost yet: global-4 runs but didn't answer in time\. Repeat this command/);
  assert.equal(topology, founded);
});

test('a group that lost a second member before the first one had a successor goes on, too', async () => {
  const { topology: before, id } = replaceNode(founded, nodeId(1));
  const logs = {
    'global-1': { last: 0, lastTerm: 0 },
    'global-3': { last: 90 },
    'global-4': { last: 9 },
    'global-5': { last: 9 },
  };
  const first = await rescue({ group: 'auth' }, { logs, before });
  assert.match(first.text, /^auth: 1 of 3 members answers; global-3 has all up to entry 90/);
  const { text, topology } = await rescue({ group: 'auth', acceptLoss: true }, { logs, before });
  assert.match(text, /^global-3 leads auth:/);
  assert.deepEqual([topology.lost, topology.nodes.some((node) => node.id === id)], [[2], true]);
});

test('nothing is given up while a node runs a release before 0.4.0', async () => {
  const { text, topology } = await rescue({ acceptLoss: true }, { ...TWO_LEFT, older: 'global-5' });
  assert.match(text, /^global-5 runs a release before 0\.4\.0.*upgrade each to 0\.4\.0 first\.$/);
  assert.equal(topology, founded);
  const statuses = statusesOf({ ...founded, lost: [1, 2, 3].map(nodeId) }, TWO_LEFT.logs);
  const older = new Map([...statuses].map(([name, status]) => [name, { ...status, engineRevision: undefined }]));
  assert.deepEqual(takeOversIn({ ...founded, lost: [1, 2, 3].map(nodeId) }, older), []);
});

test('of two machines that change the members at the same moment at most one does', async () => {
  const { text, topology } = await rescue(
    { acceptLoss: true },
    { ...ENDS_LEFT, elsewhere: 'global-1 is being replaced from mars-2' },
  );
  assert.match(text, /^global-1 is being replaced from mars-2, and that must finish first/);
  assert.equal(topology, founded);
});

test('a lost node that runs again where nobody can tell it to stop keeps no survivor from taking over', () => {
  const topology = { ...founded, lost: [1, 2, 3].map(nodeId) };
  const logs = { 'global-3': { last: 99 }, 'global-4': { last: 90 }, 'global-5': { last: 90 } };
  const statuses = statusesOf(topology, logs);
  const back = statuses.get('global-3') ?? assert.fail('it answers');
  for (const replaced of [0, undefined]) {
    const all = new Map([...statuses, ['global-3', { ...back, replaced }] as const]);
    assert.deepEqual(
      takeOversIn(topology, all).map(({ group, node }) => `${group} ${node}`),
      ['economy global-4', 'world global-4'],
    );
  }
});

test('every supervisor chooses the same survivor, and nobody while another one is silent', () => {
  const topology = { ...founded, lost: [1, 2, 3].map(nodeId) };
  const chosen = (logs: Logs): readonly string[] => {
    return takeOversIn(topology, statusesOf(topology, logs)).map(({ group, node }) => `${group} ${node}`);
  };
  assert.deepEqual(chosen({ 'global-4': { last: 90 }, 'global-5': { last: 90 } }), [
    'economy global-4',
    'world global-4',
  ]);
  assert.deepEqual(chosen({ 'global-4': { last: 90 }, 'global-5': { last: 8, lastTerm: 2 } })[0], 'economy global-5');
  // What a disk has lost is gone already; what is left of it may be all that anybody has of a decision.
  assert.deepEqual(
    chosen({ 'global-4': { last: 8 }, 'global-5': { last: 90, role: 'healing' } })[0],
    'economy global-5',
  );
  assert.deepEqual(
    chosen({ 'global-4': { last: 90, role: 'healing' }, 'global-5': { last: 90 } })[0],
    'economy global-5',
  );
  assert.deepEqual(chosen({ 'global-4': { last: 90 } }), []);
  assert.deepEqual(chosen({ 'global-4': { last: 90, role: 'leader' }, 'global-5': { last: 8 } }), []);
  assert.deepEqual(takeOversIn(founded, statusesOf(founded, TWO_LEFT.logs)), [], 'nobody has accepted a loss');
  const [first, second] = [...statusesOf(topology, TWO_LEFT.logs)];
  assert.ok(first && second);
  const unaware = new Map([first, [second[0], { ...second[1], replaced: 0 }]]);
  assert.deepEqual(takeOversIn(topology, unaware), [], 'a node would still let in the lost ones');
  assert.match(
    lostTroubles({ ...founded, lost: [1, 2, 4].map(nodeId) })[0]?.text ?? '',
    /^auth, economy, world continue without it, .*`bluemarble node replace global-1`/,
  );
});

test('a new shard that has lost most of its founders goes on with the last one', async () => {
  const members = [1, 4, 5].map(nodeId);
  const shard = { number: 5, name: 'economy-2', members, founders: members, features: [], isOpening: true };
  const before = { ...founded, groups: [shard], revision: 2 };
  const reported = { before, logs: { 'global-5': { last: 0 } } };
  assert.match((await rescue({ group: 'economy-2' }, reported)).text, /it has no players yet, and global-5 opens it/);
  const { done, text, topology } = await rescue({ group: 'economy-2', acceptLoss: true }, reported);
  assert.deepEqual([done, topology.lost], [true, [1, 4]]);
  assert.match(text, /^global-5 leads economy-2/);
});
