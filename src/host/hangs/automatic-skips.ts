// Skips a rule that hangs or has ended its node, as an operator would.
//
// `run.ts` reports each hang of this machine while it lasts. Supervisors of several machines may skip at the same time,
// because each step of a skip is safe to repeat.
// An entry is skipped only if `skipping.ts` finds that no copy has finished it.
import type { Clock } from '../../runtime/ports.ts';
import type { Hang, Skip } from '../../wire/status/hangs.ts';
import { missingSkips, SKIPS_MAX } from '../core/kept-skips.ts';
import type { World } from '../core/world-folder.ts';
import type { MachineSkips } from './machine-skips.ts';
import type { SkipDesk } from './skip-desk.ts';
import { skipOf, skippedText } from './skipping.ts';

/** The gateway has given up on the call by then. */
const HANG_MS_MAX = 5_000;
/** A skip turns such work off for everybody, and a large save may be merely slow. */
const UNASKED_MS_MAX = 30_000;
/** After so many players, rows or events, the next hang turns the rule off. Before that, nodes only pause it. */
export const CAUSES_MAX = 100;
/** The rest is left for operators. Beyond it, a hang waits for `bluemarble feature skip`. */
const AUTOMATIC_SKIPS_MAX: number = SKIPS_MAX / 2;
/** A refused skip has read the copies' files, so the next try waits. */
const AGAIN_MS = 10_000;

export interface AutomaticSkipsOptions {
  readonly here: Pick<MachineSkips, 'all'>;
  readonly desk: Pick<SkipDesk, 'answer'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  world(): Pick<World, 'topology' | 'own'>;
  event(text: string): void;
}

export class AutomaticSkips {
  readonly #o: AutomaticSkipsOptions;
  #isSkipping = false;
  #refused: { readonly rule: string; readonly sentence: string; readonly atMs: number } | undefined;

  constructor(options: AutomaticSkipsOptions) {
    this.#o = options;
  }

  /** `isFatal` says that the rule has ended its node, and no kill has hit it by chance. */
  async consider(hang: Hang, isFatal: boolean): Promise<void> {
    const { here, clock, event } = this.#o;
    if (this.#isSkipping || !isDue(hang, isFatal) || here.all.length >= AUTOMATIC_SKIPS_MAX) return;
    const before = this.#refused?.rule === hang.rule ? this.#refused : undefined;
    if (before !== undefined && clock.monotonicMs() - before.atMs < AGAIN_MS) return;
    this.#isSkipping = true;
    try {
      const sentence = await this.#skip(hang);
      this.#refused = sentence === undefined ? undefined : { rule: hang.rule, sentence, atMs: clock.monotonicMs() };
      if (sentence !== undefined && sentence !== before?.sentence) event(sentence);
    } finally {
      this.#isSkipping = false;
    }
  }

  /** Returns the reason of a refusal. */
  async #skip(hang: Hang): Promise<string | undefined> {
    const { here, desk, event } = this.#o;
    const { topology, own } = this.#o.world();
    const code = own?.digest ?? '';
    const untilPublish = hasHungOften(here.all, skipOf(hang, false, { topology, code }));
    if (hang.index > 0) {
      const answer = await desk.answer({ kind: 'skip', rule: hang.rule, untilPublish, acceptLoss: false });
      return answer?.kind === 'refused' ? answer.sentence : undefined;
    }
    // No other copy repeats this work, so no copy needs a check.
    const skips = missingSkips(here.all, [skipOf(hang, untilPublish, { topology, code })]);
    const answer = skips.length === 0 ? undefined : await desk.answer({ kind: 'skip-step', step: 'store', skips });
    if (answer?.kind === 'refused') return answer.sentence;
    for (const skip of skips) event(skippedText(topology, skip));
    return undefined;
  }
}

function isDue({ index, player, event, rule, forMs }: Hang, isFatal: boolean): boolean {
  // A save that fills the heap needs a larger one. Without checkpoints, the log would only grow further.
  if (isFatal && !(index === 0 && rule.endsWith('.save'))) return true;
  return forMs >= (index + player + event > 0 ? HANG_MS_MAX : UNASKED_MS_MAX);
}

/** One call can hang in several entries of a region, and one query in several nodes. Each counts once. */
function hasHungOften(skips: readonly Skip[], next: Skip): boolean {
  const causeOf = ({ index, player, sender, number, event }: Skip): string =>
    player > 0 ? `${player}` : `${sender}/${index > 0 ? number : event}`;
  const earlier = skips.filter(({ rule, code }) => rule === next.rule && code === next.code);
  // A cause that got its skip can hang again only in an entry that the log had already.
  const others = new Set(earlier.map(causeOf)).difference(new Set([causeOf(next)]));
  return others.size >= CAUSES_MAX;
}
