import assert from 'node:assert/strict';
import test from 'node:test';
import { Keepalive } from '../../src/adapters/node/peers/keepalive.ts';
import type { StateMachine } from '../../src/protocols/state-machine.ts';
import { watchedMachine } from '../../src/runtime/watched-machine.ts';
import { UNUSED_AFTER_MS } from '../../src/services/links/node-use.ts';
import type { NodeProbe } from '../../src/services/node-probe.ts';
import { onThreeNodes } from '../../src/services/topology/small-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { openCopyStorage } from '../support/copy-storage.ts';
import { REGION, SeedWorld } from '../support/seed-world.ts';

const SECONDS = 4;
const TICK_MS = 100;
/** For all nine nodes together, in each second. Lower a number when a change saves more. */
const BUDGET = { wakeUps: 21, timers: 400, messages: 760, keepalives: 10 };
/** The groups of a small world answer so many queries a second, mostly for their outboxes. */
const QUERIES_MAX = 15;

test('an idle world keeps to its budget of wake-ups, timers, messages and keepalives, and appends nothing', async () => {
  const world = new SeedWorld({}, [], undefined, () => ({ openStore: () => openCopyStorage(new VirtualDisk()) }));
  const { clock, network } = world;
  await world.ready();
  const links = new WatchedLinks(world);
  links.advance(UNUSED_AFTER_MS + 2_000);
  // The nodes share one clock here, so timers of the same millisecond are one wake-up.
  const wakeUps = new Set<number>();
  let [timers, messages, isMessage] = [0, 0, false];
  network.overhear = (from, to) => {
    links.spoke(from, to);
    messages += 1;
    isMessage = true;
  };
  const [ticksBefore, positions] = [ticksOf(world), positionsOf(world)];
  const wakeAt = clock.wakeAt.bind(clock);
  clock.wakeAt = (atMs, wake) => {
    // The network carries each message by a timer of its own.
    const isOfNode = !isMessage;
    isMessage = false;
    return wakeAt(atMs, () => {
      if (isOfNode) {
        timers += 1;
        wakeUps.add(clock.monotonicMs());
      }
      wake();
    });
  };
  const keepalives = links.advance(SECONDS * 1_000);

  assert.deepEqual(world.failures, []);
  assert.ok([...world.nodes.values()].every((node) => node.isReady()));
  assert.equal(ticksOf(world) - ticksBefore, world.topology.regions.length * 10 * SECONDS, 'empty regions count ticks');
  assert.deepEqual(positionsOf(world), positions);
  const counted = { wakeUps: wakeUps.size, timers, messages, keepalives };
  for (const name of ['wakeUps', 'timers', 'messages', 'keepalives'] as const) {
    const advice = `An idle world has ${JSON.stringify(counted)} in ${SECONDS} s. Align periodic work by base/ticks.ts.`;
    assert.ok(counted[name] > 0 && counted[name] <= BUDGET[name] * SECONDS, advice);
  }
});

test('an idle small world rarely queries its groups, and never asks them again when work is due', async () => {
  const asked = { queries: 0, dues: 0 };
  const watched = (_: unknown, machine: StateMachine): StateMachine => ({
    ...watchedMachine(machine, { apply: (entry) => machine.apply(entry) }),
    query(...words) {
      asked.queries += 1;
      return machine.query(...words);
    },
    dueMs(lastMs) {
      asked.dues += 1;
      return machine.dueMs?.(lastMs);
    },
  });
  const world = new (class extends SeedWorld {
    protected override probe(): NodeProbe {
      return { global: { watched } };
    }
  })(onThreeNodes(seedTopology({ world: 'seed' })));
  await world.ready();
  world.clock.advance(UNUSED_AFTER_MS + 2_000);
  Object.assign(asked, { queries: 0, dues: 0 });
  world.clock.advance(SECONDS * 1_000);
  assert.deepEqual(world.failures, []);
  assert.equal(asked.dues, 0);
  assert.ok(asked.queries > 0 && asked.queries <= QUERIES_MAX * SECONDS, `${asked.queries} queries in ${SECONDS} s`);
});

test('a node is in use while a player is connected to it, and after each entry', async () => {
  const world = new SeedWorld();
  await world.ready();
  const used = () => [...world.network.isUnused].flatMap(([node, isUnused]) => (isUnused() ? [] : [node]));
  world.link();
  new WatchedLinks(world).advance(UNUSED_AFTER_MS + 2_000);
  assert.deepEqual(used(), [REGION]);
  await world.player('mia');
  assert.ok(used().includes(world.leaderOf('auth') ?? assert.fail()));
});

/** Links in memory need no keepalives, so this runs the rule of real links beside them. */
class WatchedLinks {
  readonly #world: SeedWorld;
  readonly #ends = new Map<string, { readonly keepalive: Keepalive; spokeMs: number }>();

  constructor(world: SeedWorld) {
    this.#world = world;
    world.network.overhear = (from, to) => this.spoke(from, to);
  }

  spoke(from: number, to: number): void {
    this.#end(from, to).spokeMs = this.#world.clock.monotonicMs();
  }

  /** Lets time pass, and returns the number of keepalives. */
  advance(ms: number): number {
    const { clock, network } = this.#world;
    let sent = 0;
    for (let passedMs = 0; passedMs < ms; passedMs += TICK_MS) {
      clock.advance(TICK_MS);
      for (const from of this.#world.nodes.keys()) {
        const use = network.isUnused.get(from)?.() === true ? 'unused' : 'used';
        for (const to of network.linksOf(from)) {
          const { keepalive, spokeMs } = this.#end(from, to);
          const frame = keepalive.due(use, clock.monotonicMs() - spokeMs);
          if (frame === undefined) continue;
          this.spoke(from, to);
          this.#end(to, from).keepalive.take(frame);
          sent += 1;
        }
      }
    }
    return sent;
  }

  #end(from: number, to: number) {
    const end = this.#ends.get(`${from} ${to}`) ?? { keepalive: new Keepalive(), spokeMs: 0 };
    this.#ends.set(`${from} ${to}`, end);
    return end;
  }
}

function positionsOf({ nodes }: SeedWorld): readonly (number | undefined)[] {
  const statuses = [...nodes.values()].map((node) => node.status());
  return statuses.flatMap(({ groups, copies, store }) => [...groups, ...copies, store].map((log) => log?.applied));
}

function ticksOf({ nodes }: SeedWorld): number {
  return [...nodes.values()].flatMap((node) => node.status().spaces).reduce((sum, space) => sum + space.ticks, 0);
}
