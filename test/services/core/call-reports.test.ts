import assert from 'node:assert/strict';
import test from 'node:test';
import { type ArgumentShape, noteCall } from '../../../src/base/rule-call.ts';
import { addOutput } from '../../../src/base/rule-output.ts';
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { CallReports } from '../../../src/services/core/call-reports.ts';
import type { NodeSetting } from '../../../src/services/core/node-role.ts';
import { saidSchema, t } from '../../../src/wire/columns.ts';
import { type CallPlace, callNameText, nameOfPlace } from '../../../src/wire/status/call-place.ts';
import { showValue, withoutTexts } from '../../../src/wire/status/hidden-values.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const SHAPE = saidSchema({ size: t.word('big', 'small'), said: t.visibleText(50), to: t.text(9) });
const ARGS = { count: 2, size: 'big', pin: 4711, receipt: 'MIITuwYJKoZIhvcN', said: 'I am Ann Lee', to: 'a@b.c' };
const ENTRY = { index: 12, timeMs: 0, command: new Uint8Array(), isOwn: true };

function nodeWith(rule: () => void, { isEarly = false, shape = SHAPE as ArgumentShape } = {}) {
  const clock = new VirtualClock();
  const [troubles, logged, kept] = [new Troubles(clock), new Array<Record<string, unknown>>(), new Array<CallPlace>()];
  const logger = { log: (_level: string, event: string, facts: object) => logged.push({ event, ...facts }) };
  const ports = { clock, logger, keepFailedCall: (place: CallPlace) => kept.push(place) };
  const reports = new CallReports({ ports, troubles } as unknown as NodeSetting, 'economy', { isEarly });
  const run = (): void => {
    noteCall('shop.buy', 7, ARGS, shape);
    try {
      rule();
    } catch (cause) {
      reports.failed({ log: 'economy', at: 'shop.buy', cause });
    }
  };
  return {
    machine: reports.watch({ apply: run, query: run } as unknown as StateMachine),
    reports,
    troubles,
    logged,
    kept,
  };
}

test("a node's log names the call without its texts or secret numbers, and the public trouble names only the entry", () => {
  const { machine, troubles, logged } = nodeWith(() => assert.fail(`bad ${JSON.stringify(ARGS)}`));
  machine.apply(ENTRY);
  const args = '{ count: 2, size: "big", pin: <hidden>, receipt: <hidden>, said: <hidden>, to: <hidden> }';
  assert.partialDeepStrictEqual(logged, [{ player: 7, args, replay: 'bluemarble replay economy:12' }]);
  const advice = 'The call was rolled back. Run it again with `bluemarble replay economy:12`';
  assert.ok(troubles.list()[0]?.text.includes(advice));
  assert.doesNotMatch(JSON.stringify([logged, troubles.list()]), /:4711|MIIT|Ann Lee|a@b/);
});

test('a query that fails all the time is kept once, and the trouble names that one', () => {
  const { machine, troubles, logged, kept } = nodeWith(() => assert.fail('no'));
  for (let index = 1; index <= 50; index++) machine.query(Uint8Array.of(index), index, 0);
  assert.deepEqual([logged.length, kept.length, troubles.list()[0]?.times], [1, 1, 50]);
  assert.ok(troubles.list()[0]?.text.includes(callNameText(nameOfPlace(kept[0] as CallPlace))));
});

test('a node logs the output of its own entries, without secrets or chat, and counts what is too much', () => {
  const { machine, logged } = nodeWith(() => {
    for (let line = 0; line < 1_500; line++) addOutput(`${ARGS.receipt} ${ARGS.said} ${ARGS.to}`);
  });
  machine.apply({ ...ENTRY, isOwn: false });
  assert.equal(logged.length, 0);
  machine.apply(ENTRY);
  assert.partialDeepStrictEqual(logged[0], { entry: 'economy:12', player: 7, text: '<hidden> <hidden> a@b.c' });
  assert.deepEqual(logged.slice(200), [{ event: 'rule-output-dropped', log: 'economy', lines: 1_300 }]);
});

test('a text without a type may be chat, so no printed line has it', () => {
  const { machine, logged } = nodeWith(() => addOutput(`${ARGS.count} ${ARGS.said}`), { shape: {} });
  machine.apply(ENTRY);
  assert.equal(logged[0]?.['text'], '2 <hidden>');
});

test("a region logs an entry's line after its commit, and never that of an entry which a failover may have undone", () => {
  const { machine, reports, logged } = nodeWith(() => addOutput('hello'), { isEarly: true });
  const loggedAt = (promised: number, committed: number): string => {
    reports.release({ standing: { role: 'primary', promised, committed } });
    return logged
      .splice(0)
      .map(({ entry }) => entry)
      .join();
  };
  for (const index of [12, 13]) machine.apply({ ...ENTRY, index, term: 1 });
  assert.deepEqual([loggedAt(1, 11), loggedAt(1, 12), loggedAt(1, 12)], ['', 'economy:12', '']);
  machine.apply({ ...ENTRY, index: 14, term: 3 });
  assert.equal(loggedAt(3, 14), 'economy:14');
});

test('a secret is found by its name at any depth, and in a message that quotes a part or changes its case', () => {
  const value = { tokens: 5, spin: 'left', auth: { id_token: 'abcdefghijklmnop' }, receipts: [{ id: 'x1' }] };
  const { text, hidden } = showValue(value, 'secrets');
  assert.equal(text, '{ tokens: 5, spin: "left", auth: { id_token: <hidden> }, receipts: [{ id: <hidden> }] }');
  assert.equal(
    withoutTexts('"ABCDEFGHIJ"... in x1, not in box1', hidden, 99),
    '"<hidden>"... in <hidden>, not in box1',
  );
  assert.equal(withoutTexts(`${'-'.repeat(13)}abcdefghijklmnop`, hidden, 20), `${'-'.repeat(13)}<hid...`);
});
