// `bluemarble backup --list`: shows the times that a continuous backup can restore, its gaps and its size.
//
// It reads only the bucket, so it works after the world is lost.
import { openBucket } from '../../adapters/buckets/open.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { timeOfMoment } from '../../base/moment.ts';
import { shellWord } from '../../base/shell-word.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError, valueOf } from '../../services/backup/backup-error.ts';
import { listBackup, type Timeline } from '../../services/backup/reader.ts';
import { type AskOptions, EXIT_NOT_DONE } from '../core/commands.ts';
import { formatLongSpan } from '../core/duration.ts';
import { byteCount, printResult } from '../core/lines.ts';
import { timeText } from '../core/past-time.ts';
import { readPlaces } from '../core/topology-file.ts';
import { TOPOLOGY_FILE } from '../core/world-folder.ts';
import { publishTimes } from './world-versions.ts';

interface Times {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A restore to these times takes the realm as it was at `standsAtMs`. */
interface SilentRealm extends Times {
  readonly realm: string;
  readonly standsAtMs: number;
}

interface ListedTimeline extends Omit<Timeline, 'spans' | 'silences' | 'restsUntil'> {
  /** The world has rested since its newest moment, which stands for all times up to this one. */
  readonly restsUntilMs?: number;
  readonly spans: readonly Times[];
  readonly gaps: readonly Times[];
  readonly silent: readonly SilentRealm[];
  readonly publishedAtMs: readonly number[];
}

/** Returns 1 if nothing can be restored, or if the bucket has a fault. Throws `StartError` without an address. */
export async function runListBackup(
  given: string | undefined,
  { folder, isJson }: AskOptions,
  terminal: Terminal,
): Promise<number> {
  const address = given ?? addressIn(folder, '`bluemarble backup --list ADDRESS`');
  const bucket = openBucket(address, { repeats: {} });
  try {
    const timelines = await Promise.all((await listBackup(bucket)).map((each) => listed(bucket, each)));
    const fileBytes = await bytesOfFiles(bucket);
    const keyId = valueOf(await bucket.keyId());
    const isEmpty = timelines.every(({ spans }) => spans.length === 0);
    const size = `Code and audit logs take ${byteCount(fileBytes)}. The address is ${shellWord(address)}`;
    const encryption = keyId === null ? "It isn't encrypted." : `It's encrypted, and its key has the ID ${keyId}.`;
    const end = isEmpty ? [`${address} has nothing to restore.`] : [size, encryption];
    const result = { address, timelines, fileBytes, isEncrypted: keyId !== null, ...(keyId !== null && { keyId }) };
    printResult(terminal, isJson, result, [...timelines.flatMap(linesOf), ...end]);
    return isEmpty || timelines.some(({ faults }) => faults.length > 0) ? EXIT_NOT_DONE : 0;
  } catch (cause) {
    if (!(cause instanceof BackupError)) throw cause;
    if (isJson) printResult(terminal, true, { address, fault: cause.message }, []);
    terminal.note(`${cause.message}\n`);
    return EXIT_NOT_DONE;
  } finally {
    await bucket.close();
  }
}

/** `command` takes an address instead. Throws `StartError` if the world has no backup. */
export function addressIn(folder: string, command: string): string {
  const file = `${folder}/${TOPOLOGY_FILE}`;
  const to = hasFile(file) ? readPlaces(file).backup?.to : undefined;
  if (to !== undefined) return to;
  throw new StartError(`${folder} names no continuous backup. Name its address: ${command}.`);
}

async function bytesOfFiles(bucket: Bucket): Promise<number> {
  return valueOf(await bucket.list('files/')).reduce((sum, { bytes }) => sum + bytes, 0);
}

async function listed(
  bucket: Bucket,
  { id, world, keepMs, bytes, faults, gapUntil, restsUntil, silences, spans: moments }: Timeline,
): Promise<ListedTimeline> {
  const spans = moments.map(({ from, to }) => ({ fromMs: timeOfMoment(from), toMs: timeOfMoment(to) }));
  const gaps = spans.slice(1).map(({ fromMs }, at) => ({ fromMs: spans[at]?.toMs ?? 0, toMs: fromMs }));
  const [first, last] = [spans[0], spans.at(-1)];
  if (last && gapUntil) gaps.push({ fromMs: last.toMs, toMs: timeOfMoment(gapUntil) });
  const publishedAtMs = first ? (await publishTimes(bucket, id)).filter((atMs) => atMs > first.fromMs) : [];
  const rest = restsUntil && { restsUntilMs: timeOfMoment(restsUntil) };
  return { id, world, keepMs, bytes, spans, gaps, silent: silentRealms(silences), publishedAtMs, faults, ...rest };
}

/** The catalog has a silence in pieces, such as one for each leader of the group `world`. */
function silentRealms(silences: Timeline['silences']): readonly SilentRealm[] {
  const joined = new Map<string, SilentRealm>();
  for (const { realm, standsAt, from, to } of silences) {
    // A realm that is cut off may have these very moments, in an earlier timeline.
    if (standsAt >= to) continue;
    const key = `${realm} ${standsAt}`;
    const { fromMs = timeOfMoment(Math.max(from, standsAt + 1)), toMs = 0 } = joined.get(key) ?? {};
    joined.set(key, { realm, standsAtMs: timeOfMoment(standsAt), fromMs, toMs: Math.max(toMs, timeOfMoment(to)) });
  }
  return [...joined.values()];
}

function linesOf(timeline: ListedTimeline): readonly string[] {
  const { id, world, keepMs, bytes, spans, gaps, silent, restsUntilMs, publishedAtMs, faults } = timeline;
  const row = (label: string, { fromMs, toMs }: Times): string =>
    `  ${label}  ${timeText(fromMs)} to ${timeText(toMs)}`;
  return [
    `${world}, timeline ${id}: keeps ${formatLongSpan(keepMs)}, ${byteCount(bytes)} of logs before compression`,
    ...spans.flatMap((span, at) => [
      row('RESTORES', span),
      ...gaps.slice(at, at + 1).map((gap) => row('GAP     ', gap)),
    ]),
    ...(restsUntilMs ? [`  IDLE      since then. Its next moment is due by ${timeText(restsUntilMs)}`] : []),
    ...silent.map((each) => `${row('SILENT  ', each)}: the realm ${each.realm} stays at ${timeText(each.standsAtMs)}`),
    ...publishedAtMs.map((atMs) => `  PUBLISH   ${timeText(atMs)}`),
    ...faults.map((fault) => `  FAULT     ${fault}`),
  ];
}
