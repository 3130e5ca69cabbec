// Asking again, pausing and taking turns, for simulated players of the crowd and of drills.
import type { Outcome } from '../base/errors.ts';

const RETRY_MS = 250;

/** Asks until it is decided; `undefined` when that took too long. Only for what may be repeated. */
export async function retryUntilDecided<Value>(
  ask: () => Promise<Outcome<Value>>,
  giveUp: AbortSignal,
): Promise<Outcome<Value> | undefined> {
  while (!giveUp.aborted) {
    const outcome = await ask();
    if (outcome.kind === 'done' || outcome.kind === 'rejected') return outcome;
    await pause(RETRY_MS, giveUp);
  }
  return undefined;
}

/** Handles all items, so many at once. */
export async function inTurns<Item>(
  items: Iterable<Item>,
  atOnceMax: number,
  handle: (item: Item) => Promise<void>,
): Promise<void> {
  const left = Iterator.from(items);
  const handleRest = async (): Promise<void> => {
    for (const item of left) await handle(item);
  };
  await Promise.all(Array.from({ length: atOnceMax }, handleRest));
}

/** Waits; false as soon as `closing` is aborted. */
export function pause(durationMs: number, closing: AbortSignal): Promise<boolean> {
  if (closing.aborted) return Promise.resolve(false);
  return new Promise((resolve) => {
    const end = (isWhole: boolean): void => {
      clearTimeout(timer);
      closing.removeEventListener('abort', cut);
      resolve(isWhole);
    };
    const cut = (): void => end(false);
    const timer = setTimeout(() => end(true), Math.max(0, durationMs));
    closing.addEventListener('abort', cut);
  });
}
