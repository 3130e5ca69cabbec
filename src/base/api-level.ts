// The API level of a studio's code: which corrections of this package apply to it.
//
// Kept code imports the running package, so a replay would decide old entries by today's corrections. To prevent that, kept
// code has a level, which is part of its digest. `feature()` notes the level while the code loads. A correction that changes
// what a call answers or stores checks the feature's level first.

/** Code that a release kept before there were levels. Stock features have this level too. */
export const FIRST_API_LEVEL = 1;
/** Corrects how tables treat keys, `null`, counters and renames. */
export const CORRECTED_TABLES = 2;
/** Has `dataTable`, and imports of JSON without an attribute. */
export const DESIGNERS_DATA = 2;
/** Has `locates` and `max`, and `sees` on commands. */
export const OTHER_PLAYERS = 2;
/** Has `tilemaps`. */
export const PLACES_ON_MAPS = 2;
/** Rules that look around go on seeing a player who has left the world. */
export const SEES_QUITTERS = 2;
/** From this level on, a world file must name its level to get it. Releases before 0.3.0 can't load such a file. */
export const NAMED_API_LEVEL = 3;
/** Refuses convergent columns that allow more than they can hold, and `add` for a row that `t.id` hasn't numbered. */
export const STRICT_TABLES = 3;
/** The highest level that this release can run. */
export const NEWEST_API_LEVEL = 3;
/** New code loads at this level, and keeps it unless it names another. A named level is in the source, and so in the digest. */
export const API_LEVEL: number = CORRECTED_TABLES;

let levelOfLoad = API_LEVEL;
let tooNewOfLoad: Set<string> | undefined;

/** The level of the code that is loading now. Don't call it from a rule: use the level that the feature noted. */
export function loadingApiLevel(): number {
  return levelOfLoad;
}

/**
 * Notes that the loading code uses something that releases before this level lack, so that `publish` waits for them.
 * It doesn't throw, because a node reads a file at level 1 to find its digest.
 */
export function needApiLevel(level: number, what: string): void {
  if (levelOfLoad < level) tooNewOfLoad?.add(what);
}

/** Runs `load`, so that each feature that it makes has this level. */
export function atApiLevel<Loaded>(level: number, load: () => Loaded): Loaded {
  const leave = enterApiLevel(level);
  try {
    return load();
  } finally {
    leave();
  }
}

/**
 * As `atApiLevel`, for a load that takes several turns. Call the result when the load has ended. `tooNew` collects the
 * notes of `needApiLevel`.
 */
export function enterApiLevel(level: number, tooNew?: Set<string>): () => void {
  const before = [levelOfLoad, tooNewOfLoad] as const;
  [levelOfLoad, tooNewOfLoad] = [level, tooNew];
  return () => void ([levelOfLoad, tooNewOfLoad] = before);
}
