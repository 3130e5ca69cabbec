// Decides whether a test's world can take changed features, before any log gets them.
//
// `game.publish` asks it. It makes the same plan as `bluemarble publish`, and tries the change on a copy of each log.
import { silently } from './this-process.ts';
import { planFeatureChange } from '../../presets/changes/feature-change.ts';
import { type NamedFeatures, remembered, todaysStock } from '../../presets/changes/former-world.ts';
import { findOtherVersion, worldFeatures } from '../../presets/registry.ts';
import { type LogPlan, logsOf } from '../../services/changes/unfinished-changes.ts';
import { logRules, type WorldCode } from '../../services/topology/log-rules.ts';
import { SavedCode } from '../../services/topology/saved-code.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import { type LogFeatures, logFeaturesOf, type Topology } from '../../services/topology/topology.ts';
import { unnamedLosses } from '../../presets/changes/unnamed-losses.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { LostValues } from '../../world/tables/renaming.ts';
import { createVersionedMachine } from '../../world/group-machine.ts';
import { trialRefusal } from '../../world/ledger/catalogue-change.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { BEHIND } from '../cluster/copied-state.ts';
import { ChangeError } from './change-error.ts';

/** The options of `game.publish`. */
export interface PublishOptions {
  /** The features that the changed world gives up, as a world file exports them. */
  readonly retired?: readonly string[];
}

export interface Publish {
  readonly former: NamedFeatures;
  readonly next: NamedFeatures;
  /** All code that the logs have had. */
  readonly saved: SavedCode;
  /** The features of each file that the world has had. */
  readonly earlier: readonly (readonly Feature[])[];
}

/** Returns the features that each log is to have, or the reason against the change. */
export function planPublish(cluster: Cluster, { former, next, saved, earlier }: Publish): LogFeatures | ChangeError {
  const stored = { folder: 'this test', own: remembered(former), stock: todaysStock(former.features) };
  const change = planFeatureChange({ ...stored, topology: cluster.world.topology }, next);
  if (typeof change === 'string') return new ChangeError('refused', `Nothing was published. ${change}`);
  const { topology } = change;
  const features = worldFeatures(next.features);
  const tried = new SavedCode(findOtherVersion, (digest) => saved.featuresOf(digest));
  tried.keep(next.digest, features);
  tried.want(next.digest);
  const lost: LostValues[] = [];
  const code = { features, studio: tried.begin((each) => lost.push(...each)) };
  for (const log of logsOf(topology).filter(({ name }) => change.logs.includes(name))) {
    const refusal = refusalOf(cluster, log, topology, code);
    if (refusal !== undefined) return new ChangeError('refused', `Nothing was published. In ${log.name}, ${refusal}`);
  }
  const isWayBack = earlier.some((each) => layoutOf(each) === layoutOf(next.features));
  const losses = isWayBack ? undefined : unnamedLosses(lost, former.features, next);
  return losses === undefined
    ? logFeaturesOf(topology)
    : new ChangeError('refused', `Nothing was published. ${losses}`);
}

/** A test has no files to compare. So a world counts as an earlier one if it stores the same tables and columns. */
function layoutOf(features: readonly Feature[]): string {
  const typesOf = (feature: Feature) => [...((isConvergent(feature) && feature.tableFields?.types) || [])];
  return JSON.stringify(features.map((feature) => [feature.name, feature.version, typesOf(feature)]));
}

function refusalOf(cluster: Cluster, log: LogPlan, topology: Topology, code: WorldCode): string | undefined {
  const { number } = log;
  const holders = [...cluster.globals.values(), ...cluster.regions.values()].filter(({ machines }) =>
    machines.has(number),
  );
  const leader = cluster.leaderOf(number) ?? cluster.primaryOf(number);
  const host = holders.find(({ node }) => node === leader) ?? holders[0];
  const state = host?.machines.get(number)?.snapshot();
  if (host === undefined || state === undefined) return undefined;
  let refusal: string | undefined;
  const rules = { ...logRules(log, { ...code, topology }), refused: (sentence: string) => void (refusal = sentence) };
  const { machine, parts } = createVersionedMachine(rules, surroundingsOf(topology, number));
  machine.restore(state);
  const command = machine.opening?.();
  if (command === undefined) return undefined;
  refusal = trialRefusal(parts(), rules);
  if (refusal === undefined)
    silently(() => machine.apply({ index: BEHIND, timeMs: cluster.machine(host.node).wallMs, command }));
  return refusal;
}
