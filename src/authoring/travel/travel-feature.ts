// The feature `$travel`, which decides a player's travel to another realm.
//
// `world()` adds it to a world with `realms: true`. `services/gateway/travels.ts` makes its command.
// 1. The studio's rules and the move are one rule in the hub. So a player pays if and only if they travel.
// 2. An obstacle needs no other log, so a realm that is cut off still answers.
import { type Decision, done, rejected } from '../../base/errors.ts';
import { DEPART, type Departure, TRAVEL, type TravelRefusal } from '../../wire/accounts/travel.ts';
import { HOLDINGS } from '../../wire/economy/goods.ts';
import { realmWithLog } from '../../wire/topology/realms.ts';
import { command, type CommandContext, type Feature } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { homeHooksOf } from '../../world/division/home-hooks.ts';
import { realmsIn } from '../../world/realms/realms-feature.ts';
import { ofTables, type TablesState } from '../../world/tables/of-tables.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import type { GuardsTravel, Trip } from './travel-rules.ts';

export const travelFeature: Feature<TablesState> = vouched<Feature<TablesState>>({
  ...ofTables<TablesState>(() => ({ undoLog: new UndoLog(), tables: [] })),
  name: TRAVEL,
  promise: 'linearizable',
  version: 1,
  needs: [HOLDINGS],
  drawsChance: true,
  slots: { owned: [], watch() {} },
  commands: { $depart: command('player', DEPART.shape, (_state, departure, context) => depart(departure, context)) },
  queries: {},
  advance() {},
  [isIdle]: () => true,
});

function depart({ shard, obstacle }: Departure, context: CommandContext): Decision<null, TravelRefusal> {
  if (obstacle !== null) return rejected(obstacle);
  const { player, here } = context;
  const [homes, realms] = [homeHooksOf(context), realmsIn(here)];
  if (shard === 0) return done(null);
  homes?.guard.touches(player);
  homes?.guard.needsHub('a travel');
  // This run will be undone, and the hub gets the command with the player's slot.
  if (homes?.isLacking === true) return done(null);
  const [from, to] = [homes?.homeOf(player) ?? 0, shard].map((log) => realmWithLog(realms, log));
  if (homes === undefined || from === undefined || to === undefined) return rejected('realm-closed');
  if (from === to) return done(null);
  // The gateway has seen the realm open, which this log may learn only with its next tick.
  if (to.into !== null || homes.isDrained(shard)) return rejected('realm-closed');
  // Without holdings, the hub couldn't tell this player from a new one.
  if (!homes.hasHoldings(player)) return rejected('travel-refused', 'not-open');
  const takeBack = nestedContextOf(context).mark();
  const reason = askRules({ from: from.name, to: to.name }, context);
  if (reason !== undefined) {
    takeBack();
    return rejected('travel-refused', reason);
  }
  homes.move(player, shard);
  return done(null);
}

function askRules(trip: Trip, context: CommandContext): string | undefined {
  for (const { feature, state } of runningFeaturesOf(context)) {
    const reason = (feature as GuardsTravel)['~departing']?.(state, trip, context);
    if (reason !== undefined) return reason;
  }
  return undefined;
}
