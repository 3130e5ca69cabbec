// Fields of different types under one key, such as the note, the friends and the kills of a player.
//
// A field's key in the store begins with the codes of its type. So a copy whose program does not know a field
// yet keeps it and passes it on, and a field that gets another type is another field.
import type { AnyKind, Kind, PermanentKind } from './or-map.ts';
import { Under } from './dot-store.ts';
import { checkKey, type Key } from './scalars.ts';
import { PlaceView, type Shape, State, type StateLocation } from './state.ts';

const SHAPE: Shape = { codes: [10], holds: 'fields' };

/** The CRDT types of a `Struct`'s fields, by name. */
export type Fields = Readonly<Record<string, AnyKind<unknown>>>;
type ViewOf<Each> = Each extends { at(place: StateLocation): infer View } ? View : never;

/** The type of a `Struct`. `structOf` makes one. */
export interface StructType<All extends Fields> {
  /** The layout of the type's state. */
  readonly shape: Shape;
  /** The key under which each field is stored. */
  readonly keys: ReadonlyMap<string, Key>;
  /** The CRDT types of the fields, by name. */
  readonly fields: All;
}

/** A record of named CRDTs with different types, such as a player's note, friends and kills. */
export class Struct<All extends Fields> extends PlaceView {
  readonly #type: StructType<All>;

  constructor(type: StructType<All>, place: StateLocation = new State(type.shape)) {
    super(place);
    this.#type = type;
  }

  /** Returns a field's CRDT, for reading and changing. */
  at<Name extends keyof All & string>(name: Name): ViewOf<All[Name]> {
    const { keys, fields } = this.#type;
    return fields[name]?.at(new Under(this.place, keys.get(name) ?? name)) as ViewOf<All[Name]>;
  }
}

/**
 * Returns the type of a `Struct` with these fields. If a field is a counter, the struct fits only in a `GMap`, and
 * otherwise in any map.
 */
export function structOf<All extends Readonly<Record<string, Kind<unknown>>>>(
  fields: All,
): StructType<All> & Kind<Struct<All>>;
/** Returns the type of a `Struct` that has a counter among its fields. It fits only in a `GMap`. */
export function structOf<All extends Fields>(fields: All): StructType<All> & PermanentKind<Struct<All>>;
export function structOf<All extends Fields>(fields: All): StructType<All> & AnyKind<Struct<All>> {
  const named = Object.entries(fields);
  const type = {
    shape: SHAPE,
    fields,
    keys: new Map(named.map(([name, { shape }]) => [name, checkKey(String.fromCharCode(...shape.codes) + name)])),
    at: (place: StateLocation): Struct<All> => new Struct(type, place),
  };
  return named.some(([, { isPermanent }]) => isPermanent) ? { ...type, isPermanent: true } : type;
}
