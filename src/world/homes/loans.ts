// Lends slots to the hub, returns them, and gives players other homes.
//
// 1. Only the hub borrows, so nothing can deadlock, and no slot is ever recalled.
// 2. The hub keeps a slot while a job needs it, or while an event for which a rule has kept it is under way.
// 3. A player gets another home only while the hub has their slot. So the hub's directory is always right.
import { invariant } from '../../base/errors.ts';
import type { Deal, LetterBody, Slot } from '../../wire/economy/home-letters.ts';
import { HOMES } from '../../wire/economy/homes.ts';
import { firstDue, firstIn, type Loan, nextSerial } from './home-state.ts';
import { AWAY_MS, COMPARING_LOOK_MS, post, reach } from './letters.ts';
import { park, waitingTimers, wakeAll } from './lines.ts';
import type { Shard } from './shard.ts';
import { countSent, putSlot, takeSlot } from './slots.ts';
import { admits, dropOlderCopy, withoutDoubles } from './doubles.ts';
import { firstHomeOf } from '../../wire/economy/journeys.ts';
import { keepFormerSlot, noteDeparture, orCopyIfLost, reviewCopy } from './moved-slots.ts';
import { makeDeal, type Terms, termsOf, withPartners } from './deals.ts';
import { doubt, noteRepair } from './doubts.ts';
import { announceMove, noteResident } from './realm-moves.ts';
import { isBagNumber, logOfBag } from '../../wire/economy/bags.ts';
import { isRevised } from '../core/revision.ts';
import { awaitsEvents } from './kept-slots.ts';
import { noteArrival } from './online-marks.ts';

/** A home that answers may still be unable to lend, because the slot visits a shard that is away. */
export const OVERDUE_MS: number = 2 * AWAY_MS;
/** A home ignores the hub's request while the slot is unfit. So the hub asks again after this time. */
const ASK_AGAIN_MS = 5_000;
const UNFIT_AGAIN_MS = 5_000;
/** The hub looks this often whether it has handled the events that keep a slot. */
const EVENTS_LOOK_MS = 25;

/** Has the hub get a slot, and keep it for `keepMs`. Returns `false` if the slot is overdue. */
export function borrow(shard: Shard, player: number, keepMs: number = 0): boolean {
  const { nowMs, state } = shard;
  const home = shard.listedHomeOf(player);
  if (home === undefined) return true;
  if (state.pledges.has(player)) state.pledges.update(player, { dueMs: nowMs });
  const loan = state.loans.get(player) ?? {
    player,
    isHere: false,
    sinceMs: nowMs,
    askedMs: 0,
    keepMs,
    ticket: 0,
    arrived: null,
    partners: [],
    dueMs: null,
  };
  if (loan.isHere) {
    if (keepMs > 0) state.loans.update(player, { dueMs: Math.max(loan.dueMs ?? 0, nowMs + keepMs) });
    return true;
  }
  const reached = reach(shard, home);
  const asks = loan.askedMs === 0 || (reached === 'fresh' && nowMs - loan.askedMs >= ASK_AGAIN_MS);
  if (asks) post(shard, home, { kind: 'want', body: player });
  state.loans.put({ ...loan, askedMs: asks ? nowMs : loan.askedMs, keepMs: Math.max(keepMs, loan.keepMs) });
  return reached !== 'away' && nowMs - loan.sinceMs < OVERDUE_MS;
}

/** Notes the players of a rule in the loans among them. */
export function notePartners({ state: { loans } }: Shard, players: ReadonlySet<number>): void {
  if (players.size < 2 || loans.size === 0) return;
  for (const player of players) {
    const known = loans.get(player)?.partners;
    if (known === undefined) continue;
    const partners = withPartners(known, player, players);
    if (partners.length > known.length) loans.update(player, { partners });
  }
}

/** Notes that the hub wants a slot. One that is lent already is on its way there. */
export function noteWanted(shard: Shard, player: number): void {
  const { away, wanted, keepers } = shard.state;
  // The hub may know of a new zone first.
  if (isBagNumber(player) && shard.watch.isKeeper) keepers.put({ log: logOfBag(player), shard: shard.number });
  const log = shard.isResident(player) ? undefined : shard.shards.tables.hints.get(player)?.log;
  // A hub that has lost a move asks the former home.
  if (log !== undefined && log !== shard.hub) {
    // Two wrong hints must not send the hub back and forth.
    shard.shards.tables.hints.delete(player);
    return post(shard, shard.hub, { kind: 'moved', body: { player, log, deal: null } });
  }
  if (away.get(player)?.log !== shard.hub) wanted.put({ player, dueMs: away.has(player) ? null : shard.nowMs });
}

/** Returns the log to ask for a slot. Returns `undefined` if the slot will come here, or no log can use it now. */
export function seek(shard: Shard, player: number): number | undefined {
  const { state, hub } = shard;
  if (shard.has(player)) return shard.number;
  // The slot's layout is outdated, so it must pass the hub.
  if (shard.holds(player) && !state.pledged.has(player)) return void noteWanted(shard, player);
  if (state.unfit.has(player) || shard.isVisiting(player)) return undefined;
  const log = shard.isHub ? shard.homeOf(player) : hub;
  // The slot may lie in a letter that waits for a publish. Both logs would then name each other.
  return state.peers.get(log)?.dueMs === null && firstIn(state.letters, log) !== undefined ? undefined : log;
}

/** Takes a resident's slot out for another log. */
export function sendAway(shard: Shard, player: number, log: number): Slot {
  invariant(!shard.state.pledged.has(player), 'a pledged slot stays at home');
  const slot = takeSlot(shard, player, ticketAfter(shard, shard.state.residents.get(player)?.ticket ?? 0));
  shard.state.away.insert({ player, log, sinceMs: shard.nowMs, copy: slot });
  return slot;
}

/** A slot's tickets rise although the clocks of its logs differ. */
function ticketAfter({ state, nowMs, here }: Shard, last: number): number {
  const serial = nextSerial(state, nowMs);
  return isRevised(here, 'lost-moves') ? Math.max(serial, last + 1) : serial;
}

/** Returns whether the hub has a slot that will leave for a new home. */
export function isMoving({ here }: Shard, { isHere, arrived, ticket }: Loan): boolean {
  return isHere && (isRevised(here, 'lost-moves') ? arrived === null : ticket === 0);
}

export function lend(shard: Shard, player: number): void {
  const { state, hub, nowMs } = shard;
  state.wanted.delete(player);
  // The timers go first, so that none of the hub's rules overtakes them.
  for (const job of waitingTimers(shard, player)) {
    park(shard, job, { sentTo: hub, sinceMs: nowMs, dueMs: nowMs + AWAY_MS, needs: [] });
    post(shard, hub, { kind: 'job', body: { job: job.id, work: job.work, guest: null } });
  }
  postSlot(shard, hub, sendAway(shard, player, hub));
}

export function postSlot(shard: Shard, to: number, slot: Slot, terms: Terms | null = null): void {
  post(shard, to, { kind: 'slot', body: countSent(shard, to, slot, terms && makeDeal(shard, to, terms)) });
}

/** Takes a slot that is lent to this hub, or that comes home. */
export function receive(shard: Shard, origin: number, arrived: Slot, deal: Deal | null = null): void {
  const { nowMs, state } = shard;
  const { player } = arrived;
  state.unfit.delete(player);
  if (!admits(shard, origin, arrived)) return deal === null ? undefined : doubt(shard, deal);
  const slot = shard.isHub && !isBagNumber(player) ? orCopyIfLost(shard, arrived) : arrived;
  // The first try may have failed for an item that exists twice.
  const failure = putSlot(shard, slot) && putSlot(shard, withoutDoubles(shard, slot));
  if (failure !== undefined) {
    state.unfit.put({ player, slot, origin, dueMs: nowMs + UNFIT_AGAIN_MS });
    if (!shard.isHub)
      state.away.put({ player, log: origin, sinceMs: state.away.get(player)?.sinceMs ?? nowMs, copy: slot });
    return shard.means.failed(HOMES, failure.cause);
  }
  if (shard.isHub) keepInHub(shard, player, slot);
  else keepAtHome(shard, origin, slot);
  invariant(isBagNumber(player) || shard.holds(player), 'a log holds the slot that it has put');
  wakeAll(shard, 'needing', player);
}

function keepInHub(shard: Shard, player: number, arrived: Slot | null): void {
  const { nowMs, state, shards } = shard;
  const dueMs = nowMs + (state.loans.get(player)?.keepMs ?? 0);
  const stay = { ticket: arrived?.ticket ?? 0, arrived, partners: [] };
  state.loans.put({ player, isHere: true, sinceMs: nowMs, askedMs: 0, keepMs: 0, ...stay, dueMs });
  state.unopened.delete(player);
  if (state.pledges.has(player)) state.pledges.update(player, { dueMs: nowMs });
  const to = shards.tables.leaving.get(player)?.log;
  if (to !== undefined) move(shard, player, to);
}

function keepAtHome(shard: Shard, origin: number, { player, layout, ticket }: Slot): void {
  const { state, shards, hub, nowMs } = shard;
  state.away.delete(player);
  if (state.wanted.has(player)) state.wanted.update(player, { dueMs: nowMs });
  if (isBagNumber(player)) return;
  // Only the hub can give a slot another layout.
  const number = layout === shard.layout ? shard.layoutNumber : 0;
  state.residents.put({ player, ticket, layout: origin === hub ? number : (state.residents.get(player)?.layout ?? 0) });
  noteArrival(shard, player);
  if (origin !== hub) return;
  shards.tables.homes.delete(player);
  shards.tables.hints.delete(player);
}

/** Gives a player another home, as soon as the hub has their slot. A drained shard gets nobody. */
export function move(shard: Shard, player: number, wanted: number): void {
  // A copy can't move. This try won't count, and the next one has the slot.
  if (shard.shown.delete(player)) return;
  const { shards, state, hub } = shard;
  const { drains, highest } = state.sweep.get();
  const to = firstHomeOf(player, drains.find(({ log }) => log === wanted)?.among ?? []) ?? wanted;
  if (player > highest) state.sweep.update({ highest: player });
  const from = shard.homeOf(player);
  shards.tables.leaving.delete(player);
  if (to === hub && shard.has(player)) noteResident(shard, player);
  if (from === to) return;
  if (!shard.has(player)) {
    shards.leavesFor(player, to);
    return void borrow(shard, player);
  }
  const { arrived = null, partners = [], ticket = 0 } = state.loans.get(player) ?? {};
  const terms = (arrived && termsOf(null, arrived, partners)) ?? { player, partners, what: 'moved' };
  if (from === hub) keepInHub(shard, player, null);
  else tellFormerHome(shard, from, { player, log: to, deal: makeDeal(shard, from, terms) }, ticket);
  state.loans.update(player, isRevised(shard.here, 'lost-moves') ? { arrived: null } : { ticket: 0, arrived: null });
  invariant(shard.has(player), 'a player gets another home only while the hub has their slot');
  announceMove(shard, player, [from, to]);
  if (to !== hub) return shards.livesIn(player, to);
  shards.tables.homes.delete(player);
  state.loans.delete(player);
  state.moved.delete(player);
  for (const part of shard.owning) part.feature.slots?.adopt?.(part.state, player);
}

/** A home that the hub has yet to compare with may have a later slot than the one that moves. */
function tellFormerHome(shard: Shard, from: number, body: LetterBody<'moved'>, ticket: number): void {
  if (!shard.mayLagBehind(from)) return post(shard, from, { kind: 'moved', body });
  if (ticket > 0) shard.state.claims.put({ player: body.player, ticket });
  post(shard, from, { kind: 'claim', body: { ...body, ticket } });
}

export function forgetResident(shard: Shard, player: number, home: number): void {
  const { state, shards } = shard;
  // The slot is here only if a log has lost entries.
  if (shard.holds(player)) {
    dropOlderCopy(shard, player);
    noteRepair(shard, player);
  }
  keepFormerSlot(shard, player, home);
  state.wanted.delete(player);
  state.residents.delete(player);
  state.away.delete(player);
  shards.wasMetIn(player, home);
  // Work with `perRealm` may wait for this slot, which won't return.
  if (shard.perRealm.size > 0) wakeAll(shard, 'needing', player);
}

/** Corrects the directory of a hub that has lost a move. */
export function followMove(shard: Shard, origin: number, player: number, home: number): void {
  if (shard.homeOf(player) !== origin || shard.has(player)) return;
  // The hub remembers the move, so the home has lost it.
  if (shard.state.moved.has(player) && isRevised(shard.here, 'lost-moves')) return;
  noteRepair(shard, player);
  shard.shards.livesIn(player, home);
  post(shard, home, { kind: 'want', body: player });
}

/** Ends an entry: a home lends the slots that it owes, and the hub returns those that it no longer needs. */
export function settleLoans(shard: Shard): void {
  const { nowMs, state } = shard;
  const { wanted, loans, unfit, moved } = state;
  for (let row; (row = firstDue(moved, nowMs)) && shard.takesStep();) {
    moved.update(row.player, { dueMs: null });
    if (shard.isHub) borrow(shard, row.player);
    else reviewCopy(shard, row.copy);
  }
  for (let row; (row = firstDue(unfit, nowMs)) && shard.takesStep();) receive(shard, row.origin, row.slot);
  for (let row; (row = firstDue(wanted, nowMs)) && shard.takesStep();) {
    if (state.pledged.has(row.player)) wanted.update(row.player, { dueMs: null });
    else if (shard.isComparing) wanted.update(row.player, { dueMs: nowMs + COMPARING_LOOK_MS });
    else lend(shard, row.player);
  }
  for (let row; (row = firstDue(loans, nowMs)) && shard.takesStep();) giveBack(shard, row.player);
}

function giveBack(shard: Shard, player: number): void {
  const { loans, jobs } = shard.state;
  if (jobs.count('needing', player) > 0) return void loans.update(player, { dueMs: null });
  const loan = loans.get(player);
  invariant(loan?.isHere === true, 'the hub returns only a slot that it has');
  if (awaitsEvents(shard, loan)) return void loans.update(player, { dueMs: shard.nowMs + EVENTS_LOOK_MS });
  const [{ ticket, arrived, partners }, home] = [loan, shard.homeOf(player)];
  const isForNewHome = isMoving(shard, loan);
  const getsTicket = isForNewHome && isRevised(shard.here, 'lost-moves');
  // The hub may repeat a move that it has lost. The new ticket must not beat the slot that has arrived already.
  if (shard.isComparing || (isForNewHome && shard.mayLagBehind(home)))
    return void loans.update(player, { dueMs: shard.nowMs + COMPARING_LOOK_MS });
  const slot = takeSlot(shard, player, getsTicket ? ticketAfter(shard, ticket) : ticket);
  loans.delete(player);
  if (!isBagNumber(player)) noteDeparture(shard, slot, isForNewHome);
  postSlot(shard, home, slot, termsOf(arrived, slot, partners));
}
