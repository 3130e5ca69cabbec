// Replacing a node: one at a time, with nobody else started again, and not forgotten where the world ends meanwhile.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, type NodeId } from '../../../src/base/id.ts';
import { OperationLock } from '../../../src/host/repair/changeable-world.ts';
import { replacementHindrance } from '../../../src/host/repair/replacing.ts';
import { ReplacementDriver, type FinishableWorld } from '../../../src/host/repair/finishing.ts';
import { beginReplacement } from '../../../src/host/repair/replacing.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { skippingClock } from '../../support/skipping-clock.ts';

const ECONOMY: readonly number[] = [1, 2, 3, 4, 5];

/** Until nothing is in hand any more. */
async function whenDone({ inHand }: World): Promise<void> {
  while (inHand.work !== undefined) await new Promise((resolve) => setImmediate(resolve));
}

/** A world whose economy has other members than its topology says, until its leader exchanges one. */
class World implements FinishableWorld {
  nowMs = 0;
  /** When it ends. */
  endsAtMs: number = Number.POSITIVE_INFINITY;
  /** When its groups get their leaders. */
  ledFromMs = 0;
  members: readonly number[] = ECONOMY;
  obeys = true;
  running: readonly string[] = [];
  /** The nodes that don't answer, and those that the others hear. */
  silent: readonly number[] = [2, 4, 5];
  heard: readonly number[] = [];
  /** Runs at each poll. */
  polled: () => void = () => {};
  /** Nodes that were started again. */
  readonly restarts: string[] = [];
  readonly reported: string[] = [];
  readonly #finishing = new ReplacementDriver(this);
  readonly inHand: OperationLock = new OperationLock();
  /** What goes wrong when a topology is to be written. */
  fault: Error | undefined;
  readonly clock: FinishableWorld['clock'] = skippingClock(this);
  #topology: Topology = { ...seedTopology({ world: 'tests' }), revision: 1 };

  topology(): Topology {
    return this.#topology;
  }

  view(): Promise<WorldView> {
    this.polled();
    const leader = this.nowMs >= this.ledFromMs ? 'global-1' : undefined;
    const groups = this.#topology.groups.map(({ name }) => ({ group: name, leader, members: [] }));
    this.#finishing.goOn();
    if (this.obeys)
      this.members = this.#topology.groups.find(({ name }) => name === 'economy')?.members ?? this.members;
    return Promise.resolve({ nodes: [], groups, regions: [] } as unknown as WorldView);
  }

  latest(): ReturnType<FinishableWorld['latest']> {
    const statuses = this.#topology.nodes
      .filter(({ id }) => !this.silent.includes(id))
      .map(({ id: node, name }) => {
        const groups = name === 'global-1' ? [{ group: 'economy', role: 'leader' }] : [];
        return [name, { node, groups, peersConnected: this.heard, replaced: this.#topology.retired?.length }] as const;
      });
    return { view: {} as WorldView, statuses: new Map(statuses) as never };
  }

  membersOf(group: string): readonly NodeId[] | undefined {
    if (group === 'economy') return this.members.map(nodeId);
    return this.#topology.groups.find(({ name }) => name === group)?.members;
  }

  nodeControl(name: string): ReturnType<FinishableWorld['nodeControl']> {
    const notify = (): void => {};
    const restart = (): Promise<void> => {
      this.restarts.push(name);
      return Promise.resolve();
    };
    return { facts: { condition: this.running.includes(name) ? 'up' : 'down' }, restart, notify } as never;
  }

  adopt(topology: Topology): void {
    if (this.fault !== undefined) throw this.fault;
    this.#topology = topology;
  }

  event(text: string): void {
    this.reported.push(text);
  }

  isEnding(): boolean {
    return this.nowMs >= this.endsAtMs;
  }
}

test('a dead node gets a successor, and no other node starts again', async () => {
  const world = new World();
  assert.equal(await beginReplacement(world, 'global-5'), undefined);
  await whenDone(world);
  assert.deepEqual([world.restarts, world.members], [[], [1, 2, 3, 4, 10]]);
  assert.deepEqual(world.reported, ['global-5 is replaced: its new identity is 10, 5 is never used again']);
});

test('a world that ends is not held up by a replacement', async () => {
  const world = new World();
  world.obeys = false;
  world.endsAtMs = 500;
  assert.equal(await beginReplacement(world, 'global-5'), undefined);
  await whenDone(world);
  assert.ok(world.nowMs < 1_000, `${world.nowMs} ms`);
  assert.ok(!world.reported.some((text) => text.includes('is replaced')), 'it is not done, and not said to be');
  assert.deepEqual(world.members, ECONOMY);
});

test("a world whose topology isn't in its log yet replaces no node, and says what to do", async () => {
  const [world, founded] = [new World(), seedTopology({ world: 'tests' })];
  world.adopt(founded);
  assert.match((await beginReplacement(world, 'global-5'))?.sentence ?? '', /Start all nodes once/);
  assert.deepEqual([world.topology(), world.inHand.work], [founded, undefined]);
});

test('a node that led is replaced once others lead its groups, and not where nobody can', async () => {
  const world = new World();
  world.ledFromMs = 200;
  assert.equal(await replacementHindrance(world, 'global-2'), undefined);
  world.ledFromMs = Number.POSITIVE_INFINITY;
  assert.match(
    (await replacementHindrance(world, 'global-2'))?.sentence ?? '',
    /^Can't replace this node yet, because \w+ has no leader\. Start most of its members/,
  );
});

test('one node is replaced at a time: a second one waits for it, and a repeat is refused', async () => {
  const world = new World();
  const [first, repeat, second] = await Promise.all(
    ['global-4', 'global-4', 'global-5'].map((name) => beginReplacement(world, name)),
  );
  assert.deepEqual([first, second], [undefined, undefined]);
  assert.match(repeat?.sentence ?? '', /^global-4 is being replaced already/);
  assert.equal(repeat?.endsByItself, undefined);
  await whenDone(world);
  assert.deepEqual(world.topology().retired, [4, 5]);
  assert.deepEqual(world.members, world.topology().groups.find(({ name }) => name === 'economy')?.members);
});

test('a replacement that is refused or fails does not stand in the way of others', async () => {
  const world = new World();
  world.ledFromMs = Number.POSITIVE_INFINITY;
  assert.match((await beginReplacement(world, 'global-4'))?.sentence ?? '', /has no leader/);
  world.ledFromMs = 0;
  world.fault = new Error('no space left');
  assert.equal((await beginReplacement(world, 'global-4'))?.sentence, 'global-4 is not replaced: no space left');
  assert.deepEqual([world.topology().retired, world.inHand.work], [[], undefined]);
  world.fault = undefined;
  assert.equal(await beginReplacement(world, 'global-5'), undefined);
  await whenDone(world);
  assert.ok(world.reported.includes('global-5 is replaced: its new identity is 10, 5 is never used again'));
});

test("a dead founder of a site's group is replaced without a leader, but only while the others run", async () => {
  const world = new World();
  const founded = world.topology();
  const members = [1, 2, 3].map(nodeId);
  world.adopt({
    ...founded,
    nodes: founded.nodes.map((node) => ({ ...node, site: 'eu' })),
    groups: [{ number: 5, name: 'site-eu', members, founders: members, features: ['placement'], site: 'eu' }],
  });
  world.ledFromMs = Number.POSITIVE_INFINITY;
  world.running = ['global-1', 'global-3'];
  assert.equal(await replacementHindrance(world, 'global-2'), undefined);
  world.running = ['global-1'];
  assert.match((await replacementHindrance(world, 'global-2'))?.sentence ?? '', /site-eu has no leader/);
});

test('a replacement goes by a fresh poll, and not by what the supervisor remembers', async () => {
  const world = new World();
  world.polled = () => (world.running = ['global-2']);
  assert.match((await replacementHindrance(world, 'global-2'))?.sentence ?? '', /^global-2 is up/);
  world.polled = () => (world.running = []);
  assert.equal(await replacementHindrance(world, 'global-2'), undefined);
});

test("a node that comes back while the command waits for an election isn't replaced", async () => {
  const world = new World();
  world.ledFromMs = 1_000;
  world.polled = () => (world.running = world.nowMs > 500 ? ['global-2'] : []);
  assert.match((await beginReplacement(world, 'global-2'))?.sentence ?? '', /^global-2 is up/);
});

test("a node isn't replaced while it answers, or while other nodes hear it", async () => {
  const world = new World();
  assert.match((await beginReplacement(world, 'global-3'))?.sentence ?? '', /^global-3 is up, although no supervisor/);
  world.heard = [2];
  assert.match(
    (await beginReplacement(world, 'global-2'))?.sentence ?? '',
    /this machine can't reach it, but global-1 can/,
  );
});
