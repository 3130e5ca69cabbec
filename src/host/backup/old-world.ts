// Asks and closes the world that a one-time backup was copied from, before that copy takes its place.
//
// `contents.ts` calls it when the draft is whole. It looks in the world's former folder, at its nodes' addresses, and in
// its buckets. A copy is the last resort, so a bucket that fails only causes a warning.
// Invariant: no bucket gets another owner until all places have been asked, and the copy is known to start.
import { openBucket, type OpenedBucket } from '../../adapters/buckets/open.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { loadWorldKey, markOfKey } from '../../adapters/node/keys/world-key.ts';
import { supervisorOf } from '../../adapters/node/processes/control.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost } from '../../base/host.ts';
import { listed } from '../../base/listed.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError, ignoreDamage, unusable } from '../../services/backup/backup-error.ts';
import { originOf, rankForClients, restoredId } from '../../services/backup/backup-id.ts';
import { randomName } from '../../services/backup/timeline.ts';
import { isSealed, lastRestoreOf } from '../../services/topology/rewind.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { isAnswerOf, readJsonOf } from '../core/ask-node.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { toType } from '../core/refusals.ts';
import { findWorld, KEY_FILE, livingNodes, type World } from '../core/world-folder.ts';
import { type BucketOwner, bucketOwner, getJson, OWNER, putJson } from './bucket-files.ts';
import { findLeft } from './left-backup.ts';
import { refuseRunning, StillRunning } from './running-world.ts';
import type { RestorePorts } from './write-moment.ts';

/** Players wait meanwhile, and a lost machine never answers. */
const ANSWER_MS_MAX = 3_000;
const FOR_A_COPY = 'For a copy beside it, use --trial.';
const STAYS_OPEN = 'Nothing closes the old world. If it still exists, stop it, and disable its service.';

export interface Replacement {
  /** The world of the copy, in its draft folder. */
  readonly copy: World;
  /** The world's folder at the time of the copy. */
  readonly takenIn: string | undefined;
  /** Other machines may already run the world of this restore. Its rewind has this ID. */
  readonly restore: string;
  /** Throws `StartError` if the copy couldn't start. */
  readonly checkStart?: ((draft: string) => Promise<void>) | undefined;
}

/**
 * Returns the `backupId` that the new world must outrank, if the old one had any. Throws `StartError` if that world runs.
 */
export async function replaceOldWorld(replacement: Replacement, ports: RestorePorts): Promise<string | undefined> {
  const { copy, restore } = replacement;
  if (isSealed(copy.topology)) return undefined;
  const former = formerFolder(replacement);
  if (former !== undefined) await refuseRunningFolder(former);
  const known = [copy.topology, ...(former === undefined ? [] : [former.topology])];
  await refuseAnsweringNodes(known, restore);
  // An old world that runs here has the same ports, and its own refusal says more.
  await replacement.checkStart?.(copy.folder);
  const owners = await takeBuckets(known, keyIn(copy.folder), ports);
  const ids = [...owners, ...known.flatMap(({ backupId }) => backupId ?? [])];
  return ids.toSorted((a, b) => (rankForClients(a) ?? -1) - (rankForClients(b) ?? -1)).at(-1);
}

/** That folder knows the addresses and the bucket that the world has got since the copy. */
function formerFolder({ copy, takenIn, restore }: Replacement): World | undefined {
  try {
    const found = takenIn === undefined ? undefined : findWorld(takenIn);
    const world = found && withKeptTopologies(found);
    if (world === undefined || isSealed(world.topology) || lastRestoreOf(world.topology) === restore) return undefined;
    return isSameWorld(copy, world) ? world : undefined;
  } catch (cause) {
    // A damaged or unreadable folder may be the reason for this restore.
    if (cause instanceof StartError || (cause instanceof Error && 'code' in cause)) return undefined;
    throw cause;
  }
}

/** A topology file may have founded another world of that name since, whose bucket must stay its own. */
function isSameWorld(copy: World, found: World): boolean {
  const [copied, { world, backupId }] = [copy.topology, found.topology];
  if (copied.world !== world) return false;
  if (copied.backupId !== undefined) return originOf(copied.backupId) === originOf(backupId);
  const [ours, theirs] = [keyIn(copy.folder), keyIn(found.folder)];
  return ours !== undefined && theirs !== undefined && markOfKey(ours) === markOfKey(theirs);
}

function keyIn(folder: string): Uint8Array | undefined {
  return hasFile(`${folder}/${KEY_FILE}`) ? loadWorldKey(`${folder}/${KEY_FILE}`) : undefined;
}

async function refuseRunningFolder(world: World): Promise<void> {
  const { folder } = world;
  if ((await supervisorOf(folder)) === undefined && livingNodes(world).length === 0) return;
  throw new StillRunning(
    `The old world still runs in ${folder}, so nothing was restored. ${FOR_A_COPY} ` +
      `To replace that world, first stop it with ${toType('down', folder)}.`,
  );
}

async function refuseAnsweringNodes(known: readonly Topology[], restore: string): Promise<void> {
  const asked = known.flatMap(({ world, nodes }) =>
    nodes.map(async (node) => {
      const status = await readJsonOf(node, '/v1/status', ANSWER_MS_MAX);
      const isOld = isAnswerOf<NodeStatus>(status, world, node.name) && status.restore !== restore;
      return isOld ? [`${node.name} (${atHost(node.host, node.httpPort)})`] : [];
    }),
  );
  const answering = [...new Set((await Promise.all(asked)).flat())];
  if (answering.length === 0) return;
  throw new StillRunning(
    `The old world still runs on ${listed(answering)}, so nothing was restored. ${FOR_A_COPY} ` +
      'To replace that world, first stop it with `bluemarble down` on each of its machines.',
  );
}

interface AskedBucket {
  readonly address: string;
  readonly bucket: Bucket;
  readonly owner: BucketOwner;
  /** The world has moved or stopped this backup, so it probably never reads the bucket again. */
  readonly isLeft: boolean;
  refuseReturned(): Promise<void>;
}

/** Returns the IDs of the buckets' former owners. */
async function takeBuckets(
  known: readonly Topology[],
  worldKey: Uint8Array | undefined,
  ports: RestorePorts,
): Promise<readonly string[]> {
  const origin = originOf(known.findLast(({ backupId }) => backupId !== undefined)?.backupId);
  const addresses = new Set(known.flatMap(({ backup }) => backup?.to ?? []));
  const [opened, asked]: [OpenedBucket[], AskedBucket[]] = [[], []];
  try {
    // The set grows while a bucket names the one that its backup has moved to.
    for (const address of addresses) {
      await orWarn(address, ports, async () => {
        const bucket = openBucket(address, { worldKey });
        opened.push(bucket);
        const owner = await ownerIn(bucket, origin);
        const left = await findLeft(bucket).catch(ignoreDamage);
        if (left?.to) addresses.add(left.to);
        const refuseReturned = await refuseRunning(bucket, ports);
        asked.push({ address, bucket, owner, isLeft: left !== undefined, refuseReturned });
      });
    }
    for (const { address, refuseReturned } of asked) await orWarn(address, ports, refuseReturned);
    await closeThrough(asked, ports);
    return asked.map(({ owner }) => owner.id);
  } finally {
    for (const bucket of opened) await bucket.close();
  }
}

/** No world has the new owner's ID, so nobody writes to these buckets until one of them is restored. */
async function closeThrough(asked: readonly AskedBucket[], ports: RestorePorts): Promise<void> {
  const { clock, entropy, terminal } = ports;
  const closing: string[] = [];
  for (const { address, bucket, owner, isLeft } of asked) {
    await orWarn(address, ports, async () => {
      await putJson(bucket, OWNER, { ...owner, id: restoredId(owner.id, randomName(entropy), clock.wallMs()) });
      if (!isLeft) closing.push(address);
    });
  }
  const closes = `The old world closes once it reads ${closing.at(-1)}. If it can't, disable its service.`;
  terminal.note(`${closing.length === 0 ? STAYS_OPEN : closes}\n`);
}

/** Throws `BackupError` unless the bucket has this world's backup. */
async function ownerIn(bucket: Bucket, origin: string | undefined): Promise<BucketOwner> {
  const owner = await getJson(bucket, OWNER, bucketOwner);
  if (owner === undefined) throw unusable("it's empty, or isn't mounted here");
  if (originOf(owner.id) !== origin) throw unusable('it has the backup of another world');
  return owner;
}

async function orWarn(address: string, { terminal }: RestorePorts, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    terminal.note(`Warning: the old world can't be reached through ${address}, because ${cause.why}.\n`);
  }
}
