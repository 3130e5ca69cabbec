// A world's catalogue: its kinds of items, their properties, its currencies and the size of a bag.
//
// `holdings.with` makes it, `$setup` carries it, and the ledger keeps a copy. It is plain data.
// An item stores its properties as bytes, in the catalogue's order. Defaults at the end are left out. So an item that is
// older than a property needs no change.
import { ByteReader, octetsOf, octetText } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { checkedFields } from '../json-checks.ts';
import { boolean, encodeWith, type Form, integer, nullable, oneOf, type Schema, text } from '../schema.ts';

/** Each event between shards has room for items with this many bytes of properties. */
export const PROPS_BYTES_MAX = 64;

export type PropValue = number | string | boolean | null;
/** The properties of one item, by name. */
export type Props = Readonly<Record<string, PropValue>>;

export interface ItemKind {
  readonly kind: string;
  /** This many share a place in the bag. With 1, each is a numbered item. */
  readonly stack: number;
  readonly slot: string | null;
}

/** The forms that a property can have. */
export type PropForm =
  | Extract<Form, { readonly kind: 'integer' | 'word' | 'text' }>
  | { readonly kind: 'flag' }
  | { readonly kind: 'optional'; readonly of: PropForm };

export interface ItemProp {
  readonly name: string;
  readonly form: PropForm;
  readonly initial: PropValue;
}

export interface Catalogue {
  readonly kinds: readonly ItemKind[];
  /** Currencies are stacks that take no place in the bag. */
  readonly currencies: readonly string[];
  readonly props: readonly ItemProp[];
  /** The number of places in a player's bag. */
  readonly bag: number;
  /** Goods of these kinds and currencies never leave their player for another owner. */
  readonly untradeable?: readonly string[];
  /** All properties that items may store. Only a ledger has it, after a change that left some out or narrowed them. */
  readonly storedProps?: readonly ItemProp[];
}

interface PackedProp extends ItemProp {
  readonly schema: Schema<PropValue>;
  readonly packedInitial: string;
}

/** Reads the JSON that a ledger has saved. Throws `InvalidInputError`. */
export function savedCatalogue(json: string): CatalogueIndex {
  try {
    return new CatalogueIndex(checkedFields(JSON.parse(json), 'a catalogue') as unknown as Catalogue);
  } catch (cause) {
    throw new InvalidInputError("the saved catalogue can't be read", { cause });
  }
}

/** Answers questions about a catalogue without a search. */
export class CatalogueIndex {
  readonly data: Catalogue;
  /** Packs and unpacks hidden properties too. */
  readonly stored: Pick<CatalogueIndex, 'pack' | 'unpack'>;
  readonly #kinds: ReadonlyMap<string, ItemKind>;
  readonly #currencies: ReadonlySet<string>;
  readonly #untradeable: ReadonlySet<string>;
  readonly #props: readonly PackedProp[];

  constructor(data: Catalogue) {
    const { storedProps, ...shown } = data;
    this.data = data;
    this.stored = storedProps === undefined ? this : new CatalogueIndex({ ...shown, kinds: [], props: storedProps });
    this.#kinds = new Map(data.kinds.map((each) => [each.kind, each]));
    this.#currencies = new Set(data.currencies);
    this.#untradeable = new Set(data.untradeable);
    this.#props = data.props.map((prop) => {
      const schema = propSchema(prop.form);
      return { ...prop, schema, packedInitial: octetText(encodeWith(schema, prop.initial)) };
    });
  }

  has(kind: string): boolean {
    return this.#kinds.has(kind) || this.#currencies.has(kind);
  }

  /** Returns whether the ledger counts this kind, as it counts gold. */
  isStack(kind: string): boolean {
    return this.#currencies.has(kind) || (this.#kinds.get(kind)?.stack ?? 1) > 1;
  }

  /** Returns whether each item of this kind has a number. */
  isItem(kind: string): boolean {
    return this.#kinds.get(kind)?.stack === 1;
  }

  isUntradeable(kind: string): boolean {
    return this.#untradeable.has(kind);
  }

  slotOf(kind: string): string | undefined {
    return this.#kinds.get(kind)?.slot ?? undefined;
  }

  /** Returns the places that a stack takes in a bag. */
  placesOf(kind: string, count: number): number {
    return this.#currencies.has(kind) ? 0 : Math.ceil(count / (this.#kinds.get(kind)?.stack ?? 1));
  }

  /** Returns the bytes of `over` with these changes, one character for each byte. Throws `InvalidInputError`. */
  pack(changes: Partial<Props>, over: string = ''): string {
    const unknown = Object.keys(changes).find((name) => !this.#props.some((prop) => prop.name === name));
    if (unknown !== undefined) {
      throw new InvalidInputError(`items have no property "${unknown}": add it to props in holdings.with()`);
    }
    const reader = new ByteReader(octetsOf(over));
    const fields = this.#props.map(({ name, form, schema, packedInitial }) => {
      const from = reader.offset;
      if (reader.remaining > 0) readProp(reader, form);
      const value = Object.hasOwn(changes, name) ? changes[name] : undefined;
      if (value === undefined) return over.slice(from, reader.offset) || packedInitial;
      return octetText(encodeWith(schema, schema.parse(value, `the property ${name}`)));
    });
    // During a publish, an item may come from a shard that knows more properties.
    const unread = over.slice(reader.offset);
    if (unread !== '') return fields.join('') + unread;
    const last = fields.findLastIndex((field, place) => field !== this.#props[place]?.packedInitial);
    return fields.slice(0, last + 1).join('');
  }

  unpack(packed: string): Props {
    const reader = new ByteReader(octetsOf(packed));
    const valueOf = ({ form, initial }: ItemProp): PropValue => {
      const value = reader.remaining > 0 ? readProp(reader, form) : undefined;
      return value === undefined ? initial : value;
    };
    return Object.fromEntries(this.#props.map((prop) => [prop.name, valueOf(prop)]));
  }
}

export function isPropForm(form: Form): form is PropForm {
  switch (form.kind) {
    case 'integer':
    case 'flag':
    case 'word':
    case 'text':
      return true;
    case 'optional':
      return isPropForm(form.of);
    case 'decimal':
    case 'nothing':
    case 'list':
    case 'object':
    case 'any':
      return false;
  }
}

/** Throws `InvalidInputError` for a form that no property can have. */
export function propSchema(form: Form): Schema<PropValue> {
  if (!isPropForm(form)) throw new InvalidInputError('a property is t.int, t.flag, t.word or t.text');
  switch (form.kind) {
    case 'integer':
      return integer(form.min, form.max);
    case 'flag':
      return boolean();
    case 'word':
      return oneOf(form.words);
    case 'text':
      return text(form.min, form.max);
    case 'optional':
      return nullable(propSchema(form.of));
  }
}

/** Reads without the form's bounds, which a later catalogue may widen. Returns `undefined` for a later word. */
function readProp(reader: ByteReader, form: PropForm): PropValue | undefined {
  switch (form.kind) {
    case 'optional':
      return reader.u8() === 0 ? null : readProp(reader, form.of);
    case 'word':
      return form.words[reader.u8()];
    case 'text':
      return reader.text();
    case 'flag':
      return reader.u8() === 1;
    case 'integer': {
      const raw = reader.varint();
      if (form.min >= 0) return raw;
      return raw % 2 === 0 ? raw / 2 : -(raw + 1) / 2;
    }
    default:
      return form satisfies never;
  }
}
