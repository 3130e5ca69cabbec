// The hub's side of a pledge: it runs one job on a copy of a slot, and keeps the result only if the stake covers it.
//
// `pledges.ts` is the home's side.
// 1. The copy is in the hub's tables only during a try of its own job. So nothing else can change it.
// 2. A try that takes more than the stake doesn't count. The hub then asks for that much, or for the whole slot.
// 3. A pledge returns as soon as other work wants the slot. So two jobs never wait for each other.
// 4. The hub uses no copy that its home may have freed.
import { isEqual } from '../../base/bytes.ts';
import { invariant } from '../../base/errors.ts';
import type { LetterBody, Slot, SlotStake } from '../../wire/economy/home-letters.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';
import { serialMs } from '../core/serials.ts';
import { makeDeal, termsOf, withPartners } from './deals.ts';
import { firstDue, type Job, type Pledge } from './home-state.ts';
import { AWAY_MS, post, reach } from './letters.ts';
import { wakeAll } from './lines.ts';
import { isPledgedFor } from './pledges.ts';
import type { Shard } from './shard.ts';
import { isEmpty, NO_STAKE, orderOf, stakeOf, without } from './slot-stakes.ts';
import { countSent, countTaken, dueOwners, putSlot, takeSlot } from './slots.ts';

/** A home frees a slot after `AWAY_MS`. The other half is for clocks that differ. */
const SHOWN_MS_MAX: number = AWAY_MS / 2;
/** A job that still takes more after this many requests gets the whole slot. */
const ASKS_MAX = 3;
/** A job with more players borrows all but its caller's slot, because each stake may cost a round trip. */
const PLAYERS_MAX = 2;

type Arrived = NonNullable<Pledge['arrived']>;

/** Says what a try has done to a shown slot. */
export type Shown =
  | { readonly kind: 'covered'; readonly after: Slot }
  | { readonly kind: 'needs-stake'; readonly stake: SlotStake }
  | { readonly kind: 'needs-slot' };

const NEEDS_SLOT: Shown = { kind: 'needs-slot' };

/** Returns whether the hub has a player's pledge for this job. */
export function isShown({ state: { pledges } }: Shard, { work }: Job, player: number): boolean {
  const row = pledges.get(player);
  return row?.seed === work.seed && row.arrived !== null;
}

/** Returns whether a job has a player's pledge, or will get it soon. Otherwise the hub must borrow the slot. */
export function seeksPledge(shard: Shard, job: Job, player: number, players: number): boolean {
  const { pledges, loans } = shard.state;
  const [row, home] = [pledges.get(player), shard.listedHomeOf(player)];
  if (home === undefined || loans.has(player) || isBagNumber(player)) return false;
  if (row !== undefined) {
    const isComing = shard.nowMs - row.askedMs < SHOWN_MS_MAX && reach(shard, home) !== 'away';
    return row.seed === job.work.seed && (row.arrived !== null || isComing);
  }
  if (!isPledgedFor(shard, job.work, home) || (player !== job.work.player && players > PLAYERS_MAX)) return false;
  if (job.isLate || reach(shard, home) === 'away') return false;
  ask(shard, job, player, NO_STAKE);
  return true;
}

function ask(shard: Shard, { work: { seed, rule } }: Job, player: number, stake: SlotStake): void {
  const { state, nowMs } = shard;
  const [asks, home] = [(state.pledges.get(player)?.asks ?? 0) + 1, shard.homeOf(player)];
  state.pledges.put({ player, home, seed, asks, askedMs: nowMs, arrived: null, dueMs: nowMs });
  post(shard, home, { kind: 'stake', body: { player, seed, rule, stake } });
}

export function takePledge(shard: Shard, home: number, { seed, view, features, stake }: LetterBody<'pledge'>): void {
  const { state, nowMs } = shard;
  const { player } = view;
  const former = state.pledges.get(player);
  // A home pledges twice only if it has lost entries.
  if (former !== undefined) sendBack(shard, former);
  const arrived = { view, features, stake: countTaken(shard, home, stake) };
  const asks = former?.seed === seed ? former.asks : 0;
  state.pledges.put({ player, home, seed, asks, askedMs: nowMs, arrived, dueMs: nowMs });
  wakeAll(shard, 'needing', player);
}

/** Runs a try with the job's copies in the tables, and takes them out again. Take the try back unless all are covered. */
export function withShownSlots(shard: Shard, { work }: Job, shown: Map<number, Shown>, run: () => void): void {
  const { pledges } = shard.state;
  const rows = pledges.size === 0 ? [] : pledges.by('seed', work.seed);
  const present = rows.flatMap(({ player, home, arrived }) => {
    if (arrived === null || shard.has(player) || shard.homeOf(player) !== home) return [];
    const obstacle = show(shard, arrived);
    if (obstacle !== undefined) shown.set(player, obstacle);
    return obstacle === undefined ? [arrived] : [];
  });
  try {
    run();
    for (const arrived of present) shown.set(arrived.view.player, judge(shard, arrived));
  } finally {
    shard.shown.clear();
  }
}

function show(shard: Shard, { view, stake, features }: Arrived): Shown | undefined {
  if (shard.nowMs - serialMs(view.ticket) >= SHOWN_MS_MAX)
    return { kind: 'needs-stake', stake: stakeOf(stake.goods, features) };
  if (view.layout !== shard.layout || putSlot(shard, view, shard.showing) !== undefined) return NEEDS_SLOT;
  // Timers run only on a whole slot, and come before the rule.
  if (dueOwners(shard).length > 0) return NEEDS_SLOT;
  shard.shown.add(view.player);
  return undefined;
}

function judge(shard: Shard, { view, stake, features }: Arrived): Shown {
  // `move` has withdrawn the copy.
  if (!shard.shown.has(view.player)) return NEEDS_SLOT;
  const after = takeSlot(shard, view.player, view.ticket, shard.showing);
  // An offer between two shown players must leave with the second one.
  shard.shown.delete(view.player);
  const [taken, given] = [without(view.goods, after.goods), without(after.goods, view.goods)];
  const changed = changedFeatures(view, after);
  const isWornTaken = view.goods.worn.some(({ item }) => taken.items.some(({ id }) => id === item));
  const changesEquipment = isWornTaken || taken.worn.length + given.worn.length > 0;
  if (!after.goods.isOpen || changesEquipment || shard.stakeable(changed).length < changed.length) return NEEDS_SLOT;
  if (isEmpty(without(taken, stake.goods)) && changed.every((name) => features.includes(name)))
    return { kind: 'covered', after };
  return { kind: 'needs-stake', stake: stakeOf(taken, changed) };
}

function changedFeatures(before: Slot, after: Slot): readonly string[] {
  const rowsOf = ({ parts }: Slot, name: string) => parts.find(({ feature }) => feature === name)?.bytes ?? NO_ROWS;
  const names = new Set([...before.parts, ...after.parts].map(({ feature }) => feature));
  return [...names].filter((name) => !isEqual(rowsOf(before, name), rowsOf(after, name)));
}

const NO_ROWS = new Uint8Array(0);

/** Sends the results of a try that counts to their homes. They arrive before the job's answer. */
export function redeemShown(shard: Shard, shown: ReadonlyMap<number, Shown>, players: ReadonlySet<number>): void {
  for (const [player, result] of shown) {
    const row = shard.state.pledges.get(player);
    invariant(row !== undefined && result.kind === 'covered', 'a try counts only if its stakes cover it');
    sendBack(shard, row, result.after, withPartners([], player, players));
    shard.state.pledges.delete(player);
  }
}

/** Asks for the greater stakes that a try has needed. Returns the players whose whole slots it needs. */
export function raiseStakes(shard: Shard, job: Job, shown: ReadonlyMap<number, Shown>): readonly number[] {
  return [...shown].flatMap(([player, result]) => {
    const row = shard.state.pledges.get(player);
    if (row === undefined || result.kind === 'covered') return [];
    if (result.kind === 'needs-slot' || row.asks >= ASKS_MAX) return [player];
    sendBack(shard, row);
    ask(shard, job, player, result.stake);
    return [];
  });
}

/** Ends an entry: returns the pledges that their jobs no longer need. */
export function settlePledges(shard: Shard): void {
  const { pledges, loans, jobs } = shard.state;
  for (let row; (row = firstDue(pledges, shard.nowMs)) && shard.takesStep();) {
    const { player, seed, home } = row;
    const isUsable = !loans.has(player) && shard.homeOf(player) === home;
    if (isUsable && jobs.by('needing', player).some(({ work }) => work.seed === seed)) {
      pledges.update(player, { dueMs: null });
      continue;
    }
    sendBack(shard, row);
    pledges.delete(player);
  }
}

/** Without `result`, the stake returns as it came. */
function sendBack(shard: Shard, { home, arrived }: Pledge, result?: Slot, partners: readonly number[] = []): void {
  if (arrived === null) return;
  const { view, stake, features } = arrived;
  const after = result ?? view;
  const goods = without(after.goods, without(view.goods, stake.goods));
  const slot = { ...after, goods, parts: after.parts.filter(({ feature }) => features.includes(feature)) };
  const terms = termsOf(view, after, partners);
  const counted = countSent(shard, home, slot, terms && makeDeal(shard, home, terms));
  post(shard, home, { kind: 'redeem', body: { stake: counted, order: orderOf(after.goods) } });
}
