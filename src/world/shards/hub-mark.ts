// Marks the entry from which the economy's only log is the hub of several shards.
//
// The leader of an added shard has this feature join the hub's log (`joined-features.ts`), before any player lives elsewhere.
// The topology can't say it, because copies get a new topology at different entries, and a replay knows only the last one.
import { HUB_MARK } from '../../wire/economy/journeys.ts';
import type { Feature, Surroundings } from '../core/feature.ts';
import { markFeature } from '../core/mark-feature.ts';

export const hubMark: Feature = markFeature(HUB_MARK);

/** Changes the surroundings that a log's rules see, if the log has the mark. The mark never leaves a log. */
export function followHubMark(here: Surroundings, features: readonly Feature[]): void {
  if (features.includes(hubMark)) Object.assign(here, { shard: 0, hub: here.number });
}
