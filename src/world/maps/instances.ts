// Opens instances, closes them on time or when they stay empty, and frees the plots of closed maps.
//
// An instance is empty while none of its players stands in the region. So a player who is offline doesn't keep it open.
// A channel also stays open while it has lasting rows, such as a house.
// In a region with zones, only the log that serves an instance's plot knows whether it's empty, and frees the plot.
// So a floor with players regularly restarts the other floors' time without players, in all logs.
import { noteLimit } from '../../base/reached-limits.ts';
import type { Spot } from '../../wire/spot.ts';
import type { Visitors } from '../visits/region-visits.ts';
import type { Blueprint } from '../terrain/atlas.ts';
import type { Floor, Floors } from './floors.ts';
import type { Opener, Openers } from './openers.ts';
import { onOriginal, stamped } from './place-stamps.ts';
import type { PlotCopies } from './plot-copies.ts';
import type { PlotRegister, PlotRow } from './plot-register.ts';
import type { Seats } from './seats.ts';
import type { Stays } from './stays.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** Instances count until their plots are free. */
export const INSTANCES_MAX = 2_000;
export const EMPTY_MS = 300_000;
/** A floor with players tells the other floors this often. */
const VISITED_MS = 60_000;
/** A timer that is this late shows that its log was down. */
const LATE_MS = 5_000;
/** One entry handles at most this many rows, stays and plots. The next entry continues. */
const SLICE_MAX = 1_000;
/** A new instance clears this many rows from its plot at once. That leaves its rule half of an entry's rows. */
const LEFTOVER_ROWS_MAX = 50_000;

export interface Opening {
  readonly lastsMs?: number | undefined;
  /** The new instance is a further floor of this one. */
  readonly partOf?: number | undefined;
  /** It should lie in the same log as this plot. */
  readonly beside?: number | undefined;
}

export class Instances {
  readonly #plots: PlotRegister;
  readonly #stays: Stays;
  readonly #visitors: Visitors;
  readonly #copies: PlotCopies;
  readonly #floors: Floors;
  readonly #seats: Seats;
  readonly #openers: Openers;

  constructor(
    plots: PlotRegister,
    stays: Stays,
    visitors: Visitors,
    { copies, floors, seats, openers }: { copies: PlotCopies; floors: Floors; seats: Seats; openers: Openers },
  ) {
    this.#openers = openers;
    this.#floors = floors;
    this.#seats = seats;
    this.#copies = copies;
    this.#plots = plots;
    this.#stays = stays;
    this.#visitors = visitors;
  }

  /** Returns the new instance's ID, or `undefined` at the limit. */
  open(blueprint: Blueprint, nowMs: number, { lastsMs, partOf, beside }: Opening): number | undefined {
    if (this.#plots.rows.count('isInstance', true) >= INSTANCES_MAX) return undefined;
    const added = this.#copies.addInstance(blueprint, nowMs, beside);
    if (added === undefined) return undefined;
    const inherited = partOf === undefined ? null : (this.#plots.rows.get(partOf)?.closesAtMs ?? null);
    const closesAtMs = lastsMs === undefined ? inherited : nowMs + lastsMs;
    const row = closesAtMs === null ? added : this.#plots.rows.update(added.id, { closesAtMs });
    this.#copies.tell({ kind: 'opened', rows: [row] });
    this.begin(row, nowMs);
    if (partOf === undefined) return row.id;
    const first = this.#floors.firstOf(partOf) ?? partOf;
    const rows = [partOf, row.id].map((id) => ({ id, first }));
    this.#copies.tell({ kind: 'floors', rows });
    this.join(rows, nowMs);
    return row.id;
  }

  /** Counts an instance towards a player's share, unless it counts for somebody already. */
  charge(opener: Opener, nowMs: number): void {
    if (this.takeOpener(opener, nowMs)) this.#copies.tell({ kind: 'opener', row: opener });
  }

  /** Returns whether the opener is news to this log. */
  takeOpener(opener: Opener, nowMs: number): boolean {
    const isNew = this.#openers.add(opener);
    if (isNew) this.#closeSurplus(opener.id, nowMs);
    return isNew;
  }

  /** Makes these instances floors. */
  join(floors: readonly Floor[], nowMs: number): void {
    const known = floors.filter(({ id }) => this.#plots.rows.has(id));
    for (const floor of known) this.#floors.add(floor);
    for (const { id } of known) this.review(id, nowMs);
  }

  /** A player was on a floor of this dungeon just now. The empty floors' timers find the later time when they run. */
  noteVisit(first: number, nowMs: number): void {
    const { rows } = this.#plots;
    for (const { id } of this.#floors.rows.by('first', first))
      if ((rows.get(id)?.emptySinceMs ?? nowMs) < nowMs) rows.update(id, { emptySinceMs: nowMs });
  }

  /** Call it for each new row of an instance. */
  begin(row: PlotRow, nowMs: number): void {
    // A rule may have put a row here after the last instance had closed.
    if (this.#vacate(row, LEFTOVER_ROWS_MAX) > 0) noteLimit('leftover-rows');
    this.review(row.id, nowMs);
  }

  /** Another log has freed the instance's plot. This log has only the stays and rows of its own players there. */
  forget(id: number, nowMs: number): void {
    const row = this.#plots.rows.get(id);
    if (row === undefined) return;
    if (!row.isClosing) this.#plots.close(id, nowMs, this.#plots.nextStamp());
    this.#stays.release(id, Infinity);
    const isChannel = this.#plots.isRevised && this.#plots.withId(id)?.isFurtherChannel === true;
    const onAnyChannel = (place: Spot): Spot | undefined =>
      onOriginal(this.#plots, stamped(this.#plots, place, Infinity));
    this.#vacate(row, Infinity, isChannel ? onAnyChannel : undefined);
    this.#floors.rows.delete(id);
    this.#openers.rows.delete(id);
    this.#plots.free(row);
  }

  /** An earlier time of closing stays in force. */
  closeAt(id: number, atMs: number, nowMs: number): void {
    const row = this.#plots.rows.get(id);
    if (row === undefined || row.isClosing) return;
    this.#plots.rows.update(id, { closesAtMs: Math.min(atMs, row.closesAtMs ?? atMs) });
    this.review(id, nowMs);
  }

  /** Closes an instance if its time has come, and otherwise sets its timer. Call it when a player comes or goes. */
  review(id: number, nowMs: number): void {
    const row = this.#plots.rows.get(id);
    if (row === undefined || !row.isInstance || row.isClosing) return;
    const isServed = this.#copies.serves(row.plot);
    const isEmpty = isServed && !this.#hasPlayers(id);
    const first = isServed ? this.#floors.firstOf(id) : undefined;
    if (first !== undefined && (!isEmpty || row.emptySinceMs === null)) {
      this.noteVisit(first, nowMs);
      this.#copies.tell({ kind: 'visited', first });
    }
    const emptySinceMs = isEmpty ? this.#emptySinceMs(row, nowMs) : null;
    // An instance with players has a timer too, because an erasure deletes a stay without notice.
    const waitMs = first === undefined || isEmpty ? EMPTY_MS : VISITED_MS;
    const dueAtMs = Math.min(row.closesAtMs ?? Infinity, isServed ? (emptySinceMs ?? nowMs) + waitMs : Infinity);
    if (dueAtMs > nowMs) this.#plots.rows.update(id, { emptySinceMs, dueAtMs: dueAtMs === Infinity ? null : dueAtMs });
    else if (this.#isKept(row)) this.#plots.rows.update(id, { emptySinceMs: nowMs, dueAtMs: nowMs + EMPTY_MS });
    else this.#plots.close(id, nowMs, this.#plots.nextStamp());
    if (isEmpty && row.emptySinceMs === null) this.#closeSurplus(id, nowMs);
  }

  /** Does one slice of the work that is due. */
  advance(nowMs: number, onClosing?: (id: number) => void): void {
    for (let room = SLICE_MAX; room > 0; room--) {
      const row = this.#plots.rows.first('dueAtMs');
      if (row === undefined || (row.dueAtMs ?? Infinity) > nowMs) return;
      if (row.isClosing) onClosing?.(row.id);
      if (!row.isClosing) this.review(row.id, nowMs);
      else if (!row.isInstance || this.#copies.serves(row.plot)) room -= this.#clear(row, room);
      else this.#plots.rows.update(row.id, { dueAtMs: null });
    }
  }

  #isKept(row: PlotRow): boolean {
    const plots = this.#plots;
    return plots.isRevised && plots.withId(row.id)?.isFurtherChannel === true && plots.placed.hasLastingRows(row);
  }

  /** Closes the empty instances that the opener of this one has beyond their share. */
  #closeSurplus(id: number, nowMs: number): void {
    const player = this.#openers.rows.get(id)?.player;
    for (const surplus of player === undefined ? [] : this.#openers.surplusOf(player))
      if (!this.#hasPlayers(surplus)) this.#plots.close(surplus, nowMs, this.#plots.nextStamp());
  }

  /** A player in an instance keeps open the channel that they go back to. */
  #hasPlayers(id: number): boolean {
    const { players } = this.#visitors;
    return this.#seats.takenOn(id) > 0 || this.#stays.playersIn(id).some((player) => players.has(player));
  }

  /** After an outage, a floor waits for the news of floors in other zones. */
  #emptySinceMs({ id, emptySinceMs, dueAtMs }: PlotRow, nowMs: number): number {
    const mayLackNews =
      this.#copies.link !== undefined && this.#floors.rows.has(id) && nowMs - (dueAtMs ?? nowMs) > LATE_MS;
    return Math.max(emptySinceMs ?? nowMs, mayLackNews ? nowMs - EMPTY_MS + VISITED_MS : 0);
  }

  /** Frees the plot once nothing is left on it. Returns how many stays and rows it handled. */
  #clear(row: PlotRow, max: number): number {
    const released = this.#stays.release(row.id, max);
    const handled = released + this.#vacate(row, max - released);
    if (handled >= max) return handled;
    this.#floors.rows.delete(row.id);
    this.#openers.rows.delete(row.id);
    if (row.isInstance) this.#plots.free(row);
    else this.#plots.keepVacant(row);
    if (row.isInstance) this.#copies.tell({ kind: 'freed', id: row.id });
    return handled;
  }

  #vacate(row: PlotRow, max: number, sameSpot?: (place: Spot) => Spot | undefined): number {
    return this.#plots.placed.vacate(row, max, (player) => this.#stays.wayBack(player), sameSpot);
  }
}
