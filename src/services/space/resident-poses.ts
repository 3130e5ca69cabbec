// Shows the poses of the players who stand in this node's logs, as rows that move with them.
//
// `spaces.ts` has one, and `gateway-poses.ts` is the other side.
// Invariant: a pose lasts only as long as the stay that has brought it, and as its gateway repeats it.
import { type PlayerId, playerId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { PoseNews } from '../../wire/space/nearby.ts';
import { POSES } from '../../wire/space/poses.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import type { Sights } from './sights.ts';

const SWEEP_MS = 200;
/** A gateway has left out three repeats by then. */
const UNREPEATED_MS_MAX = 3_500;

export interface ResidentPosesOptions {
  readonly clock: Clock;
  readonly sights: Pick<Sights, 'carry' | 'drop'>;
  residentsOf(log: number): Residents | undefined;
}

interface Shown {
  readonly log: number;
  readonly player: PlayerId;
  readonly epoch: number;
  readonly atMs: number;
}

export class ResidentPoses {
  readonly #o: ResidentPosesOptions;
  /** By log and player. */
  readonly #shown = new Map<string, Shown>();
  #cancelSweep: (() => void) | undefined;

  constructor(options: ResidentPosesOptions) {
    this.#o = options;
  }

  received(log: number, { player: number, epoch, row }: PoseNews): void {
    const shown = { log, player: playerId(number), epoch, atMs: this.#o.clock.monotonicMs() };
    if (!this.#isResident(shown)) return;
    this.#shown.set(`${log} ${number}`, shown);
    this.#o.sights.carry(log, shown.player, { of: POSES, key: String(number), row });
    this.#sweepSoon();
  }

  stop(): void {
    this.#cancelSweep?.();
  }

  #isResident({ log, player, epoch }: Shown): boolean {
    return this.#o.residentsOf(log)?.stayOf(player)?.epoch === epoch;
  }

  #sweepSoon(): void {
    const { clock, sights } = this.#o;
    this.#cancelSweep ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), SWEEP_MS), () => {
      this.#cancelSweep = undefined;
      for (const [key, shown] of this.#shown) {
        if (this.#isResident(shown) && clock.monotonicMs() - shown.atMs < UNREPEATED_MS_MAX) continue;
        this.#shown.delete(key);
        sights.drop(shown.log, shown.player, POSES);
      }
      if (this.#shown.size > 0) this.#sweepSoon();
    });
  }
}
