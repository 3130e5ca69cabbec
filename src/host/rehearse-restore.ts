// `bluemarble backup --rehearse`: restores the newest moment into a sealed copy, checks it, and deletes it.
//
// It restores and starts as `up --backup --trial` does, so it proves the way that a real restore takes.
// Invariant: it only reads the bucket, so it may run beside the real world.
import { removeFolder } from '../adapters/node/files/process-files.ts';
import { makeProcessFolder } from '../adapters/node/files/process-folders.ts';
import { isDiskFull, StartError } from '../adapters/node/start-error.ts';
import type { Bucket } from '../runtime/ports.ts';
import { BackupError, valueOf } from '../services/backup/backup-error.ts';
import { listBackup, lostPlay, lostRealms } from '../services/backup/reader.ts';
import { getBytes, OWNER } from './backup/bucket-files.ts';
import { isInBucketFormat } from './backup/contents.ts';
import { newestKey } from './backup/fetch-files.ts';
import { beginFromBucket, RESTORED_START_MS } from './backup/from-bucket.ts';
import { withBackupAt } from './backup/past-world.ts';
import { VERSIONED } from './backup/versioned-bucket.ts';
import { EXIT_NOT_DONE, EXIT_USAGE } from './core/commands.ts';
import { formatDuration } from './core/duration.ts';
import { paintLine, printResult } from './core/lines.ts';
import { timeText } from './core/past-time.ts';
import { hasStockFeature } from './core/stock-in-world.ts';
import { Stops } from './core/stops.ts';
import { waitFor } from './core/waits.ts';
import { findWorld } from './core/world-folder.ts';
import { EXIT_STOPPED } from './load/temporary-world.ts';
import type { RunPorts } from './run.ts';
import { describeInvariant, type Invariant, type Report } from './status/report.ts';
import { runUp } from './up.ts';

/** The copy runs this long before its goods are counted. */
const RUN_MS = 1_000;
const NO_ROOM = 'The temporary folder is full, so nothing was proven. Make room, or name another folder in TMPDIR.';
const EXIT_CODES = { proven: 0, failed: EXIT_NOT_DONE, unreadable: EXIT_USAGE, stopped: EXIT_STOPPED } as const;
const CONCLUSIONS = {
  proven: 'The backup restores, and all checks passed. The copy is deleted.',
  failed: "The rehearsal failed, so don't rely on this backup yet. `bluemarble backup --list` shows its times.",
  unreadable: "Nothing was tried, because this machine can't read the bucket.",
  stopped: 'The rehearsal was stopped, and has proven nothing. The copy is deleted.',
} as const;

/** `--json` prints this. */
interface Rehearsal {
  readonly state: keyof typeof EXIT_CODES;
  readonly address: string;
  /** The time of the restored moment. */
  readonly atMs?: number;
  /** The time until the copy could serve players. */
  readonly tookMs?: number;
  readonly isVersioned?: boolean;
  readonly checks: readonly Invariant[];
}

/** After a rest, one realm's first upload may come this long before another's. */
const WAKING_MS = 6_000;

type Findings = Pick<Rehearsal, 'atMs' | 'tookMs' | 'isVersioned' | 'checks'>;

/** Returns the exit code. Throws `StartError` if the temporary folder is missing or full. */
export async function rehearseRestore(address: string, isJson: boolean, ports: RunPorts): Promise<number> {
  const { terminal, clock } = ports;
  const stops = new Stops(terminal, clock);
  const found = await rehearse(address, stops, ports).finally(() => stops.release());
  const rehearsal: Rehearsal = stops.isStopping ? { state: 'stopped', address, checks: [] } : found;
  const { state, atMs, tookMs, isVersioned, checks } = rehearsal;
  const lines = [
    ...(atMs === undefined ? [] : [`The newest moment is ${timeText(atMs)}.`]),
    ...(tookMs === undefined ? [] : [`Its copy was ready after ${formatDuration(tookMs)}.`]),
    ...checks.map((check) => paintLine(describeInvariant(check), terminal.paint)),
    CONCLUSIONS[state],
  ];
  printResult(terminal, isJson, rehearsal, lines);
  if (isVersioned === true) terminal.note(`${VERSIONED}\n`);
  return EXIT_CODES[state];
}

async function rehearse(address: string, stops: Stops, ports: RunPorts): Promise<Rehearsal> {
  const listed = await checkBucket(address, stops, ports).catch(failedCheck('the bucket can be read'));
  if (listed.isVersioned === undefined) return { state: 'unreadable', address, ...listed };
  const folder = makeProcessFolder('bluemarble-rehearsal-');
  try {
    const tried = await checkCopy({ address, folder, stops }, ports).catch(failedCheck('the copy is restored'));
    const checks = [...listed.checks, ...tried.checks];
    return { state: checks.every(({ held }) => held) ? 'proven' : 'failed', address, ...listed, ...tried, checks };
  } finally {
    removeFolder(folder);
  }
}

function failedCheck(name: string): (cause: unknown) => Findings {
  return (cause) => {
    if (isDiskFull(cause)) throw new StartError(NO_ROOM, { cause });
    if (!(cause instanceof StartError)) throw cause;
    return { checks: [{ name, held: false, detail: cause.message }] };
  };
}

function checkBucket(address: string, stops: Stops, { clock }: RunPorts): Promise<Findings> {
  return withBackupAt(address, async (bucket) => {
    void stops.first.then(() => bucket.close());
    let timelines = await listBackup(bucket);
    if (lostRealms(timelines).length > 0) {
      await waitFor(clock, WAKING_MS).over;
      timelines = await listBackup(bucket);
    }
    const losses = [lostPlay(timelines) ?? [], lostRealms(timelines)].flat();
    const detail = [...timelines.flatMap(({ faults }) => faults), ...losses].join(' ');
    const check = { name: 'the indexes show no damage and no gap at the end', held: detail === '', detail };
    // The machines of a world get their keys from the operator when they restore a one-time backup.
    const ofKey = isInBucketFormat(address) ? [] : [await checkKey(bucket)];
    return { checks: [check, ...ofKey], isVersioned: valueOf(await bucket.hasShownVersions()) };
  });
}

/** A sealed copy reads neither object, but a real restore needs both. */
async function checkKey(bucket: Bucket): Promise<Invariant> {
  const name = "the bucket has the world's key, and names its owner";
  try {
    await newestKey(bucket);
    await getBytes(bucket, OWNER);
    return { name, held: true, detail: '' };
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    return { name, held: false, detail: cause.message };
  }
}

interface Copy {
  readonly address: string;
  readonly folder: string;
  readonly stops: Stops;
}

async function checkCopy({ address, folder, stops }: Copy, ports: RunPorts): Promise<Findings> {
  const { clock } = ports;
  const beganMs = clock.monotonicMs();
  await beginFromBucket({ address, folder, at: undefined, isSealed: true, stopped: stops.first }, ports);
  const fetchMs = clock.monotonicMs() - beganMs;
  const report = stops.isStopping ? undefined : await runCopy(folder, ports);
  const world = findWorld(folder);
  if (report === undefined || world === undefined) throw new StartError('The copy ended before its checks.');
  const isUncounted = report.gold === undefined && hasStockFeature(world, 'holdings');
  const uncounted = { name: 'gold and items are counted', held: false, detail: 'no node answered in time' };
  const atMs = world.topology.rewind?.kept?.toMs;
  return {
    ...(atMs !== undefined && { atMs }),
    tookMs: Math.round(fetchMs + report.startMs),
    checks: [...report.invariants, ...(isUncounted ? [uncounted] : [])],
  };
}

/** With `--json`, a run prints nothing but its report. */
async function runCopy(folder: string, ports: RunPorts): Promise<Report | undefined> {
  let printed = '';
  const terminal = { ...ports.terminal, print: (text: string): void => void (printed += text) };
  const plain = { topologyFile: undefined, worldFile: undefined, basePort: undefined, trialMs: undefined };
  const run = { folder, isJson: true, forMs: RUN_MS, startMs: RESTORED_START_MS, players: 0, seed: 1, isWan: false };
  await runUp({ ...plain, ...run }, { ...ports, terminal });
  return printed === '' ? undefined : (JSON.parse(printed) as Report);
}
