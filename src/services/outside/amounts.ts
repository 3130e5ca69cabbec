// Reads from a call's arguments how much it gives, and whom it acts on.
//
// Gateways count at least that against daily limits (`goods-meter.ts` may find more), and
// `bluemarble access confirm` shows it to the second person.
import { shortened } from '../../base/shortened.ts';
import type { Stack, Stacks } from '../../wire/economy/goods.ts';
import { SHOWN_ARGS_MAX } from '../../wire/staff/staff-calls.ts';
import { AMOUNT_MAX, type Amounts, sumOf } from '../../wire/staff/moved-goods.ts';

/** Its arguments name the goods for each player. */
const OPEN_GIFT = 'gifts.open';

/**
 * Returns what a call counts against the daily limits. Each unit of a stack counts as much as an item. Without a
 * catalogue, a studio's argument `stacks` means something else, and doesn't count.
 */
export function countedAgainstLimits(call: string, args: unknown, hasStacks: boolean): Amounts {
  const stacks = hasStacks ? stacksIn(args).map(({ count }) => ({ gold: 0, items: count })) : [];
  const { players } = (args ?? {}) as Readonly<Record<string, unknown>>;
  return sumOf(
    [givenAway(args), ...stacks],
    call === OPEN_GIFT && typeof players === 'number' ? Math.max(1, players) : 1,
  );
}

/** Reads the argument `stacks`, as a list of `kind` and `count`, or as counts by kind. */
export function stacksIn(args: unknown): Stacks {
  const { stacks } = (args ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof stacks !== 'object' || stacks === null) return [];
  const pairs = Array.isArray(stacks)
    ? (stacks as readonly (Partial<Stack> | null)[]).map((each) => [each?.kind, each?.count] as const)
    : Object.entries(stacks);
  return pairs.flatMap(([kind, count]) =>
    typeof kind === 'string' && typeof count === 'number' && count > 0 ? [{ kind, count: Math.ceil(count) }] : [],
  );
}

/** By the names that calls use: `gold` is an amount, `items` a list or a count, and `item` is one. */
export function givenAway(args: unknown): { readonly gold: number; readonly items: number } {
  const { gold, items, item } = (args ?? {}) as Readonly<Record<string, unknown>>;
  // A studio's own schema may let anything through.
  const amount = (said: unknown): number =>
    typeof said === 'number' && said > 0 ? Math.min(AMOUNT_MAX, Math.ceil(said)) : 0;
  return {
    gold: amount(gold),
    items: (Array.isArray(items) ? items.length : amount(items)) + Number(typeof item === 'string'),
  };
}

/** By the names that calls use. */
export function playersIn(args: unknown): readonly number[] {
  const { player, to, players } = (args ?? {}) as Readonly<Record<string, unknown>>;
  return [...new Set([player, to, ...(Array.isArray(players) ? players : [])])].filter(
    (each) => Number.isSafeInteger(each) && Number(each) > 0,
  ) as readonly number[];
}

/** Returns the arguments as the audit log shows them. If they must be cut, short fields come first: a long list hides no amount. */
export function shownArgsOf(args: unknown): string {
  const whole = JSON.stringify(args) ?? '';
  if (whole.length <= SHOWN_ARGS_MAX) return whole;
  const sizeOf = ([, value]: readonly [string, unknown]): number => JSON.stringify(value)?.length ?? 0;
  const hasFields = typeof args === 'object' && args !== null && !Array.isArray(args);
  const ordered = hasFields ? Object.fromEntries(Object.entries(args).toSorted((a, b) => sizeOf(a) - sizeOf(b))) : args;
  return shortened(JSON.stringify(ordered), SHOWN_ARGS_MAX);
}
