import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { Dispatcher, type LedLog } from '../../../src/services/core/dispatcher.ts';
import { EventOutbox, PeerEvents, toLogs } from '../../../src/services/events/event-outbox.ts';
import type { EventShape } from '../../../src/wire/events/events.ts';
import { integer, nothing, object } from '../../../src/wire/schema.ts';
import { command, type Feature, query, taker } from '../../../src/world/core/feature.ts';
import { ALWAYS_EVENTS_MAX } from '../../../src/world/core/outboxes.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const question: EventShape<null> = { name: 'quiz.question', args: nothing };
const answer: EventShape<null> = { name: 'quiz.answer', args: nothing };

/** Players ask other logs as much as they may; each question is answered by one event. */
const quiz: Feature<{ asked: number; answered: number }> = {
  name: 'quiz',
  promise: 'regional',
  version: 1,
  needs: [],
  commands: {
    askAll: command(
      'player',
      { args: object({ to: count }), value: nothing, refusals: [] },
      (state: { asked: number }, { to }, { emit }) => {
        while (emit(question, null, { to, keep: 'always' })) state.asked += 1;
        return done(null);
      },
    ),
  },
  queries: {
    counts: query(
      'player',
      { args: nothing, value: object({ asked: count, answered: count }), refusals: [] },
      (state: { asked: number; answered: number }) => done({ ...state }),
    ),
  },
  events: [
    taker(question, (_state, _args, { emit, origin }) => {
      assert.ok(emit(answer, null, { to: origin, keep: 'always' }), 'an answer finds room');
    }),
    taker(answer, (state: { answered: number }) => {
      state.answered += 1;
    }),
  ],
  create: () => ({ asked: 0, answered: 0 }),
  advance() {},
  save: ({ asked, answered }, writer) => void writer.varint(asked).varint(answered),
  *load(reader) {
    return { asked: reader.varint(), answered: reader.varint() };
  },
};

for (const [size, title] of [
  [2, 'two logs'],
  [3, 'three logs in a circle'],
] as const) {
  test(`${title} that have filled all ways to each other go on, and every question is answered`, () => {
    const clock = new VirtualClock();
    const numbers = Array.from({ length: size }, (_, place) => place + 1);
    const logs = new Map(numbers.map((number) => [number, new AskedGroup([quiz], { ...NOWHERE, number })]));
    for (const [number, log] of logs) {
      for (const to of numbers) if (to !== number) log.ask(1, 'quiz.askAll', { to });
    }
    const events = new PeerEvents({
      ask({ group, body, answer: notify }) {
        const log = logs.get(group) ?? assert.fail();
        const reply = log.apply(body);
        clock.wakeAt(clock.monotonicMs() + 1, () => notify({ kind: 'answered', reply }));
      },
    });
    const outboxes = [...logs]
      .map(([number, log]): LedLog => ({
        number,
        leadership: () => ({ term: 1, committed: log.index }),
        read: (request) => log.machine.query(request, log.index, log.timeMs),
        propose: (trim, notify) => notify({ kind: 'answered', reply: log.apply(trim) }),
      }))
      .map((log) => new EventOutbox(log, toLogs(events)));
    const dispatcher = new Dispatcher(clock, outboxes);
    dispatcher.start();
    clock.advance(60_000);
    dispatcher.stop();
    const asked = ALWAYS_EVENTS_MAX * (size - 1);
    for (const log of logs.values()) {
      const counts = log.query(1, 'quiz.counts');
      assert.deepEqual(counts.kind === 'done' && counts.value, { asked, answered: asked });
    }
  });
}
