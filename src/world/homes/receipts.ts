// Remembers the players of work that has passed between realms, and doubts them if the other realm goes back.
//
// A restored realm runs its timers again, and sends their events a second time. It also lacks the events that it took
// in its lost seconds. No deal shows either, because no slot has travelled.
// `answers.ts` notes each job that ends, and an accepted loss names the lost times.
import type { LostTime } from '../../wire/economy/homes.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { isRevised } from '../core/revision.ts';
import { serialMs } from '../core/serials.ts';
import { realmsIn } from '../realms/realms-feature.ts';
import { countUnnamed, doubt } from './doubts.ts';
import { firstIn, type Job, nextSerial, placeIn, type Receipt } from './home-state.ts';
import { isCall, NEW_JOB } from './lines.ts';
import type { Shard } from './shard.ts';

/** A shard remembers this much work of each other log. */
export const RECEIPTS_MAX = 8_192;
/** Work with more players pays a crowd, and its receipt names none of them. */
const PLAYERS_MAX = 256;
/** One entry doubts this many receipts, which leaves it room for its other work. It only counts the rest. */
const DOUBTED_MAX = 16_384;
/** The clocks of two logs differ by less than this. */
const MARGIN_MS = 1_000;

/** Call it for each decided job. `touched` is missing if another log has decided it. */
export function noteReceipts(shard: Shard, job: Job, touched: ReadonlySet<number> | undefined): void {
  const { id, sender, sentTo, work } = job;
  const { player, rule } = work;
  // A home gets its own work only from its own realm. Nobody repeats a call that has an answer.
  if ((sender !== 0 || shard.isHub) && !isCall(work) && isOfOtherRealm(shard, work.origin || sender)) {
    const players = [...new Set([player, ...(touched ?? [])])].filter((each) => each > 0);
    const atMs = id === NEW_JOB ? shard.nowMs : serialMs(id);
    if (players.length > 0) keep(shard, { log: work.origin || sender, atMs, rule, isSent: false, players });
  }
  // A resident's slot has deals instead.
  if (work.kind === 'event' && player > 0 && isOfOtherRealm(shard, sentTo) && !shard.isResident(player))
    keep(shard, { log: sentTo, atMs: shard.nowMs, rule, isSent: true, players: [player] });
}

function keep(shard: Shard, made: Omit<Receipt, 'place'>): void {
  const { nowMs, state } = shard;
  const { log, players } = made;
  const place = placeIn(log, nextSerial(state, nowMs));
  const receipt = { ...made, place, players: players.length > PLAYERS_MAX ? [] : players };
  if (isLost(state.lostTimes, receipt)) return doubtAll(shard, [receipt]);
  state.receipts.insert(receipt);
  if (state.receipts.count('log', log) > RECEIPTS_MAX)
    state.receipts.delete((firstIn<Receipt>(state.receipts, log) ?? receipt).place);
}

function isOfOtherRealm({ here, number }: Shard, log: number): boolean {
  const realms = realmsIn(here);
  if (log === 0 || realms.length === 0 || !isRevised(here, 'doubted-jobs')) return false;
  const own = realmWithLog(realms, number);
  // The list names no zones, so each zone may be another realm's.
  return log !== number && log !== own?.region && log !== own?.shard;
}

/** Doubts the work that has come from lost entries. The shard keeps the times for the work that still waits. */
export function takeLostTimes(shard: Shard, times: readonly LostTime[]): void {
  const { lostTimes, receipts } = shard.state;
  const known = [...lostTimes];
  for (const { id } of known) lostTimes.delete(id);
  // A shard that has gone back with those logs has lost the effects too.
  const others = times.filter(({ logs }) => !logs.includes(shard.number));
  for (const [id, time] of others.entries()) lostTimes.insert({ ...time, id });
  const lost = [...new Set(others.flatMap(({ logs }) => logs))].flatMap((log) => {
    const found = receipts.by('log', log).filter((each) => isLost(others, each) && !isLost(known, each));
    if (found.length === RECEIPTS_MAX) countUnnamed(shard, 1);
    return found;
  });
  const groups = Map.groupBy(lost, ({ rule, isSent, players }) => `${rule} ${isSent} ${players.join()}`);
  for (const alike of groups.values().take(DOUBTED_MAX)) doubtAll(shard, alike);
  countUnnamed(shard, groups.size - DOUBTED_MAX);
}

function isLost(times: Iterable<LostTime>, { log, atMs }: Receipt): boolean {
  return Iterator.from(times).some(
    ({ logs, fromMs, toMs }) => atMs > fromMs - MARGIN_MS && atMs <= toMs && logs.includes(log),
  );
}

/** The receipts differ only in their times and logs. */
function doubtAll(shard: Shard, alike: readonly Receipt[]): void {
  const [{ players: [player, ...partners] = [], rule = '', isSent = false } = {}] = alike;
  if (player === undefined) return countUnnamed(shard, 1);
  const runs = alike.length === 1 ? `a run of ${rule}` : `${alike.length} runs of ${rule}`;
  const risk = isSent ? 'may be lost' : 'may count twice';
  doubt(shard, { player, partners, what: `${runs} ${risk}` });
}
