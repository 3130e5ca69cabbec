// Checks the options of `holdings.with()`, and turns them into a catalogue.
//
// `holdings.ts` calls it while a world file loads. Each error says what to write.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import { HELD_ITEMS_MAX } from '../../wire/calls/calls.ts';
import type { AnyColumn, ColumnFacts, Columns } from '../../wire/columns.ts';
import { STACK_KINDS_MAX, STACK_MAX } from '../../wire/economy/goods.ts';
import {
  type Catalogue,
  CatalogueIndex,
  isPropForm,
  type ItemKind,
  type ItemProp,
  type PropForm,
  PROPS_BYTES_MAX,
  propSchema,
  type PropValue,
} from '../../wire/economy/item-catalogue.ts';
import { encodeWith, formOf } from '../../wire/schema.ts';
import { KIND_MAX } from '../../world/ledger/ledger.ts';
import { DataRows } from '../data/data-rows.ts';

/** A row of `kinds`. It may have further columns. */
export interface KindRow {
  /** The kind's name, of 1 to 32 characters. */
  readonly kind: string;
  /** How many share one place in the bag. With the default of 1, each item has a number and properties. */
  readonly stack?: number | null | undefined;
  /** The slot in which players can equip it. */
  readonly slot?: string | null | undefined;
}

/** The options of `holdings.with()`. */
export interface CatalogueOptions<
  Row extends KindRow = KindRow,
  P extends Columns = Columns,
  Bound extends string = string,
> {
  /** Every kind of item: a list, or a `dataTable`. */
  readonly kinds: readonly Row[] | { all(): readonly Row[] };
  /** The properties of numbered items. Add new ones at the end. */
  readonly props?: P;
  /** The names of currencies besides gold. They move like stacks, and take no place in the bag. */
  readonly currencies?: readonly string[];
  /** The number of places in a player's bag, up to 1,000. That is also the default. */
  readonly bag?: number;
  /** The kinds and currencies that a player can't trade, mail, auction or put into a row's bag. */
  readonly untradeable?: readonly Bound[];
}

/** Every checkpoint of the ledger has a copy of the catalogue. */
const KINDS_MAX = 50_000;
/** A mirror copies all of a player's equipment at once. */
const SLOTS_MAX = 16;
/** A word is stored in one byte. */
const WORDS_MAX = 256;
/** UTF-8 needs at most this many bytes for one unit of a text. */
const UNIT_BYTES = 3;
const OPTIONS = ['kinds', 'props', 'currencies', 'bag', 'untradeable'];

/** Throws `InvalidInputError`. */
export function readCatalogue(options: CatalogueOptions): Catalogue {
  const unknown = Object.keys(options ?? {}).find((key) => !OPTIONS.includes(key));
  if (unknown !== undefined) throw fault(`has no option "${unknown}": write ${OPTIONS.join(', ')}`);
  const { kinds: given, props = {}, currencies = [], bag = HELD_ITEMS_MAX } = options ?? {};
  const rows: unknown = typeof given === 'object' && given !== null && 'all' in given ? given.all() : given;
  if (!Array.isArray(rows)) throw fault("needs kinds: write kinds: [{ kind: 'axe' }], or pass a dataTable");
  if (!Array.isArray(currencies)) throw fault("needs a list of currencies: write currencies: ['gems']");
  if (!Number.isInteger(bag) || bag < 1 || bag > HELD_ITEMS_MAX) {
    throw fault(`needs a bag of 1 to ${HELD_ITEMS_MAX} places, and not ${bag}`);
  }
  const live = DataRows.sheetOf(given)?.overridable.find((column) => column === 'stack' || column === 'slot');
  if (live !== undefined)
    throw fault(`keeps "${live}" in the ledger, so staff can't override it: leave it out of overridable`);
  const kinds = rows.map(readKind);
  const catalogue = { kinds, currencies: currencies.map(readCurrency), props: readProps(props), bag };
  refuseDoubles(catalogue);
  refuseTooMany(catalogue);
  return 'untradeable' in options ? withUntradeable(catalogue, options.untradeable ?? []) : catalogue;
}

function withUntradeable(catalogue: Catalogue, names: readonly string[]): Catalogue {
  if (!Array.isArray(names)) throw fault("needs a list of untradeable kinds: write untradeable: ['gems']");
  const known = new CatalogueIndex(catalogue);
  for (const name of names)
    if (!known.has(name)) throw fault(`can't make "${name}" untradeable: name one of its kinds or currencies`);
  return { ...catalogue, untradeable: [...names] };
}

function readKind(row: KindRow | undefined): ItemKind {
  const kind = readName(row?.kind, 'kind');
  const [stack, slot] = [row?.stack ?? 1, row?.slot ?? ''];
  if (!Number.isInteger(stack) || stack < 1 || stack > STACK_MAX) {
    throw fault(`needs a whole stack from 1 for "${kind}", and not ${JSON.stringify(stack)}`);
  }
  if (stack > 1 && slot !== '') throw fault(`can't equip "${kind}", because it stacks: remove its slot or its stack`);
  return { kind, stack, slot: slot === '' ? null : readName(slot, 'slot') };
}

function readCurrency(name: unknown): string {
  if (name === 'gold') throw fault('has gold already: take it out of currencies');
  return readName(name, 'currency');
}

function readName(name: unknown, what: string): string {
  const isText = typeof name === 'string' && name.length >= 1 && name.length <= KIND_MAX && name.isWellFormed();
  if (isText && name === name.trim()) return name;
  throw fault(`can't use the ${what} ${JSON.stringify(name)}: write 1 to ${KIND_MAX} characters, without outer spaces`);
}

function refuseDoubles({ kinds, currencies }: Catalogue): void {
  const known = new Map<string, string>();
  const names = [...kinds.map(({ kind }) => kind), ...currencies];
  for (const [at, name] of names.entries()) {
    // Only A to Z are folded, because versions of Node may fold other letters differently.
    const folded = name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
    const first = known.get(folded);
    if (first !== undefined && at >= kinds.length && names.indexOf(first) < kinds.length)
      throw fault(`has the kind "${first}" and the currency "${name}": remove or rename one of them`);
    if (first === name) throw fault(`has "${name}" twice: list each kind once`);
    if (first !== undefined) throw fault(`has both "${first}" and "${name}": list each kind once`);
    known.set(folded, name);
  }
}

function refuseTooMany({ kinds, currencies }: Catalogue): void {
  const stacks = currencies.length + kinds.filter(({ stack }) => stack > 1).length;
  const slots = new Set(kinds.flatMap(({ slot }) => slot ?? [])).size;
  if (kinds.length > KINDS_MAX) throw fault(`takes up to ${KINDS_MAX} kinds, and not ${kinds.length}`);
  if (stacks > STACK_KINDS_MAX) throw fault(`takes up to ${STACK_KINDS_MAX} kinds that stack, and not ${stacks}`);
  if (slots > SLOTS_MAX) throw fault(`takes up to ${SLOTS_MAX} slots, and not ${slots}`);
}

function readProps(columns: Columns): readonly ItemProp[] {
  const props = Object.entries(columns).map(([name, column]) => readProp(name, column));
  const bytes = props.reduce((sum, { form }) => sum + bytesMaxOf(form), 0);
  if (bytes <= PROPS_BYTES_MAX) return props;
  throw fault(`has room for ${PROPS_BYTES_MAX} bytes of properties, and these may need ${bytes}: narrow their bounds`);
}

function readProp(name: string, column: AnyColumn | undefined): ItemProp {
  const facts = column?.['~column'];
  const form = formOf(facts?.kept ?? {});
  const inner = form.kind === 'optional' ? form.of : form;
  if (inner.kind === 'decimal') {
    throw fault(
      `can't store a t.decimal in the property "${name}": count its smallest unit in a t.int, as 15 for 0.15`,
    );
  }
  if (facts === undefined || !isPropForm(form) || inner.kind === 'optional') {
    throw fault(`can't store the property "${name}": make it t.int, t.flag, t.word or t.text`);
  }
  if (inner.kind === 'word' && inner.words.length > WORDS_MAX) {
    throw fault(
      `stores up to ${WORDS_MAX} words, and the property "${name}" has ${inner.words.length} words: use t.int`,
    );
  }
  refusePlayersText(name, facts);
  const initial = facts.initial === undefined ? leastOf(form) : facts.initial;
  return { name, form, initial: propSchema(form).parse(initial, `the default of the property "${name}"`) };
}

/** An item doesn't know who wrote its text, and copies of it lie in bags, mirrors and the audit log. */
function refusePlayersText(name: string, { personal, isFreeText, isKept }: ColumnFacts): void {
  const refusal = fault(
    `can't erase players' texts from the property "${name}". If your rules choose the text, write .kept behind it. ` +
      `Otherwise store it in table({ item: t.int.key, author: t.player, ${name}: t.text(…) })`,
  );
  if (personal?.kind === 'text') throw refusal;
  if (isFreeText === true && isKept !== true) refuseNewCode(refusal.message);
}

/** Returns the value of a property that has no default. */
function leastOf(form: PropForm): PropValue {
  switch (form.kind) {
    case 'integer':
      return Math.min(Math.max(0, form.min), form.max);
    case 'word':
      return form.words[0] ?? '';
    case 'text':
      return '';
    case 'flag':
    case 'optional':
      return false;
  }
}

function bytesMaxOf(form: PropForm): number {
  switch (form.kind) {
    case 'optional':
      return 1 + bytesMaxOf(form.of);
    case 'text':
      return 1 + UNIT_BYTES * form.max;
    case 'flag':
    case 'word':
      return 1;
    case 'integer':
      return Math.max(...[form.min, form.max].map((bound) => encodeWith(propSchema(form), bound).length));
  }
}

function fault(sentence: string): InvalidInputError {
  return new InvalidInputError(`holdings.with() ${sentence}`);
}
