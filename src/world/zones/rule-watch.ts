// Notes what the rule under way touches, and says afterwards whether it needed something of another log.
//
// It is the `ZoneGuard` of a log. `zone-log.ts` turns it on around each rule of a zoned feature. It stores nothing.
import type { LatLon } from '../../base/earth.ts';
import { outputMark, undoOutput } from '../../base/rule-output.ts';
import { birthLog } from './birth-logs.ts';
import { isPaused } from './letters.ts';
import { movingTo } from './moving-maps.ts';
import { rowId } from './pointers.ts';
import { hasWaitingTimers, holderIn, holderOf } from './waiting-rules.ts';
import { playerSubject } from '../division/zone-guard.ts';
import type { Pointer, WaitingRule } from './zone-state.ts';
import type { Zone } from './zone.ts';
import type { ZoneGuard } from '../partitions/zoning.ts';

/** A try runs on without absent rows until it has named this many players. That ends a loop that waits for an exception. */
const GATHERED_MAX = 256;

/** A rule that waits for a map has this in place of a timer's ID. */
export const A_MAP = 'a map';

/** Says what a rule has needed. */
export interface Needs {
  /** All players whose rows it touched. */
  readonly players: readonly number[];
  /** Whether the partition of one of them is elsewhere. */
  readonly lacksPlayers: boolean;
  /** The first pointer of a row that it looked for. */
  readonly pointer: Pointer | undefined;
  /** Whether it also found a thing here. With a `pointer`, it then needs two logs. */
  readonly hasFound: boolean;
  readonly hasLooked: boolean;
  /** The log that serves the place that the rule is about, if that is another log. */
  readonly placeAt: number | undefined;
  /** The first row that it looked for in vain, and for which this log has no pointer. */
  readonly unknownRow: string | undefined;
  /** The log that knows of that row, if the call must go there. */
  readonly knownAt: number | undefined;
  /** This waiting timer must run first, or `A_MAP` must arrive. */
  readonly awaits: string | undefined;
}

/** A call that can be sent to another log. `caller` is the player whose partition a command needs. */
export interface MovableCall {
  readonly mode: 'command' | 'query';
  readonly caller?: number;
  /** A query waits for timers, as commands do. A node can't wait for its own queries. */
  readonly heedsTimers?: boolean;
}

export function isLacking({ lacksPlayers, pointer, placeAt, knownAt, awaits }: Needs): boolean {
  return lacksPlayers || (pointer ?? placeAt ?? knownAt ?? awaits) !== undefined;
}

export class RuleWatch implements ZoneGuard {
  /** The sets of players that undone timers and turns have needed. The end of the entry claims them. */
  claims: (readonly number[])[] = [];
  /** Undone rules of these players need the map in that log. The end of the entry sends the players there. */
  leaving: { readonly player: number; readonly log: number }[] = [];
  /** It is set while a rule of a zoned feature runs. */
  #zone: Zone | undefined;
  readonly #players = new Set<number>();
  #lacksPlayers = false;
  #pointer: Pointer | undefined;
  #hasFound = false;
  #place: LatLon | undefined;
  #unknownRow: string | undefined;
  #call: MovableCall | undefined;
  /** Whether the key of the unknown row may come from a player's row. */
  #hasReadPlayer = false;
  #isInsisting = false;
  #fetched = 0;
  #leaves: RuleWatch['leaving'][number] | undefined;
  /** It's set within `behindTimers`. A time limit can cut a query off, so queries must not set it. */
  #heedsTimers = false;
  /** A timer has this place among those that wait. Other rules have none. */
  #timer: number | undefined;
  readonly #holds = new Set<string>();
  #awaits: string | undefined;
  /** The output of the rule under way begins here. */
  #printed = 0;
  /** Describes the last rule for which `wasAbsent` returned `true`. */
  undone: Pick<WaitingRule, 'holds' | 'players' | 'awaits'> = { holds: [], players: [], awaits: '' };

  begin(zone: Zone, call?: MovableCall): void {
    this.#zone = zone;
    this.#call = call;
    this.#reset();
    if (call?.caller !== undefined) this.#need(call.caller);
  }

  end(): Needs {
    const needs = this.#needs;
    this.stop();
    return needs;
  }

  stop(): void {
    this.#zone = undefined;
    this.#call = undefined;
    this.#reset();
  }

  /** Whether the rule under way will be undone. An exception is then no fault of its feature. */
  get isLacking(): boolean {
    return this.#zone !== undefined && isLacking(this.#needs);
  }

  get isReading(): boolean {
    return this.#call?.mode === 'query';
  }

  /** Runs a rule that must not overtake waiting timers. A timer passes its own place among them. */
  behindTimers<Result>(timer: number | undefined, run: () => Result): Result {
    const [heeded, outer] = [this.#heedsTimers, this.#timer];
    [this.#heedsTimers, this.#timer] = [true, timer];
    try {
      return run();
    } finally {
      [this.#heedsTimers, this.#timer] = [heeded, outer];
    }
  }

  hasHolds(): boolean {
    const heedsTimers = this.#heedsTimers || this.#call?.heedsTimers === true;
    return heedsTimers && this.#zone !== undefined && hasWaitingTimers(this.#zone);
  }

  isGathering(): boolean {
    return this.#heedsTimers && this.#lacksPlayers && this.#players.size <= GATHERED_MAX;
  }

  reaches(table: string, key: unknown, how: 'key' | 'list'): void {
    if (this.#timer !== undefined || this.hasHolds()) this.#reach(rowId(table, JSON.stringify(key)), how);
  }

  counts(table: string): void {
    if (this.#zone !== undefined && this.hasHolds())
      this.#awaits ??= holderIn(this.#zone, table, this.#timer ?? Infinity);
  }

  /** A timer doesn't hold the rows of a list, because it may have looked at a whole crowd. */
  #reach(subject: string, how: 'key' | 'list'): void {
    if (this.#zone === undefined) return;
    if (this.#timer !== undefined && how === 'key') this.#holds.add(subject);
    if (this.hasHolds()) this.#awaits ??= holderOf(this.#zone, subject, this.#timer ?? Infinity);
  }

  touches(player: number): void {
    if (this.#timer !== undefined || this.hasHolds()) this.#reach(playerSubject(player), 'key');
    this.#hasReadPlayer ||= this.#unknownRow === undefined;
    this.#need(player);
  }

  #need(player: number): void {
    if (this.#zone === undefined || this.#players.has(player)) return;
    this.#players.add(player);
    this.#lacksPlayers ||= !this.#zone.has(player);
  }

  missed(table: string, key: string): void {
    const zone = this.#zone;
    if (zone === undefined || this.#pointer !== undefined) return;
    this.#pointer = zone.state.pointers.get(rowId(table, key));
    if (this.#pointer === undefined) this.#unknownRow ??= rowId(table, key);
  }

  insists(): void {
    this.#isInsisting = true;
  }

  fetches(player: number): void {
    this.#fetched = player;
  }

  found(): void {
    this.#hasFound = true;
  }

  looked(place: LatLon): void {
    this.#place ??= place;
    this.usesPlace(place);
  }

  hasMovingMap(): boolean {
    return this.#zone !== undefined && this.#zone.state.moving.size > 0;
  }

  usesPlace(place: LatLon): void {
    if (this.#zone !== undefined && movingTo(this.#zone, place) !== undefined) this.awaitsMap();
  }

  awaitsMap(): void {
    this.#awaits = A_MAP;
  }

  follows(player: number, place: LatLon): void {
    const zone = this.#zone;
    if (zone?.has(player) !== true) return;
    this.awaitsMap();
    if (movingTo(zone, place) === undefined) this.#leaves = { player, log: zone.owners.logAt(place) };
  }

  wasAbsent(): boolean {
    const zone = this.#zone;
    if (zone === undefined) return false;
    const isAbsent = this.#lacksPlayers || (this.#pointer ?? this.#awaits) !== undefined || isPaused(zone);
    if (isAbsent) undoOutput(this.#printed);
    if (isAbsent) this.undone = { holds: [...this.#holds], players: [...this.#players], awaits: this.#awaits ?? '' };
    if (this.#leaves !== undefined) this.leaving.push(this.#leaves);
    else if (this.#lacksPlayers) this.claims.push([...this.#players]);
    this.#reset();
    return isAbsent;
  }

  serves(place: LatLon): boolean {
    return this.#zone?.serves(place) ?? true;
  }

  get #needs(): Needs {
    const place = this.#hasFound ? undefined : this.#place;
    const owner = place === undefined ? this.#followedTo : this.#zone?.owners.logAt(place);
    const needs = {
      players: [...this.#players],
      lacksPlayers: this.#lacksPlayers,
      pointer: this.#pointer,
      hasFound: this.#hasFound,
      hasLooked: this.#place !== undefined || this.#players.has(this.#fetched),
      placeAt: owner === this.#zone?.number ? undefined : owner,
      unknownRow: this.#unknownRow,
      knownAt: this.#knownAt,
      awaits: this.#awaits,
    };
    // No other log could run the rule now, so nothing may send it on, or count against its hops.
    if (this.#awaits !== A_MAP) return needs;
    return { ...needs, pointer: undefined, placeAt: undefined, unknownRow: undefined, knownAt: undefined };
  }

  /** An insisting query takes its players to the log that made the row, as it takes them to a place. */
  get #followedTo(): number | undefined {
    if (!this.#isInsisting || this.#call?.mode !== 'query' || this.#hasFound || this.#lacksPlayers) return undefined;
    return this.#zone && this.#unknownRow !== undefined ? birthLog(this.#zone, this.#unknownRow) : undefined;
  }

  /** A thing or place that decides the rule's log comes first. Otherwise two logs would send the call to each other. */
  get #knownAt(): number | undefined {
    if (this.#zone === undefined || this.#call === undefined || this.#unknownRow === undefined) return undefined;
    if (this.#hasFound || this.#pointer !== undefined || this.#place !== undefined) return undefined;
    // Without the player's rows, a rule may ask for another key. A command fetches them first, and a query stays with them.
    if (this.#hasReadPlayer && (this.#lacksPlayers || this.#call.mode === 'query')) return undefined;
    return birthLog(this.#zone, this.#unknownRow);
  }

  #reset(): void {
    this.#printed = outputMark;
    if (this.#players.size > 0) this.#players.clear();
    if (this.#holds.size > 0) this.#holds.clear();
    this.#awaits = undefined;
    this.#lacksPlayers = false;
    this.#pointer = undefined;
    this.#hasFound = false;
    this.#place = undefined;
    this.#unknownRow = undefined;
    this.#hasReadPlayer = false;
    this.#isInsisting = false;
    this.#fetched = 0;
    this.#leaves = undefined;
  }
}
