import assert from 'node:assert/strict';
import test from 'node:test';
import { LogHistory } from '../../../src/sim/checks/log-history.ts';
import { RegionHistory } from '../../../src/sim/checks/region-history.ts';
import { type Answer, AnswerChecker, type Call } from '../../../src/sim/checks/answer-checker.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { encodeCommand, encodeReply } from '../../../src/wire/calls/command.ts';
import { integer, nothing } from '../../../src/wire/schema.ts';

const SESSION = 7;
const GROUP = 2;
const REGION = 101;
const SHAPE = { args: nothing, value: integer(0, 9) };

const command = (number: number): Uint8Array =>
  encodeCommand({
    session: SESSION,
    sessionExpiresAtMs: 9,
    number,
    answeredBelow: 0,
    player: 1,
    call: 'waves.count',
    args: new Uint8Array(),
  });
const reply = (order: number, value: number): Uint8Array =>
  encodeReply({ kind: 'done', order, value: Uint8Array.of(value) });

/** A group and a region. Each has applied two commands of a session, and replied with 1 and 2. */
function judge(zones: readonly RegionHistory[] = []): { readonly truth: AnswerChecker; readonly verdicts: Verdicts } {
  const verdicts = new Verdicts();
  const group = new LogHistory('economy', verdicts);
  const region = new RegionHistory({ name: 'eu', number: REGION, copies: [1, 2, 3] }, verdicts);
  for (const index of [1, 2]) {
    const entry = { index, term: 1, kind: 'command', timeMs: 1, data: command(index) } as const;
    const applied = { index, timeMs: 1, command: entry.data };
    for (const log of [group, region]) {
      for (const node of region.copies)
        log.writes(node, { hardState: { term: 1, votedFor: undefined }, entries: [entry] });
      log.leads(1, 1);
      log.commits(1, { epoch: 1, sequence: index }, { leading: 1, quorum: (isSo) => region.copies.every(isSo) });
      log.applies(1, applied, { reply: reply(index, index), notices: [] });
    }
  }
  assert.equal(verdicts.first, undefined);
  return {
    truth: new AnswerChecker(
      {
        groups: new Map([[GROUP, group]]),
        regions: new Map([[REGION, region], ...zones.map((zone) => [REGION + 1, zone] as const)]),
        store: undefined,
      },
      verdicts,
    ),
    verdicts,
  };
}

function callTo(log: number, number: number): Call {
  const regional =
    log === REGION
      ? ({ regionName: 'eu', client: 1, ack: undefined, level: 'quorum', msOld: undefined } as const)
      : undefined;
  const known = { name: 'waves.count', shape: SHAPE, body: command(number), formerBodies: [], notBefore: 0 };
  return {
    ...known,
    group: log,
    regional,
    mode: 'command',
    session: SESSION,
    number,
    mayHappen: false,
    answer: undefined,
  };
}

function answer(log: number, bytes: Uint8Array): Answer {
  return log === REGION ? { reply: bytes, regional: { beganUs: 0, seen: undefined, epoch: 1, log } } : { reply: bytes };
}

for (const [name, log] of [
  ['a group', GROUP],
  ['a region', REGION],
] as const) {
  test(`an answer of ${name} is the one that its log has for this command`, () => {
    const { truth, verdicts } = judge();
    truth.answered(callTo(log, 1), answer(log, reply(1, 1)), 0);
    assert.equal(verdicts.isOver, false);
    truth.answered(callTo(log, 1), answer(log, reply(1, 5)), 0);
    assert.match(verdicts.first?.what ?? '', /which the log does not say$/);

    const other = judge();
    other.truth.answered(callTo(log, 1), answer(log, reply(2, 2)), 0);
    assert.match(other.verdicts.first?.what ?? '', /which is another command$/);
  });

  test(`a command that ${name} called unavailable each time was never applied`, () => {
    for (const [number, invariant] of [
      [3, undefined],
      [2, 'TRUTH'],
    ] as const) {
      const { truth, verdicts } = judge();
      truth.neverHappens(callTo(log, number));
      truth.finish();
      assert.equal(verdicts.first?.invariant, invariant);
    }
  });
}

test('an answer that is older than what was known when its call began breaks the order', () => {
  const { truth, verdicts } = judge();
  truth.answered(callTo(GROUP, 2), answer(GROUP, reply(2, 2)), 0);
  truth.answered({ ...callTo(GROUP, 1), notBefore: truth.known(GROUP) }, answer(GROUP, reply(1, 1)), 0);
  assert.equal(verdicts.first?.invariant, 'LIN');
});

test('only in a region with zones may an answer change its position, and never its value', () => {
  const zone = new RegionHistory(
    { name: 'eu-2', number: REGION + 1, zoneOf: REGION, copies: [1, 2, 3] },
    new Verdicts(),
  );
  const brokenBy = (zones: readonly RegionHistory[], value: number): string | undefined => {
    const { truth, verdicts } = judge(zones);
    truth.answered(callTo(REGION, 1), answer(REGION, reply(2, value)), 0);
    return verdicts.first?.invariant;
  };
  assert.deepEqual([brokenBy([zone], 1), brokenBy([zone], 2), brokenBy([], 1)], [undefined, 'TRUTH', 'TRUTH']);
});
