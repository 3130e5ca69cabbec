// Describes the refusal by which a shard with homes says what a query has lacked. No player reads it.
//
// `world/homes/queries.ts` writes it. The shard's node and the gateways act on it.
import { type Outcome, rejected } from '../../base/errors.ts';
import { DETAIL_MAX, encodeReply } from '../calls/command.ts';
import type { ReadBound } from '../calls/levels.ts';
import { ELSEWHERE } from './journeys.ts';

/** With this bound, the hub's leader gathers even one slot, and sends the query to no home. */
export const GATHERED: ReadBound = { kind: 'primary' };

export interface QueryWay {
  /** This log can answer. If it's the one that was asked, the query has to wait there. */
  readonly log: number;
  /**
   * - `slot`: the query has needed only one player's slot.
   * - `shared`: it has needed something that only the hub has.
   * - `slots`: it has needed slots that only the hub can gather.
   * - `away`: it has needed a slot whose home doesn't answer the hub.
   * - `realm`: only its player's home can answer, so nobody gathers for it.
   */
  readonly lacks: 'slot' | 'shared' | 'slots' | 'away' | 'realm';
  /** The query has touched these players. Absent ones come first, because a refusal may have room for only 29. */
  readonly players: readonly number[];
}

export function wayReply({ log, lacks, players }: QueryWay, order: number): Uint8Array {
  const words = [log, lacks, ...players, ''].join(' ');
  return encodeReply({ ...rejected(ELSEWHERE, words.slice(0, words.lastIndexOf(' ', DETAIL_MAX))), order });
}

/** Takes a reply or an outcome. Shards without homes name only the log. */
export function wayOf(outcome: Outcome<unknown>): QueryWay | undefined {
  if (outcome.kind !== 'rejected' || outcome.reason !== ELSEWHERE || outcome.detail === undefined) return undefined;
  const [log, lacks = 'slot', ...players] = outcome.detail.split(' ');
  return { log: Number(log), lacks: lacks as QueryWay['lacks'], players: players.map(Number) };
}
