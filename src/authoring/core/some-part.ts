// A part as the core sees it: a value that names its kind. `part-kind.ts` says what that kind does with it.

/** A part of any kind. */
export interface SomePart {
  readonly kind: string;
}

/** A feature's parts, under the names that its rules use. */
export type SomeParts = Readonly<Record<string, SomePart>>;
