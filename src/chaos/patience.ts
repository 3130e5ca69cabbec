// How long a drill waits for what a sound world does by itself: players get in, it is whole again, last reads are answered.
//
// Everybody who drives a drill keeps to it. It measures nothing: a machine that is busy with other work is far below it,
// and beyond it the drill says what did not come.

export const PATIENCE_MS: number = 4 * 60_000;

/** Aborts after `PATIENCE_MS`, or when one of the given signals does. */
export function patience(...closing: readonly AbortSignal[]): AbortSignal {
  return AbortSignal.any([AbortSignal.timeout(PATIENCE_MS), ...closing]);
}
