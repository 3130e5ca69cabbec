// Repeats a call while the world is slow or out of reach. Use it only for calls that are safe to make twice.
import type { Outcome } from 'bluemarble/client';

const PAUSE_MS_MIN = 1_000;

/** Returns the first answer that is `done` or `rejected`. It calls `onRetry` after each other one. */
export async function untilDecided<Answer extends Outcome<unknown>>(
  call: () => PromiseLike<Answer>,
  onRetry: () => void,
): Promise<Answer> {
  for (;;) {
    const answer = await call();
    if (answer.kind === 'done' || answer.kind === 'rejected') return answer;
    onRetry();
    const pauseMs = Math.max(PAUSE_MS_MIN, answer.kind === 'unavailable' ? answer.retryAfterMs : 0);
    // The random part keeps many waiting pages from returning at the same moment.
    await new Promise((resolve) => setTimeout(resolve, pauseMs * (1 + Math.random())));
  }
}
