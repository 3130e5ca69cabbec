// Adds up what a waiting call would move, so that the second person knows what they confirm.
import { givenAway, playersIn } from '../../services/outside/amounts.ts';
import type { Loss } from '../../system/undo.ts';
import { count, grouped } from '../lines.ts';

export interface CallTotals {
  readonly gold: number;
  readonly items: number;
  readonly players: number;
}

/** Reads the losses of a plan of `undo`. */
export type LossesOf = (plan: number) => AsyncIterable<Pick<Loss, 'verdict' | 'gold' | 'items'>>;

export async function totalsOf(call: string, args: unknown, lossesOf: LossesOf): Promise<CallTotals> {
  const { gold, items } = givenAway(args);
  const { plan, players } = (args ?? {}) as { readonly plan?: unknown; readonly players?: unknown };
  if (call === 'undo.approve') return totalsOfPlan(lossesOf(Number(plan)));
  if (call === 'gifts.open' && typeof players === 'number')
    return { gold: gold * players, items: items * players, players };
  return { gold, items, players: playersIn(args).length };
}

/** `900,000 gold, 40 items, 1 player` */
export function totalsText({ gold, items, players }: CallTotals): string {
  return `${grouped(gold)} gold, ${count(items, 'item')}, ${count(players, 'player')}`;
}

async function totalsOfPlan(losses: ReturnType<LossesOf>): Promise<CallTotals> {
  const totals = { gold: 0, items: 0, players: 0 };
  for await (const { verdict, gold, items } of losses) {
    if (verdict === 'cleared') continue;
    totals.gold += gold;
    totals.items += items.length;
    totals.players += 1;
  }
  return totals;
}
