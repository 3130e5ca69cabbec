// Counts a region's epochs.

/** No region reaches the limit. It keeps a state that an ill-formed entry has made readable. */
export function nextEpoch(epoch: number): number {
  return Math.min(epoch + 1, Number.MAX_SAFE_INTEGER);
}
