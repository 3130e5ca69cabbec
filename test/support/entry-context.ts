// What a feature's call is handed besides its arguments, for tests that call one without a log.
import { EntryChance } from '../../src/world/core/chance.ts';
import type { EntryContext, Surroundings } from '../../src/world/core/feature.ts';

export const NOWHERE: Surroundings = {
  number: 0,
  name: 'alone',
  otherRegions: [],
  homeOf: () => undefined,
};

export function entryContext(order: number = 1, nowMs: number = 0): EntryContext {
  // What a log hands over besides, as far as a call alone needs it.
  const within = {
    session: 1,
    number: order,
    mark: () => () => {},
    restrictionOf: () => undefined,
    moved: () => 0,
    nameMoves: () => {},
    collectDebts: () => {},
  };
  const context: EntryContext & { readonly within: typeof within } = {
    within,
    order,
    nowMs,
    here: NOWHERE,
    chance: new EntryChance({ index: order, timeMs: nowMs, secret: undefined }, 'alone'),
    tell: () => {},
    tellRegion: () => {},
    emit: () => false,
  };
  return context;
}
