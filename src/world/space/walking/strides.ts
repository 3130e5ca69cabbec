// Limits each step of a player to the time since their last one, and adds the dashes that rules have allowed.
//
// `map-player.ts` has one on maps with `dashes`. `pace.ts` alone lets anybody spend three seconds of walking at once,
// which looks like a dash. Here a slow connection gets only the time that its steps' stamps show.
// 1. Stamps never run ahead of the primary's clock, and stay behind it only after a silence, by `LATE_MS_MAX` at most.
// 2. A client reports soon after it speeds up. So a long time counts only at the speed that it has announced.
import { STRIDE_MS_MAX } from '../../../wire/space/map-calls.ts';
import { CLIENT_STRAY_MM, HEARTBEAT_MS } from '../../../wire/space/motion.ts';
import type { Stay } from '../../terrain/terrain.ts';
import { BURST_MS, TOLERANCE } from './pace.ts';

/** A client may keep this much unused time, because its frames and its stamps don't coincide. */
const SPARE_MS: number = STRIDE_MS_MAX + 20;
/** Steps may always be this late. */
const JITTER_MS = 250;
/** After a stall, the waiting steps may be this late. */
export const LATE_MS_MAX = 1_000;
/** A client sends a change of speed within this many ticks. */
const REPORT_TICKS = 1.5;

/** Speeds are in metres per second, which are also millimetres per millisecond. */
export class Strides {
  readonly #reportMs: number;
  /** Accepted steps have used the primary's time up to here. */
  #usedUntilMs = -Infinity;
  #spareMm = 0;
  #dashMm = 0;
  #dashes: Stay['dashes'];
  #hasFollowed = false;
  /** Only a player who comes in full run can still be in a dash. */
  readonly #cameRunning: boolean;
  /** These describe the last accepted step. */
  #lastStampMs: number | undefined;
  #announced = 0;
  #lastSpeed = 0;
  /** These describe the step that is being judged. */
  #stampMs = 0;
  #firstTryMs: number | undefined;
  #walkMm = 0;
  #speed = 0;
  #heardAtMs = 0;
  #silence = { ms: 0, untilMs: 0 };

  constructor(tickMs: number, nowMs: number, goesOn: boolean = false) {
    this.#reportMs = REPORT_TICKS * tickMs + STRIDE_MS_MAX;
    this.#cameRunning = goesOn;
    this.restart(goesOn, nowMs);
  }

  /** The player was put somewhere. With `goesOn`, their gateway brings them back, perhaps in full run. Used time stays used. */
  restart(goesOn: boolean, nowMs: number): void {
    this.#usedUntilMs = goesOn ? Math.max(this.#usedUntilMs, nowMs - HEARTBEAT_MS - LATE_MS_MAX) : nowMs;
    this.#heardAtMs = goesOn ? nowMs - LATE_MS_MAX : nowMs;
    this.#lastStampMs = undefined;
    this.#firstTryMs = undefined;
    this.#announced = goesOn ? Infinity : 0;
  }

  /** Takes over the dashes that rules have allowed. Unused ones don't pile up. */
  follow(dashes: Stay['dashes']): void {
    const known = this.#dashes?.sinceMs === dashes?.sinceMs ? (this.#dashes?.mm ?? 0) : 0;
    // Another primary has seen the earlier dashes, and the player may have used them there.
    const inheritedMm = this.#cameRunning ? (dashes?.lastMm ?? 0) : 0;
    const addedMm = this.#hasFollowed ? (dashes?.mm ?? 0) - known : inheritedMm;
    this.#hasFollowed = true;
    this.#dashes = dashes;
    if (dashes === undefined) this.#dashMm = 0;
    else if (addedMm > 0) this.#dashMm = Math.min(this.#dashMm, addedMm) + addedMm;
  }

  /** A step with this stamp has come. */
  heard(stampMs: number, nowMs: number): void {
    const ms = nowMs - this.#heardAtMs;
    if (ms >= this.#silence.ms || nowMs > this.#silence.untilMs) this.#silence = { ms, untilMs: nowMs + LATE_MS_MAX };
    this.#heardAtMs = nowMs;
    this.#stampMs = stampMs;
    this.#firstTryMs ??= stampMs;
  }

  /** Returns how long that step may be. `pacedMm` is the limit of `pace.ts`. */
  allowedMm(pacedMm: number, speed: number, nowMs: number): number {
    const top = Math.max(speed, this.#lastSpeed) * TOLERANCE;
    const ms = Math.min(this.#sinceMs(this.#lastStampMs) ?? Infinity, nowMs - this.#usedUntilMs, BURST_MS);
    const unannouncedMs = this.#reportMs + (this.#sinceMs(this.#firstTryMs) ?? 0);
    const announcedMm = Math.min(this.#announced, top) * ms + CLIENT_STRAY_MM + top * unannouncedMs;
    this.#speed = speed;
    this.#walkMm = Math.min(pacedMm, top * ms + this.#spareMm, announcedMm);
    return this.#walkMm + this.#dashMm;
  }

  /** Returns the part that is a dash, of the step that `allowedMm` has just measured. */
  dashedMm(mm: number): number {
    return Math.max(0, mm - this.#walkMm);
  }

  /** Accepts that step. Returns the part of it that was a dash. */
  charge(mm: number, announced: number, nowMs: number): number {
    const dashedMm = this.dashedMm(mm);
    const spareMm = Math.min(this.#walkMm + dashedMm - mm, this.#speed * SPARE_MS);
    // The first step after entering has no former stamp. It pays for what it puts aside too, since a client may enter at will.
    const takenMm = Math.max(0, mm - dashedMm + spareMm - this.#spareMm);
    const tookMs = this.#sinceMs(this.#lastStampMs) ?? takenMm / (this.#speed * TOLERANCE || 1);
    const lateMs = Math.min(LATE_MS_MAX, Math.max(JITTER_MS, this.#silence.ms));
    this.#usedUntilMs = Math.min(nowMs, Math.max(this.#usedUntilMs + tookMs, nowMs - lateMs));
    this.#spareMm = spareMm;
    this.#dashMm -= dashedMm;
    this.#lastStampMs = this.#stampMs;
    this.#firstTryMs = undefined;
    this.#announced = announced;
    this.#lastSpeed = this.#speed;
    return dashedMm;
  }

  /** The player stands at their last accepted place. */
  refused(): void {
    this.#firstTryMs = undefined;
    this.#announced = 0;
  }

  /** Stamps wrap at 32 bits. */
  #sinceMs(stampMs: number | undefined): number | undefined {
    return stampMs === undefined ? undefined : Math.max(0, (this.#stampMs - stampMs) | 0);
  }
}
