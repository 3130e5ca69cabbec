// What a backup says of itself: `backup.json` in its folder, written last. Without it there is no backup.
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
import { formerIncarnationsIn, keepFormerIncarnations } from '../../adapters/node/files/data-folder.ts';
import { isKeptSource, KEPT_CODE_PATTERN } from '../../adapters/node/code/kept-contents.ts';
import {
  hasFile,
  makeFolder,
  namesIn,
  publishJson,
  readJson,
  removeFolder,
} from '../../adapters/node/files/process-files.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { DATE_MS_MAX } from '../../base/moment.ts';
import { majority } from '../../base/quorum.ts';
import { shellWord } from '../../base/shell-word.ts';
import { randomName } from '../../services/backup/timeline.ts';
import { LOGS_ARE_EMBEDDED } from '../../services/restore/embedded-log.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { FORMER_MAX, INCARNATION_BYTES, type KnownNode, knownNodes } from '../../wire/peers/incarnation.ts';
import { integer, list, object, type Schema, text } from '../../wire/schema.ts';
import { NODES_MAX } from '../../wire/topology/topology-calls.ts';
import { namedHere } from '../core/logged-topology.ts';
import { noteRewind } from './backup-rewind.ts';
import { OWNER } from './bucket-files.ts';
import { COPY_KNOWS_NO_WORK } from './lost-work-lines.ts';
import { orRefuse } from '../core/refusals.ts';
import { findWorld } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';

export const CONTENTS_FILE = 'backup.json';
const FORMAT = 1;
const FILES_MAX = 100_000;
/** Each version of the code lists a file for each map. */
const CONTENTS_BYTES_MAX: number = 400 * FILES_MAX;

export interface BackupContents {
  readonly format: number;
  readonly world: string;
  /** Unix. */
  readonly takenAtMs: number;
  /** So long the nodes stood still. */
  readonly heldMs: number;
  /** The nodes whose data is there. */
  readonly nodes: readonly string[];
  /** The nodes whose machines did not answer. In the new world they begin with a new identity and no data. */
  readonly away: readonly string[];
  readonly files: readonly ChecksummedFile[];
}

const name = text(1, 32);
/** A restore must write nothing outside the world's folder. */
const innerPath = text(1, 1_024, /^(?!(?:.*[/\\])?\.\.(?:[/\\]|$))/s, 'a path inside the backup');
const contents: Schema<BackupContents> = object({
  format: integer(FORMAT, FORMAT),
  world: name,
  takenAtMs: integer(0, DATE_MS_MAX),
  heldMs: integer(0, Number.MAX_SAFE_INTEGER),
  nodes: list(name, NODES_MAX),
  away: list(name, NODES_MAX),
  files: list(
    object({ path: innerPath, bytes: integer(0, Number.MAX_SAFE_INTEGER), sha256: text(64, 64, /^[0-9a-f]+$/) }),
    FILES_MAX,
  ),
});

/** Throws `StartError` for a folder that is no whole backup. */
export function readContents(folder: string): BackupContents {
  const file = readJson(folder, CONTENTS_FILE, CONTENTS_BYTES_MAX);
  if (file.kind === 'absent' && hasFile(`${folder}/${OWNER}`)) {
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

/**
 * Why the data of these nodes is not the whole world: what was acknowledged is on a majority of a log's members, so any
 * majority of them has it.
 */
export function whatLacks({ groups, nodes: plans, regions }: Topology, nodes: readonly string[]): string | undefined {
  const has = (id: number): boolean => plans.some((plan) => plan.id === id && nodes.includes(plan.name));
  const logs = [...groups, ...regions.map(({ name: region, copies: members }) => ({ name: region, members }))];
  const short = logs.find(({ members }) => members.filter(has).length < majority(members.length));
  if (short === undefined) return undefined;
  const missing = plans.filter(({ id }) => short.members.includes(id) && !has(id)).map((plan) => plan.name);
  return `The backup would lack data of ${short.name}, because ${missing.join(' and ')} did not answer: bring ${missing.length === 1 ? 'it' : 'one of them'} back first.`;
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
  if (isJson) terminal.print(`${JSON.stringify({ folder, ...rest, files: files.length, faults })}\n`);
  else if (faults.length === 0)
    terminal.print(`${folder} is whole: ${contents.world} as it was at ${takenAt}, ${files.length} files\n`);
  else terminal.note(`${folder} is damaged: ${faults.join('; ')}. Keep another backup.\n`);
  if (!isJson && files.some(({ path }) => isKeptSource(`${folder}/${path}`)))
    terminal.note(
      "This backup has source files that a project's `tsc` would read. " +
        `Keep it outside, or add "${KEPT_CODE_PATTERN}" to "exclude" in tsconfig.json.\n`,
    );
  return faults.length === 0 ? 0 : 1;
}

/** Of a node. */
const INCARNATIONS_FILE = 'incarnations.json';
/** In the world's folder: half written, and whole. Hidden files do not keep a world from beginning there. */
export const DRAFT = '.from-backup.partial';
export const WHOLE = '.from-backup';
const SUFFIX_DIGITS = 8;
export const NUMBERS_REPEAT =
  "New items and rows of your own features may get lost ones' numbers. Don't act on older notes.";
const UNNAMED =
  "If you have restored this backup before, this world can't tell those folders from its own. " +
  'Delete them, or start over with the same new `--again NAME` on every machine.';
const SESSIONS_GO_ON =
  'This copy lacks later bans, sign-outs and changed passwords. To end all its sessions, run `bluemarble access end-sessions --why restored`.';
const NO_BACKUP =
  'This world has NO continuous backup. If it replaces the old one, run `bluemarble backup --to ADDRESS` with a new folder or prefix.';
const KEYS_GO_ON =
  'A release before 0.2.0 made this backup, so keys that were revoked since then work again. ' +
  'Look at `bluemarble access keys` and `bluemarble access staff`, and revoke them again.';

export interface BeginOptions {
  readonly backup: string;
  /** The world's folder. */
  readonly folder: string;
  /** The nodes of this machine; `undefined`: all. */
  readonly only: readonly string[] | undefined;
  /** Names this restore, so that it refuses the folders of earlier ones. All machines must get the same name. */
  readonly again?: string | undefined;
}

/**
 * `bluemarble up --backup`: a world begins again as it was when the backup was taken, in a folder that has none. On several machines
 * each takes out of the backup what its nodes had.
 * 1. A backup with a fault is refused before anything is written.
 * 2. All that belongs to the world is in the folder before `world.json` is, and without that no node starts. What is cut off
 *    is done again by the same command.
 * 3. Members know each other by new incarnations. So they turn away one that was started with its folder of the old world,
 *    which remembers a future that the others never had. Region nodes do not know each other so: each node gets the folders
 *    of the old world.
 * Returns the warnings for the operator.
 * Throws `StartError` for a folder that has a world, and a backup that is not whole.
 */
export async function beginFromBackup({ backup, folder, only, again }: BeginOptions): Promise<string> {
  const contents = readContents(backup);
  const isAlone = only === undefined && new Set(findWorld(backup)?.topology.nodes.map(({ host }) => host)).size === 1;
  const restore = isAlone ? randomName(systemEntropy) : again;
  const suffix = restore === undefined ? '' : `-${digestOf(restore).slice(0, SUFFIX_DIGITS)}`;
  const there = namesIn(folder);
  if (!there.includes(WHOLE)) {
    if (findWorld(folder) !== undefined) throw hasWorldAlready(folder);
    const faults = faultsOf(backup, contents);
    if (faults.length > 0) throw new StartError(`${backup} is damaged, so no world was started: ${faults.join('; ')}.`);
    makeFolder(folder);
    removeFolder(`${folder}/${DRAFT}`);
    const here = only && namedHere(findWorld(backup), only);
    const others = here === undefined ? [] : contents.nodes.filter((name) => !here.includes(name));
    const wanted = contents.files.filter(({ path }) => !others.includes(path.split('/')[0] ?? ''));
    for (const file of wanted) await copyWithChecksum(backup, `${folder}/${DRAFT}`, file);
    const former = contents.nodes.flatMap((name) => knownIn(`${backup}/${name}`)).map(({ incarnation }) => incarnation);
    for (const name of contents.nodes.filter((each) => !others.includes(each)))
      renew(`${folder}/${DRAFT}/${name}`, `${contents.takenAtMs}${suffix}`, former);
    noteRewind(`${folder}/${DRAFT}`, contents.takenAtMs, suffix);
    finishFolder(`${folder}/${DRAFT}`, `${folder}/${WHOLE}`);
  }
  moveInto(`${folder}/${WHOLE}`, folder, WORLD_FILE);
  const { backup: continuous, engines } = findWorld(backup)?.topology ?? {};
  const { keepsKeys } = findWorld(folder)?.topology.rewind ?? {};
  return [
    SESSIONS_GO_ON,
    ...(keepsKeys ? [KEYS_GO_ON] : []),
    NUMBERS_REPEAT,
    COPY_KNOWS_NO_WORK,
    ...(restore === undefined ? [UNNAMED] : []),
    ...(continuous === undefined ? [] : [NO_BACKUP]),
    ...(engines?.log === undefined ? [] : [LOGS_ARE_EMBEDDED]),
  ].join('\n');
}

export function hasWorldAlready(folder: string): StartError {
  return new StartError(
    `${folder} has a world already: leave --backup out to continue that world, or name a new folder with --data.`,
  );
}

/** The same on every machine. `former`: the folders of the old world. */
function renew(node: string, restore: string, former: readonly string[]): void {
  const known = knownIn(node).map((each) => {
    return { ...each, incarnation: digestOf(`${each.incarnation} ${restore}`).slice(0, 2 * INCARNATION_BYTES) };
  });
  if (known.length > 0) publishJson(node, INCARNATIONS_FILE, known);
  keepFormerIncarnations(node, [...new Set([...former, ...formerIncarnationsIn(node)])].slice(0, FORMER_MAX));
}

function knownIn(node: string): readonly KnownNode[] {
  const file = readJson(node, INCARNATIONS_FILE);
  return file.kind === 'json' ? knownNodes.parse(file.value, 'incarnations') : [];
}
