// Gives another machine the files that hold a log's state, while the log's node runs.
//
// `machine-questions.ts` calls it for `publish`, which tries a change on logs that its own machine lacks. No node
// pauses, so a file may vanish between two requests. The asker then starts again.
import { readFailedCall } from '../../adapters/node/files/failed-calls.ts';
import { STORE_NAME } from '../../services/topology/store-plan.ts';
import type { CallName } from '../../wire/status/call-place.ts';
import { type CutFile, filesBelow, readPiece } from '../../adapters/node/files/backup-files.ts';
import { namesIn } from '../../adapters/node/files/process-files.ts';
import { nodePlan, type Topology } from '../../services/topology/topology.ts';
import { copiesOf } from '../checkpoints/restoring.ts';
import { findWorld } from '../core/world-folder.ts';

export const LOG_PIECE_BYTES: number = 4 * 1024 * 1024;
const JOURNAL = /^journal-\w+\.log$/;
const CHECKPOINT = /^checkpoint-(.+)-\w+-\w+\.bin$/;

/** Asks for the list of the files, or with `piece` for a part of one. */
export interface LogFilesQuestion {
  readonly kind: 'log-files';
  readonly log: string;
  readonly node: string;
  readonly piece?: { readonly path: string; readonly from: number };
  /** Also lists the log's older checkpoints, for `replay`. */
  readonly hasOlder?: boolean;
  /** Asks for a failed call that the node has kept. It comes whole, as one piece. */
  readonly failedCall?: CallName;
}

export type LogFilesAnswer =
  | { readonly kind: 'log-files'; readonly files: readonly CutFile[] }
  /** `bytes` is Base64, without the zeros at the end: most of a new journal file is zeros. */
  | { readonly kind: 'log-piece'; readonly bytes: string }
  | { readonly kind: 'log-file-gone' };

/** Returns the folder of each of the log's copies below a world's folder, by the name of its node. */
export function logFolders(folder: string, topology: Topology, log: string): ReadonlyMap<string, string> {
  const holder = topology.nodes.find(({ name }) => log === `${STORE_NAME}@${name}`);
  if (holder !== undefined) return new Map([[holder.name, `${folder}/${holder.name}/${STORE_NAME}`]]);
  const region = topology.regions.find(({ name }) => name === log);
  if (region !== undefined)
    return new Map(copiesOf({ folder, topology }, region).map(({ name, copy }) => [name, copy]));
  const members = topology.groups.find(({ name }) => name === log)?.members ?? [];
  return new Map(members.map((id) => nodePlan(topology, id)).map(({ name }) => [name, `${folder}/${name}`]));
}

export function answerLogFiles(worldFolder: string, question: LogFilesQuestion): LogFilesAnswer {
  const { log, node, piece, hasOlder, failedCall } = question;
  const world = findWorld(worldFolder);
  const folder = world && logFolders(worldFolder, world.topology, log).get(node);
  if (folder === undefined) return { kind: 'log-file-gone' };
  if (failedCall !== undefined) {
    const bytes = readFailedCall(`${worldFolder}/${node}`, { ...failedCall, log });
    return bytes === undefined ? { kind: 'log-file-gone' } : { kind: 'log-piece', bytes: bytes.toString('base64') };
  }
  const names = namesIn(folder).filter((name) => JOURNAL.test(name) || CHECKPOINT.test(name));
  if (piece === undefined) {
    const listed = hasOlder === true ? allOf(names, log.split('@')[0] ?? log) : needed(names);
    return { kind: 'log-files', files: listed.flatMap((name) => filesBelow(folder, name)) };
  }
  const { path, from } = { ...piece };
  if (!names.includes(path) || !Number.isSafeInteger(from) || from < 0) return { kind: 'log-file-gone' };
  try {
    const bytes = readPiece(`${folder}/${path}`, from, LOG_PIECE_BYTES);
    return { kind: 'log-piece', bytes: bytes.toString('base64', 0, bytes.findLastIndex((byte) => byte !== 0) + 1) };
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return { kind: 'log-file-gone' };
    throw cause;
  }
}

/** Returns the journal and all checkpoints of one log, the newest first. */
function allOf(names: readonly string[], log: string): readonly string[] {
  return names
    .filter((name) => (CHECKPOINT.exec(name)?.[1] ?? log) === log)
    .toSorted()
    .toReversed();
}

/** Returns the journal and each log's newest checkpoint. The newest files come first, so that a copy has no gap. */
function needed(names: readonly string[]): readonly string[] {
  const newest = new Map(names.toSorted().map((name) => [CHECKPOINT.exec(name)?.[1] ?? name, name]));
  return [...newest.values()].toReversed();
}
