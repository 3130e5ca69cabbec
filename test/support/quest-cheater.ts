// A player of `examples/quest` with a changed client, and the tricks that should make them faster.
//
// `test/processes/quest/quest-outsiders.test.ts` lets each trick race from the town's east end to the vendor.
import { setTimeout as sleep } from 'node:timers/promises';
import type quest from '../../examples/quest/world.ts';
import { connect, type Point } from '../../src/client/index.ts';
import type { Ending } from './players.ts';
import { PATIENCE_MS, waitUntil } from './wait-until.ts';

export const TILES_PER_SECOND = 4;
/** The street between these two points is straight and free. */
export const START: Point = { x: 31.5, y: 12.25 };
export const GOAL: Point = { x: 12.5, y: 12.25 };
/** A player may catch up three seconds of walking at once. */
export const BURST_TILES: number = 3 * TILES_PER_SECOND;
const TICK_MS = 100;

const logIn = (url: string, name: string) =>
  connect<typeof quest>([url], { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }).enter({
    name,
    password: 'correct horse',
  });
export type Hero = Awaited<ReturnType<typeof logIn>>;

export interface Cheater {
  /** The newest connection. */
  me: Hero;
  /** Logs in once more, through the next gateway, and leaves the former connection open. */
  logInAgain(): Promise<void>;
}

export async function enterTown(t: Ending, urls: readonly string[], name: string): Promise<Cheater> {
  let count = 0;
  const enter = async (): Promise<Hero> => {
    const me = await logIn(urls[count++ % urls.length] ?? '', name);
    t.after(() => me.session.close());
    await me.position.enter().orThrow();
    return me;
  };
  const cheater: Cheater = { me: await enter(), logInAgain: async () => void (cheater.me = await enter()) };
  return cheater;
}

/** Walks honestly until `isDone`, which by default means that the client is there. */
export async function walkTo({ position }: Hero, target: Point, isDone?: () => boolean): Promise<void> {
  let lastMs = performance.now();
  await waitUntil(`the player has walked to ${JSON.stringify(target)}`, () => {
    const nowMs = performance.now();
    const progress = position.walkTo(target, nowMs - lastMs);
    lastMs = nowMs;
    return isDone?.() ?? progress === 'arrived';
  });
}

/** Jumps toward the goal, and lets the client send that. */
async function jump({ position }: Hero, tiles: number): Promise<void> {
  position.moveTo({ x: Math.max(GOAL.x, (position.point ?? START).x - tiles), y: GOAL.y });
  await sleep(TICK_MS);
}

export const TRICKS: Readonly<Record<string, (cheater: Cheater) => Promise<void>>> = {
  async 'double speed'({ me }) {
    for (let tick = 0; tick < 30; tick++) await jump(me, (2 * TILES_PER_SECOND * TICK_MS) / 1_000);
  },
  async 'bursts after silence'({ me }) {
    for (const tiles of [BURST_TILES, BURST_TILES, 4, 2, 1]) await jump(me, tiles);
  },
  async 'leaving and entering'({ me }) {
    for (const tiles of [BURST_TILES, 6, 6]) {
      await jump(me, tiles);
      await me.position.leave().orThrow();
      await me.position.enter().orThrow();
    }
  },
  async 'two connections through two gateways'(cheater) {
    for (const tiles of [BURST_TILES, 6]) {
      const former = cheater.me;
      await Promise.all([jump(former, tiles), cheater.logInAgain()]);
      await Promise.all([jump(former, 6), jump(cheater.me, 6)]);
    }
  },
};
