// Says how much memory the running rule may take, by the estimates of `step-budget.ts`.
//
// All copies must end a rule alike, so an entry has the budget that its log has recorded (`world/core/memory-budget.ts`).
// Any other work, such as a query, has the budget that fits this process.

/** The budget of a large heap. A rule of the previous release only loses its declared steps here. */
export const BYTES_MAX = 800_000_000;
/** A heap of this size has room for `BYTES_MAX`. Node.js gives it to a machine with 4 GB. */
const LARGE_HEAP_BYTES = 2_000_000_000;
/** V8 counts its young generation as heap, but a rule's lasting values can't stay there. */
const YOUNG_BYTES = 100_000_000;
/** A value can take three times its estimate while it grows, and the logs' states need room too. */
const HEAP_SHARE = 5;
const BYTES_MIN = 8_000_000;
const MEGABYTE = 1_000_000;

let ownBytes = BYTES_MAX;
/** The budget of the work under way. */
export let bytesMax: number = BYTES_MAX;
/** Whether the entry under way counts as the previous release does. That one misses patterns and some sizes. */
export let countsAsFormer = false;

/** Fits the budget of this process to its heap. Call it outside entries. */
export function fitToHeap(heapBytes: number): void {
  const share = Math.floor((heapBytes - YOUNG_BYTES) / HEAP_SHARE / MEGABYTE) * MEGABYTE;
  ownBytes = heapBytes >= LARGE_HEAP_BYTES ? BYTES_MAX : Math.max(BYTES_MIN, share);
  bytesMax = ownBytes;
}

/** Returns the budget that fits this process. */
export function ownBytesMax(): number {
  return ownBytes;
}

/** An entry begins. Each call needs its `leaveLogBudget`. */
export function enterLogBudget(bytes: number, isFormer: boolean): void {
  bytesMax = bytes;
  countsAsFormer = isFormer;
}

export function leaveLogBudget(): void {
  bytesMax = ownBytes;
  countsAsFormer = false;
}
