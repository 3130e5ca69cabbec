// Finds what keeps a topology from being stored and read again.
//
// Plans of a start or a publish ask here, and so does each writer of a topology. A change may build any topology, but
// every later start must parse it.
import { InvalidInputError } from '../../base/errors.ts';
import { LOG_FEATURES_MAX } from '../../world/core/feature-versions.ts';
import { parseTopology, type Topology } from './topology.ts';

/** Returns a sentence for the first log with too many features. It's cheap enough for each change of a topology. */
export function crowdedLogFaults({ groups, regions }: Topology): readonly string[] {
  const log = [...groups, ...regions].find(({ features }) => features.length > LOG_FEATURES_MAX);
  if (log === undefined) return [];
  return [
    `The log ${log.name} would have ${log.features.length} features with BlueMarble's own, and a log holds ` +
      `${LOG_FEATURES_MAX}. Join some of your features, since one feature can have many tables.`,
  ];
}

/** Returns no sentence if `parseTopology` takes the topology's JSON. */
export function storageFaults(topology: Topology): readonly string[] {
  const crowded = crowdedLogFaults(topology);
  if (crowded.length > 0) return crowded;
  try {
    parseTopology(JSON.parse(JSON.stringify(topology)));
    return [];
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return [`The world couldn't start again after this change, because ${cause.message}.`];
  }
}
