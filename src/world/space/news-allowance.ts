// Limits how many turns, starts and stops the viewers of one cell get between two heartbeats.
//
// `interest.ts` has one for each cell. Heartbeats never wait for it, because clients forget an avatar after three seconds.
// So news gets the room that heartbeats leave, and a change that finds none comes with the next heartbeat.
import { TICK_AVATARS_MAX } from '../../wire/space/motion.ts';

/** News and heartbeats together get this many avatars in an average tick. At the default tick, that's 32 kB a second. */
const TICK_AVATARS = 200;
/** News keeps this much room in any crowd, so each cell in sight gets some in each tick. */
const TICK_NEWS_MIN = 20;
/** The default tick gives this number. A world with faster ticks wants more news, and gets it. */
const TICKS_PER_HEARTBEAT = 10;

export class NewsAllowance {
  #perTick: number = TICK_AVATARS;
  /** Unused room adds up to one frame, so a crowd that starts together is shown at once. */
  #room: number = TICK_AVATARS_MAX;

  /** Each heartbeat now holds this many avatars. */
  reserve(inSight: number): void {
    this.#perTick = Math.max(TICK_NEWS_MIN, TICK_AVATARS - Math.ceil(inSight / TICKS_PER_HEARTBEAT));
  }

  /** Begins a tick, and returns how many avatars its news may hold. */
  refill(): number {
    this.#room = Math.min(TICK_AVATARS_MAX, this.#room + this.#perTick);
    return this.#room;
  }

  spend(avatars: number): void {
    this.#room -= avatars;
  }
}
