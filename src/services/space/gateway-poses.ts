// Keeps the poses of a gateway's players, and sends each to the log in which its player stands.
//
// `spaces.ts` has one, and `resident-poses.ts` is the other side. Messages may be lost, so it repeats each pose.
// Invariant: a pose above the rate, or of another form, changes nothing and goes nowhere.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { Schema } from '../../wire/schema.ts';
import type { PoseNews } from '../../wire/space/nearby.ts';
import { POSE_EVERY_MS, POSE_LENGTH_MAX } from '../../wire/space/poses.ts';
import type { Presence } from '../../world/space/presence.ts';

/** After a stall, an honest client's poses arrive together. */
const PACE: Pace = { everyMs: POSE_EVERY_MS, burst: 10 };
const REPEAT_MS = 1_000;

export interface GatewayPosesOptions {
  readonly clock: Clock;
  /** Returns the schema of the world's pose, if it has one. */
  schema(): Schema<unknown> | undefined;
  presenceOf(player: PlayerId): Presence | undefined;
  send(log: number, news: PoseNews): void;
}

interface Held {
  readonly row: string;
  readonly paidAtMs: number;
  sent?: { readonly epoch: number; readonly atMs: number };
}

export class GatewayPoses {
  readonly #o: GatewayPosesOptions;
  readonly #held = new Map<PlayerId, Held>();
  #cancelSweep: (() => void) | undefined;

  constructor(options: GatewayPosesOptions) {
    this.#o = options;
  }

  get schema(): Schema<unknown> | undefined {
    return this.#o.schema();
  }

  /** Takes a pose that the schema has checked. */
  set(player: PlayerId, pose: unknown): Decision<null, 'not-in-the-world' | 'too-fast' | 'bad-arguments'> {
    const nowMs = this.#o.clock.monotonicMs();
    const paidAtMs = this.#held.get(player)?.paidAtMs ?? 0;
    if (this.#o.presenceOf(player) === undefined) return rejected('not-in-the-world');
    if (earlyMs(PACE, paidAtMs, nowMs) > 0) return rejected('too-fast');
    const held = { row: JSON.stringify(pose), paidAtMs: paidAfter(PACE, paidAtMs, nowMs) };
    if (held.row.length > POSE_LENGTH_MAX)
      return rejected('bad-arguments', `a pose has at most ${POSE_LENGTH_MAX} characters`);
    this.#held.set(player, held);
    this.#send(player, held, nowMs);
    this.#sweepSoon();
    return done(null);
  }

  forget(player: PlayerId): void {
    this.#held.delete(player);
  }

  /** A publish may have changed the pose's form. Other clients must not get the former one. */
  codeChanged(): void {
    for (const [player, { row }] of this.#held) if (!this.#fits(row)) this.forget(player);
  }

  stop(): void {
    this.#cancelSweep?.();
  }

  #fits(row: string): boolean {
    try {
      return JSON.stringify(this.schema?.parse(JSON.parse(row), 'pose')) === row;
    } catch (cause) {
      if (cause instanceof InvalidInputError) return false;
      throw cause;
    }
  }

  #send(player: PlayerId, held: Held, nowMs: number): void {
    const stay = this.#o.presenceOf(player)?.settledStay;
    if (stay === undefined || (held.sent?.epoch === stay.epoch && nowMs - held.sent.atMs < REPEAT_MS)) return;
    held.sent = { epoch: stay.epoch, atMs: nowMs };
    this.#o.send(stay.region, { player, epoch: stay.epoch, row: held.row });
  }

  #sweepSoon(): void {
    const { clock } = this.#o;
    this.#cancelSweep ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), POSE_EVERY_MS), () => {
      this.#cancelSweep = undefined;
      for (const [player, held] of this.#held) this.#send(player, held, clock.monotonicMs());
      if (this.#held.size > 0) this.#sweepSoon();
    });
  }
}
