// Features whose state is tables get other columns, indexes and rules while players go on: every copy comes to the same.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { slicesOf } from '../../../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand } from '../../../src/wire/calls/command.ts';
import { encodeWith, integer, type Schema } from '../../../src/wire/schema.ts';
import { type FeatureRegistry, versionOfFeature } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../../src/world/group-machine.ts';
import { type DrawnPlan, drawPlan } from '../../support/changing-plans.ts';
import { put, shopFeature, take } from '../../support/shop-feature.ts';

const HERE = { number: 0, name: 'economy', otherRegions: [], homeOf: () => undefined };

/** The features of each code, by its place among all of them. */
function rulesOf(codes: readonly (readonly Feature[])[], wanted: number): FeatureRegistry {
  const featureVersions = (code: number): FeatureRegistry['founding'] =>
    (codes[code] ?? []).map((feature) => versionOfFeature(feature, `code-${code}`));
  return {
    founding: featureVersions(0),
    wanted: featureVersions(wanted),
    find: ({ name, version, code }) =>
      codes[Number(code.slice('code-'.length))]?.find((each) => each.name === name && each.version === version),
  };
}

interface Entry {
  readonly index: number;
  readonly timeMs: number;
  readonly command: Uint8Array;
}

/** A log and its copies. Each entry is applied by all of them at once. */
class Log {
  readonly entries: Entry[] = [];
  readonly copies = new Map<string, VersionedMachine>();
  readonly #number = new Map<number, number>();

  apply(command: Uint8Array): ReturnType<typeof decodeReply> {
    const entry = { index: this.entries.length + 1, timeMs: 1_000 * this.entries.length, command };
    this.entries.push(entry);
    const replies = [...this.copies.values()].map(({ machine }) =>
      Buffer.from(machine.apply(entry).reply).toString('hex'),
    );
    assert.equal(new Set(replies).size, 1, 'all copies answer alike');
    return decodeReply(Buffer.from(replies[0] ?? '', 'hex'));
  }

  ask(random: Random): void {
    const player = random.integer(1, 3);
    const number = (this.#number.get(player) ?? 0) + 1;
    this.#number.set(player, number);
    const lot = random.integer(0, 80);
    const head = { session: player, sessionExpiresAtMs: 9e12, number, answeredBelow: number, player };
    const isPut = random.chance(3, 4);
    const args = isPut ? encodeWith(put.args, { lot, value: random.integer(0, 999) }) : encodeWith(take.args, { lot });
    this.apply(encodeCommand({ ...head, call: isPut ? 'shop.put' : 'shop.take', args }));
  }
}

function snapshots(log: Log): readonly string[] {
  return [...log.copies.values()].map(({ machine }) => Buffer.from(machine.snapshot()).toString('hex'));
}

test('copies that lived through changes, loaded a snapshot or replay the log come to the same bytes', () => {
  for (let seed = 0; seed < 8; seed++) {
    const random = new Random(`rules ${seed}`);
    const plans: DrawnPlan[] = [drawPlan(random)];
    for (let code = 1; code < 5; code++) plans.push(drawPlan(random, plans.at(-1)));
    const codes = plans.map((plan) => [shopFeature(plan)]);
    const log = new Log();
    for (let code = 1; code < codes.length; code++) {
      // All nodes start again with the next code: from their last checkpoint.
      const rules = rulesOf(codes, code);
      const states = [...log.copies].map(([name, { machine }]) => [name, machine.snapshot()] as const);
      for (const name of ['prepared', 'surprised', 'hurried'])
        log.copies.set(name, createVersionedMachine(rules, HERE));
      for (const [name, state] of states) log.copies.get(name)?.machine.restore(state);
      const chores = log.copies.get('prepared')?.chores();
      const begun = log.copies.get('hurried')?.chores();
      begun?.next();
      for (let step = chores?.next(); step?.done === false; step = chores?.next()) log.ask(random);
      for (let calls = random.integer(0, 60); calls > 0; calls--) log.ask(random);
      const opening = log.copies.get('prepared')?.machine.opening?.();
      if (opening !== undefined) assert.equal(log.apply(opening).kind, 'done', `seed ${seed}`);
      const renewing = log.copies.get('prepared')?.chores();
      for (let calls = 0; calls < 20; calls++) {
        if (calls % 5 === 0) renewing?.next();
        log.ask(random);
      }
      assert.equal(new Set(snapshots(log)).size, 1, `seed ${seed}`);
    }
    const replayed = createVersionedMachine(rulesOf(codes, codes.length - 1), HERE);
    for (const entry of log.entries) replayed.machine.apply(entry);
    assert.equal(Buffer.from(replayed.machine.snapshot()).toString('hex'), snapshots(log)[0], `seed ${seed}: a replay`);
  }
});

test('a copy builds what coming rules need while it goes by the former ones, and has nothing left to build when they are wanted', () => {
  const plan = drawPlan(new Random('first'));
  const level: Schema<number> = integer(0, 9);
  const table = {
    ...plan.plan,
    columns: { ...plan.plan.columns, level },
    defaults: { ...plan.plan.defaults, level: 7 },
    by: ['level'] as never,
  };
  const codes = [[shopFeature(plan)], [shopFeature({ ...plan, plan: table }, { version: 7 })]];
  const [former, next] = [rulesOf(codes, 0), rulesOf(codes, 1)];
  let change = (): void => {};
  const rules = { ...former, coming: next.wanted, watch: (changed: () => void) => void (change = changed) };
  const log = new Log();
  const copy = createVersionedMachine(rules, HERE);
  log.copies.set('one', copy);
  const random = new Random('calls');
  for (let calls = 0; calls < 60; calls++) log.ask(random);
  const steps = (): number => [...(copy.chores() ?? [])].length;
  assert.ok(steps() > 0);
  assert.equal(copy.machine.opening?.(), undefined, 'the log keeps its rules');
  log.ask(random);
  Object.assign(rules, { wanted: next.wanted });
  change();
  assert.equal(steps(), 0);
  assert.equal(log.apply(copy.machine.opening?.() ?? assert.fail()).kind, 'done');
});

test('rules that the rows do not fit are refused with a sentence, and the log goes on by its former ones', () => {
  const plan = drawPlan(new Random('first'));
  const [{ name: column } = assert.fail()] = plan.columns;
  const unique = { ...plan, plan: { ...plan.plan, unique: [column] as never, by: [], ordered: [] } };
  const level: Schema<unknown> = integer(0, 9);
  const wider = { ...plan, plan: { ...plan.plan, columns: { ...plan.plan.columns, level } } };
  const gone = { ...plan, plan: { ...plan.plan, name: 'shop.goods' } };
  const cases = [
    [wider, {}, /^shop\.lots\.level is new, and the rows that are there have no value for it/],
    [
      unique,
      {},
      new RegExp(`^shop\\.lots\\.${column} can't be unique, because several rows have the same: .* and \\d+ more`),
    ],
    [gone, {}, /^shop\.lots is gone, and \d+ rows are in it: .*\.was\('lots'\).*`lots: removed`$/],
    [gone, { removed: ['shop.lots'] }, undefined],
    [{ ...gone, plan: { ...gone.plan, wasNamed: 'shop.lots' } }, {}, undefined],
  ] as const;
  for (const [next, more, says] of cases) {
    const refused: string[] = [];
    const codes = [[shopFeature(plan)], [shopFeature(next, { version: 7, ...more })]];
    const rules = { ...rulesOf(codes, 1), refused: (why: string) => refused.push(why) };
    const log = new Log();
    for (const name of ['one', 'prepared']) log.copies.set(name, createVersionedMachine(rules, HERE));
    const random = new Random('calls');
    for (let calls = 0; calls < 30; calls++) log.ask(random);
    for (const _slice of log.copies.get('prepared')?.chores() ?? []) log.ask(random);
    // A copy that has loaded its rows has them in other slots.
    const filled = createVersionedMachine(rules, HERE);
    filled.machine.restore(log.copies.get('one')?.machine.snapshot() ?? assert.fail());
    log.copies.set('filled', filled);
    const reply = log.apply(log.copies.get('one')?.machine.opening?.() ?? assert.fail());
    if (says === undefined) assert.equal(reply.kind, 'done');
    else assert.match(refused[0] ?? '', says);
    log.ask(random);
  }
});

test('a feature of tables that is taken out is saved when it is asked for, and comes back with rows that were loaded before', () => {
  const plan = drawPlan(new Random('asleep'));
  const other = shopFeature(plan, { name: 'market' });
  const shop = shopFeature(plan);
  let loads = 0;
  const counted: Feature = {
    ...shop,
    load: (...of) => {
      loads += 1;
      return shop.load(...of);
    },
  };
  const codes = [[counted, other], [other], [shopFeature(plan), other]];
  const log = new Log();
  const random = new Random('calls');
  const begin = (wanted: number): void => {
    const state = log.copies.get('one')?.machine.snapshot();
    for (const name of ['one', 'filled']) log.copies.set(name, createVersionedMachine(rulesOf(codes, wanted), HERE));
    if (state !== undefined) for (const { machine } of log.copies.values()) machine.restore(state);
  };
  begin(1);
  for (let calls = 0; calls < 30; calls++) log.ask(random);
  const rows = log.copies.get('one')?.states().get('shop') ?? assert.fail();
  log.apply(log.copies.get('one')?.machine.opening?.() ?? assert.fail());
  const machine = log.copies.get('one')?.machine ?? assert.fail();
  const whole = Buffer.concat(atOnce(slicesOf(machine)));
  assert.deepEqual(whole, Buffer.from(machine.snapshot()));
  log.copies.get('filled')?.machine.restore(whole);
  assert.equal(new Set(snapshots(log)).size, 1);
  begin(2);
  const [one, late] = [log.copies.get('one'), log.copies.get('filled')];
  assert.ok(one && late);
  log.copies.delete('filled');
  loads = 0;
  atOnce(one.chores() ?? assert.fail());
  assert.equal(loads, 1);
  log.apply(one.machine.opening?.() ?? assert.fail());
  assert.equal(loads, 1, 'the entry loads nothing');
  assert.deepEqual(one.states().get('shop'), rows);
  late.machine.apply(log.entries.at(-1) ?? assert.fail());
  assert.equal(loads, 2, 'a copy that was not prepared loads it then');
  assert.deepEqual(Buffer.from(late.machine.snapshot()), Buffer.from(one.machine.snapshot()));
});
