// Measures how busy a primary is, and says what its space must give up: creatures' turns, ticks, then newcomers.
//
// `space.ts` makes one each time it opens, and calls it from its own ticks. So measuring wakes nobody.
// Invariant: a player never waits who is in the log, was there within a minute, or may be coming with a moved tile.
import type { PlayerId } from '../../base/id.ts';
import type { Logger } from '../../runtime/ports.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { LoadStage, SpaceLoad } from '../../wire/status/status.ts';
import { LoadStages } from '../../world/space/load-stages.ts';
import { NewcomerLine } from '../../world/space/newcomer-line.ts';
import { REMEMBERED_MS } from '../../world/space/region.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import { Census } from './census.ts';
import type { WorkTimes } from '../core/node-role.ts';

/** The tick of a primary that has slowed down, unless its usual tick is longer. */
export const SLOW_TICK_MS = 250;
const SAMPLE_MS = 1_000;
/** Newcomers fill a primary up to this share of a core. */
const FULL_LOAD = 0.8;
/** A newcomer's cost shows late, so each second gives away only a part of the room. */
const ROOM_SHARE = 0.25;
/** While there is any room, at least this many newcomers enter in a second. */
const ROOM_MIN = 5;

export type TimedWork = WorkTimes & { readonly atMs: number };

export interface OverloadOptions {
  /** The name of the region or zone. */
  readonly name: string;
  readonly sightMetres: number;
  readonly residents: Residents;
  readonly logger: Logger;
  workTimes(): WorkTimes;
}

export class Overload {
  readonly #o: OverloadOptions;
  readonly #stages = new LoadStages();
  readonly #line = new NewcomerLine();
  #last: TimedWork;
  #load = 0;
  /** It's `undefined` in the stage `normal`. */
  #census: Census | undefined;
  #expectsUntilMs = 0;

  constructor(options: OverloadOptions, nowMs: number) {
    this.#o = options;
    this.#last = { ...options.workTimes(), atMs: nowMs };
    this.expectPlayers(nowMs);
  }

  hasReached(stage: LoadStage): boolean {
    return this.#stages.hasReached(stage);
  }

  /** The primary is new, or has gained a tile. It can't tell that place's players from newcomers, so it admits all. */
  expectPlayers(nowMs: number): void {
    this.#expectsUntilMs = nowMs + REMEMBERED_MS;
  }

  /** Call it at each phase of a tick, with the number of the log's players. */
  turn(players: number, nowMs: number): void {
    if (nowMs - this.#last.atMs < SAMPLE_MS) return;
    const { name, residents, sightMetres, logger } = this.#o;
    const before = this.#stages.stage;
    const load = this.#measure(nowMs);
    // An empty log isn't the reason why its node is busy.
    this.#stages.sample(players === 0 ? 0 : load, this.#line.waiting > 0);
    const { stage } = this.#stages;
    this.#census = stage === 'normal' ? undefined : new Census(residents.standing(), sightMetres);
    this.#line.advance(roomFor(players, load), nowMs);
    if (stage !== before)
      logger.log(stage === 'normal' ? 'info' : 'warn', 'load-stage', { region: name, stage, before, load, players });
  }

  /** Returns the player's position in the line, or 0 if they may enter. It calls `placeOf` only while newcomers wait. */
  positionOf(player: PlayerId, placeOf: () => Place, nowMs: number): number {
    if (!this.hasReached('newcomers-wait') || nowMs < this.#expectsUntilMs) return 0;
    if (this.#o.residents.wasHere(player) || this.#census?.isCrowded(placeOf()) !== true) return 0;
    return this.#line.ask(player, nowMs);
  }

  status(): SpaceLoad {
    const { stage } = this.#stages;
    const status = { load: this.#load, stage, waiting: this.#line.waiting };
    return this.#census?.isOneTile === true ? { ...status, isOneTile: true } : status;
  }

  #measure(nowMs: number): number {
    const last = this.#last;
    this.#last = { ...this.#o.workTimes(), atMs: nowMs };
    this.#load = shareOfCore(last, this.#last);
    return this.#load;
  }
}

/** The lower of the two times leaves out both other processes and this one's other threads. */
export function shareOfCore(last: TimedWork, now: TimedWork): number {
  const busyMs = Math.min(now.loopMs - last.loopMs, now.processorMs - last.processorMs);
  return Math.min(1, Math.round((100 * busyMs) / (now.atMs - last.atMs)) / 100);
}

/** Returns how many newcomers may enter in the next second. */
function roomFor(players: number, load: number): number {
  return load >= FULL_LOAD ? 0 : Math.max(ROOM_MIN, Math.floor(players * (FULL_LOAD - load) * ROOM_SHARE));
}
