// Watches how much room a world has for new players, warns early, and closes it to them before a node fails.
//
// `node.ts` has one. Each node checks its own limits. A global node that is nearly full tells all others, and gateways then
// refuse to make accounts. That happens outside the logs, so replays don't change. Players with an account still get in.
import { nextTickMs } from '../base/ticks.ts';
import { SNAPSHOT_BYTES_MAX } from '../protocols/raft/messages.ts';
import type { Clock, HeapUse } from '../runtime/ports.ts';
import type { Troubles } from '../runtime/troubles.ts';
import { encodePeerMessage } from '../wire/peers/peer.ts';

export const LOOK_EVERY_MS = 2_000;
/** A gateway that has heard nothing for this long takes new players again. */
export const CLOSED_MS: number = 5 * LOOK_EVERY_MS;
/** Above a half, a copy that is sent a whole state has no room for it beside its own. */
const WARN_PERCENT = 45;
/** The rest is for what players own and do, and for the garbage collector. */
const CLOSE_PERCENT = 70;
const ABOUT = 'room for players';
const RUNBOOK = 'See "The world is filling up" in docs/operate/runbook.md';

/** These sizes grow with the number of players on one node. */
export interface NodeSizes {
  readonly heap: HeapUse | undefined;
  /** The size of each log's state, by the log's name. */
  readonly states: readonly { readonly name: string; readonly bytes: number }[];
  /** Absent unless this node holds the accounts. */
  readonly players: Count | undefined;
  /** Counts the holdings in each shard of this node. A new player may be sent to any shard, so each needs room. */
  readonly holders: readonly (Count & { readonly name: string })[];
}

interface Count {
  readonly count: number;
  readonly max: number;
}

export interface PlayerRoomOptions {
  readonly clock: Clock;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  /** Sends a frame to all gateways. It's absent on a node whose size doesn't depend on the accounts. */
  readonly toGateways?: ((frame: Uint8Array) => void) | undefined;
}

interface Use {
  readonly text: string;
  readonly percent: number;
  readonly isFull: boolean;
}

export class PlayerRoom {
  readonly #o: PlayerRoomOptions;
  #closedUntilMs = -Infinity;
  #cancel: (() => void) | undefined;

  constructor(options: PlayerRoomOptions) {
    this.#o = options;
  }

  /** Whether gateways must refuse to make accounts. */
  get isClosed(): boolean {
    return this.#o.clock.monotonicMs() < this.#closedUntilMs;
  }

  start(sizes: () => NodeSizes): void {
    const { clock } = this.#o;
    this.#cancel = clock.wakeAt(nextTickMs(clock.monotonicMs(), LOOK_EVERY_MS), () => {
      this.#look(sizes());
      this.start(sizes);
    });
  }

  stop(): void {
    this.#cancel?.();
  }

  /** Another node has said that it's full. */
  heardFull(): void {
    this.#closedUntilMs = this.#o.clock.monotonicMs() + CLOSED_MS;
  }

  #look(sizes: NodeSizes): void {
    const { troubles, toGateways } = this.#o;
    const high = usesOf(sizes).filter(({ percent }) => percent >= WARN_PERCENT);
    if (high.length === 0) return troubles.end(ABOUT);
    const closes = toGateways !== undefined && high.some(({ isFull }) => isFull);
    if (closes) toGateways(encodePeerMessage({ kind: 'full' }));
    const effect = closes ? 'New players are refused as world-full' : 'Players notice nothing yet';
    troubles.report(ABOUT, [...high.map(({ text }) => text), effect, RUNBOOK].join('. '));
  }
}

function usesOf({ heap, states, players, holders }: NodeSizes): readonly Use[] {
  const uses = states.map(({ name, bytes }) => bytesUse(`The state of ${name}`, bytes, SNAPSHOT_BYTES_MAX));
  if (heap !== undefined) uses.push(bytesUse('The heap', heap.liveBytes, heap.limitBytes));
  if (players !== undefined) uses.push(countUse('The world has', players));
  return [...uses, ...holders.map((each) => countUse(`The shard ${each.name} has the goods of`, each))];
}

function countUse(start: string, { count, max }: Count): Use {
  return { text: `${start} ${count} of ${max} players`, percent: (100 * count) / max, isFull: count >= max };
}

function bytesUse(what: string, bytes: number, bytesMax: number): Use {
  const percent = (100 * bytes) / bytesMax;
  const [used, max] = [bytes, bytesMax].map((each) => Math.round(each / 2 ** 20));
  return { text: `${what} takes ${used} of ${max} MiB`, percent, isFull: percent >= CLOSE_PERCENT };
}
