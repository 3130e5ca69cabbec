// Chance in the rules of features, as their log hands it over.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import { decodeReply, encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith, integer, list, nothing } from '../../../src/wire/schema.ts';
import { EntryChance } from '../../../src/world/core/chance.ts';
import { type FeatureRegistry, onlyThese } from '../../../src/world/core/feature-versions.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';

const ALONE = { number: 0, name: 'alone', otherRegions: [], homeOf: () => undefined };
const DAY_MS = 86_400_000;
const drawn = shape(nothing, list(integer(1, 1_000_000), 3), []);

/** Draws three numbers at each call, and keeps the last of them. */
function diceOf(name: string, isSecret: boolean): Feature {
  const dice: Feature<{ last: number }> = {
    name,
    promise: 'linearizable',
    version: 1,
    drawsChance: isSecret,
    needs: [],
    commands: {
      draw: command('service', drawn, (state: { last: number }, _none, { chance }) => {
        const all = [1, 2, 3].map(() => chance?.int(1, 1_000_000) ?? 0);
        state.last = all[2] ?? 0;
        return done(all);
      }),
    },
    queries: {},
    create: () => ({ last: 0 }),
    advance() {},
    save: ({ last }, writer) => void writer.varint(last),
    *load(reader) {
      return { last: reader.varint() };
    },
  };
  return dice as Feature;
}

const DRAW = encodeCommand({ ...OF_A_SERVICE, call: 'dice.draw', args: encodeWith(nothing, null) });
const ROLL = encodeCommand({ ...OF_A_SERVICE, call: 'cards.draw', args: encodeWith(nothing, null) });

/** A log whose leaders bring secrets that begin with these bytes. */
function logOf(
  firstBytes: readonly number[],
  features: readonly Feature[] = [diceOf('dice', true), diceOf('cards', true)],
) {
  let taken = 0;
  const entropy = (count: number): Uint8Array => new Uint8Array(count).fill(firstBytes[taken++] ?? 0);
  const rules: FeatureRegistry = { ...onlyThese(features), ...(firstBytes.length === 0 ? {} : { entropy }) };
  const { machine } = createVersionedMachine(rules, ALONE);
  let index = 0;
  const apply = (bytes: Uint8Array, timeMs = 1_000) =>
    decodeReply(machine.apply({ index: ++index, timeMs, command: bytes }).reply);
  /** As whoever leads does with each heartbeat. */
  const lead = (timeMs?: number): void => {
    const opening = machine.opening?.();
    if (opening !== undefined) assert.equal(apply(opening, timeMs).kind, 'done');
  };
  const draw = (what: Uint8Array = DRAW, timeMs?: number): readonly number[] => {
    const reply = apply(what, timeMs);
    return reply.kind === 'done' ? decodeWith(drawn.value, reply.value) : assert.fail(reply.reason);
  };
  return { machine, apply, lead, draw };
}

test('chance is the same on every copy, and another where the leader brought another secret', () => {
  const [one, copy, other] = [logOf([7]), logOf([7]), logOf([8])];
  for (const log of [one, copy, other]) log.lead();
  const first = one.draw();
  assert.deepEqual(copy.draw(), first);
  assert.notDeepEqual(other.draw(), first);
  assert.notDeepEqual(one.draw(), first);
});

test('two features of one log draw apart, also in a copy that began with a snapshot', () => {
  const [log, late] = [logOf([7]), logOf([9])];
  log.lead();
  late.machine.restore(log.machine.snapshot());
  // The same place and time for both copies.
  const reply = (of: typeof log, bytes: Uint8Array) =>
    decodeReply(of.machine.apply({ index: 50, timeMs: 2_000, command: bytes }).reply);
  assert.deepEqual(reply(late, DRAW), reply(log, DRAW));
  assert.notDeepEqual(reply(log, ROLL), reply(log, DRAW));
  assert.deepEqual([reply(late, ROLL), reply(late, DRAW)], [reply(log, ROLL), reply(log, DRAW)]);
  assert.deepEqual(late.machine.snapshot(), log.machine.snapshot());
});

test('a call that draws waits until its log has a secret', () => {
  const log = logOf([7]);
  assert.equal(log.machine.mustWait?.(DRAW, 'command'), true);
  log.lead();
  assert.equal(log.machine.mustWait?.(DRAW, 'command'), false);
});

test('a leader offers the same secret until it is the log’s, and another one a day later', () => {
  const log = logOf([7, 8]);
  const offered = log.machine.opening?.();
  assert.deepEqual(log.machine.opening?.(), offered);
  log.lead();
  const first = log.draw();
  assert.equal(log.machine.opening?.(), undefined);
  log.draw(DRAW, 1_000 + DAY_MS);
  assert.notDeepEqual(log.machine.opening?.(), offered);
  log.lead(1_000 + DAY_MS);
  assert.equal(log.machine.opening?.(), undefined);
  assert.notDeepEqual(log.draw(DRAW, 1_000 + DAY_MS), first);
});

test('a log in which nobody draws has no secret, takes none, and is saved as ever', () => {
  const plain = [diceOf('dice', false)];
  const [log, before] = [logOf([7], plain), logOf([], plain)];
  const secret = logOf([7]).machine.opening?.() ?? assert.fail('no secret is offered');
  assert.equal(log.machine.opening?.(), undefined);
  const refused = log.apply(secret);
  assert.equal(refused.kind === 'rejected' && refused.reason, 'unknown-call');
  assert.deepEqual(log.machine.snapshot(), before.machine.snapshot());
});

test('numbers lie within their bounds and spread evenly', () => {
  const chance = new EntryChance({ index: 1, timeMs: 1, secret: new Uint8Array(16).fill(5) }, 'dice');
  const counts = new Map<number, number>();
  for (let roll = 0; roll < 6_000; roll++) {
    const side = chance.int(1, 6);
    counts.set(side, (counts.get(side) ?? 0) + 1);
  }
  assert.deepEqual([...counts.keys()].toSorted(), [1, 2, 3, 4, 5, 6]);
  for (const [side, count] of counts) assert(count > 850 && count < 1_150, `${side} came ${count} times`);
  assert.equal(chance.int(4, 4), 4);
  assert.equal(chance.pick(['only']), 'only');
});

test('chance between no whole numbers, or of nothing, is refused with a sentence', () => {
  const chance = new EntryChance({ index: 1, timeMs: 1, secret: undefined }, '');
  for (const [min, max] of [
    [2, 1],
    [0.5, 2],
    [0, Number.NaN],
    [0, 2 ** 41],
  ] as const) {
    assert.throws(() => chance.int(min, max), /give two whole numbers/);
  }
  assert.throws(() => chance.pick([]), /nothing to pick from/);
});
