// How a world carries replacements on: by what its groups are and what its topology says, at every look.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { awaitedTroubles } from '../../../src/host/status/awaited-members.ts';
import { OperationLock } from '../../../src/host/repair/changeable-world.ts';
import { type FinishableWorld, ReplacementDriver } from '../../../src/host/repair/finishing.ts';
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
  /** How many replacements the node knows of. */
  readonly replaced?: number | undefined;
}

/** A world of which only `auth` is looked at: its members, its leader, and who runs. */
class World implements FinishableWorld {
  members: readonly number[] = [1, 2, 3];
  leader: string | undefined = 'global-1';
  running: readonly Running[];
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
    const statuses = this.running.map(({ id, replaced }) => {
      const name = names.get(id) ?? '';
      const groups = id <= 3 || id > 6 ? [{ group: GROUP, role: name === this.leader ? 'leader' : 'follower' }] : [];
      return [name, { node: id, replaced, groups } as unknown as NodeStatus] as const;
    });
    const members = this.#topology.groups[0]?.members.map((id) => {
      return { name: names.get(id) ?? '', lag: ids.includes(id) && this.members.includes(id) ? 0 : undefined };
    });
    const groups = [{ group: GROUP, leader: this.leader, members }];
    const nodes = ids.map((id) => ({ name: names.get(id), condition: 'up' }));
    return { statuses: new Map(statuses), view: { groups, nodes, regions: [] } as unknown as WorldView };
  }
}

const replaced = replaceNode(founded, nodeId(3)).topology;
const all = (known: number | undefined, ...ids: number[]): readonly Running[] =>
  ids.map((id) => ({ id, replaced: known }));

test('a supervisor that missed a replacement undoes nothing of it', () => {
  const world = new World(founded, all(1, 1, 2));
  world.members = [1, 2, 7];
  new ReplacementDriver(world).goOn();
  assert.deepEqual([world.reported, world.restarted], [[], []]);
});

test('nodes learn of a replaced one while they run, and nobody starts again', () => {
  const world = new World(replaced, [...all(0, 1, 2, 4), ...all(1, 7)]);
  new ReplacementDriver(world).goOn();
  assert.deepEqual(world.reported.slice(0, 3), ['global-1 topology', 'global-2 topology', 'west topology']);
  assert.deepEqual(world.restarted, []);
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
  assert.match(said('down') ?? '', /`bluemarble node restart global-3`/);
  assert.match(said('up') ?? '', /until it has caught up$/);
  const learning = { ...known, membersOf: () => [1, 2, 3, 7].map(nodeId) };
  assert.match(
    awaitedTroubles(replaced, learning, [])[0]?.text ?? '',
    /^auth, economy, guild, world still count on/,
    'it is there and does not vote',
  );
  assert.deepEqual(awaitedTroubles(founded, known, []), []);
});
