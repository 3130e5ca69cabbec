// Keeps the list of a restore's lost outside work in the world's folder.
//
// A restore writes it, and `show-lost-work.ts` reads it. The bucket can give the list again within its retention. So a
// restore never fails over it, and doesn't keep players waiting for long.
import { publishPieces, readJson } from '../../adapters/node/files/process-files.ts';
import { DATE_MS_MAX } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import type { LostWorkList } from '../../services/restore/lost-work.ts';
import type { Rewind } from '../../services/topology/rewind.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { CommandPorts } from '../core/commands.ts';
import { findWorld } from '../core/world-folder.ts';
import { findLostWork } from './find-lost-work.ts';
import { summaryOf, unknownLines } from './lost-work-lines.ts';

const LOST_WORK_FILE = 'lost-work.json';
/** Node.js can't parse a longer text. */
const FILE_BYTES_MAX = 500_000_000;
/** A restore searches this long. `backup --lost-work` has no limit. */
const SEARCH_MS_MAX = 30_000;
const COMMAND = '`bluemarble backup --lost-work`';

/** Returns the list of the world's last restore from a continuous backup, if the folder has it. */
export function readLostWork(folder: string, { branch }: Rewind): LostWorkList | undefined {
  const file = readJson(folder, LOST_WORK_FILE, FILE_BYTES_MAX);
  if (file.kind !== 'json') return undefined;
  const { restore, ...list } = Object(file.value) as LostWorkList & { readonly restore?: unknown };
  return restore === branch?.id && isWhole(list) ? list : undefined;
}

function isWhole({ restoredToMs, work, unknown, unlisted }: LostWorkList): boolean {
  const isTime = (ms: unknown): boolean => typeof ms === 'number' && Math.abs(ms) <= DATE_MS_MAX;
  const isSpan = (span: unknown): boolean =>
    isObject(span) && isTime(span['fromMs']) && (span['toMs'] === null || isTime(span['toMs']));
  const isWork = (each: unknown): boolean =>
    isObject(each) &&
    isTime(each['startedAtMs']) &&
    [each['call'], each['key'], each['outcome']].every((word) => typeof word === 'string') &&
    isListOf(each['players'], Number.isSafeInteger) &&
    (each['saga'] === null || (isObject(each['saga']) && typeof each['saga']['name'] === 'string'));
  const isCounted = isObject(unlisted) && isListOf(Object.values(unlisted), Number.isSafeInteger);
  return isTime(restoredToMs) && isCounted && isListOf(unknown, isSpan) && isListOf(work, isWork);
}

function isListOf(list: unknown, fits: (item: unknown) => boolean): boolean {
  return Array.isArray(list) && list.every(fits);
}

/** Only the folder's owner can read the file, because it may have receipts. */
export function writeLostWork(folder: string, { branch }: Rewind, { work, ...rest }: LostWorkList): void {
  const head = JSON.stringify({ restore: branch?.id, ...rest }).slice(0, -1);
  const lines = work.map((each, at) => `${at === 0 ? '' : ','}\n${JSON.stringify(each)}`);
  publishPieces(folder, LOST_WORK_FILE, [`${head},"work":[`, lines.join(''), '\n]}\n']);
}

/**
 * Writes the list into the folder of a world that was just restored, and returns the lines for its operator. They have
 * no input or result, because a service's journal keeps them.
 */
export async function keepLostWork(bucket: Bucket, folder: string, ports: CommandPorts): Promise<string> {
  const { rewind, timeline } = findWorld(folder)?.topology ?? {};
  if (rewind === undefined || rewind.kept === null) return '';
  const endMs = ports.clock.monotonicMs() + SEARCH_MS_MAX;
  let wasLate = false;
  const isLate = (): boolean => (wasLate ||= ports.clock.monotonicMs() > endMs);
  const unfinished = `The list of outside work that this restore takes back isn't finished`;
  const fetched = { timeline: timeline?.id, folder };
  try {
    const search = { bucket, restoredToMs: rewind.kept.toMs, restoredAtMs: rewind.atMs, fetched, isLate };
    const list = await findLostWork(search, ports);
    if (wasLate) return `${unfinished}, so that players can return sooner. Run ${COMMAND} now.\n`;
    writeLostWork(folder, rewind, list);
    const help = list.work.length > 0 ? [`To see what you must deliver again, run ${COMMAND}.`] : [];
    return [summaryOf(list), ...help, ...unknownLines(list)].map((line) => `${line}\n`).join('');
  } catch (cause) {
    // Any other message may come from the studio's code, and hold players' data.
    const why = cause instanceof BackupError ? ` ${cause.message}` : '';
    return `${unfinished}.${why} Run ${COMMAND} now.\n`;
  }
}
