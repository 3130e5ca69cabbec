// Tells whether a world has a stock feature, and what to write if it doesn't.
//
// The supervisor and the operator's commands use it before they call a stock feature by name.
import type { World } from './world-folder.ts';

/** Returns true if a log of the world runs this stock feature. A studio's feature of that name doesn't count. */
export function hasStockFeature({ topology, own }: Pick<World, 'topology' | 'own'>, name: string): boolean {
  const isPlaced = [...topology.groups, ...topology.regions].some(({ features }) => features.includes(name));
  return isPlaced && !Object.hasOwn(own?.versions ?? {}, name);
}

/** Returns two sentences that name the missing feature, and say how to get it. */
export function missingStock(name: string): string {
  return (
    `This world doesn't have the stock feature "${name}". ` +
    `To add it, import ${name} from 'bluemarble/stock' and list it in your world file: world({ … }, { stock: [${name}] }).`
  );
}
