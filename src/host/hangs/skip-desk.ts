// Answers a supervisor's requests about skips: an operator's `bluemarble feature skip`, and the steps of another
// machine's.
//
// `run.ts` passes each request here.
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { WorldView } from '../../wire/status/world-view.ts';
import { OperationLock } from '../repair/changeable-world.ts';
import { isHere, type World } from '../core/world-folder.ts';
import { type MachineSkips, skipStep, type SkipStepAnswer } from './machine-skips.ts';
import { type HangingWorld, skipOf, skippedText, skipQuestion, skipRule } from './skipping.ts';
import type { SkipAnswer } from '../supervisor/questions.ts';
import type { Hang } from '../../wire/status/hangs.ts';
import { missingSkips, SKIPS_MAX } from '../core/kept-skips.ts';

/** The gateway has given up on the query by then. */
const QUERY_MS_MAX = 5_000;
/** Each hang stops nodes. After so many players, the next hang turns the query off. */
const HUNG_PLAYERS_MAX = 3;
/** The rest is left for operators. Beyond it, a hanging query waits for `bluemarble feature skip`. */
const AUTOMATIC_SKIPS_MAX: number = SKIPS_MAX / 2;

export interface SkipDeskOptions extends Pick<HangingWorld, 'machines'> {
  readonly here: MachineSkips;
  world(): World;
  view(): Promise<WorldView>;
  event(text: string): void;
}

export class SkipDesk {
  readonly #o: SkipDeskOptions;
  /** The world's own lock won't do: the operation that holds it may be waiting for the hanging nodes. */
  readonly #lock = new OperationLock();

  constructor(options: SkipDeskOptions) {
    this.#o = options;
  }

  /** Returns `undefined` for a request of any other kind. */
  async answer(question: unknown): Promise<SkipAnswer | SkipStepAnswer | undefined> {
    if (typeof question !== 'object' || question === null || !('kind' in question)) return undefined;
    try {
      if (question.kind === 'skip-step') return await this.#o.here.perform(skipStep.parse(question, 'step'));
      if (question.kind !== 'skip') return undefined;
      const answer = await this.#lock.during('a skip', () => this.#skip(question));
      return answer ?? { kind: 'refused', sentence: 'Another skip is under way. Try again when it has ended.' };
    } catch (cause) {
      if (!(cause instanceof StartError || cause instanceof InvalidInputError)) throw cause;
      return { kind: 'refused', sentence: cause.message };
    }
  }

  /** Skips a player's hanging query, schema or convergent command without an operator. No other copy repeats these. */
  async skipIfUnlogged(hang: Hang): Promise<void> {
    const { here, world, event } = this.#o;
    const isUnlogged = hang.index === 0 && hang.event === 0 && hang.player > 0;
    if (!isUnlogged || hang.forMs < QUERY_MS_MAX || here.all.length >= AUTOMATIC_SKIPS_MAX) return;
    await this.#lock.during('a skip', async () => {
      const [{ topology }, code] = [world(), world().own?.digest ?? ''];
      const earlier = here.all.filter((skip) => skip.index === 0 && skip.rule === hang.rule && skip.code === code);
      const skips = missingSkips(here.all, [skipOf(hang, earlier.length >= HUNG_PLAYERS_MAX, { topology, code })]);
      for (const skip of skips) {
        const answer = await this.answer({ kind: 'skip-step', step: 'store', skips: [skip] });
        event(answer?.kind === 'refused' ? answer.sentence : skippedText(topology, skip));
      }
    });
  }

  async #skip(asked: object): Promise<SkipAnswer> {
    const { here, machines, world, view, event } = this.#o;
    const question = skipQuestion.parse(asked, 'skip');
    if (world().topology.nodes.every(({ name, isGateway }) => isGateway === true || !isHere(world(), name)))
      return {
        kind: 'refused',
        sentence: "A gateway can't skip. Use the folder keys/operator, or a machine that stores data.",
      };
    const hangs = (await view()).nodes.flatMap(({ hang }) => hang ?? []);
    await here.catchUp(machines?.reports);
    const { topology, own } = world();
    const answer = await skipRule(
      { topology, code: own?.digest ?? '', hangs, unfinished: here.unfinished, here, machines },
      question,
    );
    if (answer.kind === 'skipped' && answer.skips.length > 0) for (const line of answer.lines) event(line);
    return answer;
  }
}
