// Remembers each player's last move on the Earth for a short time, so that no failover or broken link loses it.
//
// `region-copies.ts` has one for each copy. Replicas remember too, since they apply the same entries. Nothing is saved.
// 1. The primary repeats a committed move after growing pauses. That reaches a player whose connection has lasted.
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

/** The first repeat waits this long, and each further one doubles the move's age. */
const REPEAT_MS = 1_000;
/** The last repeat comes at this age. An even later teleport would only surprise its player. */
const KEPT_MS = 30_000;
/** Further players' moves are sent only once. */
const PLAYERS_MAX = 10_000;

export interface RecentMovesOptions {
  readonly log: number;
  readonly clock: Clock;
  copy(): Pick<ReplicaSet, 'timeMs' | 'reported' | 'hasTakenOver'>;
  notify(notices: readonly Notice[]): void;
}

interface RecentMove {
  readonly player: number;
  readonly place: Place;
  readonly index: number;
  readonly timeMs: number;
  /** The move's entry has answered these commands. */
  readonly commands: readonly CommandId[];
  repeatAgeMs: number;
}

export class RecentMoves {
  readonly #o: RecentMovesOptions;
  readonly #moves = new Map<number, RecentMove>();
  #cancelRepeat: (() => void) | undefined;

  constructor(options: RecentMovesOptions) {
    this.#o = options;
  }

  /** Takes an applied entry, and returns its notices as gateways must get them. */
  applied(entry: Entry, notices: readonly Notice[], isPrimary: boolean): readonly Notice[] {
    const stamped = notices.some(isMove) ? this.#remember(entry, notices) : notices;
    const asked = isPrimary && this.#moves.size > 0 ? this.#askedAgainBy(entry) : undefined;
    return asked === undefined ? stamped : [...stamped, this.#noticeOf(asked, null)];
  }

  /** Call it when the copy stops, or gets another state. That state may lack the entries of these moves. */
  forget(): void {
    this.#moves.clear();
    this.#cancelRepeat?.();
    this.#cancelRepeat = undefined;
  }

  #remember({ index, timeMs, data }: Entry, notices: readonly Notice[]): readonly Notice[] {
    const head = readable(data, decodeCommandHead);
    const late = notices.flatMap(({ push, value }) => (push === LATE_PUSH ? (value as LateAnswer) : []));
    const commands = head === undefined || head.session === 0 ? late : [head, ...late];
    // Two moves of one player would share a stamp, so only the last one counts.
    const lastOf = new Map(notices.filter(isMove).map((notice) => [notice.player, notice]));
    this.#repeatLater();
    return notices.flatMap((notice) => {
      const { player, value } = notice;
      if (!isMove(notice)) return notice;
      if (lastOf.get(player) !== notice) return [];
      const move = { player, place: value as Place, index, timeMs, commands, repeatAgeMs: REPEAT_MS };
      if (this.#moves.size < PLAYERS_MAX || this.#moves.has(player)) this.#moves.set(player, move);
      else noteLimit('waiting-pushes');
      return this.#noticeOf(move, null);
    });
  }

  #askedAgainBy({ kind, index, data }: Entry): RecentMove | undefined {
    if (kind !== 'command') return undefined;
    const { player = 0, session, number } = readable(data, decodeCommand) ?? {};
    const move = this.#moves.get(player);
    const isAsked = move?.commands.some((each) => each.session === session && each.number === number) === true;
    return isAsked && move.index < index ? move : undefined;
  }

  #repeatLater(): void {
    const { clock } = this.#o;
    this.#cancelRepeat ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), REPEAT_MS), () => {
      this.#cancelRepeat = undefined;
      this.#repeat();
      if (this.#moves.size > 0) this.#repeatLater();
    });
  }

  #repeat(): void {
    const copy = this.#o.copy();
    const [nowMs, reported] = [copy.timeMs(), copy.hasTakenOver ? copy.reported : 0];
    const due: Notice[] = [];
    for (const move of this.#moves.values()) {
      const ageMs = Math.floor(nowMs - move.timeMs);
      if (ageMs > KEPT_MS + REPEAT_MS) this.#moves.delete(move.player);
      else if (ageMs >= move.repeatAgeMs && move.index <= reported) {
        move.repeatAgeMs = Math.min(2 * ageMs, KEPT_MS);
        due.push(this.#noticeOf(move, ageMs));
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
