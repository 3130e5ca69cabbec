// Reports to a region's log which players have come to the region, and which are missing.
//
// `region-copies.ts` has one for each copy. A primary compares its space with the log's table, and keeps no list of its
// own. So a new primary continues where the last one stopped. Without `world/visits/region-visits.ts`, it sets no timer.
import {
  changesToReport,
  COMPARE_MS,
  hasJoined,
  isWaiting,
  type Standing,
  visitorsIn,
  waitsForJoin,
} from '../../world/visits/region-visits.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { QueryHold, ReplicaSet } from '../../runtime/replica-set.ts';
import { decodeCommand, decodeQuery, decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { REPORTED_MAX, reportVisits } from '../../wire/accounts/region-visits.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import type { Plots } from '../../world/maps/plots.ts';
import { PLOTS } from '../../world/terrain/terrain.ts';
import { readable } from '../../world/core/replies.ts';

/** A newcomer repeats a call after this time. */
const JOIN_MS = 20;

export interface ArrivalsOptions {
  readonly clock: Clock;
  readonly propose: ReplicaSet['propose'];
  /** The features of the region's log. It's another list after each restore or change of rules. */
  readonly parts: () => readonly RunningFeature[];
  /** Returns `undefined` unless this node is the primary. */
  readonly standing: () => Standing | undefined;
  /** Whether the region has zones, and this log sees the player in any of them. */
  readonly isInNeighbour?: (player: number) => boolean;
}

export class Arrivals {
  readonly #o: ArrivalsOptions;
  #parts: readonly RunningFeature[] | undefined;
  #isAsked = false;
  #hasChannels = false;
  #isStarted = false;
  #isReporting = false;
  #isDeferred = false;
  /** These players may stand in another zone, and have sent a command to this log. The next report fetches their rows. */
  readonly #callers = new Set<number>();
  #cancel: (() => void) | undefined;

  constructor(options: ArrivalsOptions) {
    this.#o = options;
  }

  start(): void {
    this.#isStarted = true;
    this.progressed();
  }

  stop(): void {
    this.#isStarted = false;
    this.#cancel?.();
  }

  /** The log has applied entries, so it may have other features now. */
  progressed(): void {
    if (this.#isStarted && this.#cancel === undefined && this.#hasVisits) this.#compareLater();
  }

  /** Returns how long a command must wait, if its player may stand here but its feature hasn't had `joined` yet. */
  delayMs(bytes: Uint8Array): number | undefined {
    if (!this.#hasVisits) return undefined;
    const { player = 0, call = '' } = readable(bytes, decodeCommand) ?? {};
    if (!this.#lacksJoined(player, call)) return undefined;
    if (this.#o.isInNeighbour?.(player) !== true) return this.#joinMs(player);
    if (this.#callers.size < REPORTED_MAX) this.#callers.add(player);
    this.#reportSoon();
    return JOIN_MS;
  }

  /** The same for a query or a watch. Other copies can't tell a newcomer from an outsider, so they hand it on. */
  holdQuery(bytes: Uint8Array): QueryHold | undefined {
    const query = this.#hasVisits ? readable(bytes, decodeQuery) : undefined;
    if (query === undefined) return undefined;
    const { player } = callerOf(query);
    return this.#lacksJoined(player, query.call) ? { retryAfterMs: this.#joinMs(player) } : undefined;
  }

  #lacksJoined(player: number, call: string): boolean {
    const parts = this.#o.parts();
    const [name] = call.split('.');
    const { feature, state } = parts.find((each) => each.feature.name === name || each.feature.formerly === name) ?? {};
    const visitors = visitorsIn(parts);
    if (player === 0 || visitors === undefined || feature === undefined) return false;
    // Until a player has their seat, a rule would act on the first channel.
    if (!waitsForJoin(feature))
      return this.#hasChannels && feature.needs.includes(PLOTS) && !visitors.players.has(player);
    return !hasJoined(visitors, player, feature) || isWaiting(state, player);
  }

  /** Returns `undefined` unless this is the primary, and the player may stand here. */
  #joinMs(player: number): number | undefined {
    const standing = this.#o.standing();
    if (standing === undefined || (standing.isComplete && !standing.has(player))) return undefined;
    this.#reportSoon();
    return JOIN_MS;
  }

  get #hasVisits(): boolean {
    const parts = this.#o.parts();
    if (parts === this.#parts) return this.#isAsked;
    [this.#parts, this.#isAsked] = [parts, visitorsIn(parts) !== undefined];
    this.#hasChannels = parts.some(
      ({ feature, state }) => feature.name === PLOTS && (state as Plots).register.hasChannels,
    );
    return this.#isAsked;
  }

  #compareLater(): void {
    const { clock } = this.#o;
    this.#cancel = clock.wakeAt(nextTickMs(clock.monotonicMs(), COMPARE_MS), () => {
      this.#cancel = undefined;
      this.progressed();
      this.#report();
    });
  }

  /** Commands that arrive together share one comparison. */
  #reportSoon(): void {
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    this.#o.clock.defer(() => {
      this.#isDeferred = false;
      this.#report();
    });
  }

  /** A ghost from another zone counts as present. But only its own command makes this log fetch its rows. */
  #withGhosts({ players, has, isComplete }: Standing): Standing {
    const callers = [...this.#callers];
    this.#callers.clear();
    return {
      players: callers.length === 0 ? players : new Set([...callers, ...players]),
      has: (player) => has(player) || this.#o.isInNeighbour?.(player) === true,
      isComplete,
    };
  }

  #report(): void {
    const standing = this.#isStarted && !this.#isReporting ? this.#o.standing() : undefined;
    const changes = standing === undefined ? [] : changesToReport(this.#o.parts(), this.#withGhosts(standing));
    if (changes.length === 0) return;
    this.#isReporting = true;
    const answered: Parameters<ArrivalsOptions['propose']>[1] = (answer) => {
      this.#isReporting = false;
      if (answer.kind === 'answered' && decodeReply(answer.reply).kind === 'done') this.#reportSoon();
    };
    // A failover loses the report together with all that `joined` did, so one copy is enough.
    this.#o.propose(serviceCommand(reportVisits, changes), answered, 'one');
  }
}
