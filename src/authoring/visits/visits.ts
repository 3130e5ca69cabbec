// What a feature does when players come and go: the commands by which its log has it hear of them.
//
// `logged-feature.ts` adds them, and `world.ts` adds the features that decide them: `visits-feature.ts` for the whole
// world, and `region-visits.ts` for each region.
import { done, InvalidInputError, rejected } from '../../base/errors.ts';
import { NOT_HERE, REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import { nothing } from '../../wire/schema.ts';
import { JOINED, LEFT, visitor, VISITS } from '../../wire/accounts/visit-calls.ts';
import { type Command, command, type CommandContext, type Feature } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { holdsMaps, type WorldMaps } from '../../world/maps/plots.ts';
import type { RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { StateExtension } from '../core/state-extension.ts';
import { atlasesIn } from '../maps/world-maps.ts';
import type { FeaturePlan, Run } from '../core/plan.ts';
import {
  COMPARE_MS,
  hasJoined,
  isWaiting,
  regionVisits,
  type Visitors,
  type Waiting,
} from '../../world/visits/region-visits.ts';
import { realmVisits, visits } from './visits-feature.ts';
import { whereabouts } from '../events/whereabouts.ts';
import { waitingRunOf, WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import { ground } from '../zones/rule-ground.ts';
import { mirroredIn } from '../mirrors/mirror-source.ts';
import type { Copies } from '../mirrors/copies.ts';
import { MIRRORS } from '../../wire/events/mirrors.ts';

function hearsOfPlayers({ joined, left }: Pick<FeaturePlan, 'joined' | 'left'>): boolean {
  return joined.length + left.length > 0;
}

/** A regional feature that hears of players gets their list. One with mirrors also waits for a player's first rows. */
export const regionVisitors: StateExtension = {
  open({ feature, needed, watched }): Partial<VisitedState> {
    const visitors = needed.get(REGION_VISITS) as Visitors | undefined;
    if (visitors !== undefined) watched.set(REGION_VISITS, { undoLog: visitors.undoLog, readsTables: true });
    const sources = mirroredIn(feature.plan.parts);
    const lacksRows = (player: number): boolean => !(needed.get(MIRRORS) as Copies).hasAll(player, sources);
    return { visitors, waitsFor: sources.length === 0 ? undefined : lacksRows };
  },
};

interface VisitedState extends FeatureState, Waiting {
  readonly visitors: Visitors | undefined;
}

/** Returns the name of the feature that calls this one's `joined` and `left`, if it has any. */
export function visitNeeds(plan: FeaturePlan): readonly string[] {
  return hearsOfPlayers(plan) ? [plan.guarantee === 'regional' ? REGION_VISITS : VISITS] : [];
}

/** Returns the features that track players for a world with these features. Most worlds need none. */
export function visitFeatures(plans: readonly FeaturePlan[], maps: WorldMaps | undefined): readonly Feature[] {
  const needs = plans.flatMap(visitNeeds);
  const tracksRegions = maps !== undefined || needs.includes(REGION_VISITS) || plans.some(takesFromGroups);
  return [
    ...(needs.includes(VISITS) ? [(maps?.atlas.hasRealms === true ? realmVisits : visits) as Feature] : []),
    ...(tracksRegions ? [whereabouts as Feature, regionVisits as Feature] : []),
  ];
}

/** The sender of such an event may pass `{ player }`. */
function takesFromGroups({ guarantee, taken }: FeaturePlan): boolean {
  return guarantee === 'regional' && taken.some(({ from }) => from?.guarantee === 'linearizable');
}

/** Throws if the feature can't have its `joined` or `left`. */
export function refuseHearing(name: string, plan: FeaturePlan): void {
  const { guarantee } = plan;
  if (!hearsOfPlayers(plan) || guarantee === 'linearizable' || guarantee === 'regional') return;
  throw new InvalidInputError(`"${name}" is ${guarantee}: only linearizable and regional features hear of players`);
}

/** Makes a command refuse players outside the region, if its feature has `joined`, or maps that lie elsewhere. */
export function forVisitors(name: string, plan: FeaturePlan, call: Command<FeatureState>): Command<FeatureState> {
  const isOutside = outsideTest(name, plan);
  const isOnMaps = atlasesIn(plan.parts).length > 0;
  if ((isOutside === undefined && !isOnMaps) || call.by !== 'player') return call;
  return {
    ...withNotHere(call),
    apply: (state, args, context) =>
      isOutside?.(state, context.player) === true || (isOnMaps && !holdsMaps(context.here))
        ? rejected(NOT_HERE)
        : call.apply(state, args, context),
  };
}

/** Returns a test for players who haven't had the feature's `joined`, if it's regional and has one. */
export function outsideTest(
  name: string,
  { guarantee, joined, formerly }: FeaturePlan,
): ((state: FeatureState, player: number) => boolean) | undefined {
  if (guarantee !== 'regional' || joined.length === 0) return undefined;
  const feature = formerly === undefined ? { name } : { name, formerly };
  return (state, player) =>
    !hasJoined((state as VisitedState).visitors as Visitors, player, feature) ||
    isWaiting(state as VisitedState, player);
}

export function withNotHere<Call extends { readonly refusals: readonly string[] }>(call: Call): Call {
  return { ...call, refusals: [...new Set([...call.refusals, NOT_HERE])] };
}

/** `optionsOf` has the options of a rule by its name. */
export function hearing(
  { joined, left }: FeaturePlan,
  optionsOf: (at: string) => RuleOptions,
): Readonly<Record<string, Command<FeatureState>>> {
  return {
    ...(joined.length === 0 ? {} : { [JOINED]: heard(joined, { ...optionsOf('joined'), staysHere: true }) }),
    ...(left.length === 0 ? {} : { [LEFT]: heard(left, { ...optionsOf('left'), staysHere: true }) }),
  };
}

/** If one rule must wait for an unpaid row, none takes effect. `region-visits.ts` then calls again. */
function heard(runs: readonly Run[], options: RuleOptions): Command<FeatureState> {
  const apply = (state: FeatureState, { player }: { readonly player: number }, context: CommandContext) => {
    const runOther = waitingRunOf(state);
    const goesFirst = { undo: nestedContextOf(context).mark(), againMs: COMPARE_MS };
    for (const run of runs) {
      const work = (given: object): unknown => {
        ground.startAtPlayer(player);
        return run(given);
      };
      if (runOther({ ...context, player }, options, work, { goesFirst }) === WAITS_FOR_ROWS) return WAITS_FOR_ROWS;
    }
    return done(null);
  };
  return command('service', { args: visitor, value: nothing, refusals: [] as readonly string[] }, apply);
}
