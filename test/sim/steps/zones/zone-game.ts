// A small game in which each command, event and timer leaves a trace that can be counted afterwards.
//
// `zone-play.ts` plays it on a region with two zones. Each command and event has an ID, and counts its runs in `runs`.
import { event, feature, reject, t, table } from '../../../../src/authoring/index.ts';
import { takes } from '../../../../src/authoring/builder/takes.ts';
import { world } from '../../../../src/authoring/world.ts';
import type { LatLon } from '../../../../src/base/earth.ts';
import { quartersOf, type ZoneTile } from '../../../../src/base/zone-tiles.ts';
import type { Feature } from '../../../../src/world/core/feature.ts';

/** The game is played in the four quarters of this tile. */
export const FIELD: ZoneTile = { shift: 17, x: 100, y: 3_000 };
export const QUARTERS: readonly ZoneTile[] = quartersOf(FIELD);
export const FIRST_GOLD = 3;
const ROAM_MS = 300;

export function placeIn(quarter: number): LatLon {
  const { shift, x, y } = QUARTERS[quarter % QUARTERS.length] as ZoneTile;
  return { lat: y * 2 ** shift + 100, lon: x * 2 ** shift + 100 };
}

const bank = feature('linearizable', {
  sales: table({ id: t.int.key, times: t.counter }),
  blessed: event({ id: t.int, beast: t.int, player: t.player }),
})
  .commandsBy('operator', {
    bless: takes({ id: t.int, beast: t.int, player: t.player }, ({ send }, args) => send('blessed', args)),
  })
  .requests({ sell: takes({ id: t.int, beast: t.int }, ({ sales }, { id }) => sales.add(id, { times: 1 }).id) });

const field = feature('regional', {
  // A herb never moves by itself. Its tale makes a tile's letter longer than one event.
  herbs: table({ id: t.id, place: t.place.seen, tale: t.text(0, 4_000) }),
  beasts: table({
    id: t.id,
    place: t.place.seen,
    hits: t.int.default(0),
    gifts: t.int.default(0),
    roams: t.int,
    bites: t.int.default(0),
    roamsAt: t.time.optional,
  }),
  wounds: table({ beast: t.int.key.index, player: t.player.key, hits: t.counter }).zonedBy('beast', { of: 'beasts' }),
  purses: table({ player: t.player.key, gold: t.int, bites: t.int.default(0) }),
  runs: table({ player: t.player.key, id: t.int.key, times: t.counter }),
})
  .commandsBy('operator', {
    plant: takes({ quarter: t.int }, ({ herbs }, { quarter }) => {
      return herbs.insert({ place: placeIn(quarter), tale: 'h'.repeat(1_200) }).id;
    }),
    spawn: takes({ quarter: t.int, roams: t.int }, ({ beasts, now }, { quarter, roams }) => {
      return beasts.insert({ place: placeIn(quarter), roams, roamsAt: roams > 0 ? now + ROAM_MS : null }).id;
    }),
    open: takes({ player: t.player }, ({ purses }, { player }) => void purses.insert({ player, gold: FIRST_GOLD })),
  })
  .commands({
    strike: takes({ id: t.int, beast: t.int }, ({ beasts, wounds, runs, player }, { id, beast }) => {
      const found = beasts.get(beast);
      if (!found) return reject('gone');
      beasts.update(beast, { hits: found.hits + 1 });
      wounds.add({ beast, player }, { hits: 1 });
      return runs.add({ player, id }, { times: 1 }).id;
    }),
    herd: takes({ id: t.int, beast: t.int, quarter: t.int }, ({ beasts, runs, player }, { id, beast, quarter }) => {
      if (!beasts.get(beast)) return reject('gone');
      beasts.update(beast, { place: placeIn(quarter) });
      return runs.add({ player, id }, { times: 1 }).id;
    }),
    // `update` throws if the other player's rows are absent, which must count as no fault.
    give: takes({ id: t.int, to: t.player }, ({ purses, runs, player }, { id, to }) => {
      const gold = purses.get(player)?.gold ?? 0;
      if (gold < 2) return reject('too-poor');
      purses.update(player, { gold: gold - 2 });
      purses.update(to, { gold: (purses.get(to)?.gold ?? 0) + 2 });
      return runs.add({ player, id }, { times: 1 }).id;
    }),
    buy: takes({ id: t.int, beast: t.int }, ({ beasts, ask }, args) => {
      return beasts.get(args.beast) ? ask(bank, 'sell', args) : reject('gone');
    }),
  })
  .queries({ purse: ({ purses, player }) => purses.get(player) })
  .on(bank, 'blessed', ({ beasts, runs }, { id, beast, player }) => {
    const found = beasts.get(beast);
    if (!found) return;
    beasts.update(beast, { gifts: found.gifts + 1 });
    runs.add({ player, id }, { times: 1 });
  })
  .replied(bank, 'sell', ({ beasts, runs, player }, _outcome, { id, beast }) => {
    const found = beasts.get(beast);
    if (!found) return;
    beasts.update(beast, { gifts: found.gifts + 1 });
    runs.add({ player, id }, { times: 1 });
  })
  .at('beasts.roamsAt', ({ beasts, purses, now }, { id, roams, bites }) => {
    const player = 1 + (roams % 2);
    purses.update(player as never, { bites: (purses.get(player as never)?.bites ?? 0) + 1 });
    const roamsAt = roams > 1 ? now + ROAM_MS : null;
    beasts.update(id, { place: placeIn(id + roams), roams: roams - 1, bites: bites + 1, roamsAt });
  });

export const zoneGame: readonly Feature[] = world({ bank, field });
