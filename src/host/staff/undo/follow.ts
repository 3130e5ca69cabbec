// Traces an exploit from its cause through the audit logs, to find the players who hold its gains.
//
// `investigation.ts` shows the findings and saves them as a plan. Measurements and tests use it, too.
import { GoodsTaint } from '../../../system/taint/goods-taint.ts';
import { type GoodsFindings, goodsFindingsOf } from '../../../system/taint/goods-verdicts.ts';
import type { Cause, LoggedMoves } from '../../../system/taint/taint.ts';
import type { Stack, Stacks } from '../../../wire/economy/goods.ts';
import { stacksField } from '../stacks-text.ts';
import type { EarlierLosses } from './earlier-losses.ts';
import { linesInOrder, type ReadMore } from '../../audit/lines-in-order.ts';

/** A call that created gold or items. It's shown as a hint to people who named the wrong call. */
export interface Source {
  readonly call: string;
  readonly gold: number;
  readonly items: number;
  readonly stacks?: Stacks;
}

export interface Followed extends GoodsFindings {
  readonly lines: number;
  /** The sources during the cause's period, largest first. */
  readonly sources: readonly Source[];
}

/** `earlier` follows the same lines, and hides those of its own plans. */
export async function follow(
  logs: ReadonlyMap<string, ReadMore>,
  cause: Cause,
  earlier?: Pick<EarlierLosses, 'hides' | 'take'>,
): Promise<Followed> {
  const taint = new GoodsTaint(cause);
  const sources = new Map<string, Source>();
  let lines = 0;
  for await (const page of linesInOrder(logs)) {
    for (const line of page) {
      if (earlier?.hides(line) === true) continue;
      taint.take(line);
      earlier?.take(line);
      if (line.atMs >= cause.fromMs && line.atMs <= cause.toMs) countSource(sources, line);
    }
    lines += page.length;
  }
  const greatest = [...sources.values()].sort((a, b) => b.gold - a.gold || b.items - a.items);
  return { ...goodsFindingsOf(taint), lines, sources: greatest };
}

function countSource(sources: Map<string, Source>, { call, moves }: LoggedMoves): void {
  let [gold, items] = [0, 0];
  const stacks: Stack[] = [];
  for (const move of moves) {
    if (move.from !== 0 || move.to === 0) continue;
    if ('gold' in move) gold += move.gold;
    else if ('count' in move) stacks.push(move);
    else items += 1;
  }
  if (gold + items + stacks.length === 0) return;
  const known = sources.get(call);
  const sums = { call, gold: gold + (known?.gold ?? 0), items: items + (known?.items ?? 0) };
  sources.set(
    call,
    stacks.length === 0 && known?.stacks === undefined ? sums : { ...sums, ...stacksField(known?.stacks, stacks) },
  );
}
