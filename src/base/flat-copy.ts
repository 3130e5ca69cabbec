// Copies an object's own fields, in code that every command runs.
//
// A spread becomes several times slower once it has seen more than four shapes, and a world has many tables and features.
// `Object.assign` stays fast with any number of shapes, if the source is itself such a copy.

/** Returns a copy that can be changed, even of a frozen object. */
export function flatCopy(source: Readonly<Record<string, unknown>>): Record<string, unknown> {
  // `Object.assign` would take a field named `__proto__` for the copy's prototype.
  return Object.hasOwn(source, '__proto__') ? { ...source } : Object.assign({}, source);
}
