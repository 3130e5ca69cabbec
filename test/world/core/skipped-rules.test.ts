import assert from 'node:assert/strict';
import test from 'node:test';
import { PREVIOUS_REVISION, REVISE, REVISION } from '../../../src/world/core/revision.ts';
import {
  DUE_ROWS,
  HANG_PAUSE_MS,
  MARK,
  MARK_COUNT,
  skipInReads,
  skipKey,
  watchRules,
} from '../../../src/base/running-rule.ts';
import { feature, holdings, t, table, takes, world } from '../../../src/index.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';
import type { Skip } from '../../../src/wire/status/hangs.ts';
import { integer, nothing } from '../../../src/wire/schema.ts';
import {
  changeRules,
  type FeatureRegistry,
  onlyThese,
  RULES_CHANGE,
  versionOfFeature,
} from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedCopies } from '../../support/asked-copies.ts';
import { AskedGroup, START_MS } from '../../support/asked-group.ts';
import { valueIn } from '../../support/idle-world.ts';
import { tryLog } from '../../../src/host/code/log-trial.ts';
import { AddedEntries } from '../../../src/services/restore/past-log.ts';
import { decodeCommand, decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { deliverEvents, encodeEvent } from '../../../src/wire/events/events.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { countStep, REDUCED_STEPS_MAX } from '../../../src/base/step-budget.ts';
import { DEMO_GOODS } from '../../support/demo-options.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const ENTRY = { log: 2, index: 2, term: 1, timeMs: START_MS, sender: 0, number: 0 };
const RUN = { ...ENTRY, rule: 'smith.melt', player: 7, event: 0, family: 0 };
const SKIP: Skip = { ...RUN, isOff: false, code: '' };

const smith = feature('linearizable', { bars: table({ player: t.player.key, count: t.counter }) }).commands({
  melt: ({ bars, player }) => bars.add(player, { count: 1 }).count,
  forge: ({ bars, player }) => bars.add(player, { count: 10 }).count,
});

function groupWith(...skips: Skip[]): AskedGroup {
  return new AskedGroup(
    world({ smith }, DEMO_GOODS).filter(({ name }) => name === 'smith'),
    HERE,
    (features) => {
      return createVersionedMachine({ ...onlyThese(features), skips: () => skips }, HERE).machine;
    },
  );
}

function ask(group: AskedGroup, ...calls: string[]): readonly unknown[] {
  const answers = calls.map((call) => group.ask(7, `smith.${call}`));
  return answers.map((answer) => (answer.kind === 'done' ? answer.value : answer.reason));
}

test("a skip costs one call, and the client's retry gets the same answer", () => {
  const group = groupWith(SKIP);
  ask(group, 'melt');
  const command = group.command(7, 'smith.melt', null);
  const first = group.answer('smith.melt', group.apply(command));
  assert.equal(first.kind === 'rejected' && first.reason, 'faulty-call');
  assert.deepEqual(group.answer('smith.melt', group.apply(command)), first);
  assert.deepEqual(ask(group, 'melt'), [2]);
});

test('a rule that has hung for four players pauses for a minute, and then runs for the others', () => {
  const group = groupWith(
    ...[1, 2, 3, 4].map((player) => ({ ...SKIP, index: 2 * player, sender: 900 + player, player })),
  );
  const melt = (player: number): string => group.ask(player, 'smith.melt').kind;
  const ofHonest = [1, 2, 3, 4].map((player) => [melt(9), melt(player)][0]);
  group.machine.restore(group.machine.snapshot());
  assert.deepEqual([...ofHonest, melt(9)], ['done', 'done', 'done', 'done', 'rejected']);
  group.timeMs += HANG_PAUSE_MS;
  assert.equal(melt(9), 'done');
});

test('a skip leaves another entry at the same index alone', () => {
  assert.deepEqual(ask(groupWith({ ...SKIP, timeMs: START_MS - 1, isOff: true }), 'melt', 'melt'), [1, 2]);
});

test('a rule that is turned off stays off in a copy that begins with a later snapshot', () => {
  const [group, later] = [groupWith({ ...SKIP, isOff: true }), groupWith()];
  assert.deepEqual(ask(group, 'melt', 'melt', 'forge'), [1, 'faulty-call', 11]);
  later.machine.restore(group.machine.snapshot());
  assert.deepEqual([later.ask(8, 'smith.melt').kind, later.ask(8, 'smith.forge').kind], ['rejected', 'done']);
});

/** Its timer counts each run that wasn't skipped. */
const clock = feature('regional', { bells: table({ id: t.id, ringsAt: t.time.optional, rung: t.int }) })
  .commands({ wind: ({ bells, now }) => bells.insert({ ringsAt: now + 1, rung: 0 }).id })
  .queries({ rung: ({ bells }) => bells.get(1)?.rung ?? 0 })
  .at('bells.ringsAt', ({ bells }, { id, rung }) => void bells.update(id, { ringsAt: null, rung: rung + 1 }));
const clocks = world({ clock }, DEMO_GOODS).filter(({ name }) => name === 'clock');
const versionsBy = (code: string) => clocks.map((each) => versionOfFeature(each, code));
const LOST: Skip = { ...RUN, index: 9, rule: 'clock.bells.ringsAt', player: 0, isOff: true, code: 'faulty' };

/** Returns a log that has restarted with a skip whose entry is lost. Its timer is due. */
function afterLostEntry(firstCode = 'faulty') {
  let [skips, wanted] = [[] as Skip[], versionsBy('faulty')];
  const rules = (): FeatureRegistry => ({
    ...onlyThese(clocks),
    founding: versionsBy(firstCode),
    wanted,
    skips: () => skips,
  });
  const log = new AskedGroup(clocks, HERE, () => createVersionedMachine(rules(), HERE).machine);
  log.ask(7, 'clock.wind');
  skips = [LOST];
  log.restart();
  log.timeMs += 1_000;
  const want = (code: string): void => {
    wanted = versionsBy(code);
    log.restart();
  };
  const open = (): unknown => log.apply(log.machine.opening?.() ?? assert.fail('the log wants no entry'));
  const rungLater = (): unknown => {
    log.timeMs += 3_600_000;
    log.ask(7, 'clock.wind');
    return valueIn(log.query(7, 'clock.rung'));
  };
  return { log, rules, want, open, rungLater };
}

test('a rule goes off although its skipped entry is lost, and no other entry comes first', () => {
  const { log, open, rungLater } = afterLostEntry();
  const waits = () => [
    log.machine.mustWait?.(new Uint8Array(), 'command'),
    log.machine.dueMs?.(START_MS) === undefined,
  ];
  assert.deepEqual(waits(), [true, true]);
  open();
  assert.deepEqual(waits(), [false, false]);
  log.restart();
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 0]);
});

test('such a rule runs again after a publish, although a slow leader turns it off once more', () => {
  const { log, want, open, rungLater } = afterLostEntry();
  const outdated = log.machine.opening?.() ?? assert.fail();
  want('corrected');
  for (let entry = 0; entry < 2; entry++) open();
  log.apply(outdated);
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 1]);
});

/** Returns a log that a restore has put before a hang, and that has the corrected code. It refuses each publish. */
function restoredAndCorrected() {
  const flags = feature('linearizable', { bars: table({ player: t.player.key, count: t.flag }) }).commands({
    melt: () => null,
  });
  const [corrected, unfit] = [world({ smith }), world({ smith: flags }, DEMO_GOODS)].map((all) =>
    all.filter(({ name }) => name === 'smith'),
  ) as [Feature[], Feature[]];
  const live = new LiveFeatures(corrected, 'corrected');
  const studio = { digest: 'corrected', live, former: () => unfit[0] };
  const rules = logRules({ number: HERE.number, features: ['smith'] }, { features: corrected, studio } as never);
  const log = new AskedGroup(corrected, HERE, () => createVersionedMachine(rules, HERE).machine);
  log.timeMs = START_MS + 1_000;
  ask(log, 'melt', 'melt');
  live.skip([{ ...SKIP, index: 99, isOff: true, code: 'faulty' }]);
  const delivery = serviceCommand({ name: 'events.deliver', shape: deliverEvents }, { origin: 3, events: [] });
  return {
    log,
    rules,
    publish: () => live.want({ features: unfit, digest: 'next', logs: new Map() }),
    open: () => log.apply(log.machine.opening?.() ?? assert.fail('the log wants no entry')),
    holdsEvents: () => log.machine.mustWait?.(delivery, 'command'),
  };
}

test('corrected code that a restore has put before the hang runs on while the next publish waits', () => {
  const { log, rules, publish, open } = restoredAndCorrected();
  open();
  rules.mayChange = () => false;
  publish();
  assert.deepEqual([log.machine.opening?.(), ask(log, 'melt')], [undefined, [3]]);
});

test('such code rejects its calls after a restart, but only while the next publish waits', () => {
  const { log, rules, publish, open } = restoredAndCorrected();
  rules.mayChange = () => false;
  publish();
  log.restart();
  open();
  assert.deepEqual(ask(log, 'melt', 'forge'), ['faulty-call', 12]);
  rules.mayChange = () => true;
  for (let entry = 0; entry < 2; entry++) open();
  assert.deepEqual(ask(log, 'melt'), [13]);
});

test('restored code that hangs too takes a skip of its own while the next publish waits', () => {
  const { log, rules, publish, open } = restoredAndCorrected();
  open();
  rules.mayChange = () => false;
  publish();
  const skips = [...(rules.skips?.() ?? []), { ...SKIP, index: 9, timeMs: log.timeMs, isOff: true, code: 'corrected' }];
  rules.skips = () => skips;
  log.restart();
  open();
  assert.deepEqual(ask(log, 'melt', 'forge'), ['faulty-call', 12]);
});

test('such code fails no call after a restart, although the log refuses the next publish', () => {
  const { log, publish, open, holdsEvents } = restoredAndCorrected();
  publish();
  log.restart();
  const held = [];
  // These entries turn the rule off, ask for the change, and turn the rule on.
  for (let entry = 0; entry < 3; entry++) {
    held.push(holdsEvents());
    open();
  }
  assert.deepEqual([...held, holdsEvents()], [true, true, true, false]);
  assert.deepEqual(ask(log, 'melt'), [3]);
});

test('such a rule goes off again if a later publish brings its code back, by an entry with other bytes', () => {
  const { log, want, open, rungLater } = afterLostEntry();
  const first = log.machine.opening?.();
  open();
  log.index = LOST.index;
  for (const code of ['corrected', 'faulty']) {
    want(code);
    open();
  }
  assert.notDeepEqual(log.machine.opening?.(), first);
  open();
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 0]);
});

for (const [code, rung] of [
  ['faulty', 0],
  ['corrected', 1],
] as const) {
  test(`a log that went back to earlier code runs no such timer on its way to the ${code} code`, () => {
    const { log, want, open, rungLater } = afterLostEntry('earlier');
    want(code);
    while (log.machine.opening?.() !== undefined) open();
    assert.equal(valueIn(log.query(7, 'clock.rung')), 0);
    assert.equal(rungLater(), rung);
  });
}

test('a rule of earlier code runs again if the world returns to that code before the log has changed', () => {
  const { log, want, open, rungLater } = afterLostEntry('earlier');
  open();
  want('earlier');
  open();
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 1]);
});

test("a slow leader's entry doesn't leave the rule off in earlier code that a publish has brought back", () => {
  const { log, want, open, rungLater } = afterLostEntry('earlier');
  const late = log.machine.opening?.() ?? assert.fail();
  log.timeMs = START_MS;
  for (const code of ['faulty', 'earlier']) {
    log.apply(serviceCommand({ name: RULES_CHANGE, shape: changeRules }, versionsBy(code)));
    log.index += LOST.index;
  }
  want('earlier');
  log.apply(late);
  open();
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 1]);
});

test("a leader turns the rule off although its replay hasn't reached the code that hung", () => {
  const { log, rungLater } = afterLostEntry('earlier');
  const appended = log.machine.opening?.() ?? assert.fail();
  log.timeMs = START_MS;
  log.apply(serviceCommand({ name: RULES_CHANGE, shape: changeRules }, versionsBy('faulty')));
  log.apply(appended);
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 0]);
});

test('a log that went back to earlier code keeps the rule on, after one entry that runs no timer', () => {
  const { log, want, open, rungLater } = afterLostEntry('earlier');
  want('earlier');
  const before = log.machine.snapshot();
  open();
  assert.deepEqual(log.machine.snapshot(), before);
  assert.deepEqual([log.machine.opening?.(), rungLater()], [undefined, 1]);
});

test("a restore's own commands follow the entry that turns the rule off", () => {
  const { log, rules } = afterLostEntry();
  const machine = createVersionedMachine(rules(), HERE);
  machine.machine.restore(log.machine.snapshot());
  const added = new AddedEntries({ machine, end: { index: log.index, term: 1, timeMs: START_MS } } as never);
  added.add(clocks[0] ?? assert.fail(), 'wind', null as never, log.timeMs);
  log.restart();
  for (const { data } of added.entries) log.apply(data);
  assert.deepEqual([added.entries.length, valueIn(log.query(7, 'clock.rung'))], [2, 0]);
});

test('a running zone turns a rule off that hung in another zone of its region, but not in another region', () => {
  const rungAfter = (skip: Skip): unknown => {
    const live = new LiveFeatures(clocks, 'faulty');
    const plan = { number: HERE.number, features: ['clock'], copies: [], zoneOf: 5 };
    const studio = { digest: 'faulty', live, former: () => undefined };
    const rules = { ...logRules(plan, { features: clocks, studio } as never), founding: versionsBy('faulty') };
    const log = new AskedGroup(clocks, HERE, () => createVersionedMachine(rules, HERE).machine);
    log.ask(7, 'clock.wind');
    live.skip([skip]);
    for (let first; (first = log.machine.opening?.());) log.apply(first);
    log.timeMs += 1_000;
    log.ask(7, 'clock.wind');
    return valueIn(log.query(7, 'clock.rung'));
  };
  assert.deepEqual([rungAfter({ ...LOST, log: 7, family: 5 }), rungAfter({ ...LOST, log: 6, family: 6 })], [0, 1]);
});

test('a log that has refused a publish still serves after a skip in another log', () => {
  const flags = feature('linearizable', { bars: table({ player: t.player.key, count: t.flag }) }).commands({
    melt: () => null,
  });
  const [former, unfit] = [world({ smith }), world({ smith: flags }, DEMO_GOODS)].map((all) =>
    all.filter(({ name }) => name === 'smith'),
  ) as [Feature[], Feature[]];
  const live = new LiveFeatures(former, 'former');
  const studio = { digest: 'former', live, former: () => unfit[0] };
  const rules = logRules({ number: HERE.number, features: ['smith'] }, { features: former, studio } as never);
  const log = new AskedGroup(former, HERE, () => createVersionedMachine(rules, HERE).machine);
  ask(log, 'melt', 'melt');
  live.want({ features: unfit, digest: 'unfit', logs: new Map() });
  const reply = decodeReply(log.apply(log.machine.opening?.() ?? assert.fail()));
  assert.equal(reply.kind === 'rejected' && reply.reason, 'rules-refused');
  const isHeld = (): unknown => log.machine.mustWait?.(log.command(7, 'smith.melt', null), 'command');
  const before = isHeld();
  live.skip([{ ...LOST, log: 6, family: 6 }]);
  assert.deepEqual([before, isHeld()], [false, false]);
});

test('a player turns no rule off', () => {
  const { log, rungLater } = afterLostEntry();
  const { call, args } = decodeCommand(log.machine.opening?.() ?? assert.fail());
  assert.equal(decodeReply(log.apply(log.command(7, call, args))).kind, 'rejected');
  assert.equal(rungLater(), 1);
});

test('the trial of a publish turns such a rule off, and then tries the change', () => {
  const { log, rules, want } = afterLostEntry();
  want('corrected');
  const snapshot = { index: log.index, term: 1, timeMs: log.timeMs, state: log.machine.snapshot() };
  const stored = { snapshot, entries: [] } as never;
  const trial = tryLog({ isRegion: false, stored, here: HERE, clock: { monotonicMs: () => 0 }, rules, at() {} });
  const [{ name, before, after } = assert.fail('nothing changed')] = trial?.features ?? [];
  assert.deepEqual([name, after], ['clock', before]);
});

test('the trial of a publish tries the way back too, although a rule must go off first', () => {
  const { log, rules, want } = afterLostEntry();
  want('corrected');
  const snapshot = { index: log.index, term: 1, timeMs: log.timeMs, state: log.machine.snapshot() };
  const changes: number[] = [];
  const previousRules = () => ({ ...rules(), wanted: versionsBy('faulty'), changed: () => void changes.push(1) });
  const stored = { snapshot, entries: [] } as never;
  tryLog({ isRegion: false, stored, here: HERE, clock: { monotonicMs: () => 0 }, rules, previousRules, at() {} });
  assert.equal(changes.length, 1);
});

/** Returns a function that says what a watchdog would note at that moment. */
function watchdog(): () => Omit<Skip, 'isOff'> {
  const [marks, names] = [new Float64Array(MARK_COUNT), ['']];
  watchRules({ marks, numberOf: (name) => names.push(name) - 1, slowRunEnded() {} });
  return () => {
    const now = Object.fromEntries(Object.entries(MARK).map(([name, at]) => [name, marks[at] ?? 0]));
    const { run, rule = 0, code = 0 } = now;
    return { ...RUN, ...now, rule: run === 0 ? '' : (names[rule] ?? ''), code: names[code] ?? '' };
  };
}

const called = { name: 'hall.called', args: integer(0, 9) };

/** Returns a log whose rules note their runs. `loseEntry` skips the latest run, and takes its entry back. */
function hall(foundingRevision = REVISION) {
  const look = watchdog();
  const [runs, skips]: [Skip[], Skip[]] = [[], []];
  const run = (): void => void runs.push({ ...look(), isOff: false });
  const rules = feature('regional', { bells: table({ id: t.id, at: t.time }) })
    .commands({ say: run, wind: ({ bells, now }) => bells.insert({ at: now + 500 }).id })
    .at('bells.at', ({ bells }, { id }) => void [bells.delete(id), run()])
    .onEvent(called, run);
  const features = world({ hall: rules }, DEMO_GOODS).filter(({ name }) => name === 'hall');
  const versions = features.map((each) => versionOfFeature(each, 'faulty'));
  const registry = {
    ...onlyThese(features),
    founding: versions,
    wanted: versions,
    foundingRevision,
    skips: () => skips,
  };
  const log = new AskedGroup(features, HERE, () => createVersionedMachine(registry, HERE).machine);
  const before = log.machine.snapshot();
  const loseEntry = (): void => {
    skips.push(...runs.splice(0));
    log.restart();
    log.machine.restore(before);
    log.timeMs += 1;
    log.apply(log.machine.opening?.() ?? assert.fail('the log wants no entry'));
    log.restart();
  };
  return { log, runs, loseEntry };
}

test("a client's retry doesn't hang again although the skipped entry is lost, and neither does that player's next call", () => {
  const { log, runs, loseEntry } = hall();
  const command = log.command(7, 'hall.say', null);
  log.apply(command);
  loseEntry();
  const answer = log.answer('hall.say', log.apply(command));
  assert.deepEqual([answer.kind === 'rejected' && answer.reason, runs.length], ['faulty-call', 0]);
  assert.deepEqual([log.ask(7, 'hall.say').kind, runs.length], ['rejected', 0]);
  assert.deepEqual([log.ask(8, 'hall.say').kind, runs.length], ['done', 1]);
});

test("beside the previous release, a skip holds only for its call, because that release would run the player's next", () => {
  const { log, loseEntry } = hall(PREVIOUS_REVISION);
  log.ask(7, 'hall.say');
  loseEntry();
  assert.equal(log.ask(7, 'hall.say').kind, 'done');
  log.apply(REVISE);
  log.apply(log.machine.opening?.() ?? assert.fail('the log wants no entry'));
  assert.equal(log.ask(7, 'hall.say').kind, 'rejected');
});

test('a timer that hangs for one row goes on for the others', () => {
  const { log, runs, loseEntry } = hall();
  const ring = (): unknown => {
    log.ask(8, 'hall.wind');
    log.ask(8, 'hall.wind');
    log.timeMs += 1_000;
    return log.ask(8, 'hall.say').kind;
  };
  ring();
  assert.deepEqual(
    runs.map(({ sender }) => sender === DUE_ROWS),
    [true, true, false],
  );
  runs.length = 1;
  loseEntry();
  assert.equal(ring(), 'done');
  assert.deepEqual(
    runs.map(({ sender, number }) => sender === DUE_ROWS && number),
    [2, false],
  );
});

test("an event that comes again doesn't hang again although the skipped entry is lost, and the next one runs", () => {
  const { log, runs, loseEntry } = hall();
  const deliver = (...numbers: number[]): void => {
    const events = numbers.map((number) => ({ number, body: encodeEvent(called, number) }));
    log.apply(serviceCommand({ name: 'events.deliver', shape: deliverEvents }, { origin: 3, events }));
  };
  deliver(5);
  loseEntry();
  deliver(4, 5, 6);
  assert.deepEqual(
    runs.map(({ event }) => event),
    [1, 3],
  );
});

test('the watchdog names a schema and a `spends`, wherever they run', async () => {
  const [look, seen] = [watchdog(), new Set<string>()];
  const validate = (value: unknown) => (seen.add(`schema of ${look().rule}`), { value });
  const spends = () => (seen.add(`spends of ${look().rule}`), { gold: 1 });
  const shop = feature('linearizable', { holdings }).commands({
    buy: takes({ '~standard': { version: 1, vendor: 'test', validate } }, () => null, { spends }),
  });
  // Only the gateways of older shards run `spends`.
  const older = { shards: 2, hasOlderShards: true };
  await simulate(world({ shop }, { stock: [], newPlayers: { gold: 9, items: [] } }), older, async (game) => {
    for (const me of [await game.player('ann'), await game.player('bob')]) await me.shop.buy({} as never).orThrow();
  });
  assert.deepEqual([...seen], ['schema of shop.buy', 'spends of shop.buy']);
});

test("a skip in a convergent feature costs one player's calls, or one event", (context) => {
  const look = watchdog();
  const skipped = new Set<string>();
  const skipThisRun = (): void => void skipped.add(skipKey(look().rule, look().event || look().player));
  const rang = { name: 'tower.rang', args: nothing };
  const notes = feature('convergent', { marks: table({ player: t.player.key, count: t.counter }) })
    .commands({ note: skipThisRun })
    .onEvent(rang, skipThisRun);
  const copies = new AskedCopies(world({ notes }).filter(({ name }) => name === 'notes') as never);
  skipInReads(skipped);
  context.after(() => skipInReads(new Set()));
  for (const each of [7, 8]) {
    copies.value(0, each, 'notes.note');
    copies.emit(0, rang, null, each);
  }
  assert.throws(() => copies.ask(1, 7, 'notes.note'), /skipped it/);
  assert.throws(() => copies.emit(1, rang, null, 7), /skipped it/);
});

test('a skipped query is a faulty call for its player, and works for others', async (context) => {
  context.after(() => skipInReads(new Set()));
  await simulate(
    world({ smith: smith.queries({ owner: ({ player }) => player }) }, { stock: [] }),
    {},
    async (game) => {
      const [ann, bob] = [await game.player('ann'), await game.player('bob')];
      skipInReads(new Set([skipKey('smith.owner', await ann.smith.owner().orThrow())]));
      // The simulator throws this for `faulty-call`, and not for `bad-arguments`.
      await assert.rejects(ann.smith.owner().orThrow(), { name: 'RuleError' });
      assert.equal((await bob.smith.owner()).kind, 'done');
    },
  );
});

test('a hand-written due has a name for the watchdog, and a budget that shrinks after overruns', () => {
  const look = watchdog();
  let [rule, steps] = ['', 0];
  const due = (): never => {
    ({ rule } = look());
    for (steps = 0; ; steps++) countStep();
  };
  const { tables: _, ...plain } = world({ smith }, DEMO_GOODS).find(({ name }) => name === 'smith') ?? assert.fail();
  const { machine } = createVersionedMachine(onlyThese([{ ...plain, due }]), HERE);
  for (let round = 0; round < 8; round++) machine.dueMs?.(START_MS);
  assert.deepEqual([rule, steps], ['smith.due', REDUCED_STEPS_MAX]);
});
