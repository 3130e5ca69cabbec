// Live queries over a log that answers as it is told: what thousands of watchers cost, and answers that don't come.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Outcome, rejected } from '../../../src/base/errors.ts';
import { type PlayerId, playerId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import type { GroupCall } from '../../../src/services/calls/group-calls.ts';
import { LiveQueries } from '../../../src/services/gateway/live-queries.ts';
import type { Watcher } from '../../../src/services/gateway/live-requests.ts';
import { patched } from '../../../src/wire/clients/differences.ts';
import { edited } from '../../../src/wire/clients/edits.ts';
import { decodeQuery } from '../../../src/wire/calls/command.ts';
import { type News, news, run, type RunResult } from '../../../src/wire/clients/live-news.ts';
import type { WatchedFrame } from '../../../src/wire/clients/live-queries.ts';
import { decodeWith, integer, nothing, object, type Schema } from '../../../src/wire/schema.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** Its list has one row for the latest entry, unless a test says what is in it. What is called `mine` is each player's own. */
class Log {
  readonly #clock: VirtualClock;
  /** The way there and back, and what the query itself takes. */
  wayMs = 0;
  queryMs = 0;
  rows: readonly string[] | undefined;
  order = 1;
  epoch: number | undefined;
  /** Instead of what it would answer. */
  failure: Outcome<never> | undefined;
  /** The query itself throws, and the log still reports its changes. */
  throws = false;
  /** The entry that has brought its rules. */
  rulesOrder = 0;
  maxAgeMs = 0;
  reads: readonly string[] = ['pages'];
  readonly looks: string[] = [];
  args: Schema<unknown> = nothing as Schema<unknown>;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  readonly calls = {
    hasLimitOutcomes: false,
    opensHoldings: false,
    find: (name: string): GroupCall => {
      const feature = { name: 'notes', promise: 'linearizable' as const };
      return {
        name,
        feature,
        mode: 'query',
        by: name.includes('$') ? 'service' : 'player',
        args: this.args,
        value: this.args,
        ack: undefined,
        group: 2,
      };
    },
    ask: (o: {
      readonly call: GroupCall;
      readonly body: Uint8Array;
      settle(outcome: Outcome<never>, epoch?: number): void;
    }): void => {
      const {
        call: { name },
        body,
      } = o;
      const tookMs = this.wayMs + (name === 'notes.$run' ? this.queryMs : 0);
      const settle: typeof o.settle = (...answer) =>
        tookMs === 0
          ? o.settle(...answer)
          : void this.#clock.wakeAt(this.#clock.monotonicMs() + tookMs, () => o.settle(...answer));
      const { order } = this;
      if (this.failure !== undefined) return settle(this.failure);
      if (name === 'notes.$news') {
        const { after, topics } = decodeWith(news.args, decodeQuery(body).args);
        const changed = topics.map((topic) => ({ topic, allAt: order, digests: [], marks: [] }));
        const told: News = { after, beganAt: this.rulesOrder, topics: changed };
        return settle({ kind: 'done', order, value: told as never }, this.epoch);
      }
      const { call } = decodeWith(run.args, decodeQuery(body).args);
      this.looks.push(call);
      if (this.throws) return settle({ ...rejected('faulty-call'), order });
      const value: RunResult = {
        isOwn: call === 'mine',
        isTimed: false,
        reads: this.reads.map((topic) => ({ topic, digests: [], ranges: [] })),
        maxAgeMs: this.maxAgeMs,
        refused: null,
        isList: true,
        rows: this.rows ?? [`"${order} ${this.epoch}"`],
      };
      settle({ kind: 'done', order, value: value as never }, this.epoch);
    },
  };
}

class Reader implements Watcher {
  readonly player: PlayerId;
  readonly frames: string[] = [];

  constructor(player: number) {
    this.player = playerId(player);
  }

  offer(frame: string): boolean {
    this.frames.push(frame);
    return true;
  }
}

function opened(clock: VirtualClock = new VirtualClock()) {
  const log = new Log(clock);
  const live = new LiveQueries({
    clock,
    calls: log.calls,
    regionFor: () => undefined,
    survey: (args) => args as never,
  });
  const watch = (reader: Watcher, call: string, state: string | null = null): Outcome<null>[] => {
    const answers: Outcome<null>[] = [];
    live.asked(reader, { call: 'watch', args: { as: 1, call, state } }, (outcome) => answers.push(outcome));
    return answers;
  };
  return { clock, log, live, watch };
}

test('ten thousand who watch a list that changes all the time see two changes a second, and other lists go on', () => {
  const { clock, log, watch } = opened();
  const crowd = Array.from({ length: 10_000 }, (_, place) => new Reader(place + 1));
  for (const reader of crowd) watch(reader, 'notes.all');
  const other = new Reader(20_000);
  watch(other, 'notes.few');
  clock.advance(5_000);
  for (const { frames } of [...crowd, other]) frames.length = 0;
  for (let step = 0; step < 1_000; step++) {
    log.order += 1;
    clock.advance(10);
  }
  const seen = crowd.map(({ frames }) => frames.length);
  assert.ok(Math.min(...seen) >= 18 && Math.max(...seen) <= 21, `${Math.min(...seen)} to ${Math.max(...seen)}`);
  assert.ok(other.frames.length >= 18, String(other.frames.length));
  clock.advance(5_000);
  assert.ok(
    [...crowd, other].every(({ frames }) => frames.at(-1)?.includes(`"${log.order} `)),
    'the last state reaches everybody',
  );
});

/** Other work of the gateway takes so long that frames for thousands are under way while the next change comes. */
class BusyClock extends VirtualClock {
  override defer(run: () => void): void {
    this.wakeAt(this.monotonicMs() + 40, run);
  }
}

/** Has the list as a client makes it of the frames, and reads too slowly at times. */
class SlowReader extends Reader {
  list: readonly unknown[] = [];
  readonly #isSlow: () => boolean;

  constructor(player: number, isSlow: () => boolean) {
    super(player);
    this.#isSlow = isSlow;
  }

  override offer(frame: string): boolean {
    if (this.#isSlow()) return false;
    this.frames.push(frame);
    const { value, gone = [], put = [] } = frameIn(frame);
    this.list = (value as readonly unknown[] | undefined) ?? patched(this.list, { gone, put });
    return true;
  }
}

function frameIn(text = ''): WatchedFrame {
  return (JSON.parse(text) as { readonly value: WatchedFrame }).value;
}

/** Keeps no frames, since they are long. */
class Latest implements Watcher {
  readonly player: PlayerId;
  latest = '';
  rows = 0;
  isSlow = false;

  constructor(player: number) {
    this.player = playerId(player);
  }

  offer(frame: string): boolean {
    if (this.isSlow) return false;
    this.latest = frame;
    const { value, gone = [], put = [] } = frameIn(frame);
    this.rows = Array.isArray(value) ? value.length : this.rows - gone.length + put.length;
    return true;
  }
}

test('whoever misses changes, and comes or reads while they are sent, has the right list in the end', () => {
  const random = new Random('slow readers');
  const { clock, log, watch } = opened(new BusyClock());
  let isSlow = true;
  const crowd: SlowReader[] = [];
  const rows = Array.from({ length: 30 }, (_, place) => `"the row of place ${place}"`);
  for (let step = 0; step < 400; step++) {
    for (let more = 0; more < 4; more++) {
      const reader = new SlowReader(crowd.length + 1, () => isSlow && random.integer(0, 9) < 6);
      crowd.push(reader);
      watch(reader, 'notes.all');
    }
    rows[random.integer(0, rows.length - 1)] = `"the row of step ${step}"`;
    log.rows = [...rows];
    log.order += 1;
    clock.advance(random.integer(1, 30));
  }
  isSlow = false;
  clock.advance(5_000);
  const right = JSON.stringify(rows.map((row) => JSON.parse(row) as string));
  const wrong = crowd.filter(({ list }) => JSON.stringify(list) !== right);
  assert.equal(wrong.length, 0, `${wrong.length} of ${crowd.length} have another list`);
});

test('a query that is run for each player is run 250 times in 100 ms, until everybody has the latest', () => {
  const { clock, log, watch } = opened();
  const crowd = Array.from({ length: 2_000 }, (_, place) => new Reader(place + 1));
  for (const reader of crowd) watch(reader, 'notes.mine');
  clock.advance(3_000);
  log.looks.length = 0;
  log.order += 1;
  clock.advance(200);
  assert.ok(log.looks.length <= 750, String(log.looks.length));
  clock.advance(2_000);
  assert.equal(log.looks.length, 2_000);
  assert.ok(crowd.every(({ frames }) => frames.at(-1)?.includes(`"${log.order} `)));
});

test("a log that can't answer, or does not know the query yet, is asked again, and nobody loses what they have", () => {
  const { clock, log, watch } = opened();
  const [ann, bob] = [new Reader(1), new Reader(2)];
  assert.deepEqual(watch(ann, 'notes.all'), [{ kind: 'done', value: null }]);
  for (const failure of [
    { kind: 'unavailable', retryAfterMs: 9 },
    { kind: 'uncertain' },
    rejected('unknown-call'),
  ] as const) {
    log.failure = failure;
    log.order += 1;
    clock.advance(1_000);
    assert.equal(watch(bob, 'notes.few')[0]?.kind, 'unavailable');
  }
  assert.equal(ann.frames.length, 1);
  log.failure = undefined;
  clock.advance(200);
  assert.equal(ann.frames.length, 2);
  assert.equal(watch(bob, 'notes.few')[0]?.kind, 'done');
});

test('another primary of a region may have lost entries: everything is asked again', () => {
  const { clock, log, watch } = opened();
  log.epoch = 3;
  log.order = 50;
  const ann = new Reader(1);
  watch(ann, 'notes.all');
  clock.advance(1_000);
  log.epoch = 4;
  log.order = 49;
  clock.advance(200);
  assert.match(ann.frames.at(-1) ?? '', /"49 4"/);
  log.epoch = 5;
  clock.advance(200);
  assert.match(ann.frames.at(-1) ?? '', /"49 5"/);
});

test('a player who comes from another gateway, or reads again, is sent what has changed since, and not the whole list', () => {
  const { clock, log, watch } = opened();
  const rows = Array.from({ length: 100 }, (_, place) => `"the row of place ${place}"`);
  const change = (place: number): void => {
    rows[place] = `"${place} has changed"`;
    log.rows = [...rows];
    log.order += 1;
    clock.advance(200);
  };
  let isSlow = false;
  const [ann, bob, eve] = [new Reader(1), new SlowReader(2, () => isSlow), new SlowReader(3, () => false)];
  watch(ann, 'notes.all');
  watch(bob, 'notes.all');
  change(0);
  const { state } = frameIn(ann.frames.at(-1));
  const known = JSON.parse(`[${rows.join()}]`) as unknown[];
  isSlow = true;
  for (const place of [7, 50, 7]) change(place);
  for (const step of [1, 2]) rows.push(`"new ${step}"`);
  change(99);
  isSlow = false;
  bob.frames.length = 0;
  clock.advance(200);
  eve.list = known;
  watch(eve, 'notes.all', state);
  for (const reader of [bob, eve]) {
    assert.deepEqual(reader.list, JSON.parse(`[${rows.join()}]`));
    assert.ok(
      reader.frames.length > 0 && reader.frames.every((text) => frameIn(text).value === undefined),
      'no whole list',
    );
  }
  const other = new Reader(4);
  watch(other, 'notes.all', '1-abc');
  assert.deepEqual(frameIn(other.frames[0]).value, eve.list, 'a result that nobody here has known');
});

test('a query that takes other arguments since a file was published is never asked with the former ones', () => {
  const { clock, log, live, watch } = opened();
  const ann = new Reader(1);
  watch(ann, 'notes.all');
  const former = log.args;
  log.args = object({ page: integer(0, 9) }) as Schema<unknown>;
  live.codeChanged();
  log.looks.length = 0;
  log.order += 1;
  clock.advance(3_000);
  assert.equal(frameIn(ann.frames.at(-1)).refused?.reason, 'bad-arguments');
  assert.deepEqual([log.looks.length, ann.frames.length], [0, 2]);
  log.args = former;
  live.codeChanged();
  clock.advance(2_000);
  assert.match(ann.frames.at(-1) ?? '', /"2 undefined"/, 'the file was taken back');
});

test('a query that runs for each of ten thousand players holds up no list that they share', () => {
  const { clock, log, watch } = opened();
  for (let player = 1; player <= 10_000; player++) watch(new Reader(player), 'notes.mine');
  const ann = new Reader(20_000);
  watch(ann, 'notes.all');
  clock.advance(10_000);
  ann.frames.length = 0;
  for (let step = 0; step < 20; step++) {
    log.order += 1;
    clock.advance(100);
  }
  assert.ok(ann.frames.length >= 18, String(ann.frames.length));
});

test('results that a gateway has no room for are sent whole, and nobody has a wrong one', () => {
  const { clock, log, live, watch } = opened();
  const row = (step: number): string => `"${step} ${'x'.repeat(50_000)}"`;
  const few = '"a short row"';
  log.rows = [row(1), few];
  const crowd = Array.from({ length: 600 }, (_, place) => new Latest(place + 1));
  for (const reader of crowd) watch(reader, 'notes.mine');
  clock.advance(1_000);
  const mostKept = live.kept;
  assert.ok(mostKept > 60_000_000 && mostKept <= 64 * 1024 * 1024, String(mostKept));
  log.rows = [row(1), few, few];
  log.order += 1;
  clock.advance(1_000);
  const lengths = crowd.map(({ latest }) => latest.length);
  assert.ok(Math.min(...lengths) < 200 && Math.max(...lengths) > 50_000, 'some get the difference, some the list');
  assert.ok(crowd.every(({ rows }) => rows === 3));
  // Whoever could not read it gets it, though it was not kept.
  const late = crowd.at(-1);
  assert.ok(late);
  late.isSlow = true;
  log.rows = [row(2)];
  log.order += 1;
  clock.advance(1_000);
  assert.equal(late.rows, 3);
  late.isSlow = false;
  clock.advance(1_000);
  assert.equal(late.rows, 1);
  for (const reader of crowd) live.ended(reader);
  assert.equal(live.kept, 0);
});

test('a query that takes long leaves its log time for others, however often its table changes, and the last state arrives', () => {
  const { clock, log, watch } = opened();
  log.wayMs = 30;
  log.queryMs = 100;
  const ann = new Reader(1);
  watch(ann, 'notes.all');
  // A query rests after its second slow run.
  log.order += 1;
  clock.advance(1_000);
  log.looks.length = 0;
  for (let step = 0; step < 2_000; step++) {
    log.order += 1;
    clock.advance(10);
  }
  assert.ok(log.looks.length >= 8 && log.looks.length <= 10, `${log.looks.length} of 100 ms within 20 s`);
  clock.advance(5_000);
  assert.match(ann.frames.at(-1) ?? '', new RegExp(`"${log.order} `));
  log.queryMs = 0;
  log.looks.length = 0;
  for (let step = 0; step < 200; step++) {
    log.order += 1;
    clock.advance(10);
  }
  assert.ok(log.looks.length >= 8, 'a log that is far away is no reason to ask seldom');
});

test('a query whose answer has waited for an election is asked again at the next change', () => {
  const { clock, log, watch } = opened();
  const ann = new Reader(1);
  watch(ann, 'notes.all');
  log.queryMs = 3_000;
  log.order += 1;
  clock.advance(3_500);
  log.queryMs = 0;
  log.order += 1;
  clock.advance(300);
  assert.match(ann.frames.at(-1) ?? '', /"3 undefined"/);
});

test('a query that has thrown is asked again though nothing changes, since it may depend on the time', () => {
  const { clock, log, watch } = opened();
  const ann = new Reader(1);
  watch(ann, 'notes.all');
  log.order += 1;
  log.throws = true;
  clock.advance(1_000);
  assert.equal(frameIn(ann.frames.at(-1)).refused?.reason, 'faulty-call');
  log.throws = false;
  clock.advance(5_000);
  assert.deepEqual(frameIn(ann.frames.at(-1)).value, ['2 undefined']);
});

test('a sanction reaches the last of ten thousand watchers within a second, and so does its end', () => {
  const { clock, live, watch } = opened();
  let barred: { readonly reason: string } | undefined;
  const crowd = Array.from({ length: 10_000 }, (_, place) =>
    Object.assign(new Reader(place + 1), { barredFrom: () => barred }),
  );
  for (const reader of crowd) watch(reader, 'notes.all');
  const seeAll = (text: string): boolean => crowd.every(({ frames }) => frames.at(-1)?.includes(text));
  clock.advance(1_000);
  barred = { reason: 'call-closed' };
  live.reviewAll();
  clock.advance(1_000);
  assert.ok(seeAll('call-closed'));
  barred = undefined;
  clock.advance(1_000);
  assert.ok(seeAll('"1 undefined"'));
});

test('a query that reads no table is asked again when its log has other rules, and at no other entry', () => {
  const { clock, log, watch } = opened();
  log.reads = [];
  watch(new Reader(1), 'notes.motto');
  log.order += 1;
  clock.advance(1_000);
  assert.equal(log.looks.length, 1);
  log.rulesOrder = ++log.order;
  clock.advance(1_000);
  assert.equal(log.looks.length, 2);
});

test('maxAgeMs delays neither a publish that reaches the log after the gateway, nor a failover', () => {
  const { clock, log, live, watch } = opened();
  const ann = new Reader(1);
  const shownAfter = (change: () => unknown): string => {
    change();
    clock.advance(500);
    return /"(\d+ \d+)"/.exec(ann.frames.at(-1) ?? '')?.[1] ?? '';
  };
  log.maxAgeMs = 60_000;
  log.epoch = 1;
  watch(ann, 'notes.all');
  const changes = [
    () => live.codeChanged(),
    () => log.order++,
    () => (log.rulesOrder = ++log.order),
    () => log.order++,
    () => (log.epoch = 2),
  ];
  assert.deepEqual(changes.map(shownAfter), ['1 1', '1 1', '3 1', '3 1', '4 2']);
});

test('a watch of a long result that changes all the time gets 32,000 characters a second, and then the last state', () => {
  const { clock, log, watch } = opened();
  const ann = new Reader(1);
  watch(ann, 'notes.all');
  for (let step = 0; step < 200; step++) {
    log.rows = [`"${++log.order} ${'x'.repeat(20_000)}"`];
    clock.advance(100);
  }
  const seconds = ann.frames.join('').length / 32_000;
  assert.ok(seconds > 20 && seconds < 25, `the share of ${seconds} seconds in 20`);
  clock.advance(1_000);
  assert.ok(ann.frames.at(-1)?.includes(`"${log.order} `));
});

class NestedReader extends Reader {
  isSlow = false;

  reads(): boolean {
    return true;
  }

  override offer(frame: string): boolean {
    return !this.isSlow && super.offer(frame);
  }
}

function watchedBag(items: number) {
  const { clock, log, live } = opened();
  const ann = new NestedReader(1);
  const bagOf = (length: number): unknown => ({ items: Array.from({ length }, (_, id) => ({ id, kind: 'sword' })) });
  const fill = (length: number): void => {
    log.rows = [JSON.stringify(bagOf(length))];
    log.order += 1;
    clock.advance(300);
  };
  log.rows = [JSON.stringify(bagOf(items))];
  live.asked(ann, { call: 'watch', args: { as: 1, call: 'notes.mine', edits: true } }, () => {});
  clock.advance(300);
  return { ann, bagOf, fill };
}

test('a small change of a long result arrives at once, though the result has used up its share', () => {
  const { ann, fill } = watchedBag(20_000);
  fill(20_001);
  assert.deepEqual(JSON.parse(ann.frames[1] ?? '{}').w?.slice(2), [
    { at: [0, 'items'], put: [[20_000, { id: 20_000, kind: 'sword' }]] },
  ]);
});

test('a slow reader gets the missed edits in one frame, and not the whole result', () => {
  const { ann, bagOf, fill } = watchedBag(700);
  ann.isSlow = true;
  for (const length of [701, 699, 702]) fill(length);
  ann.isSlow = false;
  fill(702);
  const [, missed = '', ...more] = ann.frames;
  assert.ok(missed.length < 500 && more.length === 0, missed);
  assert.deepEqual(edited([bagOf(700)], JSON.parse(missed).value.edits), [bagOf(702)]);
});
