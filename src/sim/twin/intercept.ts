// Wraps a method of one object.
//
// The twin test uses it only on the states of its own state machines. So the engine needs no hooks in tables or ledgers.

type Method = (...words: never[]) => unknown;

/** Makes `around` run in place of the method. Its first argument runs the method itself. */
export function intercept<Name extends string, Target extends Record<Name, Method>>(
  target: Target,
  name: Name,
  around: (run: () => ReturnType<Target[Name]>, ...words: Parameters<Target[Name]>) => unknown,
): void {
  const method = target[name];
  const value = (...words: Parameters<Target[Name]>): unknown =>
    around(() => method.apply(target, words) as ReturnType<Target[Name]>, ...words);
  Object.defineProperty(target, name, { value, configurable: true });
}
