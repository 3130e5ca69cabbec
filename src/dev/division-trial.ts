// Runs the twin test before a command divides a world, or gives a divided world new code.
//
// `publish` and the commands that add realms, shards or zones call it. It writes nothing. A difference refuses the
// command.
import { readJson } from '../adapters/node/files/process-files.ts';
import { isOperatorsFolder } from '../host/machines/operators-folder.ts';
import { count } from '../host/core/lines.ts';
import { findWorld } from '../host/core/world-folder.ts';
import { WORLD_FILE } from '../host/core/world-format.ts';
import { formerFeaturesOf } from '../host/publish/publishing.ts';
import { dividesEconomy, type TopologyChange, withRealmsRegion } from '../services/changes/changes.ts';
import { onlyCopyHindrance } from '../services/changes/only-copy-hindrance.ts';
import { zoneOfSplit } from '../services/changes/zone-edits.ts';
import { isZone } from '../services/topology/growth.ts';
import { hasHomes } from '../services/topology/homes.ts';
import type { Topology } from '../services/topology/topology.ts';
import { describeDifference } from '../sim/twin/twin-report.ts';
import { allowsRealms } from '../world/maps/realms-option.ts';
import { playTwinSeeds, repeatCommand, type TwinResult } from './twin-seeds.ts';

/** Random arguments can make a rule very costly, and an operator who divides a world is often in a hurry. */
const SEED_MS_MAX = 120_000;

export interface TrialOptions {
  /** These rules may differ. */
  readonly accept?: readonly string[] | undefined;
  readonly limitMs?: number | undefined;
  note(text: string): void;
}

export interface DividedCode {
  readonly folder: string;
  readonly own: { readonly file: string; readonly digest: string };
  readonly hasShards: boolean;
  readonly hasZones: boolean;
}

export interface Verdict {
  readonly isRefused: boolean;
  readonly text: string;
}

/** Shards without homes differ from one log even in trades, so the test leaves them out. */
export function divisionOf(topology: Topology): Pick<DividedCode, 'hasShards' | 'hasZones'> {
  const hasZones =
    topology.zonesByLoad === true || topology.regions.some((plan) => isZone(plan) && plan.isSpare !== true);
  return { hasShards: hasHomes(topology), hasZones };
}

/** Returns `undefined` if the code isn't divided at all. */
export async function tryDivision(code: DividedCode, options: TrialOptions): Promise<Verdict | undefined> {
  const { folder, own, hasShards, hasZones } = code;
  const { accept = [], limitMs = 0 } = options;
  if (!hasShards && !hasZones) return undefined;
  options.note('Running the twin test …');
  const division = { ...(!hasShards && { shards: 1 }), ...(!hasZones && { zones: 0 }) };
  // One seed takes a few seconds. A fixed number of seeds gives a repeated command the same result.
  const seeds = { from: 1, seeds: 1, threads: 1, seedMsMax: Math.max(limitMs, SEED_MS_MAX) };
  const result = await playTwinSeeds({
    file: own.file,
    kept: { folder, digest: own.digest },
    accept,
    ...division,
    ...seeds,
  });
  return verdictOf(result, accept, (seed) => repeatCommand({ world: own.file, ...division, accept }, seed));
}

/** Tries a new realm, shard or zone. Returns the sentence that refuses it, if any. */
export async function tryChange(
  folder: string,
  given: TopologyChange,
  options: TrialOptions,
): Promise<string | undefined> {
  if (isOperatorsFolder(folder))
    return void options.note(
      "This folder lacks the world's code, so the twin test doesn't run. Use `bluemarble test --twin`.",
    );
  // The command itself says what is wrong with a folder that has no world.
  const world = readJson(folder, WORLD_FILE).kind === 'absent' ? undefined : findWorld(folder);
  if (world?.own === undefined) return undefined;
  const { topology, own } = world;
  const change = withRealmsRegion(topology, given);
  // The world refuses these changes at once, and says why.
  if (onlyCopyHindrance(topology, change) !== undefined) return undefined;
  if (change.kind === 'add-realm' && !allowsRealms(formerFeaturesOf(world))) return undefined;
  const hasShards = dividesEconomy(topology, change);
  const optsIn = change.kind === 'zones-by-load' && change.isOn && topology.zonesByLoad !== true;
  const hasZones = optsIn || (change.kind === 'split-zone' && zoneOfSplit(topology, change) === undefined);
  const verdict = await tryDivision({ folder, own, hasShards, hasZones }, options);
  if (verdict?.isRefused === true) return `Nothing has changed. ${verdict.text}`;
  return verdict && void options.note(verdict.text);
}

function verdictOf(result: TwinResult, accept: readonly string[], repeat: (seed: number) => string): Verdict {
  const { difference, error, accepted, cutShort, rules } = result;
  if (difference !== null) {
    const advice = `Correct the rule, or add --accept "${[...accept, difference.rule].join()}".`;
    const lines = [`The twin test found a difference: ${describeDifference(difference)}`, repeat(difference.seed)];
    return { isRefused: true, text: [...lines, advice].join('\n') };
  }
  if (error !== null)
    return {
      isRefused: true,
      text: `The twin test failed: ${error.text}\n${repeat(error.seed)}\nTo go on without it, add --no-simulation.`,
    };
  const runs = count(
    rules.reduce((sum, each) => sum + each.runs, 0),
    'run',
  );
  const apart = accepted.length === 0 ? '' : `, apart from ${accepted.map(({ rule }) => rule).join(', ')}`;
  const early = cutShort === 0 ? '' : ' The comparison ended there.';
  return { isRefused: false, text: `The twin test found no difference in ${runs} of rules${apart}.${early}` };
}
