// Keeps the doubts that a loss has raised about players' goods, until those goods are held.
//
// `deals.ts` and each repair of a slot add doubts. The log's leader holds the goods (`services/groups/doubt-holds.ts`).
import { noteLimit } from '../../base/reached-limits.ts';
import { isRevised } from '../core/revision.ts';
import { type Doubt, nextSerial } from './home-state.ts';
import type { Shard } from './shard.ts';

/** Further doubts are only counted. */
const DOUBTS_MAX = 65_536;
/** The table forgets the oldest repairs beyond this. */
export const REPAIRS_MAX = 10_000;
/** A hold takes seconds. If none comes, the player plays on, and `status` says what the hold waits for. */
const HOLD_WAIT_MS = 60_000;

export function doubt(shard: Shard, { player, partners, what }: Pick<Doubt, 'player' | 'partners' | 'what'>): void {
  const { state, nowMs } = shard;
  if (state.doubts.size >= DOUBTS_MAX) return countUnnamed(shard, 1);
  state.doubts.insert({ id: nextSerial(state, nowMs), atMs: nowMs, player, partners, what });
}

export function noteRepair(shard: Shard, player: number, what: string = 'goods lost, or found twice'): void {
  doubt(shard, { player, partners: [], what });
}

export function countUnnamed({ state: { loss }, nowMs }: Shard, more: number): void {
  if (more > 0) loss.update({ unnamed: loss.get().unnamed + more, unnamedMs: nowMs });
}

export function playersOf(doubts: readonly Doubt[]): readonly number[] {
  return [...new Set(doubts.flatMap(({ player, partners }) => [player, ...partners]))];
}

/** Returns whether a player must ask again later, because their goods may be doubled and aren't held yet. */
export function awaitsHold({ state: { loss, doubts }, nowMs }: Shard, player: number): boolean {
  const { pauseEndMs, awaited } = loss.get();
  if (nowMs < pauseEndMs && awaited.length + doubts.size > 0) return true;
  return doubts.size > 0 && doubts.by('naming', player).some(({ atMs }) => nowMs - atMs < HOLD_WAIT_MS);
}

/** Returns whether a rule must wait, because it may pass doubted goods on to another player. */
export function spreadsDoubt(shard: Shard, players: ReadonlySet<number>): boolean {
  if (shard.state.doubts.size === 0 || players.size < 2 || !isRevised(shard.here, 'doubted-jobs')) return false;
  return players.values().some((player) => awaitsHold(shard, player));
}

/** Ends doubts whose players' goods are held now. `status` goes on naming these players. */
export function closeDoubts(shard: Shard, ids: readonly number[]): void {
  const { nowMs, state } = shard;
  const { doubts, repaired, wanted } = state;
  for (const player of playersOf(ids.flatMap((id) => doubts.get(id) ?? []))) {
    // After a lost move, two shards may have this slot. The hub keeps one of them.
    if (!shard.isHub && shard.holds(player)) wanted.put({ player, dueMs: nowMs });
    repaired.put({ player, atMs: nowMs });
    if (repaired.size <= REPAIRS_MAX) continue;
    noteLimit('slot-repairs');
    repaired.delete(repaired.oldest?.player ?? player);
  }
  for (const id of ids) doubts.delete(id);
}
