// Records in two shards what has happened to a slot between them, and finds the deals that only one of them still has.
//
// A deal travels with its slot. `promote --accept-loss` takes one shard back, and the other then knows what is lost.
// Each direction counts its deals from 1, and letters keep their order. So only a loss makes two counts differ.
import { invariant } from '../../base/errors.ts';
import { isEqual } from '../../base/bytes.ts';
import { listed } from '../../base/listed.ts';
import type { Deal, LetterBody, Slot, SlotGoods } from '../../wire/economy/home-letters.ts';
import type { AcceptedLoss } from '../../wire/economy/homes.ts';
import { countUnnamed, doubt } from './doubts.ts';
import { AWAY_MS, post } from './letters.ts';
import type { Shard } from './shard.ts';
import { claim, claimAfterRewind, type HubLoans } from './claims.ts';
import { isRevised } from '../core/revision.ts';

/** Two shards remember this many deals of each direction. A member that takes over rarely lags further. */
export const DEALS_MAX = 8_192;
/** A rule with more partners pays a crowd, and its deals name none of them. */
const PARTNERS_MAX = 8;
/** Both shards send their counts. Two more letters follow the deals that these have brought up. */
const COMPARING_LETTERS = 4;

type Way = 'made' | 'taken';
export type Terms = Omit<Deal, 'number'>;

/** Adds the other players of a rule to a player's partners. */
export function withPartners(
  known: readonly number[],
  player: number,
  touched?: ReadonlySet<number>,
): readonly number[] {
  if (touched === undefined || touched.size > PARTNERS_MAX + 1) return known;
  return [...new Set([...known, ...touched])].filter((each) => each !== player).slice(0, PARTNERS_MAX);
}

/** Describes a slot's stay in this log. `before` is `null` if the slot leaves for a new home. */
export function termsOf(before: Slot | null, after: Slot, partners: readonly number[]): Terms | null {
  const { player } = after;
  if (before === null) return { player, partners, what: `moved with ${goodsText(after)}` };
  const changes = changesOf(before, after);
  if (!hasSameRows(before, after)) changes.push('changed rows');
  return changes.length === 0 ? null : { player, partners, what: listed(changes) };
}

/** Lists a slot's goods for staff. */
export function goodsText(slot: Slot): string {
  return listed(changesOf(null, slot)) || 'no goods';
}

function changesOf(before: Slot | null, after: Slot): string[] {
  const amounts = new Map<string | number, number>();
  addAmounts(amounts, after.goods, 1);
  if (before !== null) addAmounts(amounts, before.goods, -1);
  return [...amounts].filter(([, amount]) => amount !== 0).map(changeText);
}

/** Items count under their numbers. */
function addAmounts(amounts: Map<string | number, number>, goods: SlotGoods, sign: 1 | -1): void {
  const add = (name: string | number, amount: number) => amounts.set(name, (amounts.get(name) ?? 0) + sign * amount);
  add('gold', goods.gold);
  add('locked gold', goods.goldLocked);
  for (const { kind, count, locked } of goods.stacks) {
    add(kind, count);
    if (locked > 0) add(`locked ${kind}`, locked);
  }
  for (const { id, lockedIn } of goods.items) add(lockedIn === 0 ? id : `locked item ${id}`, 1);
}

function changeText([name, amount]: readonly [string | number, number]): string {
  return `${amount > 0 ? '+' : ''}${amount} ${typeof name === 'number' ? `item ${name}` : name}`;
}

function hasSameRows({ parts }: Slot, { parts: others }: Slot): boolean {
  return parts.length === others.length && parts.every(({ bytes }, at) => isEqual(bytes, others[at]?.bytes ?? bytes));
}

/** Numbers a deal. The next letter to this log must carry it. */
export function makeDeal(shard: Shard, to: number, terms: Terms): Deal {
  const deal = { ...terms, number: countsWith(shard, to).made + 1 };
  keep(shard, to, 'made', deal);
  return deal;
}

export function takeDeal(shard: Shard, origin: number, deal: Deal | null): void {
  if (deal === null) return;
  align(shard, origin, deal.number - 1);
  keep(shard, origin, 'taken', deal);
}

/** Asks every other shard for its count. The log pauses meanwhile, unless only another site has gone back. */
export function beginComparing(shard: Shard, { atMs, shards, lostTimes, isOfSite }: AcceptedLoss): void {
  const { loss } = shard.state;
  const awaited = shards.filter((log) => log !== shard.number);
  const wentBack = lostTimes.some(({ logs, toMs }) => toMs > loss.get().atMs && logs.includes(shard.number));
  loss.update({ atMs, awaited, pauseEndMs: wentBack || !isOfSite ? shard.nowMs + AWAY_MS : 0 });
  for (const log of awaited) postCount(shard, log, COMPARING_LETTERS - 1);
}

/** A slot that has returned unchanged has made no deal. So the hub names those that it still seems to have. */
function loansOf(shard: Shard, home: number): HubLoans {
  return [...shard.state.loans].flatMap(({ player, arrived }) =>
    arrived !== null && shard.homeOf(player) === home ? { player, ticket: arrived.ticket } : [],
  );
}

export function compare(
  shard: Shard,
  origin: number,
  { made, lettersLeft }: LetterBody<'count'>,
  loans?: HubLoans,
): void {
  align(shard, origin, made);
  if (loans !== undefined && isRevised(shard.here, 'lost-moves')) claimAfterRewind(shard, loans);
  if (lettersLeft === 0) return endComparing(shard, origin);
  // The last letter ends a home's pause. The hub sends it once all homes have made their claims.
  if (lettersLeft > 1 || !shard.isHub || !shard.isComparing) postCount(shard, origin, lettersLeft - 1);
}

function endComparing(shard: Shard, origin: number): void {
  const { loss, peers, head } = shard.state;
  const before = loss.get().awaited;
  loss.update({ awaited: before.filter((log) => log !== origin) });
  if (!before.includes(origin) || !isRevised(shard.here, 'lost-moves')) return;
  if (origin === shard.hub) head.update({ searchMs: shard.nowMs });
  if (shard.isHub && before.length === 1) for (const { log } of Array.from(peers)) postCount(shard, log, 0);
}

function postCount(shard: Shard, to: number, lettersLeft: number): void {
  const body = { made: countsWith(shard, to).made, lettersLeft };
  // The hub has read all older letters of the home by now, and the home will answer once more.
  if (lettersLeft === 1 && shard.isHub && shard.mayLagBehind(to))
    post(shard, to, { kind: 'rewound', body: { ...body, loans: loansOf(shard, to) } });
  else post(shard, to, { kind: 'count', body });
}

/** The other shard says that it has made this many deals. Whichever shard counts fewer has lost the rest. */
function align(shard: Shard, origin: number, made: number): void {
  const counts = countsWith(shard, origin);
  const { taken } = counts;
  if (made === taken) return;
  if (made < taken) reportLost(shard, origin, 'taken', { after: made, upTo: taken });
  else post(shard, origin, { kind: 'gap', body: { after: taken, upTo: made } });
  shard.state.dealCounts.put({ ...counts, taken: made });
}

/** Doubts the deals that the other shard has lost, tells it of them, and returns them. */
export function reportLost(shard: Shard, log: number, way: Way, { after, upTo }: LetterBody<'gap'>): readonly Deal[] {
  const lost: Deal[] = [];
  for (let number = Math.max(after, upTo - DEALS_MAX) + 1; number <= upTo; number++) {
    const deal = shard.state.deals.get(placeOf(log, way, number))?.deal;
    if (deal?.number === number) lost.push(deal);
  }
  countUnnamed(shard, upTo - after - lost.length);
  for (const deal of lost) doubt(shard, deal);
  if (log === shard.hub) for (const player of new Set(lost.map((deal) => deal.player))) claim(shard, player);
  post(shard, log, { kind: 'lost', body: lost });
  return lost;
}

function keep(shard: Shard, log: number, way: Way, deal: Deal): void {
  invariant(deal.number === countsWith(shard, log)[way] + 1, 'each direction counts its deals without a gap');
  shard.state.deals.put({ place: placeOf(log, way, deal.number), deal });
  shard.state.dealCounts.put({ ...countsWith(shard, log), [way]: deal.number });
}

/** A new deal takes the place of the oldest one. */
function placeOf(log: number, way: Way, number: number): number {
  return (2 * log + Number(way === 'made')) * DEALS_MAX + (number % DEALS_MAX);
}

function countsWith({ state }: Shard, log: number): Readonly<Record<Way | 'log', number>> {
  return state.dealCounts.get(log) ?? { log, made: 0, taken: 0 };
}
