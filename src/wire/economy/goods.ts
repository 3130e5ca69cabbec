// Stacks and item properties as calls carry them, and the calls of `holdings` in a world with a catalogue.
//
// The answers of those calls begin with the bytes of a world without a catalogue. So one reader serves both worlds.
import { InvalidInputError } from '../../base/errors.ts';
import { type Shape, shape } from '../calls/call-shape.ts';
import { type Audit, audit, GOLD_MAX, HELD_ITEMS_MAX, holdingsOf, myHoldings, openHoldings } from '../calls/calls.ts';
import { type Column, column } from '../columns.ts';
import type { Catalogue, Props } from './item-catalogue.ts';
import { boolean, type Form, formOf, integer, list, nothing, nullable, object, type Schema, text } from '../schema.ts';

export type { Props } from './item-catalogue.ts';

/** One stake names at most this many kinds of stacks, so that it fits into an event. */
export const STAKE_KINDS_MAX = 16;
/** A player holds at most this many of one kind. The reason is that of `GOLD_MAX`. */
export const STACK_MAX: number = GOLD_MAX;
/** The audit lists every kind that stacks, so a catalogue has at most this many of them. */
export const STACK_KINDS_MAX = 2_000;

/** These facts of the audit log describe an item's properties, its slot, and a stack that is older than the log. */
export const PROPS_FACT = 'holdings.props';
export const SLOTS_FACT = 'holdings.slots';
export const STACKS_FACT = 'holdings.stacks';

/** An amount of one kind that stacks, or of one currency. */
export interface Stack {
  readonly kind: string;
  readonly count: number;
}
export type Stacks = readonly Stack[];
/** Amounts by kind, such as `{ flask: 2, gems: 30 }`. */
export type StackCounts = Readonly<Record<string, number>>;

export const NO_STACKS: Stacks = [];

/** Leaves out amounts of 0. Throws `InvalidInputError`. */
export function stackList(given: Stacks | StackCounts | undefined): Stacks {
  if (given === undefined) return NO_STACKS;
  if (typeof given !== 'object' || given === null) throw new InvalidInputError('write stacks as { flask: 2 }');
  const all = isList(given) ? given : Object.entries(given).map(([kind, count]) => ({ kind, count }));
  for (const { kind, count } of all) {
    if (Number.isSafeInteger(count) && count >= 0) continue;
    throw new InvalidInputError(`"${kind}" is counted in whole amounts from 0, and not ${count}`);
  }
  const stacks = all.filter(({ count }) => count > 0);
  if (stacks.length > STAKE_KINDS_MAX) {
    throw new InvalidInputError(`one call can move ${STAKE_KINDS_MAX} kinds of stacks, and not ${stacks.length}`);
  }
  return distinctKinds(stacks, 'stacks');
}

export function stackCounts(stacks: Stacks): StackCounts {
  return Object.fromEntries(stacks.map(({ kind, count }) => [kind, count]));
}

/** Returns each kind once, with the sum of its counts. It leaves out kinds whose sum is 0. */
export function summedStacks(stacks: Stacks): Stacks {
  const sums = new Map<string, number>();
  for (const { kind, count } of stacks) sums.set(kind, (sums.get(kind) ?? 0) + count);
  return Array.from(sums, ([kind, count]) => ({ kind, count })).filter(({ count }) => count > 0);
}

/** Returns the stacks that `spends` names. If they're invalid it returns none, and the rule itself refuses the call. */
export function stacksToBring(given: Stacks | StackCounts | undefined): Stacks {
  if (given === undefined) return NO_STACKS;
  try {
    return stacksSchema.parse(
      stackList(given).map(({ kind, count }) => ({ kind, count })),
      'stacks',
    );
  } catch (cause) {
    if (cause instanceof InvalidInputError) return NO_STACKS;
    throw cause;
  }
}

function isList(given: Stacks | StackCounts): given is Stacks {
  return Array.isArray(given);
}

function distinctKinds(stacks: Stacks, path: string): Stacks {
  if (stacks.length < 2 || new Set(stacks.map(({ kind }) => kind)).size === stacks.length) return stacks;
  throw new InvalidInputError(`${path} must not name a kind twice`);
}

const amount = integer(0, Number.MAX_SAFE_INTEGER);
const kindName = text(1, 32);
const anyStacks = list(object({ kind: kindName, count: integer(1, STACK_MAX) }), STAKE_KINDS_MAX);

export const stacksSchema: Schema<Stacks> = {
  ...anyStacks,
  parse: (input, path) => distinctKinds(anyStacks.parse(input, path), path),
  decode: (reader) => distinctKinds(anyStacks.decode(reader), 'a list'),
};
export const stacksColumn: Column<Stacks> = column(stacksSchema);

/** Properties travel as the text of their JSON, so their bytes don't depend on the catalogue. Only the form does. */
export function propsSchema(catalogue?: Catalogue): Schema<Props> {
  const fields = Object.fromEntries((catalogue?.props ?? []).map(({ name, form }) => [name, form]));
  const looks: Form = { kind: 'object', fields };
  return {
    form: { kind: 'any', isText: true, ...(catalogue === undefined ? {} : { looks }) },
    parse: parseProps,
    encode: (writer, props) => void writer.text(JSON.stringify(props)),
    decode: (reader) => parseProps(jsonIn(reader.text()), 'props'),
  };
}

function parseProps(input: unknown, path: string): Props {
  const isValue = (value: unknown): boolean =>
    value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isSafeInteger(value);
  if (typeof input === 'object' && input !== null && !Array.isArray(input) && Object.values(input).every(isValue)) {
    return { ...input } as Props;
  }
  throw new InvalidInputError(`${path} must be an object of whole numbers, texts and flags`);
}

function jsonIn(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch (cause) {
    throw new InvalidInputError(`the properties of an item are no JSON: ${String(cause)}`);
  }
}

/** What a player holds in a world with a catalogue. */
export interface ItemsView<P = Props> {
  readonly gold: number;
  readonly goldLocked: number;
  /** `slot` is `null` unless the item is equipped. */
  readonly items: readonly {
    readonly id: number;
    readonly kind: string;
    readonly locked: boolean;
    readonly props: P;
    readonly slot: string | null;
  }[];
  /** The player can spend `count`. `locked` is set aside besides that. */
  readonly stacks: readonly { readonly kind: string; readonly count: number; readonly locked: number }[];
  readonly bag: { readonly used: number; readonly size: number };
}

/** The books of one kind balance if `minted = held + locked`. */
export interface StackAudit {
  readonly kind: string;
  readonly minted: number;
  readonly held: number;
  readonly locked: number;
}

export interface ItemsAudit extends Audit {
  readonly stacks: readonly StackAudit[];
}

function viewSchema(catalogue: Catalogue | undefined): Schema<ItemsView> {
  const plain = myHoldings.value;
  const detail = { props: propsSchema(catalogue), slot: nullable(kindName) };
  const stacks = list(object({ kind: kindName, count: amount, locked: amount }), STACK_KINDS_MAX);
  const bag = object({ used: amount, size: amount });
  const more = object({ items: list(object(detail), HELD_ITEMS_MAX), stacks, bag });
  const item = object({ id: integer(1, Number.MAX_SAFE_INTEGER), kind: kindName, locked: boolean(), ...detail });
  const gold = integer(0, GOLD_MAX);
  return {
    ...object({ gold, goldLocked: gold, items: list(item, HELD_ITEMS_MAX), stacks, bag }),
    encode(writer, view) {
      plain.encode(writer, view);
      more.encode(writer, view);
    },
    decode(reader) {
      const view = plain.decode(reader);
      const none = { items: [], stacks: [], bag: { used: view.items.length, size: HELD_ITEMS_MAX } };
      const rest = reader.remaining === 0 ? none : more.decode(reader);
      const items = view.items.map((each, place) => ({ ...each, ...(rest.items[place] ?? { props: {}, slot: null }) }));
      return { ...view, ...rest, items };
    },
  };
}

/** A kind that a publish has dropped may still arrive from another shard, so the list has room to spare. */
const audits = list(object({ kind: kindName, minted: amount, held: amount, locked: amount }), 2 * STACK_KINDS_MAX);
const plainAudit = formOf(audit.value);

/** It also reads the audit of a world without a catalogue, which has no stacks. */
export const itemsAudit: Shape<null, ItemsAudit, never> = shape(
  nothing,
  {
    form: {
      kind: 'object',
      fields: { ...(plainAudit.kind === 'object' ? plainAudit.fields : {}), stacks: formOf(audits) },
    },
    parse(input, path) {
      const { stacks = [], ...rest } = { ...(input as { readonly stacks?: unknown }) };
      return { ...audit.value.parse(rest, path), stacks: audits.parse(stacks, `${path}.stacks`) };
    },
    encode(writer, value) {
      audit.value.encode(writer, value);
      audits.encode(writer, value.stacks);
    },
    decode: (reader) => ({
      ...audit.value.decode(reader),
      stacks: reader.remaining === 0 ? [] : audits.decode(reader),
    }),
  },
  [],
);

export interface ItemShapes<P = Props> {
  readonly open: Shape<null, ItemsView<P>, 'already-open' | 'world-full'>;
  readonly mine: Shape<null, ItemsView<P>, 'not-open'>;
  readonly of: Shape<{ readonly player: number }, ItemsView<P>, 'not-open'>;
  readonly audit: typeof itemsAudit;
}

/** The catalogue only describes the properties. The bytes are the same without it. */
export function itemShapes(catalogue?: Catalogue): ItemShapes {
  const value = viewSchema(catalogue);
  return {
    open: { ...openHoldings, value },
    mine: { ...myHoldings, value },
    of: { ...holdingsOf, value },
    audit: itemsAudit,
  };
}

declare const PROPS: unique symbol;
/** Attaches the type of its items' properties to a world. It adds nothing at run time. */
export interface Catalogued<P> {
  readonly [PROPS]?: readonly P[];
}
/** The properties of a world's items. It's `never` for a world without a catalogue. */
export type PropsOf<World> = World extends Catalogued<infer P> ? (unknown extends P ? never : P) : never;

/** Names the feature that keeps players' gold and items. */
export const HOLDINGS = 'holdings';
