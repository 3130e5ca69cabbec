// The kinds of values that schemas and columns describe.
//
// Code that treats kinds differently names them all, in a switch or a record. A new kind then fails to compile there.

/** Describes a value's JSON as plain data, for tools such as input forms and code generators. It validates nothing. */
export type Form =
  | { readonly kind: 'integer'; readonly min: number; readonly max: number }
  | DecimalForm
  /** `isShown`: other players see it. */
  | {
      readonly kind: 'text';
      readonly min: number;
      readonly max: number;
      readonly rule?: string;
      readonly isShown?: true;
    }
  | { readonly kind: 'flag' }
  | { readonly kind: 'nothing' }
  | { readonly kind: 'word'; readonly words: readonly string[] }
  | { readonly kind: 'list'; readonly of: Form; readonly max: number; readonly isDistinct?: true }
  | { readonly kind: 'optional'; readonly of: Form }
  /** `defaults`: what fields have that a caller leaves out. */
  | {
      readonly kind: 'object';
      readonly fields: Readonly<Record<string, Form>>;
      readonly defaults?: Readonly<Record<string, unknown>>;
    }
  /**
   * Of a description that does not say: any JSON. `isText`: it travels as its text, so that every description reads it.
   * `looks`: the form for people and their programs, where the bytes are nobody else's business. `layout`: a name for these
   * bytes, if they stay what they are.
   */
  | { readonly kind: 'any'; readonly isText?: true; readonly looks?: Form; readonly layout?: string };

/** A number with up to `places` digits after the point. */
export interface DecimalForm {
  readonly kind: 'decimal';
  readonly places: number;
  readonly min: number;
  readonly max: number;
}
