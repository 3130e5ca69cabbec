// Repeats an operator's request while the world refuses it for a reason that ends by itself.
//
// A supervisor answers each question within seconds, so the command does the long wait. Ctrl-C then cancels the request.
import type { Terminal } from '../../adapters/node/terminal.ts';
import type { Clock } from '../../runtime/ports.ts';
import { waitFor } from './waits.ts';

/** Elections, leases and the start of a node take a fraction of this, also on a busy machine. */
export const PATIENCE_MS_MAX = 60_000;
const AGAIN_MS = 500;

interface MaybeRefusal {
  readonly kind: string;
  readonly sentence?: string;
  readonly endsByItself?: boolean | undefined;
}

/** Returns the first answer that stands, or the last refusal. It reports each reason for the wait once. */
export async function askPatiently<Answer extends MaybeRefusal | undefined>(
  ask: (isRepeat: boolean) => Promise<Answer>,
  { clock, terminal }: { readonly clock: Clock; readonly terminal: Pick<Terminal, 'note'> },
  withinMs: number = Infinity,
): Promise<Answer> {
  const patienceMs = Math.min(PATIENCE_MS_MAX, withinMs);
  const untilMs = clock.monotonicMs() + patienceMs;
  let reported: string | undefined;
  for (let isRepeat = false; ; isRepeat = true) {
    const answer = await ask(isRepeat);
    const leftMs = untilMs - clock.monotonicMs();
    if (answer?.endsByItself !== true) return answer;
    if (leftMs <= 0) {
      terminal.note(`This command gives up after ${Math.ceil(patienceMs / 1_000)} s. See \`bluemarble status\`.\n`);
      return answer;
    }
    if (answer.sentence !== reported)
      terminal.note(`${answer.sentence} This command waits for up to ${Math.ceil(leftMs / 1_000)} s.\n`);
    reported = answer.sentence;
    await waitFor(clock, AGAIN_MS).over;
  }
}
