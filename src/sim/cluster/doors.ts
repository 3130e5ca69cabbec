// The doors of a simulated process, for the shipped parts of a node: those it needs, and the others locked.
//
// The hosts open them. What is locked here does not belong to a simulated node; whoever knocks is a fault.
import { InvariantError } from '../../base/errors.ts';
import type { Random } from '../../base/random.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { Troubles } from '../../runtime/troubles.ts';
import { CommonClock } from '../../services/common-clock.ts';
import type { NodeDoors, NodeSetting } from '../../services/node-role.ts';
import { withLogFeatures } from '../../services/topology/topology.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { World } from './setting.ts';
import { openSurvey, type Survey } from '../../services/gateway/survey.ts';
import type { Place } from '../../wire/calls.ts';
import type { NodeId } from '../../base/id.ts';
import { BatchedSender } from '../../services/calls/batched-sender.ts';
import { Spaces, type SpacesOptions } from '../../services/space/spaces.ts';
import { type LooseLinks, SIM_TICK_MS } from '../plan/motion-plan.ts';

const LATE_US_MAX = 2_000_000;
/** Of a square's side, in the units of a `Place`: a few hundred metres. */
const SIDE = 50_000;
const DIGITS = 7;
const BYTES_MAX = 256;

/** What a host needs of the clock that its node goes by. */
export type SharedClock = Pick<CommonClock, 'clock' | 'start' | 'up' | 'received'>;

/** The clock that a shipped node would go by. */
export function commonClockOf(
  { plan, topology }: World,
  { node, clock: own }: VirtualProcess,
  peers: Peers,
): SharedClock {
  if (plan.hasOneClock === true) return { clock: own, start() {}, up() {}, received: () => false };
  const others = topology.nodes.map(({ id }) => id).filter((id) => id !== node);
  return new CommonClock({ own, peers, others, troubles: new Troubles(own) });
}

/** Where all clocks may jump together, what a gateway waits for comes with them: a player who left is gone by then. */
export function gatewayClockOf({ plan }: World, clock: Clock): Clock {
  if (plan.hasOneClock !== true) return clock;
  return {
    ...clock,
    monotonicMs: () => clock.wallMs(),
    wakeAt: (atMs, wake) => clock.wakeAt(clock.monotonicMs() + atMs - clock.wallMs(), wake),
  };
}

export function settingOf(
  world: World,
  life: VirtualProcess,
  o: {
    readonly peers: Peers;
    readonly clock: Clock;
    readonly random: Random;
    readonly openCopy?: NodeDoors['openCopy'];
    readonly setCopyAside?: NodeDoors['setCopyAside'];
    readonly openStore?: NodeDoors['openStore'];
    readonly setStoreAside?: NodeDoors['setStoreAside'];
  },
): NodeSetting {
  const { topology: first, features, studio } = world;
  const { peers, clock, random, openCopy = locked, setCopyAside = locked } = o;
  const doors: NodeDoors = {
    clock,
    entropy: { bytes: (count) => Uint8Array.from({ length: count }, () => random.integer(0, BYTES_MAX - 1)) },
    logger: {
      log(_level, event, { log, at, stack } = {}) {
        // A real node goes on after a bug of ours. A simulated run must fail at it.
        if (event === 'stock-feature-threw') throw thrownWith(String(stack));
        if (event === 'feature-threw')
          world.failed?.({ log: String(log), at: String(at), cause: thrownWith(String(stack)) });
      },
    },
    peers,
    get incarnations() {
      return locked();
    },
    get secrets() {
      return locked();
    },
    machine: { pid: 1, residentBytes: () => 0 },
    openStorage: locked,
    openCopy,
    setCopyAside,
    openStore: o.openStore ?? locked,
    setStoreAside: o.setStoreAside ?? locked,
    loadLand: locked,
    fail: (cause) => life.end(cause),
  };
  return {
    features,
    studio,
    node: life.node,
    doors,
    troubles: new Troubles(life.clock),
    // A process learns of replaced nodes when it starts again, and of published features at once.
    get topology() {
      return withLogFeatures(first, studio?.live?.logs ?? new Map());
    },
  };
}

/** The node's log has the text alone. */
function thrownWith(stack: string): Error {
  const [, name = 'Error', message = stack] = /^(\w+): (.*)/.exec(stack) ?? [];
  return Object.assign(new Error(message), { name, stack });
}

function locked(): never {
  throw new InvariantError('a simulated node has no such door');
}

// The parcel at a place, for tests: a grid of squares on a world that is all land. Gateways use the real grid and coasts,
// which need packages that the simulator doesn't have.

export const survey: Survey = openSurvey({ cellOf, isLand: () => true });

function cellOf({ lat, lon }: Place): string {
  const row = Math.floor((lat + 900_000_000) / SIDE);
  const column = Math.floor((lon + 1_800_000_000) / SIDE);
  return `8${hex(row)}${hex(column)}`;
}

function hex(count: number): string {
  return count.toString(16).padStart(DIGITS, '0');
}

// The spaces of a region node: the shipped ones, on its links and its clock, and watched. Their frames may travel one by
// one, lost, doubled and out of order, as the port to other nodes allows.

/** `touched` is called whenever something may have changed in them. */
export function openSpaces(
  world: World,
  life: VirtualProcess,
  o: {
    readonly peers: Peers;
    readonly clock: Clock;
    readonly links: LooseLinks;
    readonly touched: () => void;
    /** Where no rules decide about it, players appear anywhere. */
    readonly spawnFor?: SpacesOptions['spawnFor'];
  },
): Spaces {
  const clock = watchedClock(o.clock, o.touched);
  const random = world.random.split(`motion ${life.node} at ${world.queue.nowUs}`);
  const regions = world.topology.regions.map((plan) => ({ ...plan, tickMs: SIM_TICK_MS }));
  return new Spaces({
    self: life.node,
    clock,
    logger: { log: () => {} },
    sender: new BatchedSender(o.clock, loosened(world, life, { ...o, random })),
    regions,
    isLand: () => true,
    ...(o.spawnFor && { spawnFor: o.spawnFor }),
  });
}

function watchedClock(clock: Clock, touched: () => void): Clock {
  const wakeAt: Clock['wakeAt'] = (atMs, wake) =>
    clock.wakeAt(atMs, () => {
      touched();
      wake();
    });
  return { ...clock, wakeAt };
}

function loosened(
  { network, queue }: World,
  life: VirtualProcess,
  { peers, links, random }: { readonly peers: Peers; readonly links: LooseLinks; readonly random: Random },
): Peers {
  const later = (to: NodeId, frame: Uint8Array): void => {
    queue.after(random.integer(0, LATE_US_MAX), () =>
      life.take('order', () => {
        if (!peers.connected(to)) return;
        peers.send(to, frame);
        peers.flush();
      }),
    );
  };
  const send: Peers['send'] = (to, frame) => {
    if (network.isCalm) return peers.send(to, frame);
    if (random.chance(links.doubled, 1_000)) later(to, frame);
    if (random.chance(links.lost, 1_000)) return;
    if (random.chance(links.late, 1_000)) later(to, frame);
    else peers.send(to, frame);
  };
  return { ...peers, send };
}
