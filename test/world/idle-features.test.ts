// A log skips its idle features. That changes nothing that anybody can see, and their number costs an entry nothing.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings as purses, stockFeatures, t, table, takes, world } from 'bluemarble';
import { Random } from '../../src/base/random.ts';
import { TIME_ENTRY } from '../../src/runtime/applied-state.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { encodeCommand, serviceCommand } from '../../src/wire/calls/command.ts';
import { EDIT_ROWS, editRows } from '../../src/wire/personal.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { changeRules, RULES_CHANGE, versionOfFeature } from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { isIdle, promisesIdle } from '../../src/world/core/idle-promise.ts';
import { createGroupMachine, createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { anyCall, stock, worldFiles } from '../support/busy-features.ts';
import { candle } from '../support/candle-feature.ts';
import { NOWHERE } from '../support/entry-context.ts';

const HERE = { ...NOWHERE, number: 2, homeOf: () => 2 };
const SEEDS = 4;
const ENTRIES = 400;

function versionsOf(file: number) {
  const own = (worldFiles[file] ?? []).map((each) => versionOfFeature(each, String(file)));
  return [...stock.map((each) => versionOfFeature(each)), ...own];
}

/** A copy of the log. If it `visitsAll`, no feature tells it that it's idle. */
function copyOf(visitsAll: boolean) {
  const told: (AuditLine | string)[] = [];
  const files = [stock, ...worldFiles].map((file) =>
    file.map((each) => (visitsAll ? (Object.create(each, { [isIdle]: { value: undefined } }) as Feature) : each)),
  );
  const find = ({ name, code }: { readonly name: string; readonly code: string }) =>
    files[code === '' ? 0 : Number(code) + 1]?.find((each) => each.name === name);
  const log = createVersionedMachine(
    { founding: versionsOf(0), find },
    HERE,
    ({ at }) => told.push(at),
    (line) => told.push(line),
  );
  return { ...log, told };
}
type Copy = ReturnType<typeof copyOf>;

function anyCommand(random: Random, copy: Copy, order: number): Uint8Array {
  if (random.chance(1, 60)) {
    const next = versionsOf(random.integer(0, worldFiles.length - 1));
    const gone = copy.featureVersions().filter(({ name }) => !next.some((each) => each.name === name));
    const to = [...next, ...gone.map((each) => ({ ...each, isAsleep: true }))];
    return serviceCommand({ name: RULES_CHANGE, shape: changeRules }, to);
  }
  if (random.chance(1, 15)) {
    const edit = { of: 'orders.waiting', key: random.integer(1, 2), was: {}, set: { until: order } };
    return serviceCommand({ name: EDIT_ROWS, shape: editRows }, [edit]);
  }
  const [player, call, said] = anyCall(random, order);
  const [of, name = ''] = call.split('.');
  const schema = copy.features().find((each) => each.name === of)?.commands[name]?.args;
  if (schema === undefined) return TIME_ENTRY;
  const session = { session: player, sessionExpiresAtMs: 9e12, number: order, answeredBelow: order };
  return encodeCommand({ ...session, player, call, args: encodeWith(schema, said) });
}

test('a log that skips idle features replies, pushes, saves, audits and wakes like one that visits all', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed);
    const [skipping, visiting] = [copyOf(false), copyOf(true)];
    for (let [index, timeMs] = [1, 1_000]; index <= ENTRIES; index++) {
      const at = `seed ${seed}, entry ${index}`;
      const dueMs = visiting.machine.dueMs?.(timeMs);
      assert.equal(skipping.machine.dueMs?.(timeMs), dueMs, at);
      // Many entries stand exactly at a due time, or just before it.
      const aimedMs = Math.max(timeMs, (dueMs ?? 0) - random.integer(0, 1));
      timeMs = random.chance(1, 4) ? aimedMs : timeMs + (random.pick([0, 0, 1, 50, 200, 4_000]) ?? 0);
      const entry = { index, timeMs, command: anyCommand(random, visiting, index) };
      const applied = skipping.machine.apply(entry);
      assert.deepEqual(applied, visiting.machine.apply(entry), at);
      assert.deepEqual(skipping.told, visiting.told, at);
      for (const { push } of applied.notices) seen.add(push);
      if (JSON.stringify(applied.notices).includes('farewell')) seen.add('farewell');
      for (const each of skipping.told) seen.add(typeof each === 'string' ? `${each} threw` : each.call);
      skipping.told.length = visiting.told.length = 0;
      if (index % 10 !== 0) continue;
      const snapshot = skipping.machine.snapshot();
      assert.deepEqual(snapshot, visiting.machine.snapshot(), at);
      if (random.chance(1, 8)) for (const { machine } of [skipping, visiting]) machine.restore(snapshot);
    }
    assert.ok(
      skipping.parts().some(({ since }) => since > 0),
      `seed ${seed} changes the rules`,
    );
  }
  const pushes = ['farewell', 'trade.settled', 'ovens.baked', 'orders.late', 'candle.out'];
  const faults = ['ovens.drop', 'ovens.loaves.readyAt', 'fragile.add', 'fragile.advance'].map((at) => `${at} threw`);
  for (const each of [...pushes, ...faults, EDIT_ROWS, 'herbs.plant', 'trade.give']) assert.ok(seen.has(each), each);
});

const HOOKS = ['advance', 'after', 'due', isIdle, 'moves', 'moved', 'facts', 'undoLog'] as const;

/** Notes each call of the feature's hooks in `visits`. */
function counted(made: Feature, visits: string[]): Feature {
  const hooks = HOOKS.filter((hook) => made[hook] !== undefined).map((hook) => {
    const work = made[hook] as (...words: unknown[]) => unknown;
    const noting = (...words: unknown[]): unknown => {
      visits.push(`${made.name}.${String(hook)}`);
      return work(...words);
    };
    return [hook, Object.defineProperty(noting, 'length', { value: work.length })];
  });
  return { ...made, ...Object.fromEntries(hooks) };
}

/** `besides` can put it into the rollback scope of the economy. */
function alarmClock(besides: object) {
  return feature('linearizable', { ...besides, alarms: table({ player: t.player.key, ringsAt: t.time }) })
    .commands({
      set: takes(
        { inMs: t.int },
        ({ alarms, player, now }, { inMs }) => void alarms.put({ player, ringsAt: now + inMs }),
      ),
    })
    .at('alarms.ringsAt', ({ alarms }, { player }) => void alarms.delete(player));
}

test('a command visits none of thirty idle features, in its rollback scope or outside, until a timer is due', () => {
  const kinds = [() => ({}), () => ({ purses }), () => ({ rang: event({ player: t.player }) })];
  const names = Array.from({ length: 30 }, (_, place) => `clock${place}`);
  const clocks = world(Object.fromEntries(names.map((name, place) => [name, alarmClock(kinds[place % 3]?.() ?? {})])));
  const visits: string[] = [];
  const group = new AskedGroup([...stock, ...clocks.map((each) => counted(each, visits))], HERE);
  for (const [place, name] of names.entries()) group.ask(1, `${name}.set`, { inMs: 10_000 + place });
  const firstMs = group.timeMs + 10_000;
  visits.length = 0;
  group.timeMs = firstMs - 1;
  for (const player of [1, 2]) assert.equal(reasonOf(group.ask(player, 'holdings.open')), 'done');
  assert.equal(reasonOf(group.ask(1, 'trade.give', { to: 2, gold: 1, items: [] })), 'done');
  assert.equal(group.machine.dueMs?.(group.timeMs), firstMs);
  assert.equal(visits.join(), '');
  group.timeMs = firstMs + 1;
  group.apply(TIME_ENTRY);
  assert.deepEqual(visits.filter((each) => each.endsWith('.advance')).sort(), ['clock0.advance', 'clock1.advance']);
  assert.deepEqual(new Set(visits.map((each) => each.split('.')[0])), new Set(['clock0', 'clock1']));
  assert.equal(group.machine.dueMs?.(group.timeMs), firstMs + 2);
});

test("every entry advances a hand-written feature that doesn't say that it's idle", () => {
  const visits: string[] = [];
  const machine = createGroupMachine([counted(candle('linearizable', true) as Feature, visits)]);
  for (const index of [1, 2, 3]) machine.apply({ index, timeMs: 1_000, command: TIME_ENTRY });
  assert.deepEqual(visits, ['candle.advance', 'candle.advance', 'candle.advance']);
});

test('every entry advances a hand-written feature that has a method named isIdle for its own use', () => {
  const visits: string[] = [];
  const released = { ...candle('linearizable', true), isIdle: () => true } as Feature;
  const machine = createGroupMachine([counted(released, visits)]);
  for (const index of [1, 2, 3]) machine.apply({ index, timeMs: 1_000, command: TIME_ENTRY });
  assert.deepEqual(visits, ['candle.advance', 'candle.advance', 'candle.advance']);
});

test('every entry advances a copy of a feature with tables, if the copy has an advance of its own', () => {
  const [made] = world({ clock: alarmClock({}) });
  const times: number[] = [];
  const machine = createGroupMachine([{ ...(made as Feature), advance: (_state, nowMs) => void times.push(nowMs) }]);
  for (const index of [1, 2, 3]) machine.apply({ index, timeMs: 1_000 * index, command: TIME_ENTRY });
  assert.deepEqual(times, [1_000, 2_000, 3_000]);
});

test("a stock feature keeps its promise to be idle, and a copy with another hook doesn't inherit it", () => {
  const idle = stockFeatures.filter((each) => each[isIdle] !== undefined);
  assert.ok(idle.length > 0);
  for (const each of idle) {
    assert.ok(promisesIdle(each), each.name);
    const newer: Feature = { ...each, version: 99 };
    assert.ok(promisesIdle(newer), each.name);
    for (const hook of ['advance', 'after', 'due', 'moves', 'facts']) {
      const copy: Feature = { ...each, [hook]: () => undefined };
      assert.ok(!promisesIdle(copy), `${each.name}.${hook}`);
      assert.ok(promisesIdle({ ...copy, [isIdle]: () => true }), `${each.name}.${hook}`);
    }
  }
});
