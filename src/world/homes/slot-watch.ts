// Notes what the rule under way touches, and says afterwards whether it needed something of another shard.
//
// It is the guard of a log with homes. It never throws, so a rule's `try` can't hide a miss.
import { rowName, type SlotGuard } from '../partitions/slot-part.ts';
import { reach } from '../findings/rule-reach.ts';
import { FIRST_BAG, isBagNumber, logOfBag } from '../../wire/economy/bags.ts';
import type { Surroundings } from '../core/feature.ts';

/** Says what one run of a rule has needed. */
export class Needs {
  /** Lists all players whom the rule touched. */
  readonly players: Set<number> = new Set();
  /** Lists those whose slots are elsewhere. */
  readonly absent: Set<number> = new Set();
  /** Names the first thing that only the hub has. */
  cause: string | undefined;
  usesSharedTable = false;
  missesItem = false;
  /** The rule runs because time has passed, and no command has brought it. */
  isTimed = false;
  /** The rule comes after the timers in these lines, and of these rows. They are noted only while jobs wait. */
  timers: { readonly lines: Set<string>; readonly rows: Set<string> } | undefined;
}

export interface WatchedShard {
  readonly shard: number;
  readonly nowMs: number;
  readonly knowsOfLoss: boolean;
  /** Returns whether rules can use a player's slot here. */
  has(player: number): boolean;
  holds(player: number): boolean;
  hasStaked(player: number, feature?: string): boolean;
  keeperOf(log: number): number | undefined;
  readonly here: Surroundings;
}

/** Names the line of a feature's timers for one owner, or for 0. */
export function timerLine(feature: string, player: number): string {
  return `timer ${feature} ${player}`;
}

export class SlotWatch implements SlotGuard {
  readonly #log: WatchedShard;
  #needs: Needs | undefined;
  #caller = 0;

  constructor(log: WatchedShard) {
    this.#log = log;
  }

  get shard(): number {
    return this.#log.shard;
  }

  get nowMs(): number {
    return this.#log.nowMs;
  }

  /** A log hears of a loss before any command, but overdue timers run even earlier. */
  get mayHaveLost(): boolean {
    return this.#log.knowsOfLoss || this.#needs?.isTimed === true;
  }

  /** It's set while a rule runs. */
  get needs(): Needs | undefined {
    return this.#needs;
  }

  /** Names the player of the rule under way. It's 0 if there is none. */
  get caller(): number {
    return this.#caller;
  }

  /** Notes in `needs` what `run` touches. With `undefined`, it notes nothing. */
  during<Result>(needs: Needs | undefined, caller: number, run: () => Result): Result {
    const [outer, outerCaller] = [this.#needs, this.#caller];
    this.#needs = needs;
    this.#caller = caller;
    try {
      return run();
    } finally {
      this.#needs = outer;
      this.#caller = outerCaller;
    }
  }

  /** A time limit may end a query without `finally`. So each entry and each query begins with this. */
  reset(): void {
    reach.realm = undefined;
    this.#needs = undefined;
  }

  /** Returns whether a run with these needs can't count in this log. */
  lacks({ absent, cause, missesItem }: Needs): boolean {
    return absent.size > 0 || (this.shard !== 0 && (cause !== undefined || missesItem));
  }

  touches(player: number, feature?: string): boolean {
    const needs = this.#needs;
    // Arguments may hold any value. No log has rows of an invalid player.
    if (needs === undefined || !Number.isSafeInteger(player) || player < 0) return false;
    reach.realm?.touches(player);
    // The rule will be refused, so it needs no further slot.
    if (reach.realm?.isExceeded === true) return false;
    const isBag = player >= FIRST_BAG || isBagNumber(player);
    if (player === 0 || (isBag && this.keeperOf(logOfBag(player)) === undefined)) {
      this.needsHub(player === 0 ? 'player 0' : 'a bag');
      return false;
    }
    if (feature !== undefined) needs.timers?.lines.add(timerLine(feature, player));
    if (!needs.players.has(player)) {
      needs.players.add(player);
      if (!this.#log.has(player)) needs.absent.add(player);
    }
    if (feature !== undefined && this.#log.hasStaked(player, feature)) needs.absent.add(player);
    // An absent bag simply looks empty.
    return !isBag && needs.absent.has(player);
  }

  keeperOf(log: number): number | undefined {
    return this.#log.keeperOf(log);
  }

  get isKeeper(): boolean {
    return this.#log.here.realm !== undefined;
  }

  needsHub(cause: string): void {
    if (reach.realm !== undefined) reach.realm.needsHub(cause);
    else if (this.#needs !== undefined) this.#needs.cause ??= cause;
  }

  shares(feature: string, table: string, key?: unknown): void {
    const needs = this.#needs;
    if (needs === undefined) return;
    if (reach.realm !== undefined) return reach.realm.needsHub(table);
    needs.cause ??= table;
    needs.usesSharedTable = true;
    needs.timers?.lines.add(timerLine(feature, 0));
    if (key !== undefined) needs.timers?.rows.add(rowName(table, key));
  }

  /** The item may be the caller's. Or it's set aside, and then the hub has a copy. */
  missesItem(): void {
    // A rule with `perRealm` names each item's owner.
    if (this.#needs === undefined || reach.realm !== undefined) return;
    this.#needs.missesItem = true;
    if (this.#caller > 0) this.touches(this.#caller);
  }

  hasStaked(player: number): boolean {
    return this.#log.hasStaked(player);
  }

  holds(player: number): boolean {
    return this.#log.holds(player);
  }
}
