// No entry or query ends a log: seeded extreme and ill-formed arguments for every call and event, past the gateway's checks.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError } from '../../src/base/errors.ts';
import type { Random } from '../../src/base/random.ts';
import { featuresNamed, surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { decodeReply, encodeQuery } from '../../src/wire/calls/command.ts';
import { deliverEvents, encodeEvent, EVENT_BYTES_MAX } from '../../src/wire/events/events.ts';
import { EDIT_ROWS, editRows, FIND_PERSONAL, findPersonal } from '../../src/wire/personal.ts';
import { decodeWith, encodeWith, formOf, type Schema } from '../../src/wire/schema.ts';
import { spot } from '../../src/wire/spot.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { isConvergent } from '../../src/world/convergent/feature.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import type { Fault } from '../../src/world/core/entry-work.ts';
import { createGroupMachine } from '../../src/world/group-machine.ts';
import { type NamedCall, namedCalls } from '../../src/world/core/named-calls.ts';
import { AskedGroup, serviceCommand } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';
import { oddRandom, WHOLE_WORLD as topology } from '../support/odd-calls.ts';
import { anyOf, extremeOf, oddValue, spoiled, spoiledBytes } from '../support/odd-values.ts';

const ROUNDS = Number(process.env['ODD_ROUNDS'] ?? 12);

for (const { name, number, features } of [...topology.groups, ...topology.regions.slice(0, 1)]) {
  test(`the log ${name} answers every call and event, whatever its arguments, and can be saved and loaded`, () => {
    const random = oddRandom(name);
    const faults: Fault[] = [];
    const held = featuresNamed(features, stockFeatures);
    const log = new AskedGroup(held, surroundingsOf(topology, number), (all, here) =>
      createGroupMachine(all, here, (fault) => faults.push(fault)),
    );
    askEveryCall(log, random);
    assert.deepEqual(described(faults), []);
    deliverEveryEvent(log, random);
    const saved = log.machine.snapshot();
    log.restart();
    assert.deepEqual(log.machine.snapshot(), saved);
  });
}

test('the CRDT store answers every call and event, whatever its arguments', () => {
  const [random, faults, features] = [oddRandom('store'), new Array<Fault>(), stockFeatures.filter(isConvergent)];
  const states = new ConvergentStates({ features, here: NOWHERE, failed: (fault) => faults.push(fault) });
  states.did({ kind: 'life', replica: 1 });
  const log = new AskedGroup(features, NOWHERE, () => ({
    apply: ({ command, ...entry }) => states.decide(command, entry),
    query: (...words) => states.query(...words),
    snapshot: () => states.snapshot(),
    restore: (saved) => states.restore(saved),
  }));
  askEveryCall(log, random);
  assert.deepEqual(described(faults), []);
  deliverEveryEvent(log, random);
  log.restart();
});

test('the bytes of a place that is too high are refused before a rule gets them', () => {
  assert.throws(() => decodeWith(spot, encodeWith(spot, { lat: 0, lon: 0, up: 2 ** 30 })), InvalidInputError);
});

function askEveryCall(log: AskedGroup, random: Random): void {
  const calls = namedCalls(log.features);
  for (let round = 0; round < ROUNDS; round++) {
    log.timeMs += anyOf(random, [0, 1_000, 100_000]);
    const replies = calls.map((call) => decodeReply(ask(log, call, random)));
    assert.ok(replies.some(({ kind }) => kind === 'done'));
    askForRows(log, random);
  }
}

/** Many are untrue, such as one that pays out gold that no guild has. These throw, and are skipped. */
function deliverEveryEvent(log: AskedGroup, random: Random): void {
  const takers = log.features.flatMap(({ events = [] }) => events);
  for (let number = 1; number <= ROUNDS * takers.length; number++) {
    const { event } = anyOf(random, takers);
    const whole = encodeEvent({ ...event, args: RAW }, oddBytes(event.args, random)).slice(0, EVENT_BYTES_MAX - 8);
    const body = random.chance(1, 8) ? spoiledBytes(whole, random) : whole;
    const batch = { origin: anyOf(random, [2, 10]), events: [{ number, body }] };
    decodeReply(log.apply(serviceCommand('events.deliver', encodeWith(deliverEvents.args, batch))));
  }
}

function described(faults: readonly Fault[]): readonly string[] {
  return [...new Set(faults.map(({ at, cause }) => `${at}: ${String(cause)}`))];
}

const RAW: Schema<Uint8Array> = {
  parse: () => assert.fail(),
  encode: (writer, bytes) => void writer.raw(bytes),
  decode: () => assert.fail(),
};

function ask(log: AskedGroup, { name: call, by, mode, args: schema }: NamedCall, random: Random): Uint8Array {
  const player = by === 'player' || by === 'gateway' ? random.integer(1, 3) : 0;
  const args = oddBytes(schema, random);
  if (mode === 'query') return log.machine.query(encodeQuery({ player, call, args }), log.index, log.timeMs);
  return log.apply(player === 0 ? serviceCommand(call, args) : log.command(player, call, args));
}

/** Mostly arguments at their limits. Where none can be drawn, or by chance, the bytes are spoiled. */
function oddBytes(schema: Schema<unknown>, random: Random): Uint8Array {
  try {
    const bytes = encodeWith(schema, schema.parse(extremeOf(formOf(schema), random), 'args'));
    return random.chance(1, 4) ? spoiledBytes(bytes, random) : bytes;
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return Uint8Array.from({ length: random.integer(0, 12) }, () => random.integer(0, 3));
  }
}

/** As a gateway of an earlier release sends them, which checks nothing in this JSON. */
function askForRows(log: AskedGroup, random: Random): void {
  const of = `${anyOf(random, log.features).name}.`;
  const args = encodeWith(findPersonal.args, { player: 1, from: spoiled({ of, after: 1 }, random) as never });
  decodeReply(log.machine.query(encodeQuery({ player: 0, call: FIND_PERSONAL, args }), log.index, log.timeMs));
  for (const { name, shownTables = {}, queries } of log.features) {
    for (const table of queries['rows-of'] === undefined ? [] : Object.keys(shownTables)) {
      log.query(0, `${name}.rows-of`, {
        table,
        after: anyOf(random, [oddValue(random), 1, 'a', { player: 1 }]),
        max: null,
      });
    }
  }
  const edits = spoiled([{ of, key: 1, was: {}, set: { text: 'a' } }], random);
  decodeReply(log.apply(serviceCommand(EDIT_ROWS, encodeWith(editRows.args, edits as never))));
}
