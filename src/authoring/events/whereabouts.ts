// Remembers in the economy which region each player is in, so that `send(event, value, { player })` finds them.
//
// `world()` adds it together with `region-visits.ts`, whose events it takes. News of two regions can arrive in any order.
// So a row keeps one stay for each region that has the player. If none has, it keeps the stay that ended last.
import { boolean, integer, list, object, type Infer } from '../../wire/schema.ts';
import { visitsChanged, WHEREABOUTS, zoneVisitsChanged } from '../../wire/accounts/region-visits.ts';
import { type Feature, type Surroundings, taker } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { createTable, ofTables } from '../../world/tables/of-tables.ts';
import type { Table } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';

/** A row keeps the newest stays. Only regions that are cut off leave more than two. */
const STAYS_MAX = 8;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const stay = object({ region: count, isHere: boolean(), atMs: count });
type Stay = Infer<typeof stay>;

function create() {
  const undoLog = new UndoLog();
  const players = createTable(
    {
      name: 'whereabouts',
      columns: { player: count, stays: list(stay, STAYS_MAX), isHere: boolean() },
      key: 'player',
      ordered: ['isHere'],
      personal: { player: { kind: 'player' } },
      told: [],
      isFrozen: false,
    },
    undoLog,
  );
  return { undoLog, tables: [players] as readonly unknown[] as readonly Table[], players };
}
export type Whereabouts = ReturnType<typeof create>;

export const whereabouts: Feature<Whereabouts> = vouched<Feature<Whereabouts>>({
  ...ofTables<Whereabouts>(create),
  name: WHEREABOUTS,
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {},
  queries: {},
  events: [
    taker(visitsChanged, (state: Whereabouts, { atMs, changes }, { origin: region }) => {
      for (const { player, isHere } of changes) note(state, player, { region, isHere, atMs });
    }),
    taker(zoneVisitsChanged, (state: Whereabouts, { region, atMs, changes }) => {
      for (const { player, isHere } of changes) {
        const known = state.players.get(player)?.stays.find((each) => each.region === region);
        if (atMs >= (known?.atMs ?? 0)) note(state, player, { region, isHere, atMs });
      }
    }),
  ],
  tables: ({ tables }) => tables,
  advance() {},
  [isIdle]: () => true,
});

function note({ players }: Whereabouts, player: number, next: Stay): void {
  const stays = withStay(players.get(player)?.stays ?? [], next);
  players.put({ player, stays, isHere: stays.some((each) => each.isHere) });
}

/** Returns the stays that count, the newest first. */
function withStay(stays: readonly Stay[], next: Stay): Stay[] {
  const all = [next, ...stays.filter(({ region }) => region !== next.region)].sort((a, b) => b.atMs - a.atMs);
  const present = all.filter(({ isHere }) => isHere);
  return present.length > 0 ? present.slice(0, STAYS_MAX) : all.slice(0, 1);
}

/** Returns the state of this feature, or `undefined` in a log that lacks it. */
export function whereaboutsIn(here: Surroundings): Whereabouts | undefined {
  return runningFeaturesOf({ here }).find(({ feature }) => feature.name === WHEREABOUTS)?.state as
    | Whereabouts
    | undefined;
}

/** Returns the number of the region that has the player, or had them last. */
export function regionOf({ players }: Whereabouts, player: number): number | undefined {
  return players.get(player)?.stays[0]?.region;
}
