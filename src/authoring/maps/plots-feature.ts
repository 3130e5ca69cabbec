// The feature `$plots`: it saves stays, closes instances, and runs the rules of `.opened()`.
//
// `world()` adds it to a world with maps, before the regional features. Its state is `world/maps/plots.ts`.
// 1. A feature gets `opened` once for each edition of each map and instance.
//    After an edit, it gets only the changed objects, and doesn't run if there are none.
// 2. If its rule throws or rejects, nothing changes, and it runs again a minute later.
import { type Decision, done } from '../../base/errors.ts';
import { noteCall } from '../../base/rule-call.ts';
import { REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import { nothing } from '../../wire/schema.ts';
import { JOINED, LEFT, visitor } from '../../wire/accounts/visit-calls.ts';
import { command, type EntryContext, type Feature } from '../../world/core/feature.ts';
import { isIdle, vouched } from '../../world/core/idle-promise.ts';
import { describeLayer } from '../../world/layers/region-layers.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import { seatingOf } from '../../world/maps/channel-choice.ts';
import { DEPARTURES, departureTakers } from '../../world/maps/departures.ts';
import type { MapEdit } from '../../world/maps/edited-objects.ts';
import { BOOSTS, IMPULSES } from '../../world/maps/impulses.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import { LEVEL_STAYS } from '../../world/maps/level-stays.ts';
import type { PlotsFeature } from '../../world/maps/maps-change.ts';
import { PlotZoning } from '../../world/maps/plot-zoning.ts';
import { holdsMaps, Plots, type WorldMaps } from '../../world/maps/plots.ts';
import { layoutCalls } from '../../world/maps/realm-layout.ts';
import { savedPlots } from '../../world/maps/saved-plots.ts';
import { SEATS } from '../../world/maps/seats.ts';
import { STAYS } from '../../world/maps/stays.ts';
import { WAITING_MOVES } from '../../world/maps/waiting-moves.ts';
import { PLOTS, saveStays } from '../../world/terrain/terrain.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { Visitors } from '../../world/visits/region-visits.ts';
import { ABSENT_MS, attempt, zoneGuardOf, zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { RuleOptions } from '../core/entry.ts';
import { waitingRunOf, WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import { type FeatureState, tableNamed } from '../core/feature-state.ts';
import type { OpenedRun } from '../core/plan.ts';
import { ground } from '../zones/rule-ground.ts';
import { ZonedRules } from '../zones/zoned-rules.ts';
import { OpenedAgain } from './opened-again.ts';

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
  const deleted = { areDeleted: true as const };
  const impulses = { [IMPULSES]: deleted, [BOOSTS]: deleted, [DEPARTURES]: deleted, [WAITING_MOVES]: deleted };
  const seats = maps.atlas.channels && { [SEATS]: deleted };
  const ofRealms = maps.atlas.hasRealms === true ? layoutCalls : undefined;
  return vouched<PlotsFeature<Plots>>({
    ...savedPlots((needed) => new Plots(maps, needed.get(REGION_VISITS) as Visitors, new ZonedRules(PLOTS))),
    name: PLOTS,
    atlas: maps.atlas,
    layers: maps.layers?.map(describeLayer) ?? [],
    promise: 'regional',
    version: 1,
    needs: [REGION_VISITS],
    zoning: new PlotZoning(),
    stockTraits: { personal: { tables: { [STAYS]: deleted, [LEVEL_STAYS]: deleted, ...impulses, ...seats } } },
    commands: {
      save: command('service', saveStays, ({ stays }: Plots, saved, context) => {
        for (const each of saved.filter(({ player }) => player > 0)) {
          zoneGuardOf(context)?.touches(each.player);
          stays.save(each);
        }
        return done(null);
      }),
      [JOINED]: cameOrWent('came'),
      [LEFT]: cameOrWent('went'),
      ...ofRealms?.commands,
    },
    queries: { ...ofRealms?.queries },
    ...(ofRealms && { events: departureTakers }),
    tables: ({ tables }) => tables,
    // oxlint-disable-next-line eslint/max-params -- logs hand the context to those that name it
    advance(plots, nowMs, _tell, _here, context) {
      if (context === undefined) return;
      advanceMaps(plots, nowMs, context);
      if (plots.impulses.mayHaveRows) plots.impulses.advance(nowMs);
      if (plots.waitingMoves.rows.size > 0) plots.waitingMoves.advance(context);
      openMaps(plots, hearers, context);
    },
    after(plots, context) {
      // `$zones` has ended its work by now, and would miss what the rules touch. The next entry begins with them.
      if (zoneHooksOf(context) === undefined) openMaps(plots, hearers, context);
    },
    due({ register: { isSettled, rows }, impulses, waitingMoves, channels }) {
      if (!isSettled || channels?.isSweepDue === true) return 0;
      const dueMs = Math.min(
        Number(rows.least('opensAtMs') ?? Infinity),
        Number(rows.least('dueAtMs') ?? Infinity),
        impulses.mayHaveRows ? impulses.dueAtMs : Infinity,
        waitingMoves.rows.size > 0 ? waitingMoves.dueAtMs : Infinity,
      );
      return dueMs === Infinity ? undefined : dueMs;
    },
    [isIdle]: () => true,
  });
}

function cameOrWent(how: 'came' | 'went') {
  const heard = { args: visitor, value: nothing, refusals: [] };
  return command('service', heard, (plots: Plots, { player }, context) => {
    const { register, instances, stays, seats, channels, copies } = plots;
    register.noteRegion(context.here);
    copies.link = zoneHooksOf(context)?.link;
    if (how === 'came') channels?.seat(player, seatingOf(context));
    else seats.rows.delete(player);
    instances.review(stays.of(player).map.id, context.nowMs);
    return done(null);
  });
}

function advanceMaps({ register, copies, instances, channels }: Plots, nowMs: number, context: EntryContext): void {
  copies.link = zoneHooksOf(context)?.link;
  register.noteRegion(context.here);
  if (!register.isSettled) {
    register.settle(nowMs, holdsMaps(context.here) ? nowMs : null);
    copies.tellMaps();
    channels?.recountAll();
  }
  instances.advance(nowMs, channels && ((id) => channels.closes(id)));
  if (channels?.isSweepDue === true) channels.sweep(seatingOf(context));
}

function openMaps(plots: Plots, hearers: readonly OpenedRules[], context: EntryContext): void {
  const { register, copies, edits } = plots;
  for (let room = OPENED_MAX; room > 0;) {
    const row = register.rows.first('opensAtMs');
    if (row === undefined || (row.opensAtMs ?? Infinity) > context.nowMs) return;
    register.rows.update(row.id, { opensAtMs: null });
    // Another zone has the map, or has newer code. The move of its plot, or that code, makes it due again.
    const map = copies.serves(row.plot) ? register.withId(row.id) : undefined;
    const edit = edits.rows.get(row.id);
    edits.rows.delete(row.id);
    if (map === undefined || map.isOriginal) continue;
    room -= 1;
    const ends = hearers.map((each) => {
      const isIn = (told: readonly string[]): boolean =>
        told.some((name) => name === each.feature || name === each.formerly);
      const own = edit !== undefined && isIn(edit.told) ? edit : undefined;
      const isUnchanged = own?.objects.length === 0 && !own.isResized;
      return isIn(row.told) || isUnchanged ? 'done' : tryOpened(each, { plots, map, edit: own }, context);
    });
    const told = hearers.filter((_, at) => ends[at] === 'done');
    // A rule may have closed the instance.
    const isOwed = told.length < hearers.length && register.open(row.id) !== undefined;
    const opensAtMs = isOwed
      ? context.nowMs + (ends.includes('absent') || ends.includes('unpaid') ? ABSENT_MS : AGAIN_MS)
      : null;
    register.rows.update(row.id, { told: told.map(({ feature }) => feature), opensAtMs });
    if (edit === undefined) continue;
    if (isOwed) edits.rows.put(edit);
    else edits.deleteRowsOfRemoved(map, edit);
  }
}

interface Opening {
  readonly plots: Plots;
  readonly map: LaidMap;
  /** It's `undefined` unless the feature's rules have run for an earlier edition. */
  readonly edit: MapEdit | undefined;
}

function tryOpened(rules: OpenedRules, opening: Opening, context: EntryContext): ReturnType<typeof runOpened> {
  let end: ReturnType<typeof runOpened> = 'absent';
  attempt(context, { subject: `map ${opening.map.id}`, rule: rules.options.at }, () => {
    end = runOpened(rules, opening, context);
    return end !== 'absent';
  });
  return end;
}

/**
 * With `done`, all rules of the feature have taken effect, and otherwise none. `absent` ones needed a player of another
 * zone, and `unpaid` ones have met an unpaid row.
 */
function runOpened(
  { feature, runs, options }: OpenedRules,
  { plots: { register, resets }, map, edit }: Opening,
  context: EntryContext,
): 'done' | 'failed' | 'absent' | 'unpaid' {
  const running = runningFeaturesOf(context).find((part) => part.feature.name === feature);
  const state = running?.state as FeatureState;
  const metTables = running?.feature.looking?.met.flatMap(({ of }) => tableNamed(state, of) ?? []) ?? [];
  const within = nestedContextOf(context);
  const objects = new OpenedAgain(register, map, edit);
  noteCall(options.at, 0);
  const isAbsent = (): boolean => zoneGuardOf(context)?.wasAbsent() === true;
  for (;;) {
    const takeBack = within.mark();
    const noteResets = resets?.watch(metTables, state.undoLog, map.plot);
    const [shown, needsAll] = [objects.nextMap(), objects.watchDeletions(state)];
    const waiting = { isFinal: true, goesFirst: { undo: takeBack, againMs: ABSENT_MS } } as const;
    const decide = (run: OpenedRun): Decision<unknown> => {
      const work = (given: object): unknown => {
        ground.startAtThing();
        ground.usesMap('the map that opens', map.spawn);
        return run(given, shown);
      };
      return waitingRunOf(state)(context, { ...options, staysHere: true }, work, waiting);
    };
    try {
      const refusal = runs
        .values()
        .map(decide)
        .find(({ kind }) => kind !== 'done');
      if (refusal === WAITS_FOR_ROWS) return isAbsent() ? 'absent' : 'unpaid';
      const areDone = refusal === undefined && !isAbsent();
      if (areDone && !needsAll()) {
        noteResets?.();
        return 'done';
      }
      takeBack();
      if (isAbsent()) return 'absent';
      if (!areDone && !objects.widen()) return 'failed';
    } catch (cause) {
      takeBack();
      if (isAbsent()) return 'absent';
      if (objects.widen()) continue;
      within.failed(options.at, cause, context.nowMs + AGAIN_MS);
      return 'failed';
    }
  }
}
