// Tells a log when its primary sees moved players at their targets. Until then, the log overrides their places.
//
// `region-copies.ts` has one for each copy, and calls it only while moves are pending: `world/space/last-moves.ts`.
// Invariant: the entry that reports an arrival precedes each command whose places show that arrival.
import { type PlayerId, playerId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { type CommandEnvelope, serviceCommand } from '../../wire/calls/command.ts';
import { ARRIVED, ARRIVED_MAX, type LastMove } from '../../wire/space/moves.ts';
import { isWalkable } from '../../world/space/follower.ts';
import type { LastMoves } from '../../world/space/last-moves.ts';
import { UNSEEN_MS } from '../../world/space/region.ts';
import type { PlayerPlaces } from './find-players.ts';

/** Creatures get their turns at the same ticks, so both entries share a sync. */
const CHECK_MS = 100;
/** A player who stands elsewhere gets the move again this often. */
const RESEND_MS = 500;
/** A primary gives up after this time. A player on the Earth can enter anywhere, and rules see them just as late. */
const PENDING_MS_MAX: number = UNSEEN_MS;

export interface ArrivalSpace extends Pick<PlayerPlaces, 'seenAt'> {
  /** Returns `undefined` if only the player's place can show that. */
  hasArrived?(log: number, player: PlayerId, move: LastMove): boolean | undefined;
}

export interface MoveArrivalsOptions {
  readonly log: number;
  readonly clock: Clock;
  readonly moves: LastMoves;
  readonly space: ArrivalSpace | undefined;
  copy(): Pick<ReplicaSet, 'timeMs' | 'applied' | 'hasTakenOver' | 'standing' | 'propose'>;
  hasStayOf(player: number): boolean;
  /** The player has missed this move of the log's own. */
  missed(move: LastMove): void;
}

/** All times are those of the monotonic clock. */
interface Watch {
  readonly sinceMs: number;
  /** The primary has seen the player without a break since then. */
  seenSinceMs: number | undefined;
  resentAtMs: number;
  isReported: boolean;
}

export class MoveArrivals {
  readonly #o: MoveArrivalsOptions;
  #watches = new WeakMap<LastMove, Watch>();
  #cancelCheck: (() => void) | undefined;

  constructor(options: MoveArrivalsOptions) {
    this.#o = options;
  }

  /** Checks all pending moves at each tick, while this copy is the primary. */
  watch(): void {
    const { clock, moves } = this.#o;
    if (moves.pending.size === 0 || this.#o.copy().standing.role !== 'primary') return this.stop();
    this.#cancelCheck ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), CHECK_MS), () => {
      this.#cancelCheck = undefined;
      this.#report([...moves.pending.values()]);
      this.watch();
    });
  }

  /** Call it before this command is appended. The turns of creatures have no caller, and may name any player. */
  before({ player: caller, others }: CommandEnvelope): void {
    const { pending } = this.#o.moves;
    const named = [{ player: caller }, ...(others?.near ?? []), ...(others?.located ?? [])];
    this.#report(caller === 0 ? [...pending.values()] : named.flatMap(({ player }) => pending.get(player) ?? []));
  }

  stop(): void {
    this.#cancelCheck?.();
    this.#cancelCheck = undefined;
    this.#watches = new WeakMap();
  }

  #report(pending: readonly LastMove[]): void {
    const copy = this.#o.copy();
    if (pending.length === 0 || !copy.hasTakenOver) return;
    const ended = pending.filter((move) => !this.#watchOf(move).isReported && this.#hasEnded(move));
    for (let from = 0; from < ended.length; from += ARRIVED_MAX) {
      const some = ended.slice(from, from + ARRIVED_MAX);
      const setReported = (isReported: boolean): void => {
        for (const move of some) this.#watchOf(move).isReported = isReported;
      };
      setReported(true);
      const command = serviceCommand(ARRIVED, { players: some.map(({ player }) => player), applied: copy.applied });
      copy.propose(command, () => setReported(false), 'one');
    }
  }

  /** On the Earth, a player has arrived if they can have walked from the target to where they stand. */
  #hasEnded(move: LastMove): boolean {
    const { log, space, clock } = this.#o;
    const [player, watch, nowMs] = [playerId(move.player), this.#watchOf(move), clock.monotonicMs()];
    if (nowMs - watch.sinceMs >= PENDING_MS_MAX) return true;
    const known = space?.hasArrived?.(log, player, move) ?? (move.isOnMap ? this.#o.hasStayOf(player) : undefined);
    const seen = known === undefined ? space?.seenAt(log, player) : undefined;
    if (seen === undefined || 'inMs' in seen) {
      watch.seenSinceMs = undefined;
      return known === true;
    }
    // An outage may have delayed this log's move, so its time doesn't count as walked.
    const walkedMs = move.isOwn ? nowMs - (watch.seenSinceMs ??= nowMs) : this.#o.copy().timeMs() - move.timeMs;
    if (isWalkable(move.place, seen, walkedMs)) return true;
    if (move.isOwn && nowMs - watch.resentAtMs >= RESEND_MS) {
      watch.resentAtMs = nowMs;
      this.#o.missed(move);
    }
    return false;
  }

  #watchOf(move: LastMove): Watch {
    const known = this.#watches.get(move);
    if (known !== undefined) return known;
    const sinceMs = this.#o.clock.monotonicMs();
    const watch = { sinceMs, seenSinceMs: undefined, resentAtMs: -Infinity, isReported: false };
    this.#watches.set(move, watch);
    return watch;
  }
}
