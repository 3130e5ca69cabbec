// A small action game for the tests of this folder, and a way to play it frame by frame.
import { feature, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import type { Position } from 'bluemarble/client';
import { type Game, type Player, simulate, type SimulateOptions } from 'bluemarble/test';

export const DASH = { metres: 4, overMs: 250 };
export const FRAME_MS = 16;
export const RIGHT = { x: 1, y: 0 };
export const HIT_METRES = 0.5;

const rows = Array.from({ length: 24 }, (_, y) => (y % 8 === 2 ? '......##..'.repeat(8) : '.'.repeat(80)));
const pit = { rows, objects: [{ type: 'spawn', x: 2.5, y: 6.5 }] };

const arena = feature('regional', {
  maps: tilemaps({ pit, moor: pit }, { start: 'pit', speed: 6, dashes: true }),
  bats: table({ id: t.id, place: t.place.seen, turnsAt: t.time }).zonedBy('place'),
})
  .commands({
    dash: ({ maps, player }) => maps.allowDash(player, DASH),
    haste: takes({ forMs: t.int }, ({ maps, player }, { forMs }) => maps.boost(player, { times: 1.5, forMs })),
    travel: ({ maps, move, player }) => move(player, maps.get('moor').spawn),
    where: ({ maps, standsAt }) => (standsAt ? maps.at(standsAt).pointOf(standsAt) : reject('nowhere')),
    reach: takes({ to: t.place }, ({ isNear }, { to }) => (isNear(to, 0.05) ? 'near' : reject('too-far'))),
    bash: takes(
      { foe: t.player, isUp: t.flag, mm: t.int.optional },
      ({ maps }, { foe, isUp, mm }) =>
        maps.shove(foe, isUp ? { x: 0, y: -1 } : RIGHT, { metres: (mm ?? 5_000) / 1_000 })?.isBlocked,
      { locates: (_, { foe }) => [foe] },
    ),
    summon: ({ bats, standsAt, now }) => standsAt && bats.insert({ place: standsAt, turnsAt: now }).id,
    shoot: takes(
      { to: t.place, seenAt: t.time, foe: t.player.optional, bat: t.int.optional },
      ({ maps, standsAt, asSeen }, { to, foe, bat }) => {
        if (!standsAt) return reject('nowhere');
        const [from, aim] = [maps.at(to).pointOf(standsAt), maps.at(to).pointOf(to)];
        const ray = maps.ray(standsAt, { x: aim.x - from.x, y: aim.y - from.y }, { metres: 40 });
        const target = bat ? asSeen('bats', bat) : asSeen(foe);
        return { isHit: ray?.hits(target, HIT_METRES) !== undefined, ...(target && maps.at(target).pointOf(target)) };
      },
      { sees: 40, rewinds: 'seenAt' },
    ),
  })
  .at('bats.turnsAt', ({ bats, maps, walk, random, now }, { id, place }) => {
    const to = maps.at(place).placeOf({ x: 10 + random.int(0, 12), y: 3.5 + random.int(0, 6) });
    bats.update(id, { place: walk(place, to, 6), turnsAt: now + 400 });
  });

export const arenaWorld = world({ arena }, { stock: [] });

type Me = Player<typeof arenaWorld, Position>;

interface Fighter extends Pick<Me, 'position' | 'arena'> {
  readonly me: Me;
  /** The reasons of all corrections so far. */
  readonly corrections: readonly string[];
  x(): number;
}

interface Arena {
  readonly game: Game<typeof arenaWorld, Position>;
  join(name: string, gateway?: 'eu' | 'na-west'): Promise<Fighter>;
  frames(count: number, frame?: (number: number) => void): Promise<void>;
}

export async function openArena(options: SimulateOptions = {}): Promise<Arena> {
  const game = await simulate(arenaWorld, { walking: true, pingMs: 150, jitterMs: 30, ...options });
  const join = async (name: string, gateway: 'eu' | 'na-west' = 'eu') => {
    const me = await game.player(name, gateway);
    await me.position.enter().orThrow();
    void me.position.seenAt;
    const corrections: string[] = [];
    me.position.on((motion) => motion.kind === 'correction' && corrections.push(motion.correction.reason));
    return { me, position: me.position, arena: me.arena, corrections, x: () => me.position.point?.x ?? NaN };
  };
  const frames = async (count: number, frame: (number: number) => void = () => {}): Promise<void> => {
    for (let number = 0; number < count; number++) {
      await game.pass(`${FRAME_MS} ms`);
      frame(number);
    }
  };
  return { game, join, frames };
}
