// Where the creatures of `creatures.ts` live: on the Earth, or on a map with walls.
//
// On the Earth, half of them hunt and the others sleep out of reach. On the map, all of them hunt, and need paths.
import type { Random } from '../src/base/random.ts';
import { feature, t, table, takes, tilemaps, world } from '../src/index.ts';
import type { Place } from '../src/wire/calls/calls.ts';
import { serviceCommand } from '../src/wire/calls/command.ts';
import type { Feature } from '../src/world/core/feature.ts';
import type { Terrain } from '../src/world/terrain/terrain.ts';
import { callOf } from '../src/world/core/named-calls.ts';

const TOWN_METRES = 60;
const UNITS_PER_METRE = 90;
/** Out of reach, and mostly in sight. */
const WOODS_METRES = 180;
const AT_ONCE = 64;
const TILE_METRES = 2;
/** Towns lie this far apart, and walls stand within the second number of their middles. */
const TOWN_APART_TILES = 200;
const WALLED_TILES = 50;
/** They cover about a tenth of the ground. */
const WALLS_PER_TOWN = 140;

export interface Sizes {
  readonly players: number;
  readonly creatures: number;
  /** The number of players in a town. */
  readonly town: number;
}

/** The region's log, as a hunting ground fills it. */
interface Log {
  apply(command: Uint8Array): void;
  terrain(): Terrain | undefined;
}

export interface HuntingGround {
  readonly features: readonly Feature[];
  /** Adds the creatures, and returns where the players begin. */
  fill(log: Log): Place[];
}

const appearing = { places: t.list(t.object({ place: t.place }), AT_ONCE) };

/** As in docs/build/earth.md. */
const wolves = feature('regional', {
  wolves: table({ id: t.id, place: t.place.seen, health: t.int.seen, turnsAt: t.time.optional }),
})
  .met('wolves.place', 30, ({ wolves: pack, now }, { id }) => void pack.update(id, { turnsAt: now }))
  .at(
    'wolves.turnsAt',
    ({ wolves: pack, near, walk, now }, { id, place }) => {
      const [prey] = near(place, 40);
      if (!prey) return void pack.update(id, { turnsAt: null });
      pack.update(id, { place: walk(place, prey.place, 5), turnsAt: now + 500 });
    },
    { sees: 40 },
  )
  .commandsBy('service', {
    appear: takes(appearing, ({ wolves: pack }, { places }) => {
      for (const { place } of places) pack.insert({ place, health: 10, turnsAt: null });
    }),
  });

export function earth(random: Random, { players, creatures, town }: Sizes): HuntingGround {
  const features = world({ wolves });
  const towns = Array.from({ length: Math.ceil(players / town) }, () => ({
    lat: random.integer(300_000_000, 600_000_000),
    lon: random.integer(0, 500_000_000),
  }));
  return {
    features,
    fill(log) {
      const places = Array.from({ length: players }, (_, at) => around(random, towns[at % towns.length] as Place));
      const dens = Array.from({ length: creatures }, (_, at) => {
        const { lat, lon } = around(random, random.pick(towns) as Place);
        return { place: { lat: at % 2 === 0 ? lat : lat + WOODS_METRES * UNITS_PER_METRE, lon } };
      });
      serve(log, features, 'appear', dens);
      return places;
    },
  };
}

export function walledMap(random: Random, { players, creatures, town }: Sizes): HuntingGround {
  const count = Math.ceil(players / town);
  const across = Math.ceil(Math.sqrt(count));
  const towns = Array.from({ length: count }, (_, at) => ({
    x: ((at % across) + 0.5) * TOWN_APART_TILES,
    y: (Math.floor(at / across) + 0.5) * TOWN_APART_TILES,
  }));
  const features = world({ wolves: pathWolves(rowsWithWalls(random, across * TOWN_APART_TILES, towns)) });
  return {
    features,
    fill(log) {
      // The first entry lays the map on its plot.
      log.apply(serviceCommand(callOf(wolvesIn(features), 'appear'), { places: [] }));
      const { tiles, closed } = (log.terrain() as Terrain).stayOf(1).map;
      const onGround = (at: number): Place => {
        const place = around(random, tiles.placeOf(towns[at % count] ?? { x: 0, y: 0 }));
        return tiles.isFree(tiles.tileAt(place), closed) ? place : onGround(at);
      };
      const stays = Array.from({ length: players }, (_, at) => ({ player: at + 1, place: onGround(at) }));
      serve(log, features, 'put', stays);
      serve(
        log,
        features,
        'appear',
        Array.from({ length: creatures }, (_, at) => ({ place: onGround(at) })),
      );
      return stays.map(({ place }) => place);
    },
  };
}

/** A wolf that has reached its prey picks another within 40 metres, so it always has a way to go. */
function pathWolves(rows: readonly string[]) {
  const land = { rows, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  return feature('regional', {
    maps: tilemaps({ land }, { start: 'land', metresPerTile: TILE_METRES }),
    wolves: table({ id: t.id, place: t.place.seen, health: t.int.seen, target: t.player.optional, turnsAt: t.time }),
  })
    .at(
      'wolves.turnsAt',
      ({ wolves: pack, maps, near, placeOf, random, now }, { id, place, target }) => {
        const prey = placeOf(target);
        const way = maps.distance(place, prey) > 3 ? maps.walk(place, prey, 5) : undefined;
        if (way) return void pack.update(id, { place: way, turnsAt: now + 500 });
        const others = near(place, 40);
        pack.update(id, { target: others.length > 0 ? random.pick(others).player : null, turnsAt: now + 500 });
      },
      { sees: 40, locates: (_, { target }) => [target] },
    )
    .commandsBy('service', {
      appear: takes(appearing, ({ wolves: pack, random, now }, { places }) => {
        for (const { place } of places) pack.insert({ place, health: 10, turnsAt: now + random.int(0, 499) });
      }),
      put: takes(
        { places: t.list(t.object({ player: t.player, place: t.place }), AT_ONCE) },
        ({ move }, { places }) => {
          for (const { player, place } of places) move(player, place);
        },
      ),
    });
}

/** Each wall is straight, and 4 to 12 tiles long. */
function rowsWithWalls(random: Random, side: number, towns: readonly { x: number; y: number }[]): readonly string[] {
  const letters = Buffer.alloc(side * side, '.');
  for (const town of towns) {
    for (let wall = 0; wall < WALLS_PER_TOWN; wall++) {
      const x = town.x + random.integer(-WALLED_TILES, WALLED_TILES);
      const y = town.y + random.integer(-WALLED_TILES, WALLED_TILES);
      const step = wall % 2 === 0 ? 1 : side;
      for (let left = random.integer(4, 12); left > 0; left--) letters.write('#', y * side + x + left * step);
    }
  }
  return Array.from({ length: side }, (_, y) => letters.toString('latin1', y * side, (y + 1) * side));
}

function around(random: Random, { lat, lon }: Place): Place {
  const reach = TOWN_METRES * UNITS_PER_METRE;
  return { lat: lat + random.integer(-reach, reach), lon: lon + random.integer(-reach, reach) };
}

function serve(log: Log, features: readonly Feature[], call: string, places: readonly object[]): void {
  for (let from = 0; from < places.length; from += AT_ONCE)
    log.apply(serviceCommand(callOf(wolvesIn(features), call), { places: places.slice(from, from + AT_ONCE) }));
}

function wolvesIn(features: readonly Feature[]): Feature {
  return features.find(({ name }) => name === 'wolves') as Feature;
}
