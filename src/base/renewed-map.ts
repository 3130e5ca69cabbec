// Keeps the short-lived values of a busy `Map` out of V8's old space.
//
// Additions and deletions make V8 replace a map's hash table, and the replaced table points to the next one.
// So once a table is in the old space, all later ones survive with their values, until a full collection.
// A copy ends that chain. Without it, a busy gateway promotes each call, and takes a fifth more processor time.

/** Call it a few times a second, and never while a loop reads the map. */
export function renewedMap<Key, Value>(map: Map<Key, Value>): Map<Key, Value> {
  return map.size === 0 ? map : new Map(map);
}
