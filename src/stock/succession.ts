// Succession: hands a guild over when its leader has been banned or deleted for a long time.
//
// `moderation` sends an event about such a ban. This feature uses the tables of `guilds`, in the same log. Guarantee:
// linearizable. It picks the successor as `registrar` does when a leader leaves, but skips banned players. A banned
// leader stays as an officer, and a deleted character leaves the guild.
import { feature, stockFeature } from '../authoring/index.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { bannedForLong } from '../system/events/succession-events.ts';
import { SANCTIONS } from '../wire/staff/sanction-calls.ts';
import type { Feature, NeededStates } from '../world/core/feature.ts';
import { inForce, type SanctionList } from '../world/core/sanctions.ts';
import { type Guilds, guildsDefinition, makeLeader, memberOf, rules } from './guilds.ts';
import { heirOf } from './guild-heirs.ts';
import { isGone } from '../world/core/player-status.ts';

interface State {
  readonly guilds: FeatureState;
  readonly sanctions: SanctionList;
}

interface Due {
  readonly player: number;
  readonly isBanned: (player: number) => boolean;
}

const [taker] =
  stockFeature(
    'guilds',
    feature('linearizable', guildsDefinition.parts).onEvent(bannedForLong, (state, due) => {
      // The event names the player. The feature's own `take` adds `isBanned`, to skip banned successors.
      const { player, isBanned } = due as Due;
      const leader = memberOf(state, player);
      // The context has all that the guild rules need. Only its extra pushes and events make the types differ.
      const asLeader = { ...state, player } as unknown as Guilds;
      const mayLead = (other: number): boolean => !isBanned(other) && !isGone(state.here, other);
      if (leader === undefined || mayLead(player)) return;
      const heir = heirOf(asLeader, leader, mayLead);
      if (heir !== undefined) makeLeader(asLeader, leader.of, heir);
      if (isGone(state.here, player)) rules.leave(asLeader);
    }),
  ).events ?? [];

export const succession: Feature<State> = {
  name: 'succession',
  stockName: 'succession',
  promise: 'linearizable',
  // It saves nothing.
  version: describedVersion(''),
  needs: ['guilds', SANCTIONS],
  commands: {},
  queries: {},
  events:
    taker === undefined
      ? []
      : [
          {
            event: bannedForLong,
            take({ guilds, sanctions }, { player }, context) {
              const isBanned = (other: number): boolean =>
                inForce(sanctions.of(other), 'ban', context.nowMs) !== undefined;
              taker.take(guilds, { player, isBanned }, context);
            },
          },
        ],
  create: statesOf,
  advance() {},
  undoLog: ({ guilds }) => guilds.undoLog,
  save() {},
  *load(_reader, needed) {
    return statesOf(needed);
  },
};

function statesOf(needed: NeededStates): State {
  return { guilds: needed.get('guilds') as FeatureState, sanctions: needed.get(SANCTIONS) as SanctionList };
}
