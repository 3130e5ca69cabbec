// Adds up stacks and puts them into words, for the commands of staff. It's pure.
import type { Stacks } from '../../wire/economy/goods.ts';
import { grouped, plainText } from '../core/lines.ts';

/** Returns `3 × flask` for each stack. */
export function stackWords(stacks: Stacks = []): readonly string[] {
  return stacks.map(({ kind, count }) => `${grouped(count)} × ${plainText(kind)}`);
}

/** Returns `, 3 × flask, 20 × gems`, to follow a text about gold and items. It's empty without stacks. */
export function andStacks(stacks: Stacks = []): string {
  return ['', ...stackWords(stacks)].join(', ');
}

/** Returns the field `stacks` with each kind once. It's absent without stacks, as in worlds without a catalogue. */
export function stacksField(...all: readonly (Stacks | undefined)[]): { readonly stacks?: Stacks } {
  const sums = new Map<string, number>();
  for (const { kind, count } of all.flatMap((some) => some ?? [])) sums.set(kind, (sums.get(kind) ?? 0) + count);
  const stacks = [...sums].flatMap(([kind, count]) => (count > 0 ? [{ kind, count }] : []));
  return stacks.length === 0 ? {} : { stacks };
}

/** Returns the field `stacksRefund` of a loss, in the same way. */
export function refundField(refund: Stacks | undefined): { readonly stacksRefund?: Stacks } {
  const { stacks } = stacksField(refund);
  return stacks === undefined ? {} : { stacksRefund: stacks };
}

export function countOf(stacks: Stacks | undefined, kind: string): number {
  return stacks?.find((each) => each.kind === kind)?.count ?? 0;
}
