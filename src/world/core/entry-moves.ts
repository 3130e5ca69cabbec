// Notes the moves of the entry under way, and corrects the places that its rules see.
//
// `entry-work.ts` has one, and rules reach it through their surroundings. `last-moves.ts` keeps the moves afterwards.
// 1. A rule that is undone takes its moves back.
// 2. A step that a rollback scope repeats reads the same moves as in its first run.
import { placeFrom } from '../../base/height.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import type { KeptMove, SentMove } from '../../wire/space/moves.ts';
import type { NearPlayer } from '../../wire/space/turns.ts';
import type { Surroundings } from './feature.ts';
import { isWalkable } from '../space/follower.ts';
import { LastMoves } from '../space/last-moves.ts';
import { type Served, SERVICES } from './engine-services.ts';

/** Primaries can repeat a move on the Earth after an outage of this length. */
const EARTH_KEPT_MS = 3_600_000;
/** No command waits this long for its costs. So nobody needs an older move to correct a place. */
export const NEEDED_MS = 30_000;

export interface MovingStep {
  readonly step: { readonly index: number; readonly timeMs: number };
  /** A scope that reloads its states has `first` and `repeated` runs. */
  readonly run: 'only' | 'first' | 'repeated';
}

type Places = Pick<CommandEnvelope, 'player' | 'at' | 'others'>;

export class EntryMoves {
  readonly last: LastMoves = new LastMoves();
  /** Each change has a player, and their earlier move in this step. Its length serves as a mark. */
  readonly changes: (readonly [number, KeptMove | undefined])[] = [];
  readonly #fresh = new Map<number, KeptMove>();
  readonly #read = new WeakMap<object, Map<number, KeptMove>>();
  readonly #here: Surroundings;
  readonly #now: () => MovingStep;

  constructor(here: Surroundings, now: () => MovingStep) {
    this.#here = here;
    this.#now = now;
  }

  /** It's `false` until the log has had a move. Callers then skip all corrections. */
  get isUsed(): boolean {
    return this.last.wasUsed || this.changes.length > 0;
  }

  of(player: number): KeptMove | undefined {
    const fresh = this.#fresh.get(player);
    if (fresh !== undefined) return fresh;
    const { step, run } = this.#now();
    if (run === 'repeated') return this.#read.get(step)?.get(player);
    const kept = this.last.all.get(player);
    if (kept !== undefined && run === 'first')
      this.#read.set(step, (this.#read.get(step) ?? new Map<number, KeptMove>()).set(player, kept));
    return kept;
  }

  /** A rule has moved the player. The times of one player's moves rise, whatever the clocks of two zones say. */
  note(player: number, place: Place, isOnMap: boolean): void {
    const timeMs = Math.max(this.#now().step.timeMs, (this.of(player)?.move.timeMs ?? 0) + 1);
    this.#put({ player, place: placeFrom(place), timeMs, isOnMap }, true);
  }

  /** Another zone has sent this move ahead of the player's rows. */
  take(sent: SentMove): void {
    if (sent.timeMs > (this.of(sent.player)?.move.timeMs ?? 0)) this.#put(sent, false);
  }

  undo(mark: number): void {
    for (const [player, earlier] of this.changes.splice(mark).toReversed()) {
      if (earlier === undefined) this.#fresh.delete(player);
      else this.#fresh.set(player, earlier);
    }
  }

  commit(): void {
    for (const kept of this.#fresh.values()) this.last.keep(kept);
    this.undo(0);
  }

  /**
   * Returns where rules see a player whom the primary has found at `seen`, or `undefined` if a move has taken them out
   * of the region. A place that the log has kept since an earlier entry needs that entry's time, `seenAtMs`.
   */
  placeOf(player: number, seen: Place, seenAtMs: number = Infinity): Place | undefined {
    const { move, isPending } = this.of(player) ?? {};
    if (move === undefined || (seenAtMs === Infinity ? !isPending : move.timeMs < seenAtMs)) return seen;
    return placeAfter(move, seen, this.#here, seenAtMs === Infinity ? this.#now().step.timeMs : undefined);
  }

  /** Does the same for a list of players. */
  placesOf(players: readonly NearPlayer[], seenAtMs?: number): readonly NearPlayer[] {
    if (seenAtMs === undefined && !this.#mayBePending) return players;
    return players.flatMap((seen) => {
      const place = this.placeOf(seen.player, seen, seenAtMs);
      return place === seen ? seen : place === undefined ? [] : { player: seen.player, ...place };
    });
  }

  /** Does the same for the places in a command. */
  placesIn({ player, at, others }: Places): { readonly [Name in 'at' | 'others']: Places[Name] | undefined } {
    return {
      at: at && this.placeOf(player, at),
      others: others && { ...others, near: this.placesOf(others.near), located: this.placesOf(others.located) },
    };
  }

  get #mayBePending(): boolean {
    return this.last.pending.size > 0 || this.changes.length > 0 || this.#now().run === 'repeated';
  }

  #put(sent: SentMove, isOwn: boolean): void {
    const { index, timeMs } = this.#now().step;
    const untilMs = timeMs + (sent.isOnMap ? NEEDED_MS : EARTH_KEPT_MS);
    this.changes.push([sent.player, this.#fresh.get(sent.player)]);
    this.#fresh.set(sent.player, { move: { ...sent, index, untilMs, isOwn }, isPending: true });
  }
}

/** Returns where rules see a player after a move. Pass `nowMs` if the primary has found them at `seen` just now. */
export function placeAfter(
  move: KeptMove['move'],
  seen: Place,
  region: Pick<Surroundings, 'holds'>,
  nowMs: number | undefined,
): Place | undefined {
  // Another zone's move may be long over.
  const mayBeOver = nowMs !== undefined && !move.isOwn && !move.isOnMap;
  if (mayBeOver && isWalkable(move.place, seen, nowMs - move.timeMs)) return seen;
  return move.isOnMap || region.holds?.(move.place) !== false ? { ...move.place } : undefined;
}

export interface MovesService {
  readonly moves: () => EntryMoves;
}

/** Returns `undefined` outside a log, as in the twin test's repeats. Those get the corrected places. */
export function movesOf({ here }: { readonly here: Surroundings & Served<MovesService> }): EntryMoves | undefined {
  return here[SERVICES]?.moves?.();
}
