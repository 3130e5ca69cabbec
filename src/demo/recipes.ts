// Defines the stock world's crafting rules: each recipe's inputs, product and duration.
//
// `crafting` uses these rules, or others of the same form. A recipe with an `item` replaces a rare item in the player's
// holdings with another. All other recipes use and make common materials.
import type { Material } from '../wire/calls/regional-calls.ts';

export interface Recipe {
  readonly name: string;
  readonly materials: readonly Material[];
  /** The recipe uses a rare item of this kind. If this is `undefined`, it neither uses nor makes one. */
  readonly item: string | undefined;
  readonly takesMs: number;
}

/** A world can set these parts of crafting. */
export interface CraftingRules {
  readonly recipes: readonly Recipe[];
  /** A player must wait this long between two gatherings in a region. */
  readonly gatherEveryMs: number;
  /** This many players can have a workshop in one region. The default is a million. */
  readonly workshopsMax?: number;
}

/** Players can gather these materials. */
export const gathered: readonly string[] = ['wood', 'stone', 'fibre'];

export const recipes: readonly Recipe[] = [
  common('plank', { kind: 'wood', count: 2 }),
  common('brick', { kind: 'stone', count: 2 }),
  common('cord', { kind: 'fibre', count: 3 }),
  rare('rope-ladder', 'rope', { kind: 'plank', count: 2 }, { kind: 'cord', count: 1 }),
  rare('beacon', 'lantern', { kind: 'brick', count: 3 }),
  rare('sextant', 'compass', { kind: 'plank', count: 1 }, { kind: 'brick', count: 1 }),
];

export const stockRules: CraftingRules = { recipes, gatherEveryMs: 1_000 };

function common(name: string, ...materials: readonly Material[]): Recipe {
  return { name, materials, item: undefined, takesMs: 2_000 };
}

function rare(name: string, item: string, ...materials: readonly Material[]): Recipe {
  return { name, materials, item, takesMs: 4_000 };
}
