// Works out the topology with which a node starts, from its file and from its folder.
//
// `run-node.ts` calls it. The node's kept topology wins, except where an operator has edited the file since the last start.
import {
  keepLastFile,
  keepTopology,
  keptTopologyIn,
  LAST_FILE,
  lastFileIn,
} from '../../adapters/node/files/data-folder.ts';
import {
  contradictionsOf,
  editedFields,
  withAddressesOf,
  withdrawnMoves,
  withEditsAt,
  withoutOldValues,
  withSettingsOf,
} from '../../services/topology/file-edits.ts';
import type { LastFile } from '../../services/topology/start-file.ts';
import { parseTopology, type Topology } from '../../services/topology/topology.ts';
import { orRefuse } from '../core/refusals.ts';
import { withKeptTopology } from '../core/topology-file.ts';
import { listed } from '../../base/listed.ts';

export interface NodeFiles {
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
export function planNodeStart(file: Topology, options: NodeFiles): NodeStart {
  const { topologyFile, name, data, isSupervised } = options;
  const inFolder = withKeptTopology(file, data);
  const { stored, given } = readLastFile(data) ?? {};
  const withdrawn = {
    ...file,
    nodes: stored && given && !isSupervised ? withdrawnMoves(file, given, stored, inFolder) : [],
  };
  const kept = withdrawn.nodes.length === 0 ? inFolder : withAddressesOf(withdrawn, inFolder);
  const self = kept.nodes.find((node) => node.name === name);
  // A folder of 0.2.0 has no last file, and its kept topology won there, too. An added gateway records no edits.
  const hasNoEdits = isSupervised || (stored === undefined && (kept !== file || self?.isGateway === true));
  const found = hasNoEdits ? file : stored;
  // The addresses of external services may hold passwords.
  const keep = ({ engines: _, ...last }: Topology): void => keepLastFile(data, { ...last, givenNodes: file.nodes });
  const openLastFile = (): LastFile => {
    if (kept !== inFolder) keepTopology(data, withAddressesOf(withdrawn, parseTopology(keptTopologyIn(data))));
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

/** `given` also has the moves that other nodes hadn't recorded yet. */
function readLastFile(folder: string): { readonly stored: Topology; readonly given: Topology } | undefined {
  const json = lastFileIn(folder);
  if (json === undefined) return undefined;
  const { givenNodes, ...last }: Readonly<Record<string, unknown>> = { ...json };
  return orRefuse(
    () => ({ stored: parseTopology(last), given: parseTopology({ ...last, nodes: givenNodes ?? last['nodes'] }) }),
    (why) => `${LAST_FILE} in ${folder} is damaged (${why}). Delete it, and start the node again.`,
  );
}
