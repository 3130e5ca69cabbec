// Opens a moment of a continuous backup: its topology, its code, and its logs as machines that no node runs.
//
// Restores and the commands that read the past call it. It never writes to the bucket.
import { type BucketOptions, openBucket, type OpenedBucket } from '../../adapters/buckets/open.ts';
import { makeTempFolder } from '../../adapters/node/files/drill-files.ts';
import { removeFolder } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CorruptionError, ForeignDataError, InvalidInputError } from '../../base/errors.ts';
import { timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError, isDamage } from '../../services/backup/backup-error.ts';
import { findCut, type WorldCut } from '../../services/backup/reader.ts';
import { openPastLog, type PastLog } from '../../services/restore/past-log.ts';
import { withHistory } from '../../services/topology/lineage.ts';
import type { WorldCode } from '../../services/topology/log-rules.ts';
import { withZoneFeatures } from '../../services/topology/zone-features.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { timeText } from '../core/past-time.ts';
import { operatedWorld } from '../machines/operators-folder.ts';
import type { World } from '../core/world-folder.ts';
import {
  basePortAt,
  fetchedCodeOf,
  fetchVersionsWithCode,
  UnusableMoment,
  versionAt,
  type WorldVersion,
} from './world-versions.ts';

/** A moment needs only the objects since each log's last base, and nodes make a base every hour. */
const AFTER_DAMAGE = 'A damaged object usually affects up to an hour, so an earlier or later --at may work.';

export interface PastSource {
  readonly address: string;
  /** This timeline is preferred if several have the time. */
  readonly timeline?: string | undefined;
  /** The default is the newest moment. */
  readonly atMs?: number | undefined;
}

export interface PastWorld {
  /** The time of the moment. Asking for it again gives the same moment. */
  readonly atMs: number;
  /** It has the topology of the moment. Its folder has all kept code. */
  readonly world: World;
  readonly code: WorldCode;
  readonly cut: WorldCut;
  readonly versions: readonly WorldVersion[];
  /** Fetches and replays a group, region or zone. It still has the data of players who were erased later. */
  open(log: number): Promise<PastLog>;
}

export interface PastOptions extends Pick<PastSource, 'atMs'> {
  /** The folder of today's world. */
  readonly folder: string;
  /** The default is the backup of today's world. */
  readonly address?: string | undefined;
}

/** Keeps the code in a temporary folder while `work` runs. Throws `StartError` if the backup lacks the moment. */
export async function withPastWorld<Result>(
  options: PastOptions,
  work: (past: PastWorld) => Promise<Result>,
): Promise<Result> {
  const source = pastSource(options);
  const folder = makeTempFolder('bluemarble-past-');
  try {
    return await withBackupAt(source.address, async (bucket) => work(await openPastWorld(bucket, source, folder)));
  } finally {
    removeFolder(folder);
  }
}

/** Throws `StartError` if there is no address. */
export function pastSource({ folder, address: given, atMs }: PastOptions): PastSource {
  const world = operatedWorld(folder);
  const topology = world && withKeptTopologies(world).topology;
  const address = given ?? topology?.backup?.to;
  if (address !== undefined) return { address, atMs, timeline: topology?.timeline?.id };
  throw new StartError(
    `${folder} has no world with a continuous backup. Name the backup with --backup, or the world with --data.`,
  );
}

/** Opens the bucket while `work` runs, and repeats dropped reads. A fault of the backup becomes a `StartError`. */
export async function withBackupAt<Result>(
  address: string,
  work: (bucket: OpenedBucket) => Promise<Result>,
  options: BucketOptions = {},
): Promise<Result> {
  const bucket = openBucket(address, { repeats: {}, ...options });
  try {
    return await work(bucket);
  } catch (cause) {
    if (isDamage(cause)) throw new UnusableMoment(`${cause.message} ${AFTER_DAMAGE}`, { cause });
    if (cause instanceof BackupError) throw new StartError(cause.message, { cause });
    if (cause instanceof CorruptionError || cause instanceof ForeignDataError || cause instanceof InvalidInputError)
      throw new UnusableMoment(`The backup can't be read: ${cause.message}. Try another time with --at.`, { cause });
    throw cause;
  } finally {
    await bucket.close();
  }
}

/** Writes the kept code into `folder`. */
export async function openPastWorld(bucket: Bucket, source: PastSource, folder: string): Promise<PastWorld> {
  const cut = await findCut(bucket, source);
  const atMs = timeOfMoment(cut.moment);
  const versions = await fetchVersionsWithCode(bucket, cut.timeline, folder);
  const { world, code } = await atCut(versionAt(versions, atMs), cut);
  return {
    atMs,
    world,
    code,
    cut,
    versions,
    async open(log) {
      const lastMs = cut.momentOf(log);
      if (lastMs === atMs) return openPastLog({ topology: world.topology, code }, log, await cut.read(log));
      throw new StartError(
        `The backup lacks that realm at ${timeText(atMs)}. Try --at ${timeText(lastMs)}, its last moment.`,
      );
    },
  };
}

/** Combines the nodes and logs of a cut with the features of one version of the world. */
export async function atCut(version: World, cut: WorldCut): Promise<Pick<PastWorld, 'world' | 'code'>> {
  const code = await fetchedCodeOf(version);
  const topology = withZoneFeatures(withHistory(cut.topology, { ...version.topology, revision: 0 }), code.features);
  return { world: { ...version, basePort: basePortAt(version, topology), topology }, code };
}
