// Fragments of the manual in working code, so that the compiler reads them. `fragments.test.ts` compares them.
import { feature, flat, holdings, reject, t, table, takes, tilemaps } from 'bluemarble';
import { connect, type Player, type PlayerMap, type Point, type Position, type TileArea } from 'bluemarble/client';
import type { NextAction } from 'bluemarble/feature';
import { auction } from '../../examples/auction.ts';
import type isle from '../../examples/isle.ts';
import type world from '../../examples/auction.ts';

export const quests = feature('linearizable', { auction, holdings, done: table({ player: t.player.key }) });

const buy = (_context: unknown, { price }: { readonly price: number }): number => price;
export const houses = feature('linearizable', { holdings }).commands({
  buy: takes({ price: t.int }, buy),
});

export const closing = feature('linearizable', { holdings, lots: table({ lot: t.id, endsAt: t.time }) })
  .commands({
    hold: takes({ gold: t.int }, ({ holdings, player }, { gold }) => {
      const refused = holdings.hold(player, { gold });
      if (refused) return reject(refused);
      return gold;
    }),
  })
  .commandsBy('operator', {
    close: takes({ lot: t.int }, ({ lots, now }, { lot }) =>
      lots.get(lot) ? lots.update(lot, { endsAt: now }) : reject('no-such-lot'),
    ),
  });

export const nextAction: NextAction = (random) => {
  if (random.integer(1, 10) <= 2) return { call: 'auction.open', args: { title: 'a rope' } };
  return { call: 'auction.bid', args: { lot: random.integer(1, 20), gold: random.integer(1, 100) } };
};

/** Draws lots, and is called by nobody: the compiler reads it. */
export async function play(draw: (lots: unknown) => void): Promise<void> {
  const me = await connect<typeof world>().enter({ name: 'ann', password: 'correct horse' });
  const bid = await me.auction.bid({ lot: 1, gold: 5 });
  if (bid.kind === 'rejected') console.log('no:', bid.reason);
  const { lot } = await me.auction.open({ title: 'a rope' }).orThrow();
  me.auction.outbid.on(({ gold }) => console.log('outbid by', gold));
  await me.trade.give({ to: 12, gold: 5, items: [] });

  const ann = me;
  const stop = ann.auction.lots.watch((lots) => draw(lots));

  const { position } = me;
  await position.enter({ lat: 488_566_000, lon: 23_522_000 }); // Paris, in units of 1e-7 degree
  position.on(() => console.log(`${position.others.size} others in sight`));
  position.moveTo({ lat: 488_566_500, lon: 23_522_000 });
  seeThings(me);
  stop();
  console.log(lot);
}

function seeThings(me: { readonly position: Position }): void {
  const { position } = me;
  position.onThing(({ kind, thing }) => console.log(kind, thing.of, thing.row)); // 'came', 'changed' or 'went'
  for (const { thing, place } of position.things.values()) console.log(thing, place);
}

declare function onFrame(run: (elapsedMs: number) => void): void;
declare function drawTiles(map: PlayerMap): void;
declare function drawFigures(figures: Iterable<Point>): void;

export async function walkOnMap(position: Position, keys: Point, clicked: Point | undefined): Promise<void> {
  position.on((motion) => motion.kind === 'map' && drawTiles(motion.map));
  await position.enter().orThrow(); // the world knows where the player is
  onFrame((elapsedMs) => {
    if (clicked === undefined) position.walk(keys, elapsedMs); // { x: 1, y: 0 } leads right
    else if (position.walkTo(clicked, elapsedMs) !== 'walking') clicked = undefined;
    drawFigures(position.figures);
  });
}

export function openGate(): void {
  const gate = flat(120, -40); // 120 metres east and 40 metres south of the middle
  console.log(gate);
}

declare const clearAll: () => void;
declare const clearArea: (area: TileArea) => void;
declare const drawArea: (area: TileArea) => void;

export async function drawLand(me: Player<typeof isle>, draw: (tile: Point, kind?: string) => void): Promise<void> {
  const land = me.position.layer('building.land');
  const drawTile = (tile: Point) => draw(tile, land.get(tile)?.kind);

  me.position.on((event) => {
    if (event.kind === 'map') {
      clearAll();
      event.map.areas.forEach(drawArea);
    } else if (event.kind === 'tiles') {
      event.forgotten.forEach(clearArea);
      event.loaded.forEach(drawArea);
      event.changed.forEach(drawTile);
    }
  });
  await me.position.enter();
}

export const portals = feature('regional', { portals: table({ id: t.id, place: t.place, to: t.place }) })
  .met('portals.place', 0.5, ({ move }, { to }, player) => move(player, to))
  .commandsBy('operator', { open: takes({ place: t.place, to: t.place }, (it, row) => it.portals.insert(row).id) });

/** As simplex-noise has it. */
declare function createNoise2D(): (x: number, y: number) => number;

export const height = createNoise2D();
export const rain = createNoise2D();

export function joinMaps({ isle, cellar, moor }: Record<'isle' | 'cellar' | 'moor', { rows: string[] }>) {
  const maps = tilemaps({ isle, cellar, moor }, { start: 'isle', together: [['isle', 'cellar']] });
  return feature('regional', { maps });
}
