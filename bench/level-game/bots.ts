// The bots of `level-game.ts`, as `bluemarble world load` takes them. Each goes the same way on tiles and on the level.
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../src/base/random.ts';
import type { Entrance } from '../../src/client/index.ts';
import { BLOCK, heightAt, SIDE, SPAWN, SPEED } from './layout.ts';
import type world from './world.ts';

type Me = Awaited<ReturnType<Entrance<typeof world>['enter']>>;

const [FRAME_MS, STONE_EVERY_MS] = [50, 3_000];
/** Bots head for a point at most this far from a crossing, so no house is in their way. */
const ASIDE = 3;

let tally = { hits: 0, corrections: 0 };

export async function startBot(entrance: Entrance<typeof world>, number: number): Promise<Me> {
  const me = await entrance.enter({ inLine: () => {} });
  while ((await me.position.enter()).kind !== 'done') await sleep(500);
  me.position.on(({ kind }) => kind === 'correction' && (tally.corrections += 1));
  const online = new AbortController();
  me.session.on((state) => state === 'closed' && online.abort());
  void walk(me, new Random(`bot ${number}`), online.signal);
  void throwStones(me, online.signal);
  return me;
}

export function checkBots(): string {
  const played = `Bots hit ${tally.hits} running hounds, and got ${tally.corrections} corrections.`;
  if (tally.hits === 0 || tally.corrections > 0) throw new Error(played);
  return played;
}

export function forgetBots(): void {
  tally = { hits: 0, corrections: 0 };
}

async function walk({ position }: Me, random: Random, online: AbortSignal): Promise<void> {
  const isOnLevel = position.point !== undefined && 'z' in position.point;
  const [crossing, at] = [{ ...SPAWN }, { ...SPAWN }] as [Record<'x' | 'z', number>, Record<'x' | 'z', number>];
  let lastMs = performance.now();
  while (!online.aborted) {
    const axis = random.chance(1, 2) ? 'x' : 'z';
    crossing[axis] = Math.max(BLOCK, Math.min(SIDE - BLOCK, crossing[axis] + (random.chance(1, 2) ? BLOCK : -BLOCK)));
    const goal = { x: crossing.x + random.integer(-ASIDE, ASIDE), z: crossing.z + random.integer(-ASIDE, ASIDE) };
    for (let share = 0; share < 1 && !online.aborted;) {
      await sleep(FRAME_MS);
      const nowMs = performance.now();
      share = Math.min(1, (SPEED * (nowMs - lastMs)) / 1_000 / Math.hypot(goal.x - at.x, goal.z - at.z));
      lastMs = nowMs;
      at.x += (goal.x - at.x) * share;
      at.z += (goal.z - at.z) * share;
      // The world's type knows only the tiles.
      const point = isOnLevel ? { ...at, y: heightAt(at.x, at.z) } : { x: at.x, y: at.z };
      position.moveTo(point);
    }
  }
}

async function throwStones({ hunt }: Me, online: AbortSignal): Promise<void> {
  while (!online.aborted) {
    const outcome = await hunt.stone();
    if (outcome.kind === 'done' && outcome.value) tally.hits += 1;
    await sleep(STONE_EVERY_MS * (0.5 + Math.random()));
  }
}
