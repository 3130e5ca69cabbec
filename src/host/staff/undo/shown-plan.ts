// Formats a plan for people: who loses what, and the evidence. It's pure.
import type { Loss, Plan, PlannedLoss } from '../../../system/undo.ts';
import type { GoodsSuspect } from '../../../system/taint/goods-verdicts.ts';
import type { Trail } from '../../../system/taint/taint.ts';
import type { Verdict } from '../../../system/taint/verdicts.ts';
import { count, grouped, plainText } from '../../core/lines.ts';
import { andStacks, refundField, stacksField, stackWords } from '../stacks-text.ts';
import { isBagNumber } from '../../../wire/economy/bags.ts';

/** The table shows this many players. The JSON output has them all. */
const SHOWN_MAX = 50;
const WORDS: Readonly<Record<Verdict, string>> = {
  guilty: 'guilty',
  used: 'used it',
  perhaps: 'JUDGE',
  cleared: 'innocent',
};

export function lossOf(suspect: GoodsSuspect): PlannedLoss {
  const { player, verdict, gold, items, refund, stacks, trail, stackTrails, isLikely } = suspect;
  const trails = [{ kind: 'gold', trail }, ...stackTrails];
  const givers = new Set(trails.flatMap((each) => [...each.trail.givers]));
  const more = trails.some((each) => each.trail.hasMoreGivers === true) ? ' and others' : '';
  const others = `${givers.size === 1 ? 'by player' : 'by players'} ${[...givers].join(', ')}${more}`;
  const deeds = trails.flatMap((each) => deedsIn(each.trail, each.kind));
  const sure = verdict !== 'perhaps' ? '' : isLikely ? 'likely a helper: ' : 'perhaps a helper: ';
  const evidence = `${sure}${deeds.join('; ')}${givers.size === 0 ? '' : ` (${others})`}`;
  return {
    player,
    verdict,
    gold,
    items,
    refund,
    evidence,
    ...stacksField(stacks),
    ...refundField(suspect.stacksRefund),
  };
}

function deedsIn({ uses, made, items, given, gifts, surplus, sales }: Trail, kind: string): readonly string[] {
  const amount = made - (items?.worth ?? 0);
  const gains = [
    ...(items === undefined || amount > 0 ? [`${grouped(amount)} ${kind}`] : []),
    ...(items === undefined ? [] : [count(items.count, 'item')]),
  ];
  return [
    ...(uses === 0 ? [] : [`used it ${times(uses)} for ${gains.join(' and ')}`]),
    ...(gifts === 0 ? [] : [`was given ${grouped(given)} ${kind} in ${count(gifts, 'gift')}`]),
    ...(surplus <= 0 ? [] : [`sold ${count(sales, 'thing')} for ${grouped(surplus)} ${kind} above the usual price`]),
  ];
}

/** Returns a line for each player who may lose something, largest loss first. */
export function lossLines(
  losses: readonly (PlannedLoss & Partial<Loss>)[],
  names: ReadonlyMap<number, string>,
): readonly string[] {
  const sorted = losses.toSorted((a, b) => b.gold - a.gold || b.items.length - a.items.length);
  const rows = sorted
    .slice(0, SHOWN_MAX)
    .map((loss) => [nameOf(loss.player, names), WORDS[loss.verdict], costOf(loss), loss.evidence]);
  const more = losses.length > SHOWN_MAX ? [`... and ${losses.length - SHOWN_MAX} more: --json has them all.`] : [];
  return [...inColumns([['PLAYER', 'VERDICT', 'LOSES', 'WHAT THEY DID'], ...rows]), ...more];
}

export function planLine({ plan, cause, isApproved, players, planned, left, unjudged }: Plan): string {
  const draft =
    players < planned ? 'saved in part: make a new one' : unjudged === 0 ? 'judged' : `${unjudged} to judge`;
  const state = !isApproved ? `draft, ${draft}` : left === 0 ? 'done' : `not finished, ${count(left, 'player')} left`;
  return `${plan}  ${state}  ${count(players, 'player')}  ${plainText(cause)}`;
}

export function nameOf(player: number, names: ReadonlyMap<number, string>): string {
  const name = isBagNumber(player) ? '(a bag)' : names.get(player);
  return name === undefined ? `${player}` : `${player} ${name}`;
}

export function inColumns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) =>
    row.map((cell, column) => (column === row.length - 1 ? cell : cell.padEnd(widths[column] ?? 0))).join('  '),
  );
}

function costOf({
  verdict,
  gold,
  items,
  refund,
  state,
  goldTaken = 0,
  itemsTaken = [],
  stacks,
  stacksTaken,
  stacksRefund,
}: PlannedLoss & Partial<Loss>): string {
  if (state === 'given-back') return 'has it back';
  if (state === 'done' || state === 'waiting') {
    return `lost ${grouped(goldTaken)} gold, ${count(itemsTaken.length, 'item')}${andStacks(stacksTaken)}${state === 'waiting' ? '; the rest is locked' : ''}`;
  }
  if (verdict === 'cleared') return 'nothing';
  const parts = [
    ...(gold > 0 ? [`${grouped(gold)} gold`] : []),
    ...(items.length > 0 ? [count(items.length, 'item')] : []),
    ...stackWords(stacks),
    ...(refund > 0 ? [`gets ${grouped(refund)} gold back`] : []),
    ...stackWords(stacksRefund).map((words) => `gets ${words} back`),
  ];
  return `${verdict === 'perhaps' ? 'if guilty: ' : ''}${parts.join(', ') || 'nothing is left'}`;
}

function times(number: number): string {
  return number === 1 ? 'once' : `${grouped(number)} times`;
}
