// A place where players pose, shout and hide. It's on the Earth, so that they can meet across a zone's edge.
import { feature, pose, push, t, table, takes, world } from 'bluemarble';
import { chat, reports } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { METRE, PARIS } from './world-walker.ts';

const plaza = feature('regional', {
  stance: pose({ aim: t.int(0, 359), animation: t.word('idle', 'wave') }),
  sides: table({ player: t.player.key, side: t.word('red', 'blue'), isCloaked: t.flag }),
  // Only a feature with a place can move players.
  marks: table({ player: t.player.key, place: t.place }).zonedBy('player'),
  heard: push({ word: t.text(32) }),
})
  .sight(({ sides, player }) => {
    const row = sides.get(player);
    const groups = row ? [row.side] : [];
    return { groups, shownTo: row?.isCloaked === true ? groups : null };
  })
  .commands({
    side: takes(
      { side: t.word('red', 'blue'), isCloaked: t.flag },
      ({ sides, player }, row) => void sides.put({ player, ...row }),
    ),
    shout: takes({ word: t.text(32), metres: t.int }, ({ tellNear, player }, { word, metres }) =>
      tellNear(player, metres, 'heard', { word }),
    ),
    poke: takes({ other: t.player }, ({ tellNear }, { other }) => tellNear(other, 12, 'heard', { word: 'ouch' })),
    blink: takes({ place: t.place }, ({ move, tellNear, player }, { place }) => {
      move(player, place);
      tellNear(player, 12, 'heard', { word: 'here I am' });
    }),
    throw: takes(
      { word: t.text(32), place: t.place, evenIfHidden: t.flag },
      ({ tellNear }, { word, place, evenIfHidden }) => tellNear(place, 12, 'heard', { word }, { evenIfHidden }),
    ),
  });

export const plazaWorld = world({ plaza }, { stock: [chat, reports] });

const EDGE = Math.floor(PARIS.lat / 2 ** 20) * 2 ** 20;

/** A zone begins at 0 metres. */
export function north(metres: number): { readonly lat: number; readonly lon: number } {
  return { lat: EDGE + Math.round(metres * METRE), lon: PARIS.lon };
}

export const ZONES = [{ at: north(1_010), km: 1 }];
/** Ann stands in the zone. Bob is on her side, and Eve isn't. Both stand beyond its edge. */
export const CAST = { ann: 4, bob: -4, eve: -5, far: 90 } as const;

/** Starts a world with a zone and a ping, and lets the cast enter. */
export async function walkersInPlaza() {
  const game = await simulate(plazaWorld, { walking: true, zones: ZONES, pingMs: 150, jitterMs: 30 });
  const enter = async (name: keyof typeof CAST) => {
    const me = await game.player(name);
    await me.position.enter(north(CAST[name])).orThrow();
    return me;
  };
  const all = { ann: await enter('ann'), bob: await enter('bob'), eve: await enter('eve'), far: await enter('far') };
  await all.bob.plaza.side({ side: 'red', isCloaked: false }).orThrow();
  await game.pass('2 s');
  return { game, ...all };
}
