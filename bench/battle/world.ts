// The battle's game, as a studio would write it from the manual: fighters shoot and strike, and wolves hunt them.
//
// `battle.ts` copies it into a studio's folder. Its counters let `books.ts` check the work afterwards.
import { type DueContext, feature, placeAt, pose, push, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { ATTACK_EVERY_MS, FIELD_TILES, SHOT_METRES, STRIKE_METRES, TURN_MS, WOLVES_PER_FIGHTER } from './tuning.ts';

const FIGHTER_HEALTH = 50;
/** Each hit takes one point. At the fighters' pace, a wolf then lives for about a minute. */
const WOLF_HEALTH = 24;
const WOLF = { speed: 4, sees: 20, biteMetres: 1.5, biteEveryMs: 1_500 };
const ARROW = { speed: 20, hitMetres: 2 };
/** Players this near see a hit's number. */
const SHOWN_METRES = 12;
/** Jitter brings two calls closer together than the player made them. */
const JITTER_MS = 500;

/** A pillar stands on every eighth tile, so some ways bend and some arrows stop early. */
const tileAt = (x: number, y: number): string => (x % 8 === 7 && y % 8 === 7 ? '#' : '.');
const tiles = Array.from({ length: FIELD_TILES }, (_, at) => at);
const field = {
  rows: tiles.map((y) => tiles.map((x) => tileAt(x, y)).join('')),
  objects: [{ type: 'spawn', x: FIELD_TILES / 2 - 0.5, y: FIELD_TILES / 2 - 0.5 }],
};

const parts = feature('regional', {
  maps: tilemaps({ field }, { start: 'field' }),
  fighters: table({ player: t.player.key, health: t.int.seen, attacksAt: t.time }),
  wolves: table({
    id: t.id,
    place: t.place.seen,
    health: t.int.seen,
    bornAt: t.time,
    bitesAt: t.time,
    turnsAt: t.time.optional,
    turns: t.int,
    bites: t.int,
  }),
  arrows: table({ id: t.id, place: t.place.seen, shooter: t.player, landsAt: t.time }),
  scores: table({
    player: t.player.key,
    shots: t.counter,
    arrowHits: t.counter,
    arrowMisses: t.counter,
    strikes: t.counter,
    wounds: t.counter,
  }),
  /** Its one row has the health of all wolves at their birth, and the sums of those that have died. */
  pack: table({
    id: t.int.key,
    health: t.counter,
    deaths: t.counter,
    livedMs: t.counter,
    turns: t.counter,
    bites: t.counter,
  }),
  stance: pose({ aim: t.int(0, 359), animation: t.word('run', 'draw', 'swing') }),
  hit: push({ wolf: t.int, by: t.player }),
  bitten: push({ wolf: t.int }),
});

type Context = DueContext<'regional', typeof parts.parts, false>;
type Fight = Pick<Context, 'maps' | 'fighters' | 'wolves' | 'pack' | 'random' | 'tellNear' | 'now'>;
type Wolf = NonNullable<ReturnType<Context['wolves']['get']>>;

export const battle = parts
  .joined((context) => {
    const { fighters, random, player } = context;
    if (fighters.get(player)) return;
    fighters.put({ player, health: FIGHTER_HEALTH, attacksAt: 0 });
    // The first wolves come wounded, so they don't all die at once. A short run then measures the same as a long one.
    for (let count = 0; count < WOLVES_PER_FIGHTER; count++) addWolf(context, random.int(1, WOLF_HEALTH));
  })
  .commands({
    shoot: takes({ to: t.place }, (context, { to }) => {
      const { maps, arrows, scores, walk, standsAt, player, now } = context;
      if (!standsAt) return reject('not-here');
      if (!startAttack(context, player)) return reject('tired');
      const map = maps.at(standsAt);
      const [from, aim] = [map.pointOf(standsAt), map.pointOf(to)];
      const metres = Math.min(SHOT_METRES, maps.distance(standsAt, to));
      const ray = maps.ray(standsAt, { x: aim.x - from.x, y: aim.y - from.y }, { metres });
      if (!ray) return reject('no-direction');
      const landsAt = now + Math.ceil((ray.metres / ARROW.speed) * 1_000);
      arrows.insert({ place: walk(standsAt, ray.end, ARROW.speed), shooter: player, landsAt });
      scores.add(player, { shots: 1 });
      return null;
    }),
    strike: takes(
      { wolf: t.int, seenAt: t.time },
      (context, { wolf: id }) => {
        const { wolves, scores, asSeen, isNear, player } = context;
        const wolf = wolves.get(id);
        if (!wolf) return reject('gone');
        if (!isNear(asSeen('wolves', id) ?? wolf.place, STRIKE_METRES)) return reject('too-far');
        if (!startAttack(context, player)) return reject('tired');
        scores.add(player, { strikes: 1 });
        hurt(context, wolf, player);
        return null;
      },
      { sees: STRIKE_METRES + 3, rewinds: 'seenAt' },
    ),
  })
  .at(
    'arrows.landsAt',
    (context, { id, place, shooter }) => {
      const { arrows, wolves, scores, now } = context;
      arrows.delete(id);
      const [wolf] = wolves.near(placeAt(place, now), ARROW.hitMetres);
      scores.add(shooter, wolf ? { arrowHits: 1 } : { arrowMisses: 1 });
      if (wolf) hurt(context, wolf, shooter);
    },
    { perZone: true },
  )
  .met('wolves.place', WOLF.sees, ({ wolves, now }, { id }) => void wolves.update(id, { turnsAt: now }))
  .at(
    'wolves.turnsAt',
    ({ wolves, fighters, scores, maps, near, move, tell, now }, { id, place, bitesAt, turns, bites }) => {
      const [prey] = near(place, 2 * WOLF.sees);
      if (!prey) return void wolves.update(id, { turnsAt: null });
      const isInReach = maps.distance(place, prey.place) <= WOLF.biteMetres;
      const way = isInReach ? undefined : maps.walk(place, prey.place, WOLF.speed);
      wolves.update(id, { place: way ?? placeAt(place, now), turnsAt: now + TURN_MS, turns: turns + 1 });
      const fighter = isInReach && now >= bitesAt ? fighters.get(prey.player) : undefined;
      if (!fighter) return;
      const { player, health } = fighter;
      wolves.update(id, { bitesAt: now + WOLF.biteEveryMs, bites: bites + 1 });
      scores.add(player, { wounds: 1 });
      tell(player, 'bitten', { wolf: id });
      fighters.update(player, { health: health > 1 ? health - 1 : FIGHTER_HEALTH });
      if (health === 1) move(player, maps.at(place).spawn);
    },
    { sees: 2 * WOLF.sees },
  )
  .queries({
    books: takes(
      {},
      ({ scores, wolves, arrows, pack, now }) => ({
        scores: scores.all(),
        wolves: wolves.all().map(({ health, bornAt, turns, bites }) => ({ health, ageMs: now - bornAt, turns, bites })),
        arrows: arrows.all().length,
        pack: pack.get(0) ?? null,
      }),
      { perZone: true },
    ),
  });

/** Returns `false` while the fighter still rests. */
function startAttack({ fighters, now }: Fight, player: number): boolean {
  const fighter = fighters.get(player);
  if (!fighter || now + JITTER_MS < fighter.attacksAt) return false;
  fighters.update(player, { attacksAt: Math.max(now, fighter.attacksAt) + ATTACK_EVERY_MS });
  return true;
}

/** A new wolf replaces one that dies. */
function hurt(fight: Fight, { id, place, health, bornAt, turns, bites }: Wolf, by: number): void {
  const { wolves, pack, tellNear, now } = fight;
  tellNear(placeAt(place, now), SHOWN_METRES, 'hit', { wolf: id, by });
  if (health > 1) return void wolves.update(id, { health: health - 1 });
  wolves.delete(id);
  pack.add(0, { deaths: 1, livedMs: now - bornAt, turns, bites });
  addWolf(fight, WOLF_HEALTH);
}

function addWolf({ maps, wolves, pack, random, now }: Omit<Fight, 'tellNear'>, health: number): void {
  // No pillar stands on an even tile.
  const anywhere = (): number => 2 * random.int(0, FIELD_TILES / 2 - 1) + 0.5;
  const place = maps.get('field').placeOf({ x: anywhere(), y: anywhere() });
  wolves.insert({ place, health, bornAt: now, bitesAt: now, turnsAt: now, turns: 0, bites: 0 });
  pack.add(0, { health });
}

export default world({ battle }, { stock: [] });
