// Saves, reads and changes a world's undo plans through operator calls.
//
// `investigation.ts` saves them. `plan-commands.ts` shows them and carries them out.
import { inBatches } from '../../../base/in-batches.ts';
import { shortened } from '../../../base/shortened.ts';
import type { Clock } from '../../../runtime/ports.ts';
import type { Stacks } from '../../../wire/economy/goods.ts';
import { stacksField } from '../stacks-text.ts';
import type { StaffAnswer } from '../../../wire/staff/outside-call.ts';
import {
  ITEMS_AT_ONCE,
  LOSSES_AT_ONCE,
  LOSSES_MAX,
  type Loss,
  PLANS_MAX,
  type Plan,
  type PlannedLoss,
  TEXT_MAX,
} from '../../../system/undo.ts';
import { callUnlessStopped, callWorld } from '../calls.ts';
import type { AnswerOf, ArgsOf, CallName } from '../operator-calls.ts';
import { namesOf } from '../cases.ts';
import type { World } from '../../core/world-folder.ts';

/** A stack has the bytes of about this many item numbers. */
const ITEMS_A_STACK = 10;

/** A player's free and locked goods. */
export interface HeldGoods {
  readonly gold: number;
  readonly items: readonly number[];
  readonly stacks?: Stacks;
}

/** The world didn't do what it was asked. */
export class NotDone extends Error {
  readonly answer: Exclude<StaffAnswer, { kind: 'done' }>;

  constructor(call: string, answer: Exclude<StaffAnswer, { kind: 'done' }>) {
    super(sentenceOf(call, answer));
    this.answer = answer;
  }
}

export interface Asked {
  readonly id?: string;
  readonly why?: string | undefined;
}

type UndoCall = Extract<CallName, `undo.${string}`>;

export class SavedPlans {
  readonly #world: World;
  readonly #clock: Clock;

  constructor(world: World, clock: Clock) {
    this.#world = world;
    this.#clock = clock;
  }

  /** Makes an `undo` call and returns its outcome, even if it failed. */
  try<Name extends UndoCall>(call: Name, args: ArgsOf<Name>, asked: Asked = {}): Promise<StaffAnswer<AnswerOf<Name>>> {
    return callUnlessStopped(this.#world, { call, args, ...asked }, this.#clock);
  }

  /** Returns the call's value. Throws `NotDone` for any other outcome. */
  async ask<Name extends UndoCall>(call: Name, args: ArgsOf<Name>, asked?: Asked): Promise<AnswerOf<Name>> {
    const answer = await this.try(call, args, asked);
    if (answer.kind !== 'done') throw new NotDone(call, answer);
    return answer.value;
  }

  all(): Promise<readonly Plan[]> {
    return this.ask('undo.plans', { after: 0 });
  }

  async find(number: number): Promise<Plan | undefined> {
    return (await this.all()).find(({ plan }) => plan === number);
  }

  /** Yields the plan's losses, including the uncertain ones. It reads them page by page. */
  async *losses(plan: number): AsyncGenerator<Loss> {
    for (let after = 0; ;) {
      const page = await this.ask('undo.losses', { plan, after });
      yield* page;
      const last = page.at(-1);
      if (last === undefined || page.length < LOSSES_AT_ONCE) return;
      after = last.player;
    }
  }

  async allLosses(plan: number): Promise<readonly Loss[]> {
    const all: Loss[] = [];
    for await (const loss of this.losses(plan)) all.push(loss);
    return all;
  }

  /** Returns the plan's number. */
  async save(cause: string, losses: readonly PlannedLoss[]): Promise<number> {
    const { plan } = await this.ask('undo.open', { cause, planned: losses.length });
    // The evidence about many kinds may be longer than a plan keeps.
    const fitting = losses.map((loss) => ({ ...loss, evidence: shortened(loss.evidence, TEXT_MAX) }));
    const batches = inBatches(fitting, {
      countMax: LOSSES_AT_ONCE,
      bytesMax: ITEMS_AT_ONCE,
      bytesOf: ({ items, stacks = [], stacksRefund = [] }) =>
        items.length + ITEMS_A_STACK * (stacks.length + stacksRefund.length),
    });
    for (const some of batches) await this.ask('undo.add', { plan, losses: some });
    return plan;
  }

  /** Returns a player's free and locked goods. Returns `undefined` if the query fails, as in a realm that is cut off. */
  async holdingsOf(player: number): Promise<HeldGoods | undefined> {
    const answer = await callWorld(this.#world, { call: 'holdings.of', args: { player } }, this.#clock);
    if (answer.kind !== 'done') return undefined;
    const { gold, goldLocked, items, stacks = [] } = answer.value;
    const whole = stacks.map(({ kind, count, locked }) => ({ kind, count: count + locked }));
    return { gold: gold + goldLocked, items: items.map(({ id }) => id), ...stacksField(whole) };
  }

  /** Returns the players' names in the game. Players without a name are missing. */
  names(players: readonly number[]): Promise<ReadonlyMap<number, string>> {
    return namesOf(this.#world, players, { clock: this.#clock });
  }
}

const SENTENCES: Readonly<Record<string, string>> = {
  'too-many-players': `All plans together can name ${LOSSES_MAX} players. Name a shorter time with --from and --to, and undo one part after the other.`,
  'too-many-plans': `There are ${PLANS_MAX} plans that were approved. Each is forgotten a year after that.`,
  'not-complete':
    'The command that saved this plan was stopped in the middle. Follow the exploit again, and use the new plan.',
  declined: 'The second person has declined this plan, so nothing was taken. To ask again, give another --why.',
  'changed-since':
    'Somebody has changed the plan, or asked to carry out another plan for the same exploit. Look at it again, and repeat the command.',
};

function sentenceOf(call: string, answer: Exclude<StaffAnswer, { kind: 'done' }>): string {
  if (answer.kind === 'rejected') {
    const sentence = SENTENCES[answer.reason];
    if (sentence !== undefined) return sentence;
    return `${call} was refused: ${answer.reason}${answer.detail === undefined ? '' : ` (${answer.detail})`}.`;
  }
  return "The world doesn't answer, so this command didn't finish. `bluemarble status` says why. Then run the same command again.";
}
