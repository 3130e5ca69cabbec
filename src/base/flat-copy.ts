// Copies an object's own fields, in code that every command runs.
//
// A spread becomes several times slower once it has seen more than four shapes, and a world has many tables and features.
// `Object.assign` stays fast with any number of shapes, if the source is itself such a copy.

/** Returns a copy that can be changed, even of a frozen object. */
export function flatCopy(source: Readonly<Record<string, unknown>>): Record<string, unknown> {
  // `Object.assign` would take a field named `__proto__` for the copy's prototype.
  return Object.hasOwn(source, '__proto__') ? { ...source } : Object.assign({}, source);
}

/**
 * Returns a copy that `flatCopy` can copy fast. `Object.assign` makes a hash table of a new shape with about 20 fields
 * or more, and copies that fifty times more slowly.
 */
export function copyTemplate(source: Readonly<Record<string, unknown>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(source));
}
