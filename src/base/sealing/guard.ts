// A guard replaces a built-in function, and does the same unless a studio's code calls it.
import { hasFixedLocale, isSealed } from './stand-in.ts';

/** A guard replaces `holder[name]`. */
export interface Guard {
  readonly holder: object;
  readonly name: string;
  readonly guard: unknown;
}

// oxlint-disable-next-line eslint/no-restricted-globals -- only the type: callers pass the machine
export type Machine = typeof globalThis;
export type Words = readonly unknown[];
export type BuiltIn = (this: unknown, ...words: Words) => unknown;

/** Returns no guard if the machine lacks the function. The guard keeps its properties, such as `promisify.custom`. */
export function guardOf(holder: object | undefined, name: string, make: (original: BuiltIn) => BuiltIn): Guard[] {
  const original: unknown = holder && Reflect.get(holder, name);
  if (holder === undefined || typeof original !== 'function') return [];
  return [{ holder, name, guard: Object.setPrototypeOf(make(original as BuiltIn), original) }];
}

type MakeGuard = <Self>(
  holder: object | undefined,
  name: string,
  instead: (words: Words, self: Self, original: BuiltIn) => unknown,
) => Guard[];

/** Sealed code gets the result of `instead`. */
export const sealedGuard: MakeGuard = guardWhile(isSealed);
/** Sealed code and its effects get the result of `instead`. */
export const localeGuard: MakeGuard = guardWhile(hasFixedLocale);

function guardWhile(applies: () => boolean): MakeGuard {
  return (holder, name, instead) =>
    guardOf(
      holder,
      name,
      (original) =>
        function guard(...words) {
          return applies() ? instead(words, this as never, original) : Reflect.apply(original, this, words);
        },
    );
}

export function install(guards: readonly Guard[]): void {
  for (const { holder, name, guard } of guards) Reflect.set(holder, name, guard);
}
