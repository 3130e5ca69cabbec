// Remembers each player's last move on the Earth, so that no failover or broken link loses it.
//
// `region-copies.ts` has one for each copy. Replicas remember too, since they apply the same entries. Nothing is saved.
// 1. The primary repeats a committed move after growing pauses. That reaches a player whose connection has lasted.
//    The repeats begin again when a gateway brings the player back after an outage.
// 2. The repeat of a command brings its caller's move along. That reaches a player who has connected again.
// `world/space/taken-moves.ts` is the other side.
import { noteLimit } from '../../base/reached-limits.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Entry, LateAnswer, Notice } from '../../protocols/state-machine.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { decodeCommand, decodeCommandHead } from '../../wire/calls/command.ts';
import { LATE_PUSH } from '../../wire/economy/journeys.ts';
import type { CommandId } from '../../wire/events/events.ts';
import type { Move } from '../../wire/space/moves.ts';
import { readable } from '../../world/replies.ts';
import { MOVED_PUSH } from '../../world/shown-rows.ts';

/** The first repeat waits this long, and each further one doubles the time so far. */
const REPEAT_MS = 1_000;
/** The repeats last this long. A command may ask again for as long, so a cheater can't keep a paid ride for later. */
const REPEATS_MS = 30_000;
/** A move outlasts an outage of this length. */
const KEPT_MS = 3_600_000;
/** Beyond this many players, the oldest move goes. */
const PLAYERS_MAX = 10_000;

export interface RecentMovesOptions {
  readonly log: number;
  readonly clock: Clock;
  copy(): Pick<ReplicaSet, 'timeMs' | 'reported' | 'hasTakenOver' | 'standing'>;
  notify(notices: readonly Notice[]): void;
  /** This primary has applied a move of its own, which may not be committed yet. */
  moved(player: number, place: Place): void;
}

interface RecentMove {
  readonly player: number;
  readonly place: Place;
  readonly index: number;
  readonly timeMs: number;
  /** The move's entry has answered these commands. */
  readonly commands: readonly CommandId[];
}

/** The next repeat comes `afterMs` after `sinceMs`, by the log's time. */
interface Repeats {
  readonly sinceMs: number;
  afterMs: number;
}

export class RecentMoves {
  readonly #o: RecentMovesOptions;
  /** The oldest move comes first. */
  readonly #moves = new Map<number, RecentMove>();
  readonly #repeats = new Map<number, Repeats>();
  #movedAtMs = 0;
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
    if (this.#moves.size === 0) return stamped;
    if (entry.term !== this.#epoch) [this.#epoch, this.#resumedAtMs] = [entry.term, entry.timeMs];
    if (entry.timeMs - this.#movedAtMs > KEPT_MS) this.forget();
    const asked = isPrimary && this.#mayAsk(this.#movedAtMs, entry.timeMs) ? this.#askedAgainBy(entry) : undefined;
    return asked === undefined ? stamped : [...stamped, this.#noticeOf(asked, null)];
  }

  /** A gateway has brought the player back, and may have missed all repeats so far. */
  returned(player: number): void {
    if (this.#moves.has(player)) this.#beginRepeats(player, this.#o.copy().timeMs());
  }

  /** Call it when the copy stops, or gets another state. That state may lack the entries of these moves. */
  forget(): void {
    this.#moves.clear();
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
      const { player, value } = notice;
      if (!isMove(notice)) return notice;
      if (lastOf.get(player) !== notice) return [];
      const move = { player, place: value as Place, index, timeMs, commands };
      this.#keep(move);
      // Players may have returned to a new primary before it has replayed this entry.
      this.#beginRepeats(player, primary?.timeMs() ?? timeMs);
      if (term === primary?.standing.promised) this.#o.moved(player, move.place);
      return this.#noticeOf(move, null);
    });
  }

  #keep(move: RecentMove): void {
    this.#moves.delete(move.player);
    this.#moves.set(move.player, move);
    if (this.#moves.size <= PLAYERS_MAX) return;
    const [oldest = 0] = this.#moves.keys();
    this.#moves.delete(oldest);
    if (this.#repeats.delete(oldest)) noteLimit('waiting-pushes');
  }

  #mayAsk(movedAtMs: number, nowMs: number): boolean {
    return nowMs - movedAtMs <= KEPT_MS && nowMs - Math.max(movedAtMs, this.#resumedAtMs) <= REPEATS_MS;
  }

  #askedAgainBy({ kind, index, timeMs, data }: Entry): RecentMove | undefined {
    if (kind !== 'command') return undefined;
    const { player = 0, session, number } = readable(data, decodeCommand) ?? {};
    const move = this.#moves.get(player);
    const isAsked = move?.commands.some((each) => each.session === session && each.number === number) === true;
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
      const [move, passedMs] = [this.#moves.get(player), nowMs - repeats.sinceMs];
      if (move === undefined || passedMs > REPEATS_MS + REPEAT_MS || nowMs - move.timeMs > KEPT_MS)
        this.#repeats.delete(player);
      else if (passedMs >= repeats.afterMs && move.index <= reported) {
        repeats.afterMs = Math.min(2 * passedMs, REPEATS_MS);
        due.push(this.#noticeOf(move, Math.floor(nowMs - move.timeMs)));
      }
    }
    if (due.length > 0) this.#o.notify(due);
  }

  #noticeOf({ player, place, index, timeMs }: RecentMove, ageMs: number | null): Notice {
    const value: Move = { place, stamp: { log: this.#o.log, index, timeMs, ageMs } };
    return { player, push: MOVED_PUSH, value };
  }
}

function isMove({ push }: Notice): boolean {
  return push === MOVED_PUSH;
}
