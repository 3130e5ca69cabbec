// Remembers whom the work of other realms has touched, and doubts those players if such a realm goes back.
//
// A restored realm runs its timers again, and sends their events a second time. No deal shows that, because no slot of
// that realm has left it. `answers.ts` notes each job that ends, and an accepted loss names the lost times.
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
export function noteReceipt(shard: Shard, { id, sender, work }: Job, touched: ReadonlySet<number> | undefined): void {
  // A home gets its own work only from its own realm. Nobody repeats a call that has an answer.
  if ((sender === 0 && !shard.isHub) || isCall(work)) return;
  const origin = work.origin || sender;
  if (!isOfOtherRealm(shard, origin)) return;
  const players = new Set([work.player, ...(touched ?? [])].filter((player) => player > 0));
  if (players.size === 0) return;
  const { nowMs, state } = shard;
  const receipt = {
    place: placeIn(origin, nextSerial(state, nowMs)),
    origin,
    arrivedMs: id === NEW_JOB ? nowMs : serialMs(id),
    rule: work.rule,
    players: players.size > PLAYERS_MAX ? [] : [...players],
  };
  if (isLost(state.lostTimes, receipt)) return doubtReceipt(shard, receipt);
  state.receipts.insert(receipt);
  if (state.receipts.count('origin', origin) > RECEIPTS_MAX)
    state.receipts.delete((firstIn<Receipt>(state.receipts, origin) ?? receipt).place);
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
  const doubted = new Map<string, Receipt>();
  for (const origin of new Set(others.flatMap(({ logs }) => logs))) {
    const lost = receipts.by('origin', origin).filter((each) => isLost(others, each) && !isLost(known, each));
    if (lost.length === RECEIPTS_MAX) countUnnamed(shard, 1);
    for (const receipt of lost) doubted.set(`${receipt.rule} ${receipt.players.join()}`, receipt);
  }
  for (const receipt of doubted.values().take(DOUBTED_MAX)) doubtReceipt(shard, receipt);
  countUnnamed(shard, doubted.size - DOUBTED_MAX);
}

function isLost(times: Iterable<LostTime>, { origin, arrivedMs }: Receipt): boolean {
  return Iterator.from(times).some(
    ({ logs, fromMs, toMs }) => arrivedMs > fromMs - MARGIN_MS && arrivedMs <= toMs && logs.includes(origin),
  );
}

function doubtReceipt(shard: Shard, { players, rule }: Receipt): void {
  const [player, ...partners] = players;
  if (player === undefined) return countUnnamed(shard, 1);
  doubt(shard, { player, partners, what: `${rule} may have run twice` });
}
