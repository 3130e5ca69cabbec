// Checks the options of `seasons()` while a world file loads, and each prize that `pays` returns.
//
// Each error says what to write.
import { InvalidInputError } from '../../base/errors.ts';
import { fieldsOf, isWithin } from '../given-options.ts';

export const DAY_MS = 86_400_000;
const DAYS_MAX = 366;
/** Monday, 5 January 1970, at midnight in UTC. */
const MONDAY_MS = 4 * DAY_MS;
export const PRIZE_KINDS_MAX = 16;
export const PRIZE_COUNT_MAX = 1_000_000_000;
/** A mistake in these ranks' prizes stops the world file, and not a season's end. */
const RANKS_TRIED = 100;

/** The goods that one rank gets. */
export interface Prize {
  /** The amount of gold. */
  readonly gold?: number | undefined;
  /** The kinds of up to 16 numbered items, such as `['crown']`. */
  readonly items?: readonly string[] | undefined;
  /** Amounts of up to 16 kinds of stacks and currencies, such as `{ gems: 50 }`. They need a catalogue. */
  readonly stacks?: Readonly<Record<string, number>> | undefined;
}

/** The options of `seasons()`. */
export interface SeasonOptions {
  /** The length of a season, from 1 to 366. */
  readonly days: number;
  /** Any moment at which a season begins, in Unix milliseconds. By default, it's a Monday at midnight in UTC. */
  readonly beginsAt?: number | undefined;
  /**
   * Returns the prize for a rank, counted from 1, or `undefined` for none. `players` counts the season's ranked players.
   * Return `{}` to get only the event `placed`.
   */
  readonly pays?: ((rank: number, players: number) => Prize | undefined) | undefined;
}

/** A prize as tables store it. */
export interface Goods {
  readonly gold: number;
  readonly items: readonly string[];
  readonly stacks: readonly { readonly kind: string; readonly count: number }[];
}

/** Says what the world's catalogue knows of a kind. A world without a catalogue has none. */
export type Kinds = ((kind: string) => 'item' | 'stack' | undefined) | undefined;

/** The times at which seasons end under one set of options. */
export interface Schedule {
  /** Returns the last such time up to `nowMs`. */
  lastEnd(nowMs: number): number;
  /** Returns the first such time after `nowMs`. */
  nextEnd(nowMs: number): number;
}

export interface SeasonRules {
  readonly schedule: Schedule;
  /** Throws `InvalidInputError` for a prize that no player could get. */
  prizeOf(rank: number, players: number, kinds: Kinds): Goods | undefined;
}

const EXAMPLE = 'write seasons({ days: 28, pays: (rank) => (rank <= 3 ? { gold: 500 } : undefined) })';

/** Node runs world files without checking their types. Throws `InvalidInputError`. */
export function readSeasonOptions(options: unknown): SeasonRules {
  const given = fieldsOf(options, { owner: 'seasons()', example: EXAMPLE }, ['days', 'beginsAt', 'pays']);
  const { days, beginsAt = MONDAY_MS, pays = () => undefined } = given;
  if (!isWithin(days, 1, DAYS_MAX))
    throw new InvalidInputError(`days of seasons() must be a whole number from 1 to ${DAYS_MAX}: ${EXAMPLE}`);
  if (!isWithin(beginsAt, 0, Number.MAX_SAFE_INTEGER))
    throw new InvalidInputError('beginsAt of seasons() must be Unix milliseconds: write Date.UTC(2027, 2, 1, 18)');
  if (typeof pays !== 'function') throw new InvalidInputError(`pays of seasons() must be a function: ${EXAMPLE}`);
  const lengthMs = days * DAY_MS;
  const lastEnd = (nowMs: number): number => beginsAt + Math.floor((nowMs - beginsAt) / lengthMs) * lengthMs;
  return {
    schedule: { lastEnd: (nowMs) => Math.max(0, lastEnd(nowMs)), nextEnd: (nowMs) => lastEnd(nowMs) + lengthMs },
    prizeOf(rank, players, kinds) {
      const prize: unknown = pays(rank, players);
      return prize === undefined || prize === null ? undefined : goodsOf(prize, `the prize for rank ${rank}`, kinds);
    },
  };
}

/** Throws `InvalidInputError` if one of the best ranks has a faulty prize. */
export function tryPrizes({ prizeOf }: SeasonRules, kinds: Kinds): void {
  for (let rank = 1; rank <= RANKS_TRIED; rank++) prizeOf(rank, RANKS_TRIED, kinds);
}

function goodsOf(prize: unknown, owner: string, kinds: Kinds): Goods {
  const example = "let pays return { gold: 500, items: ['crown'], stacks: { gems: 50 } }, or undefined";
  const { gold = 0, items = [], stacks = {} } = fieldsOf(prize, { owner, example }, ['gold', 'items', 'stacks']);
  const fault = (sentence: string): Error => new InvalidInputError(`${owner} ${sentence}`);
  if (!isWithin(gold, 0, PRIZE_COUNT_MAX)) throw fault(`needs a whole number up to ${PRIZE_COUNT_MAX} as its gold`);
  const amounts = Object.entries(fieldsOf(stacks, { owner: `stacks of ${owner}`, example }));
  if (!Array.isArray(items) || items.length > PRIZE_KINDS_MAX || amounts.length > PRIZE_KINDS_MAX)
    throw fault(`may list ${PRIZE_KINDS_MAX} items and ${PRIZE_KINDS_MAX} kinds of stacks: ${example}`);
  for (const kind of items as readonly unknown[]) {
    const isItem = typeof kind === 'string' && kind.length > 0 && kind.length <= 32;
    if (!isItem || (kinds !== undefined && kinds(kind) !== 'item'))
      throw fault(`lists ${JSON.stringify(kind)} in items: name a kind of numbered item that the world has`);
  }
  const counted = amounts.map(([kind, count]) => {
    if (kinds?.(kind) !== 'stack') throw fault(`has "${kind}" in stacks: name a stack or currency of the catalogue`);
    if (isWithin(count, 0, PRIZE_COUNT_MAX)) return { kind, count };
    throw fault(`needs a whole number up to ${PRIZE_COUNT_MAX} for "${kind}"`);
  });
  return { gold, items: items as readonly string[], stacks: counted.filter(({ count }) => count > 0) };
}
