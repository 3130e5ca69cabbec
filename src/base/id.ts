// The names of things: branded integers, so that a player can't be passed where a node is meant.
//
// All are safe non-negative integers. Zero is never issued, so a codec may use it for "none".

/** The number that identifies a node. `nodeId()` makes one. */
export type NodeId = number & { readonly brand: 'NodeId' };
/** The number that identifies a player. `playerId()` makes one. */
export type PlayerId = number & { readonly brand: 'PlayerId' };
export type ItemId = number & { readonly brand: 'ItemId' };
/** A log-in: the index of the log entry that opened it, hence unique in the whole world. */
export type SessionId = number & { readonly brand: 'SessionId' };

/** Casts a number to a `NodeId`. It doesn't check the number. */
export function nodeId(value: number): NodeId {
  return value as NodeId;
}
/** Casts a number to a `PlayerId`. It doesn't check the number. */
export function playerId(value: number): PlayerId {
  return value as PlayerId;
}
export function itemId(value: number): ItemId {
  return value as ItemId;
}
