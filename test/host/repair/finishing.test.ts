// How a world carries replacements on: by what its groups are and what its topology says, at every look.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { awaitedTroubles } from '../../../src/host/status/awaited-members.ts';
import { OperationLock } from '../../../src/host/repair/changeable-world.ts';
import {
  canSpare,
  type FinishableWorld,
  ReplacementDriver,
  isSteadyAfter,
} from '../../../src/host/repair/finishing.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { skippingClock } from '../../support/skipping-clock.ts';

const founded = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));
const GROUP = 'auth';

interface Running {
  readonly id: number;
  /** Of how many replaced nodes it knows; `undefined` for an earlier release. */
  readonly replaced?: number | undefined;
  readonly linked?: readonly number[];
}

/** A world of which only `auth` is looked at: its members, its leader, and who runs. */
class World implements FinishableWorld {
  members: readonly number[] = [1, 2, 3];
  leader: string | undefined = 'global-1';
  running: readonly Running[];
  /** Of these, whose processes are not ready. */
  starting: readonly number[] = [];
  readonly reported: string[] = [];
  readonly restarted: string[] = [];
  nowMs = 0;
  readonly inHand: OperationLock = new OperationLock();
  readonly clock: FinishableWorld['clock'] = skippingClock(this);
  readonly #topology: Topology;

  constructor(topology: Topology, running: readonly Running[]) {
    this.#topology = topology;
    this.running = running;
  }

  topology = (): Topology => this.#topology;
  isFirst = (): boolean => true;
  isEnding = (): boolean => false;
  adopt = (): never => assert.fail('nothing is replaced here');
  event = (): void => {};
  view = (): Promise<WorldView> => Promise.resolve(this.latest().view);

  membersOf(group: string): readonly NodeId[] | undefined {
    return group === GROUP && this.leader !== undefined ? this.members.map(nodeId) : undefined;
  }

  nodeControl(name: string): ReturnType<FinishableWorld['nodeControl']> {
    const notify = (message: { kind: string; nodes?: readonly number[] }): void => {
      this.reported.push([name, message.kind, ...(message.nodes ?? [])].join(' '));
      if (message.kind === 'reconfigure') this.members = message.nodes ?? [];
    };
    const restart = (): Promise<void> => {
      this.restarted.push(name);
      return Promise.resolve();
    };
    return { facts: { condition: 'up' }, notify, restart } as never;
  }

  latest(): ReturnType<FinishableWorld['latest']> {
    const names = new Map(this.#topology.nodes.map(({ id, name }) => [Number(id), name]));
    const ids = this.running.map(({ id }) => id);
    const statuses = this.running.map(({ id, linked = ids, replaced }) => {
      const name = names.get(id) ?? '';
      const groups = id <= 3 || id > 6 ? [{ group: GROUP, role: name === this.leader ? 'leader' : 'follower' }] : [];
      return [name, { node: id, peersConnected: linked, replaced, groups } as unknown as NodeStatus] as const;
    });
    const members = this.#topology.groups[0]?.members.map((id) => {
      return { name: names.get(id) ?? '', lag: ids.includes(id) && this.members.includes(id) ? 0 : undefined };
    });
    const groups = [{ group: GROUP, leader: this.leader, members }];
    const nodes = ids.map((id) => ({ name: names.get(id), condition: this.starting.includes(id) ? 'starting' : 'up' }));
    return { statuses: new Map(statuses), view: { groups, nodes, regions: [] } as unknown as WorldView };
  }
}

const replaced = replaceNode(founded, nodeId(3)).topology;
const all = (known: number | undefined, ...ids: number[]): readonly Running[] =>
  ids.map((id) => ({ id, replaced: known }));

test('a member is exchanged however late its group has a leader, by whichever supervisor looks then', () => {
  const world = new World(replaced, all(1, 1, 7));
  world.leader = undefined;
  const first = new ReplacementDriver(world);
  for (let looks = 0; looks < 1_000; looks++) first.goOn();
  assert.deepEqual(world.reported, []);
  world.leader = 'global-1';
  new ReplacementDriver(world).goOn();
  assert.deepEqual(world.reported, ['global-1 reconfigure 1 2 7']);
  new ReplacementDriver(world).goOn();
  assert.equal(world.reported.length, 1);
});

test('a group waits for a new node that does not run, and takes in the one that does', () => {
  const world = new World(replaceNode(replaced, nodeId(2)).topology, all(2, 1, 8));
  new ReplacementDriver(world).goOn();
  assert.deepEqual(world.reported, ['global-1 reconfigure 1 8 2']);
  world.running = all(2, 1, 7, 8);
  new ReplacementDriver(world).goOn();
  assert.equal(world.reported.at(-1), 'global-1 reconfigure 1 8 7');
});

test('a supervisor that missed a replacement undoes nothing of it', () => {
  const world = new World(founded, all(1, 1, 2));
  world.members = [1, 2, 7];
  new ReplacementDriver(world).goOn();
  assert.deepEqual([world.reported, world.restarted], [[], []]);
});

test('members that an operator took out by hand are left out', () => {
  const world = new World(founded, all(0, 1, 2, 3));
  world.members = [1, 2];
  new ReplacementDriver(world).goOn();
  assert.deepEqual(world.reported, []);
});

test('nodes learn of a replaced one while they run, and nobody starts again', () => {
  const world = new World(replaced, [...all(0, 1, 2, 4), ...all(1, 7)]);
  new ReplacementDriver(world).goOn();
  assert.deepEqual(world.reported.slice(0, 3), ['global-1 topology', 'global-2 topology', 'west topology']);
  assert.deepEqual(world.restarted, []);
});

test('a leader of an earlier release hands over to a member that knows the new node', () => {
  const old = { id: 1, linked: [2] };
  const world = new World(replaced, [old, ...all(1, 2, 7)]);
  new ReplacementDriver(world).goOn();
  assert.deepEqual(world.reported, ['global-1 transfer 2']);
  assert.deepEqual(world.restarted, [], 'two of three would be left, and only one of them holds the log');
});

test('nodes of an earlier release start again one at a time, once, and only when their group can spare them', async () => {
  const unaware = [1, 2].map((id) => ({ id, linked: [1, 2] }));
  const world = new World(replaced, [...unaware, ...all(1, 7)]);
  const finishing = new ReplacementDriver(world);
  finishing.goOn();
  assert.deepEqual(world.restarted, []);
  world.members = [1, 2, 7];
  world.starting = [7];
  finishing.goOn();
  assert.deepEqual(world.restarted, [], 'what is not ready does not vote');
  world.starting = [];
  finishing.goOn();
  finishing.goOn();
  assert.deepEqual(world.restarted, ['global-1']);
  while (world.inHand.work !== undefined) await new Promise((resolve) => setImmediate(resolve));
  finishing.goOn();
  assert.deepEqual(world.restarted, ['global-1', 'global-2']);
});

test('a region can spare a copy where another one is whole', () => {
  const view = (isHealthy: boolean): WorldView => {
    const copies = [
      { name: 'west', isHealthy: true },
      { name: 'east', isHealthy },
    ];
    return { groups: [], nodes: [], regions: [{ copies }] } as unknown as WorldView;
  };
  assert.deepEqual(
    [canSpare(view(true), 'west'), canSpare(view(false), 'west'), canSpare(view(false), 'spare')],
    [true, false, true],
  );
});

test('status names the groups that still count on a replaced node, and the command that helps', () => {
  const membersOf = (group: string): readonly NodeId[] => (group === 'world' ? [1, 2, 7] : [1, 2, 3]).map(nodeId);
  const known = { membersOf, isUp: () => false, statuses: new Map() };
  const said = (condition: string): string | undefined => {
    return awaitedTroubles(replaced, known, [{ name: 'global-3', condition } as never])[0]?.text;
  };
  assert.match(
    said('away') ?? '',
    /^auth, economy, guild still count on .*Start it on 127\.0\.0\.1 with `bluemarble up --only global-3`/,
  );
  assert.match(said('down') ?? '', /`bluemarble restart global-3`/);
  assert.match(said('up') ?? '', /until it has caught up$/);
  const learning = { ...known, membersOf: () => [1, 2, 3, 7].map(nodeId) };
  assert.match(
    awaitedTroubles(replaced, learning, [])[0]?.text ?? '',
    /^auth, economy, guild, world still count on/,
    'it is there and does not vote',
  );
  assert.deepEqual(awaitedTroubles(founded, known, []), []);
});

/** What a case changes where all is well: `eu` has started again. */
interface Changes {
  readonly condition?: string;
  readonly eu?: string | undefined;
  readonly naEast?: string;
  readonly naEastCondition?: string;
  readonly lag?: number | undefined;
  readonly leader?: string | undefined;
  readonly isHealthy?: boolean;
  readonly isSought?: boolean;
}

function view(changes: Changes): WorldView {
  const o = { eu: 'trusted', lag: 0, leader: 'global-1', ...changes };
  const { condition = 'up', naEast = 'trusted', naEastCondition = 'up' } = o;
  return {
    nodes: [
      { name: 'global-1', kind: 'global', condition, standing: undefined },
      { name: 'eu', kind: 'region', condition, standing: o.eu },
      { name: 'na-east', kind: 'region', condition: naEastCondition, standing: naEast },
      { name: 'asia', kind: 'region', condition: 'up', standing: 'trusted' },
    ],
    groups: [{ group: 'economy', leader: o.leader, members: [{ name: 'global-1', lag: o.lag }] }],
    regions: [
      {
        region: 'eu',
        isSought: o.isSought ?? false,
        copies: [
          { name: 'eu', isHealthy: o.isHealthy ?? true },
          { name: 'asia', isHealthy: false },
        ],
      },
    ],
  } as unknown as WorldView;
}

const isSteady = (name: string, changes: Changes = {}): boolean => isSteadyAfter(view(changes), name);

test('a node that is up, trusted and level lets the next one start', () => {
  for (const name of ['eu', 'global-1']) assert.ok(isSteady(name));
});

test('a node that is not up again, or that nobody trusts yet, is waited for', () => {
  assert.ok(!isSteady('eu', { condition: 'starting' }));
  for (const eu of ['suspected', 'failed', undefined]) assert.ok(!isSteady('eu', { eu }));
});

test('another node that is doubted is waited for, unless it is kept down', () => {
  assert.ok(!isSteady('eu', { naEast: 'suspected' }));
  assert.ok(isSteady('eu', { naEast: 'failed', naEastCondition: 'down' }));
});

test('a region node is waited for until its copies are level and nobody is sought for them', () => {
  assert.ok(!isSteady('eu', { isHealthy: false }));
  assert.ok(!isSteady('eu', { isSought: true }));
});

test('a global node is waited for until the leader of each of its groups reaches it', () => {
  assert.ok(!isSteady('global-1', { lag: undefined }));
  assert.ok(!isSteady('global-1', { leader: undefined }));
});
