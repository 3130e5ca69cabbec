// Refuses a file that would end, without saying so, the goods that a stored world gives new players by default.
//
// `feature-change.ts` asks it. Only a world without a file, or with former code that has no options, gives such goods.
import { FIRST_GOODS, startingGoodsOf } from '../../system/holdings.ts';
import { SETUP, setupOf } from '../../world/core/world-setup.ts';
import type { FormerWorld, NamedFeatures } from './former-world.ts';

/** Returns the refusal with the line to write, or nothing if the file may run. */
export function welcomeLosses(world: FormerWorld, file: NamedFeatures | undefined): readonly string[] {
  const setup = setupOf(file?.features ?? []);
  if (file === undefined || setup === undefined || setup.newPlayers !== undefined) return [];
  if (!givesFirstGoods(world)) return [];
  const { gold, items } = FIRST_GOODS;
  const line = `newPlayers: { gold: ${gold}, items: [${items.map((kind) => `'${kind}'`).join(', ')}] }`;
  return [
    `The world in ${world.folder} gives new players gold and items, and ${file.file} does not.\n` +
      `To keep that, write \`${line}\` in the options of world(). To give nothing, write \`newPlayers: {}\`.` +
      (closesGifts(world, file)
        ? "\nIts players may also give goods without asking. To keep that, write `trade: 'gifts'`."
        : ''),
  ];
}

/** Returns a line for the operator if the file ends the gifts that a world without options allows. */
export function giftLines(world: FormerWorld, file: NamedFeatures | undefined): readonly string[] {
  return closesGifts(world, file) ? ["players can no longer give goods. To keep that, write `trade: 'gifts'`"] : [];
}

function closesGifts(world: FormerWorld, file: NamedFeatures | undefined): boolean {
  const setup = setupOf(file?.features ?? []);
  return setup !== undefined && !hasSetup(world) && setup.trade?.allows !== 'gifts';
}

function givesFirstGoods(world: FormerWorld): boolean {
  if (world.own === undefined) return !hasSetup(world);
  if (world.own.stock === undefined) return true;
  // Former code that retires a stock feature has a recorded list, although it names no options.
  const kept = world.keptFeatures?.();
  return kept !== undefined && startingGoodsOf(kept) === FIRST_GOODS;
}

function hasSetup({ topology }: FormerWorld): boolean {
  return topology.groups.some(({ features }) => features.includes(SETUP));
}
