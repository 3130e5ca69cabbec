// Works out the topology with which a node starts, from its file and from its folder.
//
// `cli/node.ts` calls it. The node's kept topology wins, except where an operator has edited the file since the last start.
import { keepLastFile, LAST_FILE, lastFileIn } from '../adapters/node/files/data-folder.ts';
import { listed } from '../services/changes/unfinished-changes.ts';
import {
  contradictionsOf,
  editedFields,
  withAddressesOf,
  withEditsAt,
  withoutOldValues,
  withSettingsOf,
} from '../services/topology/file-edits.ts';
import type { LastFile } from '../services/topology/start-file.ts';
import { parseTopology, type Topology } from '../services/topology/topology.ts';
import { orRefuse } from './refusals.ts';
import { withKeptTopology } from './topology-file.ts';

export interface NodeStartOptions {
  readonly topologyFile: string;
  readonly name: string;
  readonly data: string;
  /** A supervisor writes the file itself, so the file has no edits and needs no advice. */
  readonly isSupervised: boolean;
}

export interface NodeStart {
  readonly topology: Topology;
  /** Says what the node takes from the file, and what it ignores. */
  readonly notes: readonly string[];
  /** Call it once the node has claimed its folder. */
  openLastFile(): LastFile;
}

/** Throws `StartError` for a damaged folder. */
export function planNodeStart(file: Topology, options: NodeStartOptions): NodeStart {
  const { topologyFile, name, data, isSupervised } = options;
  const kept = withKeptTopology(file, data);
  const self = kept.nodes.find((node) => node.name === name);
  const stored = readLastFile(data);
  // A folder of 0.2.0 has no last file, and its kept topology won there, too. An added gateway records no edits.
  const hasNoEdits = isSupervised || (stored === undefined && (kept !== file || self?.isGateway === true));
  const found = hasNoEdits ? file : stored;
  // The addresses of external services may hold passwords.
  const keep = ({ engines: _, ...last }: Topology): void => keepLastFile(data, last);
  const openLastFile = (): LastFile => {
    if (hasNoEdits && stored === undefined) keep(file);
    // The operator's own file may return after a supervisor's.
    return { found, keep: isSupervised ? () => {} : keep };
  };
  if (kept === file || self === undefined) return { topology: kept, notes: [], openLastFile };
  const edited = withoutOldValues(self.id, file, found ?? file, kept);
  const topology = withEditsAt(self.id, edited, withSettingsOf(edited, withAddressesOf(edited, kept)));
  const fields = editedFields(topology, kept);
  const notes = [
    ...(fields.length === 0 ? [] : [`${topologyFile} was edited, so ${name} takes its ${listed(fields)}.`]),
    ...contradictionsOf(topologyFile, file, topology),
    ...(file.nodes.length < topology.nodes.length
      ? ['Without a supervisor, remove a gateway by listing it with "isDraining": true.']
      : []),
  ];
  return { topology, notes: isSupervised ? [] : notes, openLastFile };
}

function readLastFile(folder: string): Topology | undefined {
  const json = lastFileIn(folder);
  if (json === undefined) return undefined;
  return orRefuse(
    () => parseTopology(json),
    (why) => `${LAST_FILE} in ${folder} is damaged (${why}). Delete it, and start the node again.`,
  );
}
