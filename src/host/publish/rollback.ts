// Works out before a publish whether publishing the previous file would take the change back.
//
// `publish.ts` calls it. It plans the rollback as that later command would, and the trial applies it to each log.
import { StartError } from '../../adapters/node/start-error.ts';
import { isZone } from '../../services/topology/growth.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { holdings } from '../../system/holdings.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import { isStudios } from '../../world/zones/zoned-rule-changes.ts';
import { catalogueObstacles } from '../code/catalogue-change.ts';
import { isCodeKept, keptFile, remembered, todaysStock } from '../core/kept-code.ts';
import type { LogTrial, Rollback } from '../code/log-trial.ts';
import { mapObstacles } from '../code/map-changes.ts';
import { StockChange } from '../../presets/changes/stock-change.ts';
import type { WorldFile } from '../core/world-file.ts';
import type { World } from '../core/world-folder.ts';
import type { ChangeToTry } from './change-trial.ts';
import { changeInPlace } from './publishing.ts';
import { zonedChangeFault } from './zoned-change.ts';

export interface PlannedRollback extends Rollback {
  readonly toTry?: ChangeToTry['back'];
}

/** `topology` is the one after the change to `next`. */
export function planRollback(world: World, next: WorldFile, topology: Topology): PlannedRollback {
  const { folder, own } = world;
  if (own === undefined || own.digest === next.digest || !isCodeKept(folder, own.digest))
    return { refusals: [], obstacles: [] };
  const previous = { ...keptFile(folder, own), file: 'the previous file' };
  const changed = { ...world, topology, own: remembered(next), stock: todaysStock(next.features) };
  const holders = new StockChange(world, next).arriving.filter(({ features }) =>
    features.some(({ needs }) => needs.includes(holdings.name)),
  );
  const added = zonedFeatures(next.features).zoned.filter(
    (feature) => isStudios(feature) && previous.features.every(({ name }) => name !== feature.name),
  );
  const obstacles = [
    ...catalogueObstacles(previous.features, next.features),
    ...mapObstacles(previous.features, next.features),
    ...holders.map(({ name }) => `"${name}" holds gold or items`),
    ...(topology.regions.some(isZone) ? added : []).map(({ name }) => `"${name}" has rows in a region with zones`),
  ];
  try {
    const back = changeInPlace(changed, previous, true, next.features).topology;
    const fault = zonedChangeFault({ ...next, topology }, { ...previous, topology: back }, { troubles: [] });
    if (fault !== undefined) return { refusals: [fault], obstacles };
    return { refusals: [], obstacles, toTry: { topology: back, digest: own.digest } };
  } catch (cause) {
    if (!(cause instanceof StartError)) throw cause;
    return { refusals: cause.message.split('\n'), obstacles };
  }
}

/** Adds what the trial of each log has found. */
export function triedRollback(planned: Rollback, logs: readonly LogTrial[]): Rollback {
  const all = [planned, ...logs.flatMap(({ rollback }) => rollback ?? [])];
  return {
    refusals: [...new Set(all.flatMap(({ refusals }) => refusals))],
    obstacles: [...new Set(all.flatMap(({ obstacles }) => obstacles))],
  };
}

/** Returns no line if a rollback always works. */
export function rollbackLines({ refusals, obstacles }: Rollback): readonly string[] {
  const [heading, lines] =
    refusals.length > 0
      ? ["You can't roll this change back by publishing the previous file. That command would answer:", refusals]
      : ['You can roll this change back by publishing the previous file, but not while:', obstacles];
  return lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)];
}
