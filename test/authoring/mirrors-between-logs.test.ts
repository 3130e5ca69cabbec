// Mirrors between the logs of a test, whose events arrive when the test says so: outages, restores, publishes and erasures.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Feature, feature, mirror, t, table, takes, world } from 'bluemarble';
import { featureVersionsOf } from '../../src/services/topology/log-rules.ts';
import { decodeReply, serviceCommand, serviceQuery, serviceValue } from '../../src/wire/calls/command.ts';
import { EDIT_ROWS, editRows, findPersonal } from '../../src/wire/personal.ts';
import { reportVisits } from '../../src/wire/accounts/region-visits.ts';
import { skippedEvents } from '../../src/wire/events/skipped-events.ts';
import type { FeatureVersion } from '../../src/world/core/feature-versions.ts';
import { createVersionedMachine, type VersionedMachine } from '../../src/world/group-machine.ts';
import { changesToReport } from '../../src/world/visits/region-visits.ts';
import { type Answer, AskedGroup } from '../support/asked-group.ts';
import { LogLinks } from '../support/log-links.ts';

const [ECONOMY, EU, ANN] = [1, 101, 1];
const [MINUTE_MS, HOUR_MS] = [65_000, 3_600_000];
const player = t.player.key;
const motto = t.text(4_000).personal.default('');

function fileWith(mirrored: readonly string[], columns: object = { xp: t.counter }): readonly Feature[] {
  const [name = ''] = Object.keys(columns);
  const tables = { levels: table({ player, motto, ...columns }), titles: table({ player, rank: t.counter }) };
  const heroes = feature('linearizable', tables).commands({
    train: (context) => void context.levels.add(context.player, { [name]: 1 }),
    say: takes({ motto }, (context, args) => void context.levels.update(context.player, args)),
    retire: (context) => context.levels.delete(context.player),
  });
  const parts = Object.fromEntries(mirrored.map((each) => [each, mirror(heroes, each as 'levels')]));
  const field = feature('regional', parts)
    .joined(() => {})
    .commands({ strike: () => 'struck' })
    .queries({ row: (context) => context['levels']?.get(ANN) ?? context['levels']?.status(ANN) });
  return world({ heroes, field });
}
const FIRST = fileWith(['levels']);

const valueOf = (answer: Answer): unknown => (answer.kind === 'done' ? answer.value : answer.reason);
const partFor = (log: number, file: readonly Feature[]) =>
  file.filter(({ promise }) => (promise === 'regional') === (log === EU));

/** The economy and a region, in which Ann stands. She has trained once. */
class Front extends LogLinks {
  readonly faults: string[] = [];
  readonly standing = new Set([ANN]);
  readonly #files: (readonly Feature[])[];
  #region: VersionedMachine | undefined;

  constructor(file: readonly Feature[] = FIRST) {
    super(new Map([ECONOMY, EU].map((log) => [log, new AskedGroup(partFor(log, file))])));
    this.#files = [file];
    for (const log of [ECONOMY, EU]) this.log(log).machine = this.#machineOf(log);
    this.ask('train');
    this.play();
  }

  ask(call: string, args: unknown = null): unknown {
    return valueOf(this.log(ECONOMY).ask(ANN, `heroes.${call}`, args));
  }

  strike(): unknown {
    return valueOf(this.log(EU).ask(ANN, 'field.strike'));
  }

  get row(): unknown {
    return valueOf(this.log(EU).query(ANN, 'field.row'));
  }

  /** The primary reports, which also does the region's due work. */
  report(): void {
    const standing = { players: this.standing, has: (each: number) => this.standing.has(each), isComplete: true };
    this.log(EU).apply(serviceCommand(reportVisits, changesToReport(this.#region?.parts() ?? [], standing)));
  }

  play(ms = 0): void {
    this.wait(ms);
    this.report();
    this.settle();
    this.report();
  }

  /** These logs change their rules. Without a file, they take the one that was published last. */
  publish(file: readonly Feature[] | undefined, logs: readonly number[] = [ECONOMY, EU]): void {
    if (file !== undefined) this.#files.push(file);
    for (const log of logs) {
      const group = this.log(log);
      const snapshot = group.machine.snapshot();
      group.machine = this.#machineOf(log);
      group.machine.restore(snapshot);
      assert.equal(decodeReply(group.apply(group.machine.opening?.() ?? assert.fail())).kind, 'done');
    }
  }

  #machineOf(log: number): AskedGroup['machine'] {
    const versionsOf = (at: number) => featureVersionsOf(partFor(log, this.#files[at] ?? []), String(at));
    const find = ({ name, code }: FeatureVersion) => this.#files[Number(code)]?.find((each) => each.name === name);
    const made = createVersionedMachine(
      { founding: versionsOf(0), wanted: versionsOf(this.#files.length - 1), find },
      { number: log, name: String(log), otherRegions: [], homeOf: () => ECONOMY },
      ({ cause }) => void this.faults.push(String(cause)),
    );
    if (log === EU) this.#region = made;
    return made.machine;
  }
}

const trained = (xp: number) => ({ player: ANN, motto: '', xp });

test('an absent region never blocks the source, and gets the newest row when it is back', () => {
  const front = new Front();
  for (let times = 0; times < 4_200; times++) assert.equal(front.ask('train'), null);
  front.settle();
  assert.notDeepEqual(front.row, trained(4_201), 'the outbox had no room for the last changes');
  front.wait(5_000);
  front.log(ECONOMY).ask(2, 'heroes.train');
  front.settle();
  assert.deepEqual([front.row, front.faults], [trained(4_201), []]);
});

test('rows follow their source for an hour after their player has left, and are then forgotten', () => {
  const front = new Front();
  front.standing.clear();
  front.play();
  front.play(5_000);
  front.ask('train');
  front.play(HOUR_MS - 1);
  assert.deepEqual(front.row, trained(2));
  front.play(1);
  front.ask('train');
  assert.deepEqual([front.row, front.pending(ECONOMY, EU)], ['missing', undefined]);
});

test('a mirror shows no row that is deleted or too large, and the log reports the large one', () => {
  const front = new Front();
  const rowAfter = (call: string, args?: unknown): unknown => {
    front.ask(call, args);
    front.play();
    return front.row;
  };
  assert.deepEqual(rowAfter('say', { motto: 'ä'.repeat(930) }), { ...trained(1), motto: 'ä'.repeat(930) });
  assert.deepEqual([rowAfter('say', { motto: 'ä'.repeat(950) }), front.strike()], ['too-large', 'struck']);
  assert.match(front.faults.join(), /the rows of player 1 have over 1900 bytes/);
  assert.equal(rowAfter('retire'), 'ready');
});

for (const [name, log, xp] of [
  ['region', EU, 2],
  ['economy', ECONOMY, 1],
] as const) {
  test(`a mirror is right again a minute after the ${name} was restored`, () => {
    const front = new Front();
    const snapshot = front.log(log).machine.snapshot();
    front.ask('train');
    front.play(10);
    front.log(log).machine.restore(snapshot);
    front.play(MINUTE_MS);
    assert.deepEqual(front.row, trained(xp));
    front.ask('train');
    front.settle();
    assert.deepEqual(front.row, trained(xp + 1));
  });
}

test('the rows of a player who has left are corrected too, and follow their source again', () => {
  const front = new Front(fileWith([]));
  front.publish(FIRST);
  const unwatched = front.log(ECONOMY).machine.snapshot();
  front.play();
  front.ask('train');
  front.standing.clear();
  front.play();
  front.play(5_000);
  front.log(ECONOMY).machine.restore(unwatched);
  front.play(MINUTE_MS);
  assert.deepEqual(front.row, trained(1));
  front.ask('train');
  front.settle();
  assert.deepEqual(front.row, trained(2));
});

test('no log keeps the rows and subscriptions that were under way when their mirror was removed', () => {
  const front = new Front();
  front.ask('say', { motto: 'my secret' });
  front.wait(MINUTE_MS);
  front.report();
  assert.ok(front.pending(ECONOMY, EU) && front.pending(EU, ECONOMY));
  front.publish(fileWith([]));
  front.settle();
  const call = { name: 'events.skipped', shape: skippedEvents };
  const skipped = front.logs.map((log) =>
    serviceValue(call, log.machine.query(serviceQuery(call, null), log.index, log.timeMs)),
  );
  assert.deepEqual(skipped, [[], []]);
  assert.ok(!Buffer.from(front.log(EU).machine.snapshot()).includes('my secret'));
});

test('a publish adds and removes mirrors while a player stands in the region', () => {
  const front = new Front(fileWith([]));
  for (const mirrored of [['levels'], ['levels', 'titles'], [], ['levels']]) {
    front.ask('train');
    front.settle();
    front.publish(fileWith(mirrored));
    assert.equal(front.strike(), mirrored.length === 0 ? 'struck' : 'not-here', 'commands wait for a new mirror');
    front.play();
    assert.equal(front.strike(), 'struck');
  }
  assert.deepEqual([front.row, front.faults], [trained(5), []]);
});

test('rules with renamed and added columns read the rows that former rules sent', () => {
  const front = new Front();
  front.publish(fileWith(['levels'], { points: t.counter.was('xp'), lives: t.int.default(3) }), [EU]);
  assert.deepEqual(front.row, { player: ANN, motto: '', points: 1, lives: 3 });
  front.publish(undefined, [ECONOMY]);
  front.ask('train');
  front.settle();
  assert.deepEqual([front.row, front.faults], [{ player: ANN, motto: '', points: 2, lives: 3 }, []]);
});

test("an export leaves a player's copies out, and neither an erasure nor a removed mirror keeps their text", () => {
  const front = new Front();
  const hasText = (): boolean => Buffer.from(front.log(EU).machine.snapshot()).includes('my secret');
  const say = (): void => {
    front.ask('say', { motto: 'my secret' });
    front.play();
    assert.ok(hasText());
  };
  const erase = (log: AskedGroup): string => {
    const call = { name: '$personal', shape: findPersonal };
    const page = log.machine.query(serviceQuery(call, { player: ANN, from: null }), log.index, log.timeMs);
    const { rows } = serviceValue(call, page) ?? assert.fail();
    const edits = rows.flatMap(({ of, key, erased }) => (erased === undefined ? [] : [{ of, key, ...erased }]));
    log.apply(serviceCommand({ name: EDIT_ROWS, shape: editRows }, edits));
    return JSON.stringify(rows.map(({ row }) => row));
  };
  say();
  assert.doesNotMatch(erase(front.log(EU)), /my secret/);
  assert.ok(!hasText(), 'the region needs no economy for this');
  erase(front.log(ECONOMY));
  front.play();
  assert.deepEqual(front.row, trained(1));
  say();
  front.publish(fileWith([]));
  assert.ok(!hasText());
});
