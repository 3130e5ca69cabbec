// The calendar and its copies agree again, whichever side has gone back, and whatever arrives late.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, settings, t, world } from 'bluemarble';
import type { Clock } from '../../../src/runtime/ports.ts';
import { CalendarOutbox } from '../../../src/services/settings/calendar-outbox.ts';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createGroupMachine } from '../../../src/world/group-machine.ts';
import { namedCalls } from '../../../src/world/core/named-calls.ts';

const tuning = settings({ loot: t.int.default(1), fair: t.flag.default(false) });
const ALL = world({ hunt: feature('regional', { tuning }).queries({ read: ({ tuning }) => ({ ...tuning }) }) });
const READ = encodeQuery({ player: 1, call: 'hunt.read', args: new Uint8Array(0) });
const LOGS = [
  { number: 1, name: 'economy' },
  { number: 2, name: 'eu' },
];

/** A hub and a region, with the outbox between them. Each message arrives at once. */
function openLogs() {
  let [nowMs, index] = [1_800_000_000_000, 0];
  const machineOf = (...names: string[]) => createGroupMachine(ALL.filter(({ name }: Feature) => names.includes(name)));
  const machines = [machineOf('$settings', '$calendar'), machineOf('$settings', 'hunt')];
  const [hub, region] = machines as [(typeof machines)[0], (typeof machines)[0]];
  const apply = (machine: typeof hub, command: Uint8Array) =>
    machine.apply({ index: ++index, timeMs: ++nowMs, command }).reply;
  const lessons: Uint8Array[] = [];
  const outbox = new CalendarOutbox(
    { number: 1, leadership: () => undefined, read: (request) => hub.query(request, index, nowMs), propose() {} },
    {
      clock: { monotonicMs: () => nowMs } as Clock,
      troubles: { report() {}, end() {} },
      logs: () => LOGS,
      hasCalendar: () => true,
      route: {
        ask({ group, mode, body, answer }) {
          const machine = group === 1 ? hub : region;
          if (machine === region && mode === 'command') lessons.push(body);
          answer({
            kind: 'answered',
            reply: mode === 'query' ? machine.query(body, index, nowMs) : apply(machine, body),
          });
        },
      },
    },
  );
  const callNamed = (name: string) => namedCalls(ALL).find((each) => each.name === name) ?? assert.fail(name);
  return {
    hub,
    region,
    lessons,
    apply,
    set(values: object): void {
      const { name, args } = callNamed('$calendar.plan');
      const command = encodeCommand({
        ...OF_A_SERVICE,
        call: name,
        args: encodeWith(args, args.parse({ values }, 'args')),
      });
      assert.equal(decodeReply(apply(hub, command)).kind, 'done');
    },
    deliver(afterMs = 0): void {
      nowMs += afterMs;
      for (let round = 0, tasks = outbox.next(); tasks.length > 0; tasks = outbox.next()) {
        assert.ok(++round < 20, 'the outbox comes to rest');
        for (const task of tasks) outbox.send(task, (answer) => answer ?? outbox.failed(task));
      }
    },
    read(): unknown {
      const reply = decodeReply(region.query(READ, index, nowMs));
      return reply.kind === 'done' ? decodeWith(callNamed('hunt.read').value, reply.value) : reply;
    },
  };
}

test('a log serves nobody until it has had the calendar, even an empty one', () => {
  const { region, deliver } = openLogs();
  assert.equal(region.mustWait?.(READ, 'query'), true);
  deliver();
  assert.equal(region.mustWait?.(READ, 'query'), false);
});

test('a region that was put back gets what it has lost, with the next change or without one', () => {
  const { region, set, deliver, read } = openLogs();
  deliver();
  const checkpoint = region.snapshot();
  set({ 'tuning.loot': 2 });
  deliver();
  region.restore(checkpoint);
  deliver(10_000);
  assert.deepEqual(read(), { loot: 2, fair: false });
  region.restore(checkpoint);
  set({ 'tuning.fair': true });
  deliver();
  assert.deepEqual(read(), { loot: 2, fair: true });
});

test('copies drop an entry that the calendar has lost, which nobody could end otherwise', () => {
  const { hub, set, deliver, read } = openLogs();
  set({ 'tuning.loot': 2 });
  const checkpoint = hub.snapshot();
  set({ 'tuning.loot': 3, 'tuning.fair': true });
  deliver();
  assert.deepEqual(read(), { loot: 3, fair: true });
  hub.restore(checkpoint);
  deliver(10_000);
  assert.deepEqual(read(), { loot: 2, fair: false });
});

test('a lesson that comes again later changes nothing', () => {
  const { region, lessons, apply, set, deliver, read } = openLogs();
  for (const loot of [2, 3, 4]) {
    set({ 'tuning.loot': loot });
    deliver();
  }
  assert.equal(lessons.length, 3);
  for (const lesson of lessons) assert.equal(decodeReply(apply(region, lesson)).kind, 'rejected');
  assert.deepEqual(read(), { loot: 4, fair: false });
});
