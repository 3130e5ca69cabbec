// Chooses the calls of the test players in `bluemarble sim`, `chaos` and `test --twin`. These add trades by themselves.
import type { NextAction } from 'bluemarble/feature';
import { MIDDLE, natureAt } from './rules/land.ts';

/** Test players see no layers, so they ask the generator. */
const tilesOf = (kind: string, side: number) =>
  Array.from({ length: side * side }, (_, at) => ({
    x: MIDDLE + 3 + (at % side),
    y: MIDDLE + 1 + Math.floor(at / side),
  })).filter((tile) => natureAt(tile) === kind);

const CROPS = ['tree', 'tree', 'tree', 'rock', 'bush'].map((kind) => tilesOf(kind, 32));
/** All build on a few tiles, so they step into each other's traps. */
const YARD = tilesOf('grass', 8).slice(0, 4);

export const nextAction: NextAction = (random, player, known) => {
  const things = known.things?.get(player) ?? [];
  const boxes = things.filter(({ of }) => of === 'isle.boxes');
  const box = boxes.find(({ row }) => row['team'] === `player ${player}`) ?? random.pick(boxes);
  const foe = things.find(({ of, key }) => of === 'isle.settlers' && key !== player);
  const dice = random.integer(1, 20);
  if (dice === 1) return { call: random.pick(['isle.me', 'isle.costs']) ?? 'isle.me', args: null };
  if (dice <= 3) return { call: 'isle.eat', args: {} };
  if (dice <= 5 && foe) return { call: 'isle.strike', args: { target: foe.key }, at: foe };
  if (dice <= 6 && box) return { call: 'isle.look', args: { box: box.key } };
  if (dice <= 8 && box) {
    const args = { box: box.key, way: random.pick(['in', 'out']), kind: 'wood', count: 1 };
    return { call: 'isle.carry', args, at: box };
  }
  const builds = dice >= 15;
  const { x, y } = random.pick(builds ? YARD : (random.pick(CROPS) ?? [])) ?? { x: MIDDLE, y: MIDDLE };
  const at = { x: x + 0.5, y: y + 0.5 };
  if (!builds) return { call: 'isle.harvest', args: { x, y }, at };
  return { call: 'isle.build', args: { x, y, piece: random.pick(['wall', 'chest', 'trap', 'trap']) }, at };
};
