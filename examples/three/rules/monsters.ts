// Monsters hunt the heroes that they see, and drop loot. All their state is in their rows, so it survives a failover.
import { type ContextOf, type DueContext, placeAt, type Spot } from 'bluemarble';
import type { parts } from './parts.ts';
import { HEALTH } from './tuning.ts';

export const WAKE_METRES = 25;
const SIGHT_METRES = 10;
/** A monster gives up a hero who is this far from its home. */
const LEASH_METRES = 16;
const BITE_METRES = 1.8;
const MONSTER_SPEED = 3.5;
const [TURN_MS, BITE_REST_MS, RESPAWN_MS, LOOT_LIES_MS] = [400, 1_200, 30_000, 120_000];

type Command = ContextOf<typeof parts>;
type Turn = DueContext<'regional', typeof parts.parts, true>;
type Monster = ReturnType<Command['monsters']['put']>;

export function takeTurn(turn: Turn, monster: Monster): void {
  const { maps, monsters, near, now } = turn;
  const { id, place, health, fullHealth } = monster;
  const home = maps.object(id)?.place;
  if (!home) return void monsters.delete(id);
  if (health === 0) return void monsters.update(id, { place: home, health: fullHealth, turnsAt: now + TURN_MS });
  if (hunt(turn, monster, home)) return;

  // It walks home, and sleeps once nobody is near. So an empty valley costs nothing.
  const back = maps.distance(place, home) > 1 ? maps.walk(place, home, MONSTER_SPEED) : undefined;
  const isAwake = back !== undefined || near(place, WAKE_METRES).length > 0;
  monsters.update(id, { place: back ?? place, target: null, turnsAt: isAwake ? now + TURN_MS : null });
}

/** Keeps to its target, also around corners, or takes the nearest hero in sight. Returns `false` without any. */
function hunt(turn: Turn, { id, place, target }: Monster, home: Spot): boolean {
  const { maps, monsters, near, now } = turn;
  // Distances count height, and floors stop sight. So a hero on the next storey is safe.
  const heroes = near(place, LEASH_METRES).filter((hero) => maps.distance(hero.place, home) < LEASH_METRES);
  const prey =
    heroes.find((hero) => hero.player === target) ??
    heroes.find((hero) => maps.distance(place, hero.place) < SIGHT_METRES && maps.canSee(place, hero.place));
  if (!prey) return false;

  const bites = maps.distance(place, prey.place) < BITE_METRES && maps.canSee(place, prey.place);
  const way = bites ? placeAt(place, now) : maps.walk(place, prey.place, MONSTER_SPEED);
  if (!way) return false;
  monsters.update(id, { place: way, target: prey.player, turnsAt: now + (bites ? BITE_REST_MS : TURN_MS) });
  if (bites) bite(turn, way, prey);
  return true;
}

function bite({ maps, heroes, move }: Turn, from: Spot, { player, place }: { player: number; place: Spot }): void {
  const hero = heroes.get(player);
  if (!hero) return;
  const map = maps.at(place);
  heroes.update(player, { health: hero.health > 1 ? hero.health - 1 : HEALTH });
  if (hero.health === 1) return move(player, map.spawn);
  const [monster, prey] = [map.pointOf(from), map.pointOf(place)];
  maps.shove(player, { x: prey.x - monster.x, y: 0, z: prey.z - monster.z }, { metres: 1.5 });
}

export function wound({ maps, monsters, drops, player, now }: Command, { id, health, place: way }: Monster): void {
  const place = placeAt(way, now);
  if (health > 1) return void monsters.update(id, { health: health - 1, target: player });
  monsters.update(id, { place, health: 0, target: null, turnsAt: now + RESPAWN_MS });
  drops.insert({ place, kind: String(maps.object(id)?.properties['loot'] ?? 'jelly'), goneAt: now + LOOT_LIES_MS });
}
