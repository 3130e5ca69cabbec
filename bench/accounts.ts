// Measures the logs that grow with the number of accounts: their memory, their checkpoints, and the time to load them.
//
// Each state machine runs alone. It's filled, saved to a real disk as a node saves it, loaded, and checked.
// The words are numbers of accounts, and names of logs in `account-logs.ts`.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openDisk } from '../src/adapters/node/files/disk.ts';
import { atOnce } from '../src/base/slices.ts';
import { SNAPSHOT_BYTES_MAX, type SnapshotMark } from '../src/protocols/raft/messages.ts';
import { slicesOf } from '../src/protocols/state-machine.ts';
import { Checkpoints } from '../src/runtime/checkpoints.ts';
import { ACCOUNT_LOGS, type AccountLog, CalledLog } from './account-logs.ts';
import { collectGarbage, heapBytes } from './heap.ts';
import { prove } from './proof.ts';
import { table } from './spread.ts';

const MEMBERSHIP = { incoming: [], outgoing: [], learners: [], retiring: [] };
const MARK: SnapshotMark = { index: 1, term: 1, timeMs: 0, digest: 0, membership: MEMBERSHIP };
/** The check reads about this many players, evenly spread. A prime number avoids a pattern. */
const CHECKED_PLAYERS = 9_973;

export async function benchAccounts(_rounds: number, words: readonly string[]): Promise<void> {
  const counts = words.filter((word) => !ACCOUNT_LOGS.has(word)).map(Number);
  prove(
    counts.every((count) => Number.isInteger(count) && count > 0),
    `each word must be a number of accounts, or one of ${[...ACCOUNT_LOGS.keys()].join(', ')}`,
  );
  const logs = [...ACCOUNT_LOGS].filter(([name]) => counts.length === words.length || words.includes(name));
  const rows = [];
  for (const accounts of counts.length === 0 ? [100_000] : counts)
    for (const [name, log] of logs) rows.push({ log: name, ...(await measure(log, Math.ceil(accounts * log.share))) });
  process.stdout.write(table(rows, 'CPU time of the process, garbage collection included'));
  process.stdout.write(`The process took at most ${megabytes(process.resourceUsage().maxRSS * 1_024)} MB.\n`);
}

async function measure(log: AccountLog, players: number): Promise<Record<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), 'bluemarble-accounts-'));
  try {
    const checkpoints = new Checkpoints(openDisk(folder));
    const filled = await fillAndSave(log, players, checkpoints);
    // The filled log stays reachable until another one has applied an entry, and the heap has no room for both.
    log.add(new CalledLog(log.group), 1);
    collectGarbage();
    return { players: String(players), ...filled, ...loadAndCheck(log, players, checkpoints) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function fillAndSave(log: AccountLog, players: number, into: Checkpoints): Promise<Record<string, string>> {
  // The first player frees the log that was loaded before.
  const called = new CalledLog(log.group);
  log.add(called, 1);
  const before = memoryUse();
  for (let player = 2; player <= players; player++) log.add(called, player);
  const after = memoryUse();
  const draft = into.draft(log.group, MARK);
  for (const part of atOnce(slicesOf(called.machine))) draft.add(part);
  await new Promise<void>((published) => draft.publishSoon(published));
  return { 'memory, MB': megabytes(after.all - before.all), 'of it heap': megabytes(after.heap - before.heap) };
}

function loadAndCheck(log: AccountLog, players: number, from: Checkpoints): Record<string, string> {
  const began = process.cpuUsage();
  const state = from.usable(log.group, MARK)?.state;
  prove(state !== undefined, 'the checkpoint is damaged');
  prove(state.length <= SNAPSHOT_BYTES_MAX, `no member would accept a snapshot of ${state.length} bytes`);
  const called = new CalledLog(log.group);
  called.machine.restore(state);
  const { user, system } = process.cpuUsage(began);
  for (let player = players; player > 0; player -= Math.ceil(players / CHECKED_PLAYERS)) log.check(called, player);
  return { 'checkpoint, MB': megabytes(state.length), 'load, s': ((user + system) / 1e6).toFixed(1) };
}

function memoryUse(): { readonly all: number; readonly heap: number } {
  // Buffers count as free only after a second collection.
  collectGarbage();
  return { all: heapBytes(), heap: process.memoryUsage().heapUsed };
}

function megabytes(bytes: number): string {
  return (bytes / 1e6).toFixed(1);
}
