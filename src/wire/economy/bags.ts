// Names the bags of rows. A bag owns goods in the ledger, as a player does.
//
// The ledger, the audit log and staff know a bag by its number. Rules get a text with that number, the bag's size
// and its player, if it has one. So no number from a client is ever a bag, even if a rule passes it on unchecked.
// Source: `docs/internals/goods.md`.
import { InvalidInputError } from '../../base/errors.ts';
import { shape } from '../calls/call-shape.ts';
import { HELD_ITEMS_MAX } from '../calls/calls.ts';
import { type Column, column, saidSchema, schemaOf, t } from '../columns.ts';
import { list, type Schema, text } from '../schema.ts';

/** The value of a column from `goods.bag()`. Pass it to `goods.move`, `of`, `give`, `take` or `fits`. */
export type Bag = string & { readonly brand: 'Bag' };

/** The options of `goods.bag()`. `owner` and `heir` name `t.player` columns of the same table. */
export interface BagOptions {
  /** The bag belongs to this player. It takes their untradeable goods, and they're its heir by default. */
  readonly owner?: string;
  /**
   * Names a `t.int` column with the number of the guild that owns the bag. When the guild ends, its last leader gets the
   * goods, and the row is deleted. If the column is optional, the row stays without a guild. In a region, the goods
   * then stay too, and that leader becomes the `heir`. `null` says that no guild owns the bag.
   */
  readonly guild?: string | null;
  /** This player gets the goods if a regional row ends with them, as with its instance. `null` destroys them. */
  readonly heir?: string | null;
  /** A deleted or erased owner keeps the goods, like those that they carry. Without this, one of your rules must decide. */
  readonly ifOwnerGone?: 'keep';
}

/** Players' numbers have 32 bits. */
export const FIRST_BAG: number = 2 ** 52;
/** Each log numbers its bags in a span of this size. It has room for each Unix millisecond until the year 2109. */
export const BAG_SPAN: number = 2 ** 42;
/** The spans of this many logs fit above `FIRST_BAG`. Further logs have shorter ones, from there downwards. */
const WIDE_SPANS = 1_024;
const SHORT_SPAN: number = BAG_SPAN / 4;
/** Every bag's number has 16 digits. */
export const BAG_LOG_MAX = 4_200;
const LOWEST_BAG: number = spanOfBags(BAG_LOG_MAX).first;
const BAG_IN_TEXT = /bag:\d{16}:[1-9]\d{0,3}/;
const BAG = new RegExp(`^${BAG_IN_TEXT.source}(?::[1-9][0-9]{0,15})?$`);

/** A rule gets this refusal if it deletes a row whose bag holds goods. */
export const BAG_NOT_EMPTY = 'bag-not-empty';
/** A regional rule gets this refusal if it deletes a row whose bag has an open order. */
export const BAG_BUSY = 'bag-busy';

/** This feature has the staff call `holdings.move`. */
export const BAG_STAFF = '$bag-staff';
export const BAGS_PER_PAGE = 100;
/** Lists the bags that hold goods, by number. `used` counts their filled places. */
export const filledBags = shape(
  saidSchema({ after: t.int.default(0) }) as Schema<{ readonly after: number }>,
  list(schemaOf({ bag: t.int, gold: t.int, used: t.int }), BAGS_PER_PAGE),
  [],
);

export function isBagNumber(owner: number): boolean {
  return owner >= LOWEST_BAG && owner < Number.MAX_SAFE_INTEGER;
}

export function isBag(value: unknown): value is Bag {
  return typeof value === 'string' && BAG.test(value) && isBagNumber(bagNumber(value as Bag));
}

export function bagOf(number: number, size: number): Bag {
  return `bag:${number}:${size}` as Bag;
}

export function bagNumber(bag: Bag): number {
  return Number(bag.split(':')[1]);
}

export function bagSize(bag: Bag): number {
  return Number(bag.split(':')[2]);
}

/** Returns the player to whom a bag belongs, or `undefined` for a shared bag. */
export function playerOfBag(bag: Bag): number | undefined {
  const player = bag.split(':')[3];
  return player === undefined ? undefined : Number(player);
}

/** Gives a shared bag to a player. A bag never changes from one player to another. */
export function withPlayer(bag: Bag, player: number): Bag {
  return playerOfBag(bag) === undefined ? (`${bag}:${player}` as Bag) : bag;
}

/** Reads a bag as staff type it: its number, or the value in its row. */
export function bagNumberIn(typed: string): number | undefined {
  const number = isBag(typed) ? bagNumber(typed) : Number(typed);
  return isBagNumber(number) ? number : undefined;
}

/** Names a player or a bag for people. */
export function ownerText(owner: number): string {
  return `${isBagNumber(owner) ? 'bag' : 'player'} ${owner}`;
}

/** Describes a bag that a rule stores or sends. */
export const bagSchema = text(22, 42, BAG, 'a bag') as Schema<string> as Schema<Bag>;

/** Returns a column that the engine fills in tables. Events may carry its values, but no caller can pass one. */
export function bagColumn(size: number, options?: BagOptions): Column<Bag, 'bag'> {
  if (!Number.isInteger(size) || size < 1 || size > HELD_ITEMS_MAX)
    throw new InvalidInputError(`a bag has 1 to ${HELD_ITEMS_MAX} places, and not ${size}: write goods.bag(24)`);
  const { owner: bagOwner, guild: bagGuild, heir: bagHeir, ifOwnerGone, ...others }: BagOptions = Object(options);
  if (Object.keys(others).length > 0)
    throw new InvalidInputError(
      "a bag has only the options owner, guild, heir and ifOwnerGone: write goods.bag(24, { heir: 'player' })",
    );
  if (ifOwnerGone !== undefined && (ifOwnerGone !== 'keep' || bagOwner === undefined))
    throw new InvalidInputError(
      "ifOwnerGone needs an owner, and can only be 'keep': write { owner: 'player', ifOwnerGone: 'keep' }",
    );
  const parse = (_input: unknown, path: string): never => refuseBag(path);
  return column(
    { ...bagSchema, parse },
    { kept: bagSchema, traits: ['bag'], bagSize: size, bagOwner, bagGuild, bagHeir, ifOwnerGone },
  );
}

/** Returns a schema of arguments that refuses a bag in any text. Node runs a rule even if its types are wrong. */
export function withoutBags<Args>(schema: Schema<Args>): Schema<Args> {
  const parse = (input: unknown, path: string): Args => {
    const args = schema.parse(input, path);
    return BAG_IN_TEXT.test(JSON.stringify(args)) ? refuseBag(`a text in ${path}`) : args;
  };
  return { ...schema, parse };
}

function refuseBag(path: string): never {
  throw new InvalidInputError(`${path} is a bag, which no caller may name: take the key of its row instead`);
}

/** Returns the number of the log that made a bag. */
export function logOfBag(number: number): number {
  if (number < FIRST_BAG) return WIDE_SPANS + Math.floor((FIRST_BAG - 1 - number) / SHORT_SPAN);
  return Math.floor((number - FIRST_BAG) / BAG_SPAN);
}

/** Returns the numbers that a log may give to its bags. */
export function spanOfBags(log: number): { readonly first: number; readonly size: number } {
  if (log < WIDE_SPANS) return { first: FIRST_BAG + log * BAG_SPAN, size: BAG_SPAN };
  return { first: FIRST_BAG - (log - WIDE_SPANS + 1) * SHORT_SPAN, size: SHORT_SPAN };
}
