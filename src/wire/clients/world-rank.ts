// Describes the push by which a client tells a restored world from the one that it has replaced.
//
// A world that has had a continuous backup sends it at each log-in. `docs/reference/protocol.md` has the rule.
import { type Infer, integer, object, text } from '../schema.ts';

export const RANK_PUSH = 'world-rank';

/** A world and its restores have the same `origin`. Each restore has a higher `rank` than those before it. */
export const worldRank = object({ origin: text(1, 128), rank: integer(0, Number.MAX_SAFE_INTEGER) });
export type WorldRank = Infer<typeof worldRank>;
