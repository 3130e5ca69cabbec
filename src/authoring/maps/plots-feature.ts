// The feature `$plots`: it saves stays, closes instances, and runs the rules of `.opened()`.
//
// `world()` adds it to a world with maps, before the regional features. Its state is `world/maps/plots.ts`.
// 1. A feature gets `opened` once for each edition of each map and instance.
// 2. If its rule throws or rejects, nothing changes, and it runs again a minute later.
import { done } from '../../base/errors.ts';
import { REGION_VISITS } from '../../wire/region-visits.ts';
import { nothing } from '../../wire/schema.ts';
import { JOINED, LEFT, visitor } from '../../wire/visit-calls.ts';
import { command, type EntryContext, type Feature } from '../../world/feature.ts';
import { isIdle, vouched } from '../../world/idle-promise.ts';
import { partsOf } from '../../world/log-parts.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import type { PlotsFeature } from '../../world/maps/maps-change.ts';
import { holdsMaps, Plots, type WorldMaps } from '../../world/maps/plots.ts';
import { STAYS } from '../../world/maps/stays.ts';
import { PLOTS, saveStays } from '../../world/maps/terrain.ts';
import { nestedContextOf } from '../../world/nested-context.ts';
import type { Visitors } from '../../world/region-visits.ts';
import { ofTables } from '../../world/tables/of-tables.ts';
import { type RuleOptions, runRule } from '../entry.ts';
import type { FeatureState } from '../feature-state.ts';
import type { OpenedRun } from '../plan.ts';
import { gameMapOf } from './game-map.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** An entry opens at most this many maps before its command, and as many after it. */
const OPENED_MAX = 16;
const AGAIN_MS = 60_000;

/** The rules of `.opened()` that one feature has. */
export interface OpenedRules {
  readonly feature: string;
  readonly formerly: string | undefined;
  readonly runs: readonly OpenedRun[];
  readonly options: RuleOptions;
}

export function plotsFeature(maps: WorldMaps, hearers: readonly OpenedRules[]): Feature<Plots> {
  const heard = { args: visitor, value: nothing, refusals: [] };
  const cameOrWent = command('service', heard, ({ instances, stays }: Plots, { player }, { nowMs }) => {
    instances.review(stays.of(player).map.id, nowMs);
    return done(null);
  });
  return vouched<PlotsFeature<Plots>>({
    ...ofTables<Plots>((needed) => new Plots(maps, needed.get(REGION_VISITS) as Visitors)),
    name: PLOTS,
    atlas: maps.atlas,
    promise: 'regional',
    version: 1,
    needs: [REGION_VISITS],
    stockTraits: { personal: { tables: { [STAYS]: { areDeleted: true } } } },
    commands: {
      save: command('service', saveStays, ({ stays }: Plots, saved) => {
        for (const each of saved) if (each.player > 0) stays.save(each);
        return done(null);
      }),
      [JOINED]: cameOrWent,
      [LEFT]: cameOrWent,
    },
    queries: {},
    tables: ({ tables }) => tables,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(plots, nowMs, _tell, _here, context) {
      if (context === undefined) return;
      if (!plots.register.isSettled) plots.register.settle(nowMs, holdsMaps(context.here) ? nowMs : null);
      plots.instances.advance(nowMs);
      openMaps(plots, hearers, context);
    },
    after: (plots, context) => openMaps(plots, hearers, context),
    due({ register: { isSettled, rows } }) {
      if (!isSettled) return 0;
      const dueMs = Math.min(Number(rows.least('opensAtMs') ?? Infinity), Number(rows.least('dueAtMs') ?? Infinity));
      return dueMs === Infinity ? undefined : dueMs;
    },
    [isIdle]: () => true,
  });
}

function openMaps({ register }: Plots, hearers: readonly OpenedRules[], context: EntryContext): void {
  for (let room = OPENED_MAX; room > 0; room--) {
    const row = register.rows.first('opensAtMs');
    const map = row && register.withId(row.id);
    if (row === undefined || map === undefined || (row.opensAtMs ?? Infinity) > context.nowMs) return;
    const wasTold = ({ feature, formerly }: OpenedRules): boolean =>
      row.told.some((name) => name === feature || name === formerly);
    register.rows.update(row.id, { opensAtMs: null });
    const told = hearers.filter((each) => wasTold(each) || runOpened(each, map, context));
    // A rule may have closed the instance.
    const isOwed = told.length < hearers.length && register.open(row.id) !== undefined;
    const opensAtMs = isOwed ? context.nowMs + AGAIN_MS : null;
    register.rows.update(row.id, { told: told.map(({ feature }) => feature), opensAtMs });
  }
}

/** Returns whether all rules of the feature have taken effect. Otherwise none has. */
function runOpened({ feature, runs, options }: OpenedRules, map: LaidMap, context: EntryContext): boolean {
  const state = partsOf(context).find((part) => part.feature.name === feature)?.state as FeatureState;
  const within = nestedContextOf(context);
  const takeBack = within.mark();
  try {
    const isDone = (run: OpenedRun): boolean =>
      runRule(state, context, options, (given) => run(given, gameMapOf(map))).kind === 'done';
    if (runs.every(isDone)) return true;
    takeBack();
  } catch (cause) {
    takeBack();
    within.failed(options.at, cause);
  }
  return false;
}
