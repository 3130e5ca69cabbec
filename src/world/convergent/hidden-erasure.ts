// Lets an erasure reach the tables and columns that a convergent feature had in earlier code.
//
// `states.ts` asks for each `$erase`. Only the code that had a column knows whose texts it holds. Kept code is slow to
// load, so the search ends as soon as every stored column is explained.
import { ERASE_PLAYER } from '../../wire/personal.ts';
import type { Command } from '../core/feature.ts';
import type { Holding } from './holdings.ts';
import type { ConvergentFeature, UpdateContext } from './feature.ts';

type Codes = (name: string) => Iterable<ConvergentFeature>;

/** Returns the feature's `$erase`, which then erases hidden columns too. `codes` lists kept versions, the newest first. */
export function erasingHidden(holding: Holding, codes: Codes): Command<unknown> {
  const own = holding.feature.commands[ERASE_PLAYER] as Command<unknown, { readonly player: number }>;
  const apply: typeof own.apply = (view, args, context) => {
    const outcome = own.apply(view, args, context);
    eraseHidden(holding, codes, { player: args.player, replica: (context as UpdateContext).replica });
    return outcome;
  };
  return { ...own, apply } as Command<unknown>;
}

function eraseHidden(
  { feature, state }: Pick<Holding, 'feature' | 'state'>,
  codes: Codes,
  by: { readonly player: number; readonly replica: number },
): void {
  let hidden = feature.tableFields?.unknownIn(state) ?? new Set<string>();
  if (hidden.size === 0) return;
  for (const { tableFields } of codes(feature.name)) {
    tableFields?.erase(state, hidden, by);
    hidden = tableFields?.unknownIn(state, hidden) ?? hidden;
    if (hidden.size === 0) return;
  }
}
