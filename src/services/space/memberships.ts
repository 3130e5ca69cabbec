// Keeps the groups of a gateway's players, as their primaries report them.
//
// `spaces.ts` has one, and `resident-sights.ts` is the other side.
// Invariant: a report confirms groups only for the stay that it names, and only for a short time.
import { type PlayerId, playerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { isSameAudience, type ViewerNews } from '../../wire/space/audiences.ts';
import { type Membership, NO_MEMBERSHIP } from '../../world/space/hidden-things.ts';

/** A primary repeats its report each second. */
export const CONFIRMED_MS = 1_500;
/** Players keep their groups' things for this long, so nothing flickers at the edge of a zone. */
const KEPT_MS = 3_000;

interface Report {
  readonly epoch: number;
  readonly serial: number;
  readonly isKnown: boolean;
  /** The fields below are those of the last report that knew the player. */
  readonly atMs: number;
  readonly isPublic: boolean;
  readonly confirmed: Membership;
  readonly kept: Membership;
}

const NEVER = { atMs: -Infinity, isPublic: false, confirmed: NO_MEMBERSHIP, kept: NO_MEMBERSHIP };

export class Memberships {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #epochOf: (player: PlayerId) => number | undefined;
  readonly #reports = new Map<PlayerId, Report>();

  /** `epochOf` returns the newest epoch of a player's stays, or `undefined` if the player isn't in the world. */
  constructor(clock: Pick<Clock, 'monotonicMs'>, epochOf: (player: PlayerId) => number | undefined) {
    this.#clock = clock;
    this.#epochOf = epochOf;
  }

  /** Takes a log's report. Returns the players whose groups it has confirmed. */
  received(log: number, { serial, viewers }: Omit<ViewerNews, 'round'>): readonly PlayerId[] {
    const players: PlayerId[] = [];
    for (const { player: number, epoch, groups, isPublic } of viewers) {
      const player = playerId(number);
      const last = this.#reports.get(player);
      if (epoch !== this.#epochOf(player) || (last?.epoch === epoch && last.serial > serial)) continue;
      const isOther = groups !== null && !isSame((last ?? NEVER).confirmed, log, groups);
      if (groups !== null) players.push(player);
      this.#reports.set(player, {
        ...(last ?? NEVER),
        ...{ epoch, serial, isKnown: groups !== null },
        ...(groups !== null && { atMs: this.#clock.monotonicMs(), isPublic }),
        ...(isOther && { confirmed: { log, groups, isConfirmed: true }, kept: { log, groups, isConfirmed: false } }),
      });
    }
    return players;
  }

  forget(player: PlayerId): void {
    this.#reports.delete(player);
  }

  /** Returns the same object while nothing changes. */
  of(player: PlayerId): Membership {
    const report = this.#reports.get(player);
    if (report === undefined || this.#ageMs(report) >= KEPT_MS) return NO_MEMBERSHIP;
    return this.#isConfirmed(player, report) ? report.confirmed : report.kept;
  }

  /** Returns whether everybody is known to see the player. */
  isPublic(player: PlayerId): boolean {
    const report = this.#reports.get(player);
    return report?.isPublic === true && this.#isConfirmed(player, report);
  }

  #isConfirmed(player: PlayerId, report: Report): boolean {
    return report.isKnown && report.epoch === this.#epochOf(player) && this.#ageMs(report) < CONFIRMED_MS;
  }

  #ageMs({ atMs }: Report): number {
    return this.#clock.monotonicMs() - atMs;
  }
}

function isSame(known: Membership, log: number, groups: readonly string[]): boolean {
  return isSameAudience(known.groups, groups) && (known.log === log || groups.length === 0);
}
