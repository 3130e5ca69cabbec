// The queue of effects keeps its limits, its keys and its players' data.
import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, t } from 'bluemarble';
import type { Finished, Started } from '../../../src/authoring/effects/effect-events.ts';
import { OPEN_EFFECTS_MAX, PLAYER_EFFECTS_MAX } from '../../../src/authoring/effects/effect-queue.ts';
import { starterOf } from '../../../src/authoring/effects/effect-rules.ts';
import { effectsFeature } from '../../../src/authoring/effects/effects-feature.ts';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { isForPrograms, mayMake, OPERATOR } from '../../../src/services/outside/permissions.ts';
import { type Answer, done, failed, refused } from '../../../src/services/sagas/step-answer.ts';
import { EntryChance } from '../../../src/world/core/chance.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { personalPage } from '../../../src/world/personal/find-rows.ts';
import { EFFECTS_OFF, toJsonBytes } from '../../../src/world/sagas/effects.ts';

const takes = { player: t.player, text: t.visibleText(2_000), pin: t.int.default(5).unexported };
const mail = effect({ takes, tries: 2, atOnce: 2, withinMs: 60_000 }, () => {})['~effect'];
const feature = effectsFeature(new Map(['a.mail', 'b.mail'].map((name) => [name, mail])));
const DONE = done(toJsonBytes(null));

class Log {
  queue = feature.create(new Map());
  readonly outcomes: Finished['$outcome'][] = [];
  readonly origin = 9;
  nowMs = 1_000;
  hasRoom = true;
  readonly emit = (_shape: unknown, event: unknown) =>
    this.hasRoom && this.outcomes.push((event as Finished).$outcome) > 0;

  /** Each start has the same position, as after a restore. */
  start(name = 'a.mail', text = 'hi'): void {
    const chance = new EntryChance({ index: 1, timeMs: 0, secret: undefined }, '');
    const emit = (_shape: unknown, event: Started) => this.queue.start(event, this);
    const entry = { nowMs: this.nowMs, chance, here: { homeOf: () => 1 }, emit };
    starterOf(name, mail, { isRunning: true, entry } as never).start({ player: 4, text });
  }

  get asked(): readonly number[] {
    return this.queue.open.inOrder('ticket').map(({ id }) => id);
  }

  answer(ticket: number, answer: Answer): void {
    this.queue.answered({ ticket, ...answer }, this);
  }

  pass(ms: number): void {
    this.nowMs += ms;
    this.queue.advance(this);
  }

  restored(code = feature): Log {
    const writer = new ByteWriter();
    feature.save(this.queue, writer);
    const loading = code.load(new ByteReader(writer.finish()), new Map());
    for (let step = loading.next(); ; step = loading.next())
      if (step.done) return Object.assign(new Log(), { queue: step.value, nowMs: this.nowMs });
  }
}

test('a failed try makes room for the next start, and the last one gives up', () => {
  const log = new Log();
  for (const _ of [1, 2, 3]) log.start();
  assert.deepEqual(log.asked, [1, 2]);
  log.answer(1, failed('down'));
  for (const ticket of [1, 2, 2]) log.answer(ticket, DONE);
  assert.deepEqual(log.asked, [3]);
  log.pass(1_000);
  log.answer(4, failed('down'));
  log.pass(90_000);
  log.answer(3, DONE);
  assert.deepEqual(
    log.outcomes.map(({ kind }) => kind),
    ['done', 'uncertain', 'uncertain'],
  );
  assert.partialDeepStrictEqual(takeReachedLimits(), [{ limit: 'effect-tries', at: 'a.mail' }]);
});

test('a node without effects never claims that nothing has happened', () => {
  const log = new Log();
  log.start();
  log.answer(1, refused(EFFECTS_OFF));
  assert.equal(log.outcomes[0]?.kind, 'uncertain');
});

test('no key can forge an outcome', () => {
  const call = { name: '$effects.answer', mode: 'command', by: 'service', feature } as never;
  assert.deepEqual([isForPrograms(call), mayMake(OPERATOR, call)], [false, false]);
});

test('a restored queue keeps the keys of open work, and gives later work other keys', () => {
  const log = new Log();
  log.start();
  const [lost, restored] = [log, log.restored()].map((each, at) => {
    each.pass(1 + at);
    each.start();
    assert.deepEqual(each.asked, [1, 2]);
    return Array.from(each.queue.open, ({ key }) => key);
  });
  assert.equal(restored?.[0], lost?.[0]);
  assert.notEqual(restored?.[1], lost?.[1]);
});

test('an outcome outlasts its time limit and a restart while its log takes no events', () => {
  const log = Object.assign(new Log(), { hasRoom: false });
  log.start();
  log.answer(1, DONE);
  log.pass(600_000);
  assert.equal(log.queue.skip(1, log), false);
  const later = log.restored();
  for (const _ of [1, 2]) later.pass(5_000);
  assert.deepEqual(later.outcomes, [{ kind: 'done', value: null }]);
});

test('one player has only a share of an effect, and can still start others', () => {
  const log = new Log();
  for (let count = 0; count <= PLAYER_EFFECTS_MAX; count++) log.start();
  log.start('b.mail');
  log.queue.start({ effect: 'a.mail', key: 'k', input: { 'a.mail': { player: 5 } } }, log);
  assert.deepEqual(log.outcomes, [{ kind: 'rejected', reason: 'too-many-effects' }]);
  assert.equal(log.queue.open.size, PLAYER_EFFECTS_MAX + 2);
  assert.partialDeepStrictEqual(takeReachedLimits(), [{ limit: 'open-effects' }]);
});

test('a full queue rejects its own effect only, and a large input throws in its rule', () => {
  const log = new Log();
  const start = { effect: 'a.mail', key: 'k', input: {} };
  for (let count = 0; count <= OPEN_EFFECTS_MAX; count++) log.queue.start(start, log);
  log.start('b.mail');
  assert.deepEqual(log.outcomes, [{ kind: 'rejected', reason: 'too-many-effects' }]);
  assert.deepEqual(log.asked, [1, 2, OPEN_EFFECTS_MAX + 1]);
  assert.partialDeepStrictEqual(takeReachedLimits(), [{ limit: 'open-effects' }]);
  assert.throws(() => log.start('b.mail', 'ä'.repeat(500)), /the input of b.mail has \d+ bytes/);
});

test("an export shows a player's open effects, and an erasure blanks their texts", () => {
  const log = new Log();
  log.start();
  const rowsOf = (player: number) =>
    personalPage([{ feature: feature as Feature, state: log.queue }], { player, from: null }).rows;
  assert.deepEqual(rowsOf(4)[0]?.row['input'], { 'a.mail': { player: 4, text: 'hi' } });
  assert.deepEqual(rowsOf(4)[0]?.erased?.set, { input: { 'a.mail': { player: 4, text: '-', pin: 5 } } });
  assert.deepEqual(rowsOf(5), []);
});

test("a removed effect's work stays where erasures find it, until the effect returns or an operator drops it", () => {
  const before = new Log();
  before.start();
  const without = effectsFeature(new Map([['b.mail', mail]]));
  const log = before.restored(without);
  // A region's start may arrive after the publish.
  log.start();
  for (const _ of [1, 2]) log.pass(7_200_000);
  const { rows } = personalPage([{ feature: without as Feature, state: log.queue }], { player: 4, from: null });
  const blank = { input: { 'a.mail': { player: 4, text: '-', pin: 5 } } };
  assert.deepEqual([rows[0]?.erased?.set, rows[1]?.erased?.set], [blank, blank]);
  assert.doesNotMatch(JSON.stringify(rows[0]?.row), /pin/);
  const returned = log.restored();
  for (const _ of [1, 2]) returned.pass(60_000);
  assert.deepEqual(
    returned.outcomes.map(({ kind }) => kind),
    ['uncertain', 'uncertain'],
  );
  log.start('b.mail');
  assert.ok(log.queue.skip(1, log));
  assert.deepEqual([log.outcomes, Array.from(log.queue.open, (row) => row.effect)], [[], ['b.mail']]);
  takeReachedLimits();
});
