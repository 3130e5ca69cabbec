// What a one-time backup says of itself: `backup.json` in its folder, written last. Without it there is no backup.
//
// `take.ts` writes it, `bluemarble up --backup` begins worlds from it, and `bluemarble backup --check` compares it with the files.
import {
  copyWithChecksum,
  digestOf,
  checksumFault,
  finishFolder,
  moveInto,
  type ChecksummedFile,
} from '../../adapters/node/files/backup-files.ts';
import { isKeptSource, KEPT_CODE_PATTERN } from '../../adapters/node/code/kept-contents.ts';
import { hasFile, makeFolder, namesIn, readJson, removeFolder } from '../../adapters/node/files/process-files.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { DATE_MS_MAX } from '../../base/moment.ts';
import { shellWord } from '../../base/shell-word.ts';
import { restoredId } from '../../services/backup/backup-id.ts';
import { randomName } from '../../services/backup/timeline.ts';
import { LOGS_ARE_EMBEDDED } from '../../services/restore/restored-topology.ts';
import { integer, list, nullable, object, type Schema, text } from '../../wire/schema.ts';
import { NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { namedHere } from '../core/logged-topology.ts';
import { copiedWorld, noteRewind, restoreIdOf } from './backup-rewind.ts';
import { OWNER } from './bucket-files.ts';
import { unpackCopy } from './from-copy.ts';
import { incarnationsIn, renewIncarnations } from './old-incarnations.ts';
import { type Replacement, replaceOldWorld } from './old-world.ts';
import type { RestorePorts } from './write-moment.ts';
import { COPY_KNOWS_NO_WORK } from './lost-work-lines.ts';
import { orRefuse } from '../core/refusals.ts';
import { findWorld } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';

export const CONTENTS_FILE = 'backup.json';
/** In the folder of a backup until it is whole. */
export const UNFINISHED_FILE = 'unfinished.json';
/** The folder has the objects of a continuous backup. */
export const FORMAT = 2;
/** The folder has the nodes' own files, as releases up to 0.4.0 wrote it. */
const NODE_FILES_FORMAT = 1;
const FILES_MAX = 100_000;
/** Each version of the code lists a file for each map. */
const CONTENTS_BYTES_MAX: number = 400 * FILES_MAX;

export interface BackupContents {
  readonly format: number;
  readonly world: string;
  /** Unix. */
  readonly takenAtMs: number;
  /** So long the nodes stood still. It's 0 in today's format. */
  readonly heldMs: number;
  /** The nodes whose machines answered. */
  readonly nodes: readonly string[];
  /** The nodes whose machines did not answer. The other nodes had their data. */
  readonly away: readonly string[];
  readonly files: readonly ChecksummedFile[];
  /** Names the key of an encrypted backup. */
  readonly keyId?: string | null;
  /** The world's folder on the machine that took the backup. */
  readonly takenIn?: string | null;
}

const name = text(1, 32);
/** A restore must write nothing outside the world's folder. */
const innerPath = text(1, 1_024, /^(?!(?:.*[/\\])?\.\.(?:[/\\]|$))/s, 'a path inside the backup');
const contents: Schema<BackupContents> = object({
  format: integer(NODE_FILES_FORMAT, FORMAT),
  world: name,
  takenAtMs: integer(0, DATE_MS_MAX),
  heldMs: integer(0, Number.MAX_SAFE_INTEGER),
  nodes: list(name, NODES_MAX),
  away: list(name, NODES_MAX),
  files: list(
    object({ path: innerPath, bytes: integer(0, Number.MAX_SAFE_INTEGER), sha256: text(64, 64, /^[0-9a-f]+$/) }),
    FILES_MAX,
  ),
  keyId: nullable(text(1, 64)),
  takenIn: nullable(text(1, 8_192)),
}) as Schema<BackupContents>;

/** Throws `StartError` for a folder that is no whole backup. */
export function readContents(folder: string): BackupContents {
  const file = readJson(folder, CONTENTS_FILE, CONTENTS_BYTES_MAX);
  if (file.kind === 'absent' && hasFile(`${folder}/${OWNER}`) && !hasFile(`${folder}/${UNFINISHED_FILE}`)) {
    const trial = `bluemarble up --backup ${shellWord(folder)} --trial --data trial`;
    throw new StartError(`${folder} has a continuous backup. To check it, restore a copy with \`${trial}\`.`);
  }
  if (file.kind === 'absent') {
    throw new StartError(`${folder} is not a complete backup: it has no ${CONTENTS_FILE}, which is written last.`);
  }
  if (file.kind === 'unreadable')
    throw new StartError(`${CONTENTS_FILE} in ${folder} can't be read (${file.cause}): take another backup.`);
  return orRefuse(
    () => contents.parse(file.value, 'backup'),
    (why) => `${CONTENTS_FILE} in ${folder} can't be used: ${why}.`,
  );
}

/** What is wrong with the files of a backup; empty when all are as they were written. */
export function faultsOf(folder: string, { files }: BackupContents): readonly string[] {
  return files.flatMap((file) => checksumFault(folder, file) ?? []);
}

/** The exit code. Throws `StartError` for a folder that is no whole backup. */
export function checkBackup(
  folder: string,
  { isJson, terminal }: { readonly isJson: boolean; readonly terminal: Terminal },
): number {
  const contents = readContents(folder);
  const faults = faultsOf(folder, contents);
  const { files, ...rest } = contents;
  const takenAt = new Date(contents.takenAtMs).toISOString();
  const key = contents.keyId ? `. A restore needs the key with the ID ${contents.keyId}` : '';
  if (isJson) terminal.print(`${JSON.stringify({ folder, ...rest, files: files.length, faults })}\n`);
  else if (faults.length === 0)
    terminal.print(`${folder} is whole: ${contents.world} as it was at ${takenAt}, ${files.length} files${key}\n`);
  else terminal.note(`${folder} is damaged: ${faults.join('; ')}. Keep another backup.\n`);
  if (!isJson && files.some(({ path }) => isKeptSource(`${folder}/${path}`)))
    terminal.note(
      "This backup has source files that a project's `tsc` would read. " +
        `Keep it outside, or add "${KEPT_CODE_PATTERN}" to "exclude" in tsconfig.json.\n`,
    );
  return faults.length === 0 ? 0 : 1;
}

/** In the world's folder: half written, and whole. Hidden files do not keep a world from beginning there. */
export const DRAFT = '.from-backup.partial';
export const WHOLE = '.from-backup';
const SUFFIX_DIGITS = 8;
const BRANCH_DIGITS = 12;
export const NUMBERS_REPEAT =
  "New items and rows of your own features may get lost ones' numbers. Don't act on older notes.";
const UNNAMED =
  "If you have restored this backup before, this world can't tell those folders from its own. " +
  'Delete them, or start over with the same new `--again NAME` on every machine.';
const SESSIONS_GO_ON =
  'This copy lacks later bans, sign-outs and changed passwords. To end all its sessions, run `bluemarble access end-sessions --why restored`.';
const NO_BACKUP =
  'This world has NO continuous backup. To start one, run `bluemarble backup --to ADDRESS` with a new folder or prefix.';
const KEYS_GO_ON =
  'A release before 0.2.0 made this backup, so keys that were revoked since then work again. ' +
  'Look at `bluemarble access keys` and `bluemarble access staff`, and revoke them again.';

export interface BeginOptions extends Pick<Replacement, 'checkStart'> {
  readonly backup: string;
  /** The world's folder. */
  readonly folder: string;
  /** The nodes of this machine; `undefined`: all. */
  readonly only: readonly string[] | undefined;
  /** Names this restore, so that it refuses the folders of earlier ones. All machines must get the same name. */
  readonly again?: string | undefined;
  /** Stands in for `replaceOldWorld`. */
  readonly replace?: typeof replaceOldWorld;
}

/**
 * `bluemarble up --backup`: a world begins again as it was when the backup was taken, in a folder that has none. On several machines
 * each takes out of the backup what its nodes had.
 * 1. A backup with a fault is refused before anything is written.
 * 2. All that belongs to the world is in the folder before `world.json` is, and without that no node starts. What is cut off
 *    is done again by the same command.
 * 3. The nodes turn away one that was started with its folder of the old world, which remembers a future that the others
 *    never had.
 * Returns the warnings for the operator.
 * Throws `StartError` for a folder that has a world, a backup that is not whole, an old world that still runs,
 * and a start that `checkStart` refuses.
 */
export async function beginFromBackup(options: BeginOptions, ports: RestorePorts): Promise<string> {
  const { backup, folder } = options;
  const contents = readContents(backup);
  const isNew = !hasFile(folder);
  if (!namesIn(folder).includes(WHOLE)) {
    if (findWorld(folder) !== undefined) throw hasWorldAlready(folder);
    const faults = faultsOf(backup, contents);
    if (faults.length > 0) throw new StartError(`${backup} is damaged, so no world was started: ${faults.join('; ')}.`);
    try {
      await writeDraft(`${makeFolder(folder)}/${DRAFT}`, contents, options, ports);
      finishFolder(`${folder}/${DRAFT}`, `${folder}/${WHOLE}`);
    } finally {
      removeFolder(`${folder}/${DRAFT}`);
      if (isNew && namesIn(folder).length === 0) removeFolder(folder);
    }
  }
  moveInto(`${folder}/${WHOLE}`, folder, WORLD_FILE);
  const { backupId, engines, rewind } = findWorld(folder)?.topology ?? {};
  return [
    SESSIONS_GO_ON,
    ...(rewind?.keepsKeys ? [KEYS_GO_ON] : []),
    NUMBERS_REPEAT,
    COPY_KNOWS_NO_WORK,
    ...(options.again === undefined && !isAlone(folder, options) ? [UNNAMED] : []),
    ...(backupId === undefined ? [] : [NO_BACKUP]),
    ...(engines?.log === undefined ? [] : [LOGS_ARE_EMBEDDED]),
  ].join('\n');
}

async function writeDraft(
  draft: string,
  contents: BackupContents,
  options: BeginOptions,
  ports: RestorePorts,
): Promise<void> {
  const { backup, only, again, checkStart, replace = replaceOldWorld } = options;
  const { takenAtMs, takenIn } = contents;
  const hasNodeFiles = contents.format === NODE_FILES_FORMAT;
  removeFolder(draft);
  const others = hasNodeFiles ? othersThan(only, backup, contents) : [];
  if (hasNodeFiles) {
    for (const file of contents.files)
      if (!others.includes(file.path.split('/')[0] ?? '')) await copyWithChecksum(backup, draft, file);
  } else await unpackCopy(backup, { draft: makeFolder(draft), only }, ports);
  const isSingle = isAlone(draft, options);
  const restore = isSingle ? randomName(systemEntropy) : again;
  const suffix = restore === undefined ? '' : `-${digestOf(restore).slice(0, SUFFIX_DIGITS)}`;
  const name = `${takenAtMs}${suffix}`;
  const branch = digestOf(name).slice(0, BRANCH_DIGITS);
  if (hasNodeFiles) {
    const former = incarnationsIn(contents.nodes.map((node) => `${backup}/${node}`));
    for (const node of contents.nodes) if (!others.includes(node)) renewIncarnations(`${draft}/${node}`, name, former);
  }
  const copy = copiedWorld(draft);
  const replacement = { copy, takenIn: takenIn ?? undefined, restore: restoreIdOf(takenAtMs, suffix), checkStart };
  const oldId = await replace(replacement, ports);
  // Several machines would each choose another rank, and clients would then refuse some of this world's gateways.
  const backupId = isSingle && oldId !== undefined ? restoredId(oldId, branch, ports.clock.wallMs()) : undefined;
  // Today's nodes begin without incarnations. So only a branch keeps them apart from the old world until they have met.
  noteRewind(draft, takenAtMs, suffix, { backupId, branch: hasNodeFiles ? undefined : branch });
}

function othersThan(only: BeginOptions['only'], backup: string, { nodes }: BackupContents): readonly string[] {
  const here = only && namedHere(findWorld(backup), only);
  return here === undefined ? [] : nodes.filter((node) => !here.includes(node));
}

/** Returns whether no other machine restores a part of the world in this folder. */
function isAlone(folder: string, { only }: BeginOptions): boolean {
  return only === undefined && new Set(findWorld(folder)?.topology.nodes.map(({ host }) => host)).size === 1;
}

/** Returns whether the folder has a one-time backup that every reader of a continuous one can open. */
export function isInBucketFormat(folder: string): boolean {
  return hasFile(`${folder}/${CONTENTS_FILE}`) && readContents(folder).format === FORMAT;
}

/** Returns whether the folder has a one-time backup of a release up to 0.4.0. */
export function isInOldFormat(folder: string): boolean {
  return hasFile(`${folder}/${CONTENTS_FILE}`) && readContents(folder).format === NODE_FILES_FORMAT;
}

export function hasWorldAlready(folder: string): StartError {
  return new StartError(
    `${folder} has a world already: leave --backup out to continue that world, or name a new folder with --data.`,
  );
}
