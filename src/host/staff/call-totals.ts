// Adds up what a waiting call would move, so that the second person knows what they confirm.
import { givenAway, playersIn, stacksIn } from '../../services/outside/amounts.ts';
import type { Loss } from '../../system/undo.ts';
import { waitingArgs } from './calls.ts';
import { count, grouped } from '../core/lines.ts';
import { andStacks, stacksField } from './stacks-text.ts';
import type { Stacks } from '../../wire/economy/goods.ts';
import { type Amounts, largerOf } from '../../wire/staff/moved-goods.ts';

export interface CallTotals {
  readonly gold: number;
  readonly items: number;
  readonly stacks?: Stacks;
  readonly players: number;
}

/** Reads the losses of a plan of `world undo`. */
export type LossesOf = (plan: number) => AsyncIterable<Pick<Loss, 'verdict' | 'gold' | 'items' | 'stacks'>>;

/** The argument `stacks` counts only in a world that has stacks. */
export async function totalsOf(
  call: string,
  args: unknown,
  lossesOf: LossesOf,
  hasStacks = false,
): Promise<CallTotals> {
  const { gold, items } = givenAway(args);
  const approval = waitingArgs('undo.approve', { call, args });
  if (approval !== undefined) return totalsOfPlan(lossesOf(Number(approval.plan)));
  const stacks = hasStacks ? stacksIn(args) : [];
  const players = waitingArgs('gifts.open', { call, args })?.players;
  if (typeof players === 'number') {
    const all = stacks.map((stack) => ({ ...stack, count: stack.count * players }));
    return { gold: gold * players, items: items * players, players, ...stacksField(all) };
  }
  return { gold, items, players: playersIn(args).length, ...stacksField(stacks) };
}

/** Adds the goods that a try has moved, and that the arguments don't name. Units of stacks then count as items. */
export function withMoved(totals: CallTotals, moved: Amounts | undefined): CallTotals {
  if (moved === undefined) return totals;
  const units = (totals.stacks ?? []).reduce((sum, stack) => sum + stack.count, 0);
  return { ...totals, ...largerOf(totals, { ...moved, items: moved.items - units }) };
}

/** `900,000 gold, 40 items, 1 player` */
export function totalsText({ gold, items, stacks, players }: CallTotals): string {
  return `${grouped(gold)} gold, ${count(items, 'item')}${andStacks(stacks)}, ${count(players, 'player')}`;
}

async function totalsOfPlan(losses: ReturnType<LossesOf>): Promise<CallTotals> {
  const totals = { gold: 0, items: 0, players: 0 };
  const all: Stacks[] = [];
  for await (const { verdict, gold, items, stacks = [] } of losses) {
    if (verdict === 'cleared') continue;
    totals.gold += gold;
    totals.items += items.length;
    totals.players += 1;
    all.push(stacks);
  }
  return { ...totals, ...stacksField(all.flat()) };
}
