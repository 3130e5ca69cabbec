// `bluemarble backup FOLDER`: writes one moment of the whole world into a folder, while players play.
//
// The CLI calls it. `take-moment.ts` cuts all logs, and `write-copy.ts` stores them in the format of a continuous backup.
// This process writes the folder, so the nodes need neither that folder nor its key.
// Invariants: the key is saved before the first object; the folder gets its name when all is in it.
import { backupKeys, derivedKey, textOf } from '../../adapters/buckets/backup-key.ts';
import { makeStudioKey, readStudioKey, studioKeyFile } from '../../adapters/buckets/studio-key-file.ts';
import { filesBelow, finishFolder, withChecksum, writeWithChecksum } from '../../adapters/node/files/backup-files.ts';
import { keepFolderOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import {
  hasFile,
  makeFolder,
  namesIn,
  publishJson,
  removeFile,
  removeFolder,
} from '../../adapters/node/files/process-files.ts';
import { loadWholeKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CorruptionError, ForeignDataError } from '../../base/errors.ts';
import { momentAt } from '../../base/moment.ts';
import { openBucket } from '../../adapters/buckets/open.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { unfinishedChanges } from '../../services/changes/unfinished-changes.ts';
import { invitationClauses } from '../../services/topology/network.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { CommandPorts } from '../core/commands.ts';
import { printResult } from '../core/lines.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { pauseUntil, repeat, waitFor } from '../core/waits.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { withWorkFolder } from '../machines/work-folder.ts';
import type { WorldView } from '../status/view.ts';
import { type BackupContents, CONTENTS_FILE, FORMAT, readContents, UNFINISHED_FILE } from './contents.ts';
import { highestMarker, type LogSource, MissedMoment, readRunning, readStopped } from './cut-logs.ts';
import { INCARNATIONS_FILE } from './old-incarnations.ts';
import { type KeyReport, keyText, refuseKeysInside, saveOperatorsKey } from './operators-key.ts';
import { CODE, SILENT_MS_MAX } from './part.ts';
import { openParts, type Parts } from './parts.ts';
import { nodeOfPath, OtherBackup, type TakenMoment, takeMoment } from './take-moment.ts';
import { type WorldAtMoment, writeCopy } from './write-copy.ts';

/** A region whose primary has just died has another one by then. */
const CALM_MS_MAX = 15_000;
/** A new leader or a checkpoint may spoil a try. */
const TRIES_MAX = 5;
/** Well below the silence after which a supervisor lets another backup begin. */
const KEEP_EVERY_MS = 2_000;
/** As a shell reports a process that Ctrl-C ended. */
const EXIT_STOPPED = 130;

export interface TakeBackupOptions {
  /** The world's folder, or an operator's. */
  readonly folder: string;
  /** The backup's absolute folder, which must be new or empty. */
  readonly into: string;
  readonly isJson: boolean;
  readonly isPlain?: boolean | undefined;
}

/** The exit code. Throws `StartError` for what a person must change first; there is no backup then. */
export async function takeBackup(options: TakeBackupOptions, ports: CommandPorts): Promise<number> {
  const { terminal } = ports;
  const stopping = new AbortController();
  // A second Ctrl-C ends the process immediately. The supervisors then notice the silence.
  const stopListening = terminal.onStop(() => {
    stopListening();
    stopping.abort(new StartError('Stopped. No backup was made, and the world is unchanged.'));
  });
  try {
    await writeBackup(options, { ...ports, stopped: stopping.signal });
    return 0;
  } catch (cause) {
    if (!(cause instanceof StartError) || cause !== stopping.signal.reason) throw cause;
    terminal.note(`${cause.message}\n`);
    return EXIT_STOPPED;
  } finally {
    stopListening();
  }
}

interface StoppablePorts extends CommandPorts {
  /** Aborted by Ctrl-C. */
  readonly stopped: AbortSignal;
}

async function writeBackup(options: TakeBackupOptions, ports: StoppablePorts): Promise<void> {
  const { folder, into } = options;
  if (namesIn(into).length > 0) throw new StartError(`${into} is not empty: name a new folder for the backup.`);
  const draft = `${into}.partial`;
  removeUnfinished(draft);
  const parts = await openParts(folder, ports.clock);
  const keeping = repeat(ports.clock, KEEP_EVERY_MS, () => parts.askAll({ step: 'keep' }));
  try {
    const { keys, ...key } = keyFor(parts.world.topology.world, options);
    const contents = await tryOften(ports, () => writeDraft(parts, { draft, keys }, ports));
    publishJson(draft, CONTENTS_FILE, { ...contents, keyId: key.keyId, takenIn: folder });
    readContents(draft);
    removeFile(draft, UNFINISHED_FILE);
    removeFolder(into);
    finishFolder(draft, into);
    notify(contents, key, options, ports);
  } finally {
    await keeping.stop();
    await parts.askAll({ step: 'drop' });
    await parts.close();
    removeFolder(draft);
  }
}

/** `keys` is empty for a plain backup. An operator's computer has no `world.key`, and keeps a key of its own. */
function keyFor(world: string, { folder, into, isPlain }: TakeBackupOptions): KeyReport & { readonly keys: string } {
  if (isPlain === true) return { isEncrypted: false, keys: '' };
  const [given] = backupKeys();
  if (given !== undefined) return { isEncrypted: true, keyId: given.id, keys: textOf(given) };
  if (hasFile(`${folder}/${KEY_FILE}`)) {
    const key = derivedKey(loadWholeKey(`${folder}/${KEY_FILE}`));
    return {
      isEncrypted: true,
      keyId: key.id,
      keyFile: saveOperatorsKey(world, key, [folder, into]),
      keys: textOf(key),
    };
  }
  refuseKeysInside([folder, into]);
  const keyFile = studioKeyFile(world);
  const keys = readStudioKey(keyFile) ?? makeStudioKey(keyFile);
  return { isEncrypted: true, keyId: backupKeys(keys)[0]?.id ?? '', keyFile, keys };
}

/** It waits once for a killed backup to expire. */
async function tryOften<Result>(ports: StoppablePorts, attempt: () => Promise<Result>): Promise<Result> {
  const { clock, terminal, stopped } = ports;
  for (let [tries, hasWaited] = [1, false]; ; tries++) {
    try {
      return await attempt();
    } catch (cause) {
      if (cause instanceof OtherBackup && !hasWaited) {
        terminal.note(
          `Another backup is being taken, or was killed. This command waits for ${SILENT_MS_MAX / 1_000} s.\n`,
        );
        await pauseUntil(clock, SILENT_MS_MAX, () => stopped.aborted);
        hasWaited = true;
      } else if (!(cause instanceof MissedMoment) || tries >= TRIES_MAX) throw explained(cause);
    }
  }
}

function explained(cause: unknown): unknown {
  if (cause instanceof BackupError) return new StartError(`No backup was made, because ${cause.why}.`, { cause });
  if (!(cause instanceof MissedMoment || cause instanceof CorruptionError || cause instanceof ForeignDataError))
    return cause;
  return new StartError(`No backup was made, because ${cause.message}. See \`bluemarble status\`, and try again.`, {
    cause,
  });
}

async function writeDraft(
  parts: Parts,
  { draft, keys }: { readonly draft: string; readonly keys: string },
  ports: StoppablePorts,
): Promise<BackupContents> {
  const { clock } = ports;
  const { topology } = withKeptTopologies(parts.world);
  await calm(parts, ports);
  const takenAtMs = clock.wallMs();
  const taken = await takeMoment(parts, topology);
  removeFolder(draft);
  publishJson(makeFolder(draft), UNFINISHED_FILE, {});
  keepFolderOutOfGit(draft);
  const bucket = openBucket(draft, { keys });
  try {
    await withFiles(parts, taken, ports, async (folder) =>
      writeCopy(bucket, await worldIn(folder, parts, taken, takenAtMs), { clock, rest: () => rest(ports) }),
    );
  } finally {
    await bucket.close();
  }
  const answered = new Set([...taken.cuts.values()].flatMap(({ files }) => files.map(({ path }) => nodeOfPath(path))));
  const storing = topology.nodes.flatMap(({ name, isGateway }) => (isGateway === true ? [] : name));
  const [nodes, away] = [storing.filter((name) => answered.has(name)), storing.filter((name) => !answered.has(name))];
  const objects = ['files', 'index', 'logs'].flatMap((name) => filesBelow(draft, name));
  const files = objects.map(({ path }) => withChecksum(draft, path));
  return { format: FORMAT, world: topology.world, takenAtMs, heldMs: 0, nodes, away, files };
}

/** Local files are read without a turn of the event loop, which signals and timers need. */
async function rest({ clock, stopped }: StoppablePorts): Promise<void> {
  await waitFor(clock, 0).over;
  stopped.throwIfAborted();
}

/** Of a backup that was cut off; whatever else has that name is a person's. */
function removeUnfinished(draft: string): void {
  const names = namesIn(draft);
  if (names.length > 0 && ![UNFINISHED_FILE, CONTENTS_FILE].some((name) => names.includes(name))) {
    throw new StartError(`${draft} is in the way, and is not an interrupted backup: move it, or name another folder.`);
  }
  removeFolder(draft);
}

/** Copies of regions follow their primaries: one that is left out must not be the only one that knows its region's end. */
async function calm({ view, world }: Parts, { clock, stopped }: StoppablePorts): Promise<void> {
  let hindrance: string | undefined;
  await pauseUntil(clock, CALM_MS_MAX, async () => {
    hindrance = hindranceIn(await view(), world.topology);
    stopped.throwIfAborted();
    return hindrance === undefined;
  });
  if (hindrance !== undefined) throw new StartError(hindrance);
}

/** An invitation moves no data, and may stay open for long. */
function firstChange(unfinished: readonly string[], topology: Topology): string | undefined {
  return unfinished.find((clause) => !invitationClauses(topology).includes(clause));
}

function hindranceIn(view: WorldView | undefined, topology: Topology): string | undefined {
  if (view === undefined) return undefined;
  if (view.inHand !== undefined) return `${view.inHand}: take the backup when that is done.`;
  const change = firstChange(view.unfinished ?? [], topology);
  if (change !== undefined) return `${change}: take the backup when that is done.`;
  const away = view.nodes.filter(({ condition }) => condition === 'away').map(({ name }) => name);
  const led = view.groups.find(({ leader }) => leader === undefined);
  if (led !== undefined) return `${led.group} has no leader: \`bluemarble status\` says which nodes are missing.`;
  const sought = view.regions.find(({ isSought, primary }) => isSought || away.includes(primary ?? ''));
  return sought && `${sought.region} has no primary: \`bluemarble status\` says which nodes are missing.`;
}

/** `work` gets a folder with the code, and with the files of the nodes that give a log. */
async function withFiles(
  parts: Parts,
  { cuts, sources }: TakenMoment,
  ports: StoppablePorts,
  work: (folder: string) => Promise<void>,
): Promise<void> {
  const [local] = cuts.values();
  if (!parts.isApart && local !== undefined) return work(local.folder);
  const wanted = new Set([CODE, ...sources.flatMap(({ nodes }) => nodes.map(({ name }) => name))]);
  // These files aren't encrypted, so they never touch the backup's disk.
  return withWorkFolder(parts.world.folder, async (folder) => {
    keepFolderOutOfGit(makeFolder(folder));
    for (const [host, cut] of cuts) {
      for (const file of cut.files) {
        // A restored world must also turn away the old folders of nodes that give no log.
        const isWanted = wanted.has(nodeOfPath(file.path)) || file.path.endsWith(INCARNATIONS_FILE);
        // All machines have the same code.
        if (!isWanted || hasFile(`${folder}/${file.path}`)) continue;
        await writeWithChecksum(folder, file, (from) => rest(ports).then(() => parts.read(host, file, from)));
      }
    }
    await work(folder);
  });
}

/** Throws `StartError` if the topology has begun to change since the command has looked. */
async function worldIn(folder: string, parts: Parts, taken: TakenMoment, takenAtMs: number): Promise<WorldAtMoment> {
  const { own, stock, basePort, inForce, regionHistoryBytes } = parts.world;
  const before = withKeptTopologies(parts.world).topology;
  const { topology } = withKeptTopologies({ folder, topology: before });
  const { sources } = taken;
  const isNew = ({ number }: { readonly number: number }): boolean => sources.every((each) => each.number !== number);
  const change = parts.isRunning ? firstChange(unfinishedChanges(topology), topology) : undefined;
  if (change !== undefined || [...topology.groups, ...topology.regions].some(isNew))
    throw new StartError(
      `No backup was made, because ${change ?? 'a log was added'}. Take it again when that is done.`,
    );
  const world = { folder, basePort, topology, own, stock, inForce, regionHistoryBytes };
  const key = parts.isApart ? undefined : loadWholeKey(`${parts.world.folder}/${KEY_FILE}`);
  if (parts.isRunning)
    return { ...taken, world, key, read: (source: LogSource) => readRunning(world, source, taken.moment) };
  let moment = momentAt(takenAtMs);
  for (const source of sources) moment = Math.max(moment, highestMarker((await readStopped(world, source)).stored) + 1);
  return { world, key, moment, sources, read: (source) => readStopped(world, source) };
}

function notify(
  { files, ...rest }: BackupContents,
  key: KeyReport,
  { into, isJson }: TakeBackupOptions,
  { terminal }: CommandPorts,
): void {
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  const { away, nodes } = rest;
  printResult(terminal, isJson, { folder: into, ...rest, bytes, files: files.length, ...key }, [
    `${into} has the whole world: ${nodes.length} nodes, ${(bytes / 1e6).toFixed(1)} MB`,
    ...(away.length === 0 ? [] : [`${away.join(', ')} didn't answer. Other nodes have copies of their data.`]),
    key.isEncrypted ? keyText(key) : "It isn't encrypted, so keep it on an encrypted disk.",
  ]);
}
