// Rewinds the regular expressions that a rule has left in the middle of a text.
//
// A pattern with `g` or `y` keeps its `lastIndex`. In a module's constant, it would make one call's result depend on
// earlier calls and queries, which differ between copies. `step-budget.ts` marks where each rule begins and ends.

/** A rule rewinds at most this many patterns, so that those that it makes in a loop fill no heap. */
const MOVED_PATTERNS_MAX = 10_000;

type Moved = Set<RegExp> | undefined;

let moved: Moved;

/** Call it before a rule, and pass its result to `rewindPatterns` afterwards. */
export function beginPatterns(): Moved {
  const outer = moved;
  moved = undefined;
  return outer;
}

/** Call it after each search of a rule. */
export function noteSearch(pattern: RegExp): void {
  if (pattern.lastIndex === 0) return;
  moved ??= new Set();
  if (moved.size < MOVED_PATTERNS_MAX) moved.add(pattern);
}

export function rewindPatterns(outer: Moved): void {
  if (moved !== undefined) for (const pattern of moved) Reflect.set(pattern, 'lastIndex', 0);
  moved = outer;
}
