import assert from 'node:assert/strict';
import test from 'node:test';
import type { Published } from '../../../src/runtime/ports.ts';
import { Dispatcher, type LedLog, REST_MS } from '../../../src/services/core/dispatcher.ts';
import { EventOutbox, toLogs, UNTRIMMED_EVENTS_MAX } from '../../../src/services/events/event-outbox.ts';
import type { EventBatch } from '../../../src/wire/events/events.ts';
import type { GroupAnswer } from '../../../src/wire/peers/peer.ts';
import type { AskedGroup } from '../../support/asked-group.ts';
import { ASIA, EU, LinkedLogs } from '../../support/linked-logs.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** A dispatcher for the region `eu`, which the test leads, commits and answers for. */
class Bench {
  readonly clock = new VirtualClock();
  readonly logs = new LinkedLogs();
  readonly dispatcher: Dispatcher;
  readonly published: EventBatch[] = [];
  leads = true;
  looks = 0;
  committed = Number.MAX_SAFE_INTEGER;
  /** How a batch fares; by default it arrives. */
  fate: (batch: EventBatch) => Published = (batch) => ({
    kind: 'taken',
    ...this.logs.deliver(batch),
  });
  /** What becomes of a trim; by default it is applied. */
  trim: (command: Uint8Array) => GroupAnswer = (command) => ({
    kind: 'answered',
    reply: this.logs.eu.apply(command),
  });
  #said = 0;

  constructor(reports?: LedLog['reports']) {
    const { eu } = this.logs;
    const way = toLogs({
      publish: (batch, notify) => {
        this.published.push(batch);
        this.clock.wakeAt(this.clock.monotonicMs() + 10, () => notify(this.fate(batch)));
      },
    });
    const log: LedLog = {
      number: EU,
      ...(reports && { reports }),
      leadership: () => {
        this.looks += 1;
        return this.leads ? { term: 1, committed: Math.min(this.committed, eu.index) } : undefined;
      },
      read: (request) => eu.machine.query(request, eu.index, eu.timeMs),
      propose: (command, answer) => answer(this.trim(command)),
    };
    this.dispatcher = new Dispatcher(this.clock, [new EventOutbox(log, way)]);
    this.dispatcher.start();
  }

  say(): void {
    this.#said += 1;
    const message = { channel: 'world', text: `${this.#said}` };
    this.logs.eu.ask(this.#said, 'chat.say', message);
    this.dispatcher.changed(EU);
  }

  heard(at: AskedGroup = this.logs.asia): readonly string[] {
    const answer = at.query(1, 'chat.history', { channel: 'world' });
    const messages = answer.kind === 'done' ? answer.value : assert.fail();
    return (messages as { text: string }[]).map(({ text }) => text);
  }

  /** Batches for one destination: the others are away, unless the test has them. */
  get forAsia(): readonly EventBatch[] {
    return this.published.filter(({ to }) => to === ASIA);
  }
}

function toAsiaOnly(bench: Bench): void {
  const { fate } = bench;
  bench.fate = (batch) => (batch.to === ASIA ? fate(batch) : { kind: 'unknown' });
}

test('what is emitted arrives soon, and is then forgotten', () => {
  const bench = new Bench();
  toAsiaOnly(bench);
  for (let count = 0; count < 3; count++) bench.say();
  bench.clock.advance(70);
  assert.deepEqual(bench.heard(), ['1', '2', '3']);
  bench.clock.advance(1_000);
  assert.equal(bench.forAsia.length, 1);
  assert.equal(bench.logs.pending(EU, ASIA), undefined);
});

test('a log trims delivered events once a second, and at once if many take its room', () => {
  const bench = new Bench();
  toAsiaOnly(bench);
  const { trim } = bench;
  let trims = 0;
  bench.trim = (command) => (trims++, trim(command));
  for (let count = 0; count < 60; count++) {
    bench.say();
    bench.clock.advance(50);
  }
  assert.equal(trims, 3);
  for (let count = 0; count < UNTRIMMED_EVENTS_MAX; count++) bench.say();
  bench.clock.advance(200);
  assert.equal(bench.logs.pending(EU, ASIA), undefined);
});

test('nothing leaves before it is committed, nor from a copy that does not lead', () => {
  const bench = new Bench();
  toAsiaOnly(bench);
  bench.committed = 1;
  for (let count = 0; count < 2; count++) bench.say();
  bench.clock.advance(1_000);
  assert.deepEqual(bench.heard(), ['1']);
  bench.leads = false;
  bench.committed = 2;
  bench.clock.advance(1_000);
  assert.deepEqual(bench.heard(), ['1']);
  bench.leads = true;
  bench.clock.advance(1_000);
  assert.deepEqual(bench.heard(), ['1', '2']);
});

test('one batch is under way to a destination; what comes meanwhile follows in its order', () => {
  const bench = new Bench();
  toAsiaOnly(bench);
  bench.say();
  bench.clock.advance(6);
  bench.say();
  bench.say();
  bench.clock.advance(60);
  assert.deepEqual(
    bench.forAsia.map(({ events }) => events.length),
    [1, 2],
  );
  assert.deepEqual(bench.heard(), ['1', '2', '3']);
});

test('a log that does not answer is asked more and more rarely, and holds up no other one', () => {
  const bench = new Bench();
  const { fate } = bench;
  bench.fate = (batch) => (batch.to === ASIA ? { kind: 'unknown' } : { kind: 'taken', upTo: Number.MAX_SAFE_INTEGER });
  bench.say();
  bench.clock.advance(1_000);
  const first = bench.forAsia.length;
  bench.clock.advance(60_000);
  const before = bench.forAsia.length;
  bench.clock.advance(10_000);
  const later = bench.forAsia.length - before;
  assert.ok(
    first >= 5 && later >= 9 && later <= 10,
    `${first} times in the first second, ${later} times in the last ten`,
  );
  assert.equal(bench.published.filter(({ to }) => to !== ASIA).length, 2);
  bench.fate = fate;
  bench.clock.advance(1_100);
  assert.deepEqual(bench.heard(), ['1']);
});

test('answers are recorded though this node was not sure for a moment that it leads the log', () => {
  const bench = new Bench();
  toAsiaOnly(bench);
  bench.say();
  bench.clock.advance(20);
  bench.leads = false;
  bench.clock.advance(1_000);
  bench.leads = true;
  bench.clock.advance(1_500);
  assert.deepEqual(bench.heard(), ['1']);
  assert.equal(bench.logs.pending(EU, ASIA), undefined);
});

test('what was taken is forgotten as soon as that can be written down, and is not sent twice', () => {
  const bench = new Bench();
  toAsiaOnly(bench);
  const { trim } = bench;
  bench.trim = () => ({ kind: 'moved', leader: undefined, term: 0 });
  bench.say();
  bench.clock.advance(1_000);
  bench.trim = trim;
  bench.clock.advance(1_500);
  assert.deepEqual([bench.heard(), bench.forAsia.length], [['1'], 1]);
  assert.equal(bench.logs.pending(EU, ASIA), undefined);
});

test('a dispatcher that has stopped leaves nothing behind', () => {
  const bench = new Bench();
  bench.say();
  bench.dispatcher.stop();
  bench.clock.advance(1_000);
  assert.deepEqual(bench.published, []);
  assert.equal(bench.clock.timers, 0);
});

test("a quiet log's outbox rests, and the next event still leaves at once", () => {
  const bench = new Bench('all');
  toAsiaOnly(bench);
  bench.clock.advance(2 * REST_MS);
  bench.looks = 0;
  bench.clock.advance(2 * REST_MS);
  assert.equal(bench.looks, 2);
  bench.say();
  bench.clock.advance(20);
  assert.deepEqual(bench.heard(), ['1']);
});

test("an election ends a follower's rest, and a leader finds events that nobody has reported", () => {
  const bench = new Bench('elections');
  bench.fate = (batch) => ({
    kind: 'taken',
    ...(batch.to === ASIA ? bench.logs.deliver(batch) : { upTo: batch.events.at(-1)?.number ?? 0 }),
  });
  bench.leads = false;
  bench.clock.advance(2 * REST_MS);
  bench.leads = true;
  bench.dispatcher.changed(EU);
  for (const [player, quietMs] of [100, 2 * REST_MS].entries()) {
    bench.clock.advance(quietMs);
    bench.logs.eu.ask(player + 1, 'chat.say', { channel: 'world', text: 'hello' });
    bench.clock.advance(300);
    assert.equal(bench.heard().length, player + 1);
  }
});
