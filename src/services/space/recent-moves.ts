// Repeats each player's last move on the Earth, so that no failover or broken link loses it.
//
// `region-copies.ts` has one for each copy. The log's state has the moves: `world/space/last-moves.ts`.
// 1. The primary repeats a committed move after growing pauses. That reaches a player whose connection has lasted.
//    The repeats begin again when a gateway brings the player back after an outage.
// 2. The repeat of a command brings its caller's move along. That reaches a player who has connected again.
// 3. A player whom the primary finds at the old place gets a pending move on any connection.
// `world/space/taken-moves.ts` is the other side.
import { nextTickMs } from '../../base/ticks.ts';
import type { Entry, LateAnswer, Notice } from '../../protocols/state-machine.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { decodeCommand, decodeCommandHead } from '../../wire/calls/command.ts';
import { LATE_PUSH } from '../../wire/economy/journeys.ts';
import type { CommandId } from '../../wire/events/events.ts';
import type { LastMove, Move } from '../../wire/space/moves.ts';
import { readable } from '../../world/core/replies.ts';
import { MOVED_PUSH } from '../../world/hooks/shown-rows.ts';
import type { LastMoves } from '../../world/space/last-moves.ts';

/** The first repeat waits this long, and each further one doubles the time so far. */
const REPEAT_MS = 1_000;
/** The repeats last this long. A command may ask again for as long, so a cheater can't keep a paid ride for later. */
const REPEATS_MS = 30_000;

export interface RecentMovesOptions {
  readonly log: number;
  readonly clock: Clock;
  readonly moves: LastMoves;
  copy(): Pick<ReplicaSet, 'timeMs' | 'reported' | 'hasTakenOver' | 'standing'>;
  notify(notices: readonly Notice[]): void;
  /** This primary has applied a move of its own, which may not be committed yet. */
  moved(player: number, place: Place): void;
}

/** The next repeat comes `afterMs` after `sinceMs`, by the log's time. */
interface Repeats {
  readonly sinceMs: number;
  afterMs: number;
}

export class RecentMoves {
  readonly #o: RecentMovesOptions;
  /** Each move's entry has answered these commands. */
  readonly #commands = new WeakMap<LastMove, readonly CommandId[]>();
  readonly #repeats = new Map<number, Repeats>();
  /** It's `undefined` until this copy has applied a move. */
  #movedAtMs: number | undefined;
  #epoch = 0;
  /** The last outage ended at this time, with the first entry of an epoch. */
  #resumedAtMs = 0;
  #cancelRepeat: (() => void) | undefined;

  constructor(options: RecentMovesOptions) {
    this.#o = options;
  }

  /** Takes an applied entry, and returns its notices as gateways must get them. */
  applied(entry: Entry, notices: readonly Notice[], isPrimary: boolean): readonly Notice[] {
    const stamped = notices.some(isMove) ? this.#remember(entry, notices, isPrimary) : notices;
    if (this.#movedAtMs === undefined) return stamped;
    if (entry.term !== this.#epoch) [this.#epoch, this.#resumedAtMs] = [entry.term, entry.timeMs];
    const asked = isPrimary && this.#mayAsk(this.#movedAtMs, entry.timeMs) ? this.#askedAgainBy(entry) : undefined;
    return asked === undefined ? stamped : [...stamped, this.#noticeOf(asked, null)];
  }

  /** A gateway has brought the player back, and may have missed all repeats so far. */
  returned(player: number): void {
    if (this.#moveOf(player) !== undefined) this.#beginRepeats(player, this.#o.copy().timeMs());
  }

  /** The player hasn't arrived, so no earlier connection has taken this move. */
  missed(move: LastMove): void {
    if (move.index <= this.#o.copy().reported) this.#o.notify([this.#noticeOf(move, null)]);
  }

  /** Call it when the copy stops, or gets another state. That state may lack the entries of these moves. */
  forget(): void {
    this.#movedAtMs = undefined;
    this.#repeats.clear();
    this.#cancelRepeat?.();
    this.#cancelRepeat = undefined;
  }

  #remember({ term, index, timeMs, data }: Entry, notices: readonly Notice[], isPrimary: boolean): readonly Notice[] {
    const head = readable(data, decodeCommandHead);
    const late = notices.flatMap(({ push, value }) => (push === LATE_PUSH ? (value as LateAnswer) : []));
    const commands = head === undefined || head.session === 0 ? late : [head, ...late];
    // Two moves of one player would share a stamp, so only the last one counts.
    const lastOf = new Map(notices.filter(isMove).map((notice) => [notice.player, notice]));
    const primary = isPrimary ? this.#o.copy() : undefined;
    this.#movedAtMs = timeMs;
    return notices.flatMap((notice) => {
      const { player } = notice;
      const move = isMove(notice) ? this.#moveOf(player) : undefined;
      if (move?.index !== index) return notice;
      if (lastOf.get(player) !== notice) return [];
      this.#commands.set(move, commands);
      // Players may have returned to a new primary before it has replayed this entry.
      this.#beginRepeats(player, primary?.timeMs() ?? timeMs);
      if (term === primary?.standing.promised) this.#o.moved(player, move.place);
      return this.#noticeOf(move, null);
    });
  }

  #moveOf(player: number): LastMove | undefined {
    const move = this.#o.moves.all.get(player)?.move;
    return move?.isOwn === true && !move.isOnMap ? move : undefined;
  }

  #mayAsk(movedAtMs: number, nowMs: number): boolean {
    return nowMs - Math.max(movedAtMs, this.#resumedAtMs) <= REPEATS_MS;
  }

  #askedAgainBy({ kind, index, timeMs, data }: Entry): LastMove | undefined {
    if (kind !== 'command') return undefined;
    const { player = 0, session, number } = readable(data, decodeCommand) ?? {};
    const move = this.#moveOf(player);
    if (move === undefined) return undefined;
    const isAsked = this.#commands.get(move)?.some((each) => each.session === session && each.number === number);
    return isAsked && move.index < index && this.#mayAsk(move.timeMs, timeMs) ? move : undefined;
  }

  #beginRepeats(player: number, sinceMs: number): void {
    this.#repeats.set(player, { sinceMs, afterMs: REPEAT_MS });
    this.#repeatLater();
  }

  #repeatLater(): void {
    const { clock } = this.#o;
    this.#cancelRepeat ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), REPEAT_MS), () => {
      this.#cancelRepeat = undefined;
      this.#repeat();
      if (this.#repeats.size > 0) this.#repeatLater();
    });
  }

  #repeat(): void {
    const copy = this.#o.copy();
    const [nowMs, reported] = [copy.timeMs(), copy.hasTakenOver ? copy.reported : 0];
    const due: Notice[] = [];
    for (const [player, repeats] of this.#repeats) {
      const [move, passedMs] = [this.#moveOf(player), nowMs - repeats.sinceMs];
      if (move === undefined || passedMs > REPEATS_MS + REPEAT_MS || nowMs > move.untilMs) this.#repeats.delete(player);
      else if (passedMs >= repeats.afterMs && move.index <= reported) {
        repeats.afterMs = Math.min(2 * passedMs, REPEATS_MS);
        due.push(this.#noticeOf(move, Math.max(0, Math.floor(nowMs - move.timeMs))));
      }
    }
    if (due.length > 0) this.#o.notify(due);
  }

  #noticeOf({ player, place, index, timeMs }: LastMove, ageMs: number | null): Notice {
    const value: Move = { place, stamp: { log: this.#o.log, index, timeMs, ageMs } };
    return { player, push: MOVED_PUSH, value };
  }
}

function isMove({ push }: Notice): boolean {
  return push === MOVED_PUSH;
}
