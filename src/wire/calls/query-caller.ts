// Tells whose query a log runs. A gateway asks for a live query in its own name, and puts the player into the arguments.
//
// Time limits and skips go by the result, so that one player's live query can't cost the others theirs.
import { readable } from '../../base/errors.ts';
import type { QueryCaller } from '../../base/query-runner.ts';
import { RUN, run } from '../clients/live-news.ts';
import { decodeWith } from '../schema.ts';
import { decodeQuery, type QueryEnvelope } from './command.ts';
import { isFromPlayer, playerOfCall } from './senders.ts';

const WATCHED = `.${RUN}`;

export function callerOf(query: QueryEnvelope): QueryCaller {
  if (query.player > 0 || !query.call.endsWith(WATCHED)) return query;
  const asked = readable(query.args, (args) => decodeWith(run.args, args));
  // The log refuses such a query before any rule runs.
  if (asked === undefined) return query;
  return { player: asked.player, call: query.call.slice(0, query.call.lastIndexOf('.') + 1) + asked.call };
}

/** Returns whether a player makes this call, or a gateway makes it for a player's live query. */
export function isForPlayer(mode: 'command' | 'query', body: Uint8Array): boolean {
  return isFromPlayer(mode, body) || (mode === 'query' && isLiveQuery(body));
}

/** Returns the player who pays for the call's time, with a minus for a live query. It's 0 for the world's own calls. */
export function payerOf(mode: 'command' | 'query', body: Uint8Array): number {
  const player = playerOfCall(mode, body);
  const query = player === 0 && mode === 'query' ? readable(body, decodeQuery) : undefined;
  return query === undefined ? player : 0 - callerOf(query).player;
}

export function isLiveQuery(body: Uint8Array): boolean {
  return readable(body, decodeQuery)?.call.endsWith(WATCHED) === true;
}
