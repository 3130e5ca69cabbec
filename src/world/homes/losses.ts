// Finds the slots and jobs that another shard has lost by `promote --accept-loss`.
//
// A log asks about everything that is overdue. Letters keep their order, so the reply comes after any slot or answer
// that was on its way. Thus a shard that has lost nothing never causes a repair, however slow it is.
import type { LetterBody } from '../../wire/economy/home-letters.ts';
import { isRevised } from '../core/revision.ts';
import { noteRepair } from './doubts.ts';
import { isSilent, post, SEARCH_MS } from './letters.ts';
import { park } from './lines.ts';
import { OVERDUE_MS } from './loans.ts';
import { noteOldCopy } from './moved-slots.ts';
import { restoreStake } from './pledges.ts';
import type { Shard } from './shard.ts';

/** One search names this many slots and jobs. The next one names the rest. */
const SEARCHED_MAX = 256;

type Search = LetterBody<'overdue'>;

export function searchOverdue(shard: Shard): void {
  const { nowMs, state, events } = shard;
  const { head, away, jobs, loans, peers, unfit, pledged } = state;
  if ((head.get().searchMs ?? Infinity) > nowMs) return;
  // A slot whose rows don't fit stays away although all shards answer.
  if (!shard.isHub && away.size > 0) noteOldCopy(shard);
  // Players needn't wait any longer for what has left before an accepted loss.
  const lossMs = isRevised(shard.here, 'lost-moves') ? Math.min(nowMs, state.loss.get().atMs) : 0;
  const beforeMs = Math.max(nowMs - OVERDUE_MS, lossMs);
  const overdue = <Row extends { readonly sinceMs: number }>(rows: Iterable<Row>, matches: (row: Row) => boolean) =>
    [...rows].filter((row) => row.sinceMs < beforeMs && matches(row)).slice(0, SEARCHED_MAX);
  for (const peer of Array.from(peers)) {
    const { log } = peer;
    // A shard that is down must not get ever more letters.
    if (nowMs - peer.heardMs > SEARCH_MS && !events.state.outboxes.hasRoom(log, 1)) continue;
    const slots = [
      ...overdue(away, (row) => row.log === log && !unfit.has(row.player)),
      ...overdue(pledged, ({ isBack }) => log === shard.hub && !isBack),
    ];
    const sent = overdue(jobs, ({ sentTo }) => sentTo === log);
    const body = { beforeMs, players: slots.map(({ player }) => player), jobs: sent.map(({ id }) => id) };
    if (slots.length + sent.length > 0 || isSilent(peer, nowMs)) post(shard, log, { kind: 'overdue', body });
    for (const { player } of overdue(loans, (row) => !row.isHere && shard.homeOf(row.player) === log))
      post(shard, log, { kind: 'want', body: player });
  }
  const isWaiting =
    away.size + pledged.size + jobs.size + loans.size > 0 || [...peers].some(({ pingedMs }) => pingedMs !== null);
  head.update({ searchMs: isWaiting ? nowMs + SEARCH_MS : null });
}

export function answerSearch(shard: Shard, origin: number, { beforeMs, players, jobs }: Search): void {
  const { state } = shard;
  // Another home may yet claim these players. The sender asks again after the hub's last count.
  if (shard.isHub && shard.isComparing) return;
  const known = new Set([...state.jobs].flatMap(({ sender, sendersJob }) => (sender === origin ? [sendersJob] : [])));
  const isHere = (player: number): boolean =>
    state.loans.get(player)?.isHere === true || state.unfit.has(player) || Boolean(state.pledges.get(player)?.arrived);
  const body = {
    beforeMs,
    players: players.filter((player) => !isHere(player)),
    jobs: jobs.filter((job) => !known.has(job)),
  };
  post(shard, origin, { kind: 'missing', body });
}

/** A lost slot is again as it left its home, and a lost job starts again. */
export function takeMissing(shard: Shard, origin: number, { beforeMs, players, jobs }: Search): void {
  const { state, nowMs } = shard;
  for (const player of players) {
    if (origin === shard.hub) restoreStake(shard, player, beforeMs);
    const away = state.away.get(player);
    if (away?.log !== origin || away.sinceMs >= beforeMs || state.unfit.has(player)) continue;
    noteRepair(shard, player);
    // The end of the entry puts as many slots as it has room for.
    state.unfit.put({ player, slot: away.copy, origin: shard.number, dueMs: nowMs });
  }
  for (const id of jobs) {
    const job = state.jobs.get(id);
    if (job?.sentTo !== origin || job.sinceMs >= beforeMs) continue;
    const { player, rule } = job.work;
    // This log may only have lost the job's answer.
    if (player > 0 && isRevised(shard.here, 'doubted-jobs')) noteRepair(shard, player, `${rule} may have run twice`);
    park(shard, job, { sentTo: 0, sinceMs: nowMs, dueMs: 0 });
  }
}
