// Says what `Date.now()` and `Math.random()` give in each kind of rule.
//
// Callers of `decide` pass the result. Only a rule that changes the state draws from the log's secret.
import { seededFractions, type StandIn, withStandIn } from '../../base/sealing/stand-in.ts';
import { addReadSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import type { TileToGenerate } from '../../world/layers/generated-tiles.ts';

export type DrawingContext = Partial<Pick<EntryContext, 'nowMs' | 'chance'>> & { readonly player?: number };

/** One draw of a log has this many outcomes at most. */
const FRACTIONS: number = 2 ** 40;

/** Gives a rule its own `now` and `random`. */
export class EntryStandIn implements StandIn {
  readonly name: string;
  readonly isSealed = true;
  readonly #entry: DrawingContext;

  constructor(name: string, entry: DrawingContext) {
    this.name = name;
    this.#entry = entry;
  }

  get player(): number {
    return this.#entry.player ?? 0;
  }

  nowMs(): number | undefined {
    return this.#entry.nowMs;
  }

  random(): number | undefined {
    const { chance } = this.#entry;
    if (chance === undefined) return undefined;
    addReadSteps(STEPS_OF.draw);
    return chance.int(0, FRACTIONS - 1) / FRACTIONS;
  }
}

/**
 * For code that only reads. Each run draws the same numbers, so a live query shows what the same query returns.
 * It reads `now` only when asked, because a live query notes that.
 */
export function readingStandIn(name: string, context: { readonly now?: unknown }): StandIn {
  const nowMs = (): number | undefined => context.now as number | undefined;
  return { name, player: 0, isSealed: true, nowMs, random: seededFractions(() => 'reading') };
}

/** For a function whose results copies compute at different moments. It never gets the time or chance of its caller. */
export function timeless<Given, Result>(name: string, run: (given: Given) => Result): typeof run {
  const own = new EntryStandIn(name, {});
  return (given) => withStandIn(own, () => run(given));
}

/** Each tile has its own numbers, and the time of a loading file. */
export function tileGenerator(layer: string, generate: (tile: TileToGenerate) => unknown): typeof generate {
  const name = `${layer} generate`;
  return (tile) => {
    const random = seededFractions(() => `${layer} ${tile.map.id} ${tile.x} ${tile.y}`);
    return withStandIn({ name, player: 0, isSealed: true, nowMs: () => 0, random }, () => generate(tile));
  };
}
