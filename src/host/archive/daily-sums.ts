// Brings this machine's daily sums up to date, and reads them. A thread does the work, so a supervisor never waits.
//
// `host/charts` asks here, and so do other machines. The nodes fill a world's archive. A world without one gets the
// file `charts.db`, which has only the sums, and which this code fills from the audit logs of the groups.
// Each question has a budget of time. An answer says which logs it hasn't finished, and the next question goes on.
import { openArchive, openOwnSums, SUMS_FILE } from '../../adapters/archive/open.ts';
import type { OwnSums } from '../../adapters/archive/sqlite.ts';
import { AuditLogReader } from '../../adapters/node/audit/audit-log-file.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { RestingThread } from '../../adapters/node/processes/resting-thread.ts';
import { workInThread } from '../../adapters/node/processes/thread.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Archive, ArchivedLog, EngineAnswer } from '../../runtime/ports.ts';
import type { DailySums, PlayerDay, SumsSpan } from '../../wire/staff/daily-sums.ts';
import { auditFoldersIn, findWorld, type World } from '../core/world-folder.ts';
import { type LogProgress, Projector } from './projector.ts';
import { otherHistoryIn } from './rebuild.ts';

/** A page must open within a second, also while the sums are far behind. */
export const COUNT_MS_MAX = 300;
/** Until a gap is this old, another node may still supply its lines. Those of other machines must be fetched first. */
const GAP_MS = { oneMachine: 30_000, several: 600_000 };
/** Sums that keep up are never further behind than this. */
const LAG_MS_MAX = 10_000;
/** One thread runs at a time. Further questions are refused. */
const WAITING_MAX = 16;

export interface SumsQuestion {
  readonly span: SumsSpan;
  /** These counts are stored first. */
  readonly playerDays?: readonly PlayerDay[];
  /** How long the sums may catch up. */
  readonly countMs: number;
}

/** A person who reads one chart usually opens others. */
const thread = new RestingThread(import.meta.url, 180_000);
let [turn, waiting]: [Promise<unknown>, number] = [Promise.resolve(), 0];

/** Never rejects for a database or an audit log that fails. */
export async function askSums(folder: string, question: SumsQuestion): Promise<EngineAnswer<DailySums>> {
  if (waiting >= WAITING_MAX) return { kind: 'unavailable', why: `${WAITING_MAX} other charts are being read` };
  waiting += 1;
  const asked = turn.then(() => thread.ask({ folder, question })).finally(() => (waiting -= 1));
  turn = Promise.allSettled([asked]);
  return (await asked) as EngineAnswer<DailySums>;
}

/** Does the work in the caller's thread. */
export async function readDailySums(world: World, question: SumsQuestion): Promise<EngineAnswer<DailySums>> {
  const address = world.topology.engines?.archive;
  const named = { folder: world.folder, world: world.topology.world, stock: world.own?.stock };
  let beganMs: number | undefined;
  // The time runs from the first step, or a busy machine would spend it all on opening the database.
  const hasTime = (): boolean => {
    const nowMs = systemClock.monotonicMs();
    return nowMs - (beganMs ??= nowMs) < question.countMs;
  };
  const own = (): Promise<EngineAnswer<DailySums>> =>
    withArchive(openOwnSums(named), question, async (sums) =>
      address === undefined ? fillOwnSums(sums, world, hasTime) : { kind: 'done', value: [] },
    );
  if (address === undefined) return own();
  const sums = await withArchive(openArchive(address, named), question, (archive) => sumOlder(archive, world, hasTime));
  if (sums.kind !== 'done' || !hasFile(`${world.folder}/${SUMS_FILE}`)) return sums;
  // The world had no archive at first. Nothing else has the counts of that time.
  const earlier = await own();
  if (earlier.kind !== 'done') return earlier;
  return { ...sums, value: { ...sums.value, playerDays: mergedPlayerDays([sums.value, earlier.value]) } };
}

/** Takes each day from the first source that knows its new players. */
export function mergedPlayerDays(sources: readonly Pick<DailySums, 'playerDays'>[]): readonly PlayerDay[] {
  const days = new Map<number, PlayerDay>();
  for (const each of sources.flatMap(({ playerDays }) => playerDays))
    if ((days.get(each.day)?.newPlayers ?? null) === null) days.set(each.day, each);
  return [...days.values()].toSorted((one, other) => one.day - other.day);
}

/** `catchUp` returns the logs that it hasn't finished. */
async function withArchive<Opened extends Archive>(
  opening: Promise<Opened>,
  { span, playerDays = [] }: SumsQuestion,
  catchUp: (archive: Opened) => Promise<EngineAnswer<readonly string[]>>,
): Promise<EngineAnswer<DailySums>> {
  let archive: Opened | undefined;
  try {
    archive = await opening;
    const kept = playerDays.length === 0 ? undefined : await archive.keepPlayerDays(playerDays);
    if (kept !== undefined && kept.kind !== 'done') return kept;
    const behind = await catchUp(archive);
    if (behind.kind !== 'done') return behind;
    const sums = await archive.sums(span);
    return sums.kind === 'done' ? { kind: 'done', value: withBehind(sums.value, behind.value) } : sums;
  } catch (cause) {
    if (cause instanceof StartError || cause instanceof InvalidInputError)
      return { kind: 'unavailable', why: cause.message };
    throw cause;
  } finally {
    await archive?.close();
  }
}

function withBehind({ logs, playerDays }: DailySums, behind: readonly string[]): DailySums {
  const unbegun = behind
    .filter((name) => !logs.some(({ log }) => log === name))
    .map((log) => ({ log, place: 0, atMs: 0, before: [], days: [], gaps: [], earners: [], payments: [] }));
  const marked = logs.map((each) => ({ ...each, isBehind: each.isBehind || behind.includes(each.log) }));
  return { logs: [...marked, ...unbegun.map((each) => ({ ...each, isBehind: true }))], playerDays };
}

/** The nodes enter new lines. So this only says which logs they are far from. */
async function sumOlder(archive: Archive, world: World, hasTime: () => boolean): Promise<EngineAnswer<string[]>> {
  const places = await archive.places();
  if (places.kind !== 'done') return places;
  const why = otherHistoryIn(places.value, world);
  if (why !== undefined) return { kind: 'unavailable', why };
  for (let hasMore = true; hasMore && hasTime();) {
    const step = await archive.sumOlder();
    if (step.kind !== 'done') return step;
    hasMore = step.value;
  }
  const readers = groupReadersOf(world);
  const round = await new Projector({ archive, readers, isOurs: () => false, mayPassGap: () => false }).round();
  return lateLogsIn(round);
}

async function fillOwnSums(archive: OwnSums, world: World, hasTime: () => boolean): Promise<EngineAnswer<string[]>> {
  const places = await archive.places();
  if (places.kind !== 'done') return places;
  for (const [log, standing] of places.value) {
    const dropped = await dropLostDays(archive, world, log, standing);
    if (dropped.kind !== 'done') return dropped;
  }
  let nextAtMs = 0;
  const round = await new Projector({
    archive,
    readers: groupReadersOf(world),
    notify: (progress) => (nextAtMs = progress.nextAtMs ?? 0),
    isOurs: hasTime,
    mayPassGap: () => systemClock.wallMs() - nextAtMs >= GAP_MS[world.here === undefined ? 'oneMachine' : 'several'],
  }).round();
  return lateLogsIn(round);
}

/** The days before a restore's or a loss's first lost entry stay, because a trim may have removed their lines. */
async function dropLostDays(
  archive: OwnSums,
  world: World,
  log: string,
  standing: ArchivedLog,
): Promise<EngineAnswer<ArchivedLog>> {
  if (otherHistoryIn(new Map([[log, standing]]), world) === undefined) return { kind: 'done', value: standing };
  const earlier = await archive.dropLastDay(log);
  return earlier.kind === 'done' ? dropLostDays(archive, world, log, earlier.value) : earlier;
}

/** Only groups hold gold and orders. */
function groupReadersOf(world: World): readonly Pick<AuditLogReader, 'logs' | 'after'>[] {
  const groups = new Set(world.topology.groups.map(({ name }) => name));
  const readers = auditFoldersIn(world).map((folder) => new AuditLogReader(folder, { seeks: true }));
  return readers.map((reader) => ({
    logs: () => reader.logs().filter((log) => groups.has(log)),
    after: (log, place) => reader.after(log, place),
  }));
}

/** A busy log always has a few newer lines. */
function lateLogsIn(round: EngineAnswer<readonly LogProgress[]>): EngineAnswer<string[]> {
  if (round.kind !== 'done') return round;
  const lateMs = systemClock.wallMs() - LAG_MS_MAX;
  const late = round.value.filter(({ nextAtMs = Infinity }) => nextAtMs < lateMs);
  return { kind: 'done', value: late.map(({ log }) => log) };
}

async function answer(given: unknown): Promise<EngineAnswer<DailySums>> {
  const { folder, question } = given as { readonly folder: string; readonly question: SumsQuestion };
  const world = findWorld(folder);
  return world === undefined ? { kind: 'unavailable', why: `${folder} has no world` } : readDailySums(world, question);
}

workInThread(import.meta.url, async (_, say, hear) => hear((given) => void answer(given).then(say)));
