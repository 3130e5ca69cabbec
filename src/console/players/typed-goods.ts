// Reads lists of goods as people write them, such as `2 sword, ring` or `1,000 gems`. Pure.
import { parseJson, parseStacks, parseWhole } from '../../base/typed-amounts.ts';
import { Trouble } from '../kit/trouble.ts';

/** One gift creates at most this many items. */
const ITEMS_MAX = 100;
/** A comma before three digits belongs to a number. */
const BETWEEN = /,(?!\d{3}(?:\D|$))|(?<!\d),/;

type Stacks = readonly { readonly kind: string; readonly count: number }[];

/** Reads `50 gems`, `50 × gems` or `gems=50`. A kind without a number counts once. */
export function stacksIn(text: string): Stacks {
  const pairs = text.split(BETWEEN).map((part) => {
    const [, count, kind] = /^\s*([\d,.]+)\s*(?:[x×*]\s+|[×*]|\s)\s*(\S.*)$/.exec(part) ?? [];
    return kind !== undefined ? `${kind}=${count}` : part.includes('=') ? part : `${part}=1`;
  });
  const stacks = parseStacks(pairs.join(', '));
  if (stacks === undefined || stacks.some(({ kind }) => /^-?[\d,.]+(?:\s|$)|\s[x×]?\s?[\d,.]+$/.test(kind)))
    throw new Trouble(`"${text}" isn't clear. Name each kind once, with its number first, such as 2 sword, 1 ring.`);
  return stacks;
}

/** Lists each item's kind, as `holdings.give` takes them. */
export function kindsIn(text: string): readonly string[] {
  const stacks = stacksIn(text);
  if (stacks.reduce((sum, { count }) => sum + count, 0) > ITEMS_MAX)
    throw new Trouble(`Give at most ${ITEMS_MAX} items at once.`);
  return stacks.flatMap(({ kind, count }) => Array.from({ length: count }, () => kind));
}

/** Reads `bonus=9, cursed=true, element=fire`. */
export function propsIn(text: string): Readonly<Record<string, unknown>> {
  const pairs = text.split(BETWEEN).map((part) => {
    const [, name, value = ''] = /^\s*(\w+)\s*[=:]\s*(\S.*?)\s*$/.exec(part) ?? [];
    if (name === undefined) throw new Trouble(`"${text}" isn't clear. Write pairs, such as bonus=9, cursed=true.`);
    return [name, parseWhole(value) ?? parseJson(value) ?? value] as const;
  });
  return Object.fromEntries(pairs);
}
