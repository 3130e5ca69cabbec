// The JSON in which a gateway describes its world to programs that make clients in other languages: `GET /v1/calls`.
//
// `services/calls/described-world.ts` makes it, `bluemarble feature describe` finds out what only the compiler knows.
// docs/reference/description.md has each field and the rules by which the description grows.
import type { PromiseKind } from './feature-calls.ts';
import type { Form } from '../schema.ts';

/** What calls of authored features return is no longer, as JSON: less than a frame has room for. */
export const ANSWER_CHARACTERS_MAX = 60_000;

/** What a value looks like in JSON. As `Form`, and with what the types of a world file can say besides. */
export type ShownForm =
  | Exclude<Form, { readonly kind: 'list' | 'optional' | 'object' }>
  /** Any number that JSON has, also a fraction. */
  | { readonly kind: 'number' }
  | { readonly kind: 'list'; readonly of: ShownForm; readonly max: number; readonly isDistinct?: true }
  | { readonly kind: 'optional'; readonly of: ShownForm }
  /** `row`: the fields are those of this table of the feature. `defaults`: of fields that may be left out. */
  | {
      readonly kind: 'object';
      readonly fields: Readonly<Record<string, ShownForm>>;
      readonly defaults?: Readonly<Record<string, unknown>>;
      readonly row?: string;
    }
  /** An object whose fields may have any names. */
  | { readonly kind: 'record'; readonly of: ShownForm }
  /** A value of one of these forms. */
  | { readonly kind: 'either'; readonly of: readonly ShownForm[] };

/** What the compiler knows of a call, where the world itself doesn't. */
export interface CallAnswer {
  readonly args: ShownForm;
  readonly value: ShownForm;
  /** `undefined` where the types leave it open. */
  readonly refusals: readonly string[] | undefined;
}
/** By feature, then by call. */
export type CallAnswers = Readonly<Record<string, Readonly<Record<string, CallAnswer>>>>;

export interface ShownTable {
  readonly columns: Readonly<Record<string, ShownForm>>;
  /** Several columns make one key together. */
  readonly key: readonly string[];
  /** Besides the key: columns by which rows are found. */
  readonly indexes: readonly string[];
  /** Of the indexes, those in which no two rows have the same value. */
  readonly unique: readonly string[];
  /** Whether operators can read its rows, by `FEATURE.rows-of`. Players see what queries return. */
  readonly readBy: 'operator' | 'nobody';
  /** Only where players in sight get its rows as things: the columns that a thing's row has. */
  readonly seen?: readonly string[];
}

/** A layer of tiles, as players see it. */
export interface ShownLayer {
  /** Only the `seen` columns. Each is a `word`, a `flag` or an `integer`. */
  readonly columns: Readonly<Record<string, ShownForm>>;
}

export interface ShownCall {
  readonly kind: 'account' | 'position' | 'command' | 'query';
  readonly args: ShownForm;
  readonly value: ShownForm;
  /** Besides those of any call. `undefined` where nobody has asked the compiler. */
  readonly refusals: readonly string[] | undefined;
  /** Only of queries: whether players can watch it. */
  readonly isWatchable?: boolean;
}

/** A push whose frames don't have the name `FEATURE.PUSH`. */
export interface RenamedPush {
  readonly sentAs: string;
  readonly value: ShownForm;
}

export interface ShownFeature {
  readonly guarantee: PromiseKind;
  /** `undefined` where the feature doesn't describe them. */
  readonly tables: Readonly<Record<string, ShownTable>> | undefined;
  readonly calls: Readonly<Record<string, ShownCall>>;
  /** `undefined` there, too. */
  readonly pushes: Readonly<Record<string, ShownForm>> | undefined;
  /** Apart from `pushes`, because an older generator would listen to `FEATURE.PUSH` in vain. */
  readonly renamedPushes?: Readonly<Record<string, RenamedPush>>;
  /** It's absent if the feature has no layer with `seen` columns. */
  readonly layers?: Readonly<Record<string, ShownLayer>>;
  /** The form of a player's pose, which is an object. At most one feature has it. */
  readonly pose?: ShownForm;
}

export interface WorldDescription {
  /** 1. Raised when a reader of the former format would misread this one. */
  readonly format: number;
  /** Another description has another one. */
  readonly version: string;
  readonly features: Readonly<Record<string, ShownFeature>>;
  /** The names in `features` that are the studio's own. It's absent if there are none. */
  readonly own?: readonly string[];
  /** The requests that regions make for players, as `FEATURE.REQUEST`. It's absent if there are none. */
  readonly requests?: readonly string[];
}

/** `FEATURE.rows-of` returns this many rows, unless it gets `max`. */
export const SHOWN_ROWS = 100;
