// Carries out a plan with one staff call per player, so that the audit log names the plan's reason.
//
// `plan-commands.ts` runs it. It may be killed at any moment and run again, even by two people at once. The world
// tracks what is left of each loss, and never takes more.
import type { Loss } from '../../../system/undo.ts';
import { TAKEN_AT_ONCE } from '../../../system/undo.ts';
import { STAKE_KINDS_MAX, type Stacks } from '../../../wire/economy/goods.ts';
import { stacksField } from '../stacks-text.ts';
import { NotDone, type SavedPlans } from './saved-plans.ts';

/** Players are handled in parallel, because each call waits for two logs. */
const AT_ONCE = 8;

export interface Taken {
  readonly gold: number;
  readonly items: number;
  readonly stacks?: Stacks;
  /** How many players lost something. */
  readonly players: number;
  /** The players who still owe goods that are locked now. */
  readonly waiting: readonly number[];
  /** Players whose shard didn't answer, or whom the log refused. */
  readonly failed: readonly number[];
}

/** Throws `NotDone` when the world no longer answers. */
export async function carryOut(plans: SavedPlans, plan: number, why: string): Promise<Taken> {
  const all = { gold: 0, items: 0, players: 0, waiting: [] as number[], failed: [] as number[] };
  const stacks: Stacks[] = [];
  const losses = plans.losses(plan);
  const work = async (): Promise<void> => {
    for (let next = await losses.next(); next.done !== true; next = await losses.next()) {
      if (!mayLose(next.value)) continue;
      const { player } = next.value;
      const taken = await takeFrom(plans, plan, next.value, why);
      if (taken === undefined) all.failed.push(player);
      else {
        all.gold += taken.gold;
        all.items += taken.items;
        stacks.push(taken.stacks);
        all.players += Number(taken.gold + taken.items + taken.stacks.length > 0);
        if (taken.left > 0) all.waiting.push(player);
      }
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  return { ...all, ...stacksField(stacks.flat()) };
}

function mayLose({ verdict, state, goldLeft, itemsLeft, refund, stacksLeft = [] }: Loss): boolean {
  return (
    verdict !== 'cleared' &&
    (state === 'planned' || state === 'waiting') &&
    goldLeft + itemsLeft.length + stacksLeft.length + refund > 0
  );
}

/** Returns `undefined` if the log refused the call. */
async function takeFrom(
  plans: SavedPlans,
  plan: number,
  { player, goldLeft, itemsLeft, stacksLeft = [] }: Loss,
  why: string,
): Promise<
  { readonly gold: number; readonly items: number; readonly stacks: Stacks; readonly left: number } | undefined
> {
  let [gold, items, left] = [0, 0, 0];
  let stacks: Stacks = [];
  const calls = Math.max(1, itemsLeft.length / TAKEN_AT_ONCE, stacksLeft.length / STAKE_KINDS_MAX);
  for (let at = 0; at < calls; at++) {
    const some = stacksLeft.slice(at * STAKE_KINDS_MAX, (at + 1) * STAKE_KINDS_MAX);
    const args = {
      plan,
      player,
      goldLeft: at === 0 ? goldLeft : 0,
      itemsLeft: itemsLeft.slice(at * TAKEN_AT_ONCE, (at + 1) * TAKEN_AT_ONCE),
      stacksLeft: some.length === 0 ? undefined : some,
    };
    const answer = await plans.try('undo.take', args, { why });
    if (answer.kind === 'rejected') return undefined;
    if (answer.kind !== 'done') throw new NotDone('undo.take', answer);
    const taken = answer.value;
    [gold, items, left] = [gold + taken.gold, items + taken.items.length, taken.left];
    stacks = [...stacks, ...(taken.stacks ?? [])];
  }
  return { gold, items, stacks, left };
}
