import assert from 'node:assert/strict';
import test from 'node:test';
import { type Outcome, rejected } from '../../../src/base/errors.ts';
import { CallTimes, FAILED_MS } from '../../../src/host/load/call-times.ts';
import { loadLines } from '../../../src/host/load/load-lines.ts';
import { priceOf } from '../../../src/host/load/load-price.ts';
import { type BotsSample, problemsOf, type ServersSample, stepOf } from '../../../src/host/load/load-report.ts';

const CALLS = { done: 200, rejected: 0, failed: 0, p50Ms: 4, p99Ms: 80 };
const BOTS: BotsSample = {
  ...CALLS,
  calls: [{ call: 'inn.nod', ...CALLS }],
  online: 50,
  seconds: 10,
  processorMs: 1_000,
  receivedBytes: 1_000_000,
  sentBytes: 5_000,
};

function serversAt(seconds: number, pids = [1, 2]): ServersSample {
  return {
    atMs: seconds * 1_000,
    processes: pids.map((pid) => ({ name: `node-${pid}`, pid, processorMs: seconds * 250, residentBytes: 1e8 })),
    rules: pids.flatMap(() => [
      { rule: 'inn.opened', runs: 1, totalMs: 9_000 },
      { rule: 'inn.nod', runs: seconds * 20, totalMs: seconds },
      { rule: 'inn.brood', runs: seconds, totalMs: seconds * 30 },
    ]),
    auditLogBytes: seconds * 5_000,
  };
}

const stepWith = (changes: Partial<BotsSample> = {}) =>
  stepOf(50, { ...BOTS, ...changes }, serversAt(5), serversAt(15));

test('a step counts only what was used during it, for each player and rule', () => {
  const text = loadLines({ steps: [stepWith()], checked: null, problems: [] })
    .join('\n')
    .replaceAll(/ +/g, ' ');
  assert.match(text, /^50 200 0 0 4.0 80.0 0.50 200 MB 0.10$/m);
  assert.match(text, /^50 10.0 ms\/s 4.0 MB - 100 B\/s 2.0 kB\/s 10 B\/s$/m);
  assert.match(text, /ms\/s\ninn.brood 2.0 30.000 60.0\ninn.nod 40.0 0.050 2.0\n\n/);
});

test('the estimate for 1,000 players counts the idle world once', () => {
  const small = stepWith();
  const large = { ...small, players: 100, cores: 0.6, memoryBytes: 1.9e8 };
  const text = loadLines({ steps: [small, large], checked: null, problems: [] }).join('\n');
  assert.match(
    text.replaceAll(/ +/g, ' '),
    /^2.4 200 MB - 260 GB a month 5,184 GB a month\n.*small steps can be far off/m,
  );
  assert.equal(priceOf([small]), null);
  assert.equal(priceOf([small, { ...large, players: 2_000 }, { ...large, players: 4_000 }])?.cores, 0.3);
});

test("a warm-up that hides the players' cost gives no estimate", () => {
  const steps = [stepWith(), { ...stepWith(), players: 100, cores: 0.45 }];
  assert.equal(priceOf(steps), null);
  assert.match(loadLines({ steps, checked: null, problems: [] }).join(), /raise --warm-up or --players/);
});

test('the estimate gives each player at least the audit log that one had in the last step', () => {
  const small = stepWith();
  const large = {
    ...small,
    players: 100,
    cores: 0.6,
    perPlayerSecond: { ...small.perPlayerSecond, auditLogBytes: 60 },
  };
  assert.equal(priceOf([small, large])?.auditLogBytesPerMonth, 60 * 1_000 * 30 * 86_400);
});

test('the report names elections during a step, and none from before it', () => {
  const textWith = (terms: number): string => {
    const step = stepOf(50, BOTS, { ...serversAt(5), terms: 7 }, { ...serversAt(15), terms });
    return loadLines({ steps: [step], checked: null, problems: [] }).join('\n');
  };
  assert.match(textWith(9), /Logs held 2 elections, although no node failed/);
  assert.doesNotMatch(textWith(7), /election/);
});

test('a step in which a node restarted gives no figures', () => {
  assert.throws(() => stepOf(50, BOTS, serversAt(5), serversAt(15, [1, 3])), /node-2 stopped/);
});

test("a step fails if its work wasn't done, or was too slow", () => {
  assert.deepEqual(problemsOf(stepWith({ failed: 1 }), 80), []);
  assert.match(problemsOf(stepWith(), 79).join(), /p99 is 80 ms/);
  assert.match(problemsOf(stepWith({ online: 49 })).join(), /only 49 stayed online/);
  assert.match(problemsOf(stepWith({ failed: 3 })).join(), /3 of 203 calls failed, mostly inn.nod/);
  assert.match(problemsOf(stepWith({ done: 0, rejected: 200 })).join(), /refused them all/);
});

test("quick refusals don't improve the latency, and a late answer counts", async () => {
  let nowMs = 0;
  const times = new CallTimes(() => nowMs);
  for (let calls = 0; calls < 9; calls++) await times.time('inn.nod', async () => rejected('asleep'));
  const late = Promise.withResolvers<Outcome<unknown>>();
  void times.time('inn.nod', () => late.promise);
  const finished = times.finish();
  nowMs = 900;
  late.resolve({ kind: 'done', value: null });
  assert.partialDeepStrictEqual(await finished, { done: 1, rejected: 9, failed: 0, p50Ms: 900 });
});

test('a call without a decision, or whose rule throws, counts as failed and slow', async () => {
  const times = new CallTimes(() => 0);
  const outcomes = [rejected('faulty-call'), { kind: 'uncertain' }, { kind: 'unavailable', retryAfterMs: 1 }] as const;
  for (const outcome of outcomes) void times.time('inn.nod', async () => outcome);
  assert.partialDeepStrictEqual(await times.finish(), { done: 0, rejected: 0, failed: 3, p50Ms: FAILED_MS });
});
