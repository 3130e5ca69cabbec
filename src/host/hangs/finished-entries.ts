// Finds out from a node's folder whether its copy has run an entry to its end.
//
// `bluemarble feature skip` asks before it decides, and each node asks again before it accepts a skip. Checkpoints and
// recorded outcomes show most finished entries. Both are written late, so a node also records each slow entry as it
// ends.
import { lookInto } from '../../adapters/node/files/disk.ts';
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import type { EntryName } from '../../adapters/node/processes/watchdog.ts';
import { Epochs } from '../../protocols/primary/log.ts';
import { listCheckpoints, readCheckpoint } from '../../runtime/checkpoints.ts';
import { COPIES_FOLDER, stateRuns } from '../../runtime/copy-journal.ts';
import { entryChecksum } from '../../runtime/outcomes/checksum.ts';
import { OUTCOMES_FOLDER, readOutcomes } from '../../runtime/outcomes/outcome-files.ts';
import { type RegionName, storedCopy } from '../../runtime/stored-log.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { nodeName, type Topology } from '../../services/topology/topology.ts';
import type { OutcomeRun } from '../../wire/peers/outcomes.ts';
import { majority } from '../../base/quorum.ts';

const SLOW_ENTRIES = 'slow-entries.json';
/** Older ones have their recorded outcomes by now. */
const SLOW_ENTRIES_MAX = 64;

/** The record is durable when this returns. */
export function noteFinished(nodeFolder: string, entry: EntryName): void {
  publishJson(nodeFolder, SLOW_ENTRIES, [...slowEntries(nodeFolder), entry].slice(-SLOW_ENTRIES_MAX));
}

/** Returns the names of the nodes that apply this entry. A read has none. */
export function holderNames(topology: Topology, { log, index }: EntryName): readonly string[] {
  const plan = index === 0 ? undefined : logsOf(topology).find(({ number }) => number === log);
  const holders = plan === undefined ? [] : holdersOf(plan).filter((id) => topology.lost?.includes(id) !== true);
  return holders.map((id) => nodeName(topology, id));
}

/** While a log changes its members, the former and the next ones could each go on alone. So both need a majority. */
export function areMostCopies(topology: Topology, { log }: EntryName, nodes: readonly string[]): boolean {
  return logsOf(topology)
    .filter(({ number }) => number === log)
    .flatMap((plan) => ['copies' in plan ? plan.copies : plan.members, ...(plan.wanted ? [plan.wanted] : [])])
    .map((ids) => ids.filter((id) => topology.lost?.includes(id) !== true).map((id) => nodeName(topology, id)))
    .every((voters) => voters.filter((name) => nodes.includes(name)).length >= majority(voters.length));
}

export function hasFinished(nodeFolder: string, { groups, regions, world }: Topology, entry: EntryName): boolean {
  const { log, index, term } = entry;
  if (slowEntries(nodeFolder).some((each) => each.log === log && each.index === index && each.term === term))
    return true;
  const region = regions.find(({ number }) => number === log);
  if (region !== undefined) return hasRegionFinished(nodeFolder, { ...region, world }, entry);
  const name = groups.find(({ number }) => number === log)?.name ?? '';
  if (outcomesFrom(nodeFolder, name, index).indexes.length > 0) return true;
  return listCheckpoints(lookInto(nodeFolder), name, world).some(({ mark }) => (mark?.index ?? 0) >= index);
}

/** A region's copy may have passed this index with another entry, which doesn't count. */
function hasRegionFinished(nodeFolder: string, region: RegionName, { index, term }: EntryName): boolean {
  const { disk, files, recovered } = storedCopy(lookInto(`${nodeFolder}/${COPIES_FOLDER}/${region.name}`), region);
  const epochIn = (name: string): number | undefined =>
    new Epochs(stateRuns(readCheckpoint(disk, name, region.world))).epochAt(index);
  if (files.some(({ name, mark }) => (mark?.index ?? 0) >= index && (epochIn(name) ?? term) === term)) return true;
  const stored = recovered?.entries.find((each) => each.index === index && each.term === term);
  if (stored === undefined) return false;
  const recorded = outcomesFrom(nodeFolder, region.name, index);
  return recorded.indexes[0] === index && recorded.entries[0] === entryChecksum({ ...stored, command: stored.data });
}

function outcomesFrom(nodeFolder: string, log: string, index: number): OutcomeRun {
  return readOutcomes(lookInto(`${nodeFolder}/${OUTCOMES_FOLDER}`), log, index);
}

function slowEntries(nodeFolder: string): readonly EntryName[] {
  const found = readJson(nodeFolder, SLOW_ENTRIES);
  return found.kind === 'json' && Array.isArray(found.value) ? found.value : [];
}
