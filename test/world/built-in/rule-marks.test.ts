// Before revision 3, a log writes and reads the marks that nodes of 0.4.0 need. From then on, it needs none.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { done } from '../../../src/base/errors.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import { decodeCommand, decodeReply, encodeCommand } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith, integer, nothing } from '../../../src/wire/schema.ts';
import {
  type FeatureRegistry,
  changeRules,
  EVENTS_ARE_KEPT,
  LOG_RULES,
  MANY_SESSIONS,
  onlyThese,
  SAGAS_KEEP_CODE,
  STOCK_IS_CHECKED,
  versionOfFeature,
} from '../../../src/world/core/feature-versions.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { reviseTo } from '../../../src/world/core/revision.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';

const ALONE = { number: 0, name: 'alone', otherRegions: [], homeOf: () => undefined };
const NOW_MS = 1_000;
const LATER_MS = 90_000_000;
const add = shape(nothing, integer(0, 1_000_000), []);
const counter: Feature<{ sum: number }> = {
  name: 'counter',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: { add: command('player', add, (state: { sum: number }) => done((state.sum += 1))) },
  queries: {},
  create: () => ({ sum: 0 }),
  advance() {},
  save: ({ sum }, writer) => void writer.varint(sum),
  *load(reader) {
    return { sum: reader.varint() };
  },
};
const RULES = { ...onlyThese([counter as Feature]), foundingRevision: 2 };

/** A log in which so many players have asked something today. */
function logWith(
  sessions: number,
  { rules = RULES, replyBytes = 12 }: { rules?: FeatureRegistry; replyBytes?: number } = {},
) {
  const { machine, featureVersions } = createVersionedMachine(rules, ALONE);
  const [format, none, ...features] = machine.snapshot();
  assert.deepEqual([format, none], [1, 0]);
  const saved = new ByteWriter().u8(1).varint(sessions);
  const reply = new Uint8Array(replyBytes);
  for (let id = 1; id <= sessions; id++) saved.varint(id).varint(LATER_MS).varint(1).varint(1).bytes(reply).varint(0);
  machine.restore(saved.raw(Uint8Array.from(features)).finish());
  let index = 0;
  const apply = (bytes: Uint8Array): string => {
    const said = decodeReply(machine.apply({ index: ++index, timeMs: NOW_MS, command: bytes }).reply);
    return said.kind === 'done' ? 'done' : said.reason;
  };
  const ask = (session: number, number = 1): string => {
    const head = { session, sessionExpiresAtMs: LATER_MS, number, answeredBelow: 1, player: session };
    return apply(encodeCommand({ ...head, call: 'counter.add', args: encodeWith(nothing, null) }));
  };
  return { machine, featureVersions, apply, ask };
}

test('a log with many players asks for room in time, and then carries a million of them a day', () => {
  assert.equal(logWith(49_999).machine.opening?.(), undefined);
  const log = logWith(50_000);
  const widening = log.machine.opening?.() ?? assert.fail('it asks for no room');
  assert.equal(log.apply(widening), 'done');
  assert.deepEqual(log.featureVersions(), [
    versionOfFeature(counter),
    versionOfFeature({ name: MANY_SESSIONS, version: 1 }),
  ]);
  assert.equal(log.machine.opening?.(), undefined);

  const full = logWith(100_000);
  assert.equal(full.ask(100_001), 'too-many-sessions');
  assert.equal(full.apply(widening), 'done');
  assert.equal(full.ask(100_001), 'done');
});

test('what a log decided before it had the room is decided so at every replay, and the room is in its snapshot', () => {
  const [first, replay] = [logWith(100_000), logWith(100_000)];
  const widening = first.machine.opening?.() ?? assert.fail('it asks for no room');
  for (const { ask, apply } of [first, replay]) {
    assert.deepEqual(
      [ask(100_001), apply(widening), ask(100_002), ask(100_001)],
      ['too-many-sessions', 'done', 'done', 'done'],
    );
  }
  const snapshot = first.machine.snapshot();
  assert.deepEqual(replay.machine.snapshot(), snapshot);
  const filled = logWith(0);
  filled.machine.restore(snapshot);
  assert.equal(filled.ask(100_003), 'done');
});

test('a player with several commands under way is not refused because a million others have an answer each', () => {
  const log = logWith(60_000, { replyBytes: 1_000 });
  assert.equal(log.ask(1, 2), 'too-many-outstanding');
  log.apply(log.machine.opening?.() ?? assert.fail('it asks for no room'));
  assert.deepEqual([log.ask(1, 2), log.ask(1, 3)], ['done', 'done']);
});

test('no log asks for room while a node is linked that does not know the rule', () => {
  let areAlike = false;
  const reported: boolean[] = [];
  const log = logWith(100_000, {
    rules: { ...RULES, mayChange: () => areAlike, crowded: (isHeldBack) => reported.push(isHeldBack) },
  });
  assert.equal(log.machine.opening?.(), undefined);
  assert.equal(log.ask(100_001), 'too-many-sessions');
  areAlike = true;
  assert.ok(log.machine.opening?.() !== undefined);
  assert.deepEqual(reported, [true, false]);
});

test('the room stays when the features of a world change', () => {
  const other = { ...counter, name: 'other' } as Feature;
  const [before, after] = [{ ...RULES, wanted: [versionOfFeature(counter)] }, onlyThese([counter as Feature, other])];
  const log = logWith(50_000, { rules: before });
  log.apply(log.machine.opening?.() ?? assert.fail('it asks for no room'));
  const next = logWith(0, {
    rules: { ...after, foundingRevision: 2, founding: RULES.founding, wanted: after.founding },
  });
  next.machine.restore(log.machine.snapshot());
  assert.equal(next.apply(next.machine.opening?.() ?? assert.fail('it has its rules')), 'done');
  assert.deepEqual(
    next.featureVersions().map(({ name, isAsleep }) => [name, isAsleep]),
    [
      ['counter', false],
      ['other', false],
      [MANY_SESSIONS, false],
    ],
  );
  assert.equal(next.machine.opening?.(), undefined);
});

test('from revision 3, a log has the room without a mark, also after a restart', () => {
  const log = logWith(100_000);
  assert.deepEqual([log.ask(100_001), log.apply(reviseTo(3)), log.ask(100_001)], ['too-many-sessions', 'done', 'done']);
  const restarted = logWith(0);
  restarted.machine.restore(log.machine.snapshot());
  assert.deepEqual([restarted.machine.opening?.(), restarted.ask(100_002)], [undefined, 'done']);
  assert.deepEqual(restarted.featureVersions(), [versionOfFeature(counter)]);
});

/** Returns the marks in the change by which a leader at this revision goes from one list of features to the other. */
function marksOf(foundingRevision: number, before: readonly Feature[], after: readonly Feature[]): readonly string[] {
  const versions = (features: readonly Feature[], code: string) =>
    features.map((each) => versionOfFeature(each, each.stockName === undefined ? code : ''));
  const { find } = onlyThese([...before, ...after]);
  const rules = { find, foundingRevision, founding: versions(before, 'first'), wanted: versions(after, 'next') };
  const change = createVersionedMachine(rules, ALONE).machine.opening?.() ?? assert.fail('nothing changes');
  return decodeWith(changeRules.args, decodeCommand(change).args)
    .map(({ name }) => name)
    .filter((name) => LOG_RULES.includes(name));
}

test('a leader marks a change as 0.4.0 does, until the log has revision 3', () => {
  const own = counter as Feature;
  const [stock, taking] = [
    { ...own, name: 'stock', stockName: 'stock' },
    { ...own, events: [] },
  ];
  const sagas = sagaFeature({ name: 'shop', version: 1, sagas: [] }) as Feature;
  for (const [before, after, marks] of [
    [[own], [own], []],
    [[taking], [taking], [EVENTS_ARE_KEPT]],
    [[stock, taking], [taking], [STOCK_IS_CHECKED]],
    [[stock, sagas], [sagas], [STOCK_IS_CHECKED, SAGAS_KEEP_CODE]],
  ] as const) {
    assert.deepEqual(marksOf(2, before, after), marks);
    assert.deepEqual(marksOf(3, before, after), []);
  }
});

test('a state with all five marks loads at revision 3, and keeps them', () => {
  const marked = [...RULES.founding, ...LOG_RULES.map((name) => versionOfFeature({ name, version: 1 }))];
  const rules = { ...RULES, founding: marked, wanted: RULES.founding };
  const stored = createVersionedMachine(rules, ALONE).machine.snapshot();
  const { machine, featureVersions } = createVersionedMachine({ ...rules, foundingRevision: 3 }, ALONE);
  machine.restore(stored);
  assert.deepEqual([featureVersions(), machine.opening?.()], [marked, undefined]);
  assert.ok(LOG_RULES.includes('values and hidden state follow each rename'));
});
