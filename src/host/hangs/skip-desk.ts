// Answers a supervisor's requests about skips: an operator's `bluemarble feature skip`, and the steps of another
// machine's.
//
// `run.ts` passes each request here, and `automatic-skips.ts` asks like an operator.
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { WorldView } from '../../wire/status/world-view.ts';
import { OperationLock } from '../repair/changeable-world.ts';
import { isHere, type World } from '../core/world-folder.ts';
import { type MachineSkips, skipStep, type SkipStepAnswer } from './machine-skips.ts';
import { type HangingWorld, skipQuestion, skipRule } from './skipping.ts';
import type { SkipAnswer } from '../supervisor/questions.ts';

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
