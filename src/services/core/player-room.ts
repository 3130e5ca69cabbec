// Watches how much room a world has for new players, warns early, and closes it to them before a node fails.
//
// `node.ts` has one. Each node checks its own limits. A global node that is nearly full tells all others, and gateways then
// refuse to make accounts. That happens outside the logs, so replays don't change. Players with an account still get in.
// If only some shards are full, gateways give new players their homes in the others.
import { nextTickMs } from '../../base/ticks.ts';
import { SNAPSHOT_BYTES_MAX } from '../../protocols/raft/messages.ts';
import type { Clock, HeapUse } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import { encodePeerMessage } from '../../wire/peers/peer.ts';

export const LOOK_EVERY_MS = 2_000;
/** A gateway that has heard nothing for this long takes new players again. */
export const CLOSED_MS: number = 5 * LOOK_EVERY_MS;
/** Above a half, a copy that is sent a whole state has no room for it beside its own. */
const WARN_PERCENT = 45;
/** The rest is for what players own and do, and for the garbage collector. */
const CLOSE_PERCENT = 70;
/** A shard reports this early, so that it can still open the holdings of the players who are on their way. */
const SHARD_FULL_PERCENT = 99.9;
const ABOUT = 'room for players';
const REFUSED = 'New players are refused as world-full';
export const RUNBOOK = 'See "The world is filling up" in docs/operate/runbook.md';

/** These sizes grow with the number of players on one node. */
export interface NodeSizes {
  readonly heap: HeapUse | undefined;
  /** The size of each log's state, by the log's name. */
  readonly states: readonly { readonly name: string; readonly bytes: number }[];
  /** Absent unless this node holds the accounts. */
  readonly players: Count | undefined;
  /** Counts the holdings in each shard of this node. */
  readonly holders: readonly (Count & { readonly name: string })[];
  /** Counts the entries of each shard of this node whose numbers can run out. */
  readonly entries?: readonly (Count & { readonly name: string })[];
  /** Lists the world's shards, the hub first, if new players can avoid a full one. */
  readonly homes?: readonly { readonly name: string; readonly number: number }[];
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
  /** Lists the shards that may get new players. */
  readonly shards?: () => readonly number[];
}

interface Use {
  readonly text: string;
  readonly percent: number;
  readonly isFull: boolean;
  /** The limit concerns only the players of these shards. Without them, it concerns every new player. */
  readonly shards?: readonly number[] | undefined;
}

export class PlayerRoom {
  readonly #o: PlayerRoomOptions;
  #closedUntilMs = -Infinity;
  /** Has at most one time for each log. */
  readonly #fullUntilMs = new Map<number, number>();
  #cancel: (() => void) | undefined;

  constructor(options: PlayerRoomOptions) {
    this.#o = options;
  }

  /** Whether gateways must refuse to make accounts. */
  get isClosed(): boolean {
    if (this.#o.clock.monotonicMs() < this.#closedUntilMs) return true;
    return this.#fullUntilMs.size > 0 && this.#o.shards?.().every((log) => this.isShardFull(log)) === true;
  }

  isShardFull(log: number): boolean {
    return this.#o.clock.monotonicMs() < (this.#fullUntilMs.get(log) ?? -Infinity);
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

  heardFullShard(log: number): void {
    this.#fullUntilMs.set(log, this.#o.clock.monotonicMs() + CLOSED_MS);
  }

  #look(sizes: NodeSizes): void {
    const { troubles, toGateways } = this.#o;
    const high = usesOf(sizes).filter(({ percent }) => percent >= WARN_PERCENT);
    if (high.length === 0) return troubles.end(ABOUT);
    const full = toGateways === undefined ? [] : high.filter(({ isFull }) => isFull);
    const closes = full.some(({ shards }) => shards === undefined);
    if (closes) toGateways?.(encodePeerMessage({ kind: 'full' }));
    for (const log of new Set(full.flatMap(({ shards = [] }) => shards)))
      toGateways?.(encodePeerMessage({ kind: 'full-shard', log }));
    const effect = closes
      ? REFUSED
      : full.length > 0
        ? `${REFUSED} only if all shards are full`
        : 'New players still get in';
    troubles.report(ABOUT, [...high.map(({ text }) => text), effect, RUNBOOK].join('. '));
  }
}

function usesOf({ heap, states, players, holders, entries = [], homes = [] }: NodeSizes): readonly Use[] {
  // Each new player adds to the hub's state, wherever they live.
  const further = homes.slice(1);
  const uses = states.map((state): Use => ({
    ...bytesUse(`The state of ${state.name}`, state.bytes, SNAPSHOT_BYTES_MAX),
    shards: numbersAmong(further, [state]),
  }));
  if (heap !== undefined)
    uses.push({ ...bytesUse('The heap', heap.liveBytes, heap.limitBytes), shards: numbersAmong(further, states) });
  if (players !== undefined) uses.push(countUse('The world has', players));
  for (const each of holders) {
    const [use, shards] = [countUse(`The shard ${each.name} has the goods of`, each), numbersAmong(homes, [each])];
    uses.push(shards === undefined ? use : { ...use, shards, isFull: use.percent >= SHARD_FULL_PERCENT });
  }
  for (const { name, count, max } of entries) {
    const text = `The shard ${name} has written ${count} of ${max} entries. From that limit on, it refuses its players' commands`;
    uses.push({
      text,
      percent: (100 * count) / max,
      isFull: count >= max,
      shards: numbersAmong(homes, [{ name }]) ?? [],
    });
  }
  return uses;
}

/** Returns the numbers of the logs, or `undefined` unless each is one of these shards. */
function numbersAmong(
  shards: NonNullable<NodeSizes['homes']>,
  logs: readonly { readonly name: string }[],
): Use['shards'] {
  const numbers = logs.flatMap((log) => shards.find(({ name }) => name === log.name)?.number ?? []);
  return numbers.length > 0 && numbers.length === logs.length ? numbers : undefined;
}

function countUse(start: string, { count, max }: Count): Use {
  return { text: `${start} ${count} of ${max} players`, percent: (100 * count) / max, isFull: count >= max };
}

function bytesUse(what: string, bytes: number, bytesMax: number): Use {
  const percent = (100 * bytes) / bytesMax;
  const [used, max] = [bytes, bytesMax].map((each) => Math.round(each / 2 ** 20));
  return { text: `${what} takes ${used} of ${max} MiB`, percent, isFull: percent >= CLOSE_PERCENT };
}
