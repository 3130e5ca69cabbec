import assert from 'node:assert/strict';
import { test } from 'node:test';
import { done } from '../../src/base/errors.ts';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE } from '../../src/wire/calls/command.ts';
import { decodeWith, encodeWith, integer, nothing } from '../../src/wire/schema.ts';
import { shape } from '../../src/wire/calls/call-shape.ts';
import {
  type FeatureRegistry,
  type FeatureVersions,
  onlyThese,
  versionOfFeature,
} from '../../src/world/core/feature-versions.ts';
import { command, type Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';

interface Count {
  sum: number;
}
const ALONE = { number: 0, name: 'alone', otherRegions: [], homeOf: () => undefined };
const add = shape(nothing, integer(0, 1_000), []);

/** Each call adds `step`: by what the sum is, one can tell which rules decided. */
function counter(version: number, step: number): Feature<Count> {
  return {
    name: 'counter',
    promise: 'linearizable',
    version,
    needs: [],
    commands: { add: command('player', add, (state: Count) => done((state.sum += step))) },
    queries: {},
    ...(version > 1 ? { migrate: { 1: (former: Count) => former } } : {}),
    create: () => ({ sum: 0 }),
    advance() {},
    save: ({ sum }, writer) => void writer.varint(sum),
    *load(reader) {
      return { sum: reader.varint() };
    },
  };
}
const [one, ten] = [counter(1, 1) as Feature, counter(2, 10) as Feature];

function logOf(rules: FeatureRegistry) {
  const { machine, featureVersions } = createVersionedMachine(rules, ALONE);
  let index = 0;
  const apply = (bytes: Uint8Array) => {
    index += 1;
    return decodeReply(machine.apply({ index, timeMs: 1_000, command: bytes }).reply);
  };
  return { machine, featureVersions, apply };
}

const began = onlyThese([one, ten]);
const before: FeatureRegistry = { ...began, founding: [versionOfFeature(one)] };
const after: FeatureRegistry = { ...before, wanted: [versionOfFeature(ten)] };
const session = { session: 9, sessionExpiresAtMs: 9_000_000, answeredBelow: 0, player: 3 };
const ask = (number: number) =>
  encodeCommand({ ...session, number, call: 'counter.add', args: encodeWith(nothing, null) });

function sumOf(reply: ReturnType<typeof decodeReply>): number | string {
  return reply.kind === 'done' ? decodeWith(add.value, reply.value) : reply.reason;
}

test('entries before a change are decided by the rules of then, those behind it by the new ones, at every replay', () => {
  const log = logOf(after);
  const change = log.machine.opening?.();
  assert.ok(change !== undefined);
  const entries = [ask(1), ask(2), change, ask(3), ask(4)];
  assert.deepEqual(
    entries
      .map((entry) => sumOf(log.apply(entry)))
      .filter((sum) => typeof sum === 'number')
      .slice(-4),
    [2, 1, 12, 22],
  );
  assert.equal(log.machine.opening?.(), undefined);
  const replay = logOf(after);
  for (const entry of entries) replay.apply(entry);
  assert.deepEqual(replay.machine.snapshot(), log.machine.snapshot());
  const filled = logOf(after);
  filled.machine.restore(log.machine.snapshot());
  assert.deepEqual(filled.featureVersions(), log.featureVersions());
  assert.equal(sumOf(filled.apply(ask(5))), 32);
});

test('what was made for rules that are not in force yet is held back, and everything else goes on', () => {
  const { machine, apply } = logOf(after);
  const query = encodeQuery({ player: 3, call: 'counter.look', args: new Uint8Array(0) });
  assert.equal(machine.mustWait?.(ask(1), 'command'), true);
  assert.equal(machine.mustWait?.(query, 'query'), true);
  assert.equal(machine.mustWait?.(encodeCommand({ ...OF_A_SERVICE, call: 'time', args: query }), 'command'), false);
  apply(machine.opening?.() ?? query);
  assert.equal(machine.mustWait?.(ask(1), 'command'), false);
});

test('what is asked by the former name of a feature is held back like what is asked by its own', () => {
  const [former, today] = [one, ten].map((each) => ({ ...each, name: 'tally', formerly: 'counter' }) as Feature);
  assert.ok(former !== undefined && today !== undefined);
  const rules = {
    ...onlyThese([former, today]),
    founding: [versionOfFeature(former)],
    wanted: [versionOfFeature(today)],
  };
  const { machine, apply } = logOf(rules);
  assert.equal(machine.mustWait?.(ask(1), 'command'), true);
  apply(machine.opening?.() ?? ask(9));
  assert.equal(machine.mustWait?.(ask(1), 'command'), false);
});

test('a repeat of a command that was answered under former rules is told that it was, not what', () => {
  const { machine, apply } = logOf(after);
  assert.equal(sumOf(apply(ask(1))), 1);
  assert.equal(sumOf(apply(ask(1))), 1);
  apply(machine.opening?.() ?? ask(9));
  assert.equal(sumOf(apply(ask(1))), 'already-answered');
  assert.equal(sumOf(apply(ask(2))), 11);
  assert.equal(sumOf(apply(ask(2))), 11);
});

test('a log that refuses its new rules says why, keeps its own, and is asked nothing under the new ones', () => {
  const jump = { ...ten, version: 5, migrate: {} } as Feature;
  const reported: string[] = [];
  const wanted: FeatureVersions = [versionOfFeature(jump)];
  const rules = {
    ...onlyThese([one, jump]),
    founding: [versionOfFeature(one)],
    wanted,
    refused: (why: string) => reported.push(why),
  };
  const { machine, apply, featureVersions } = logOf(rules);
  const reply = apply(machine.opening?.() ?? ask(9));
  assert.equal(sumOf(reply), 'rules-refused');
  assert.deepEqual(reported, ['"counter" is at version 1 in this world: add migrate[1]']);
  assert.deepEqual(featureVersions(), [versionOfFeature(one)]);
  assert.equal(machine.mustWait?.(ask(1), 'command'), true);
});

test("a player can't change the rules", () => {
  const { machine, apply, featureVersions } = logOf(after);
  const args = encodeWith(nothing, null);
  assert.equal(sumOf(apply(encodeCommand({ ...session, number: 1, call: 'rules.change', args }))), 'not-allowed');
  assert.deepEqual(featureVersions(), [versionOfFeature(one)]);
  assert.ok(machine.opening?.() !== undefined);
});

test('while other nodes do not know the new rules a log keeps its own, and decides by them what both understand', () => {
  let areAlike = false;
  const wide = {
    ...ten,
    commands: { add: command('player', shape(integer(0, 9), integer(0, 1_000), []), () => done(1)) },
  };
  const find: FeatureRegistry['find'] = ({ version }) => [one, ten, wide as Feature][version - 1];
  const log = logOf({ ...after, mayChange: () => areAlike });
  assert.equal(log.machine.opening?.(), undefined);
  assert.equal(log.machine.mustWait?.(ask(1), 'command'), false);
  assert.equal(sumOf(log.apply(ask(1))), 1);
  const other = logOf({
    founding: [versionOfFeature(one)],
    wanted: [{ ...versionOfFeature(one), version: 3 }],
    find,
    mayChange: () => areAlike,
  });
  assert.equal(other.machine.mustWait?.(ask(1), 'command'), true);
  areAlike = true;
  const change = log.machine.opening?.();
  assert.ok(change !== undefined);
  assert.equal(log.machine.mustWait?.(ask(2), 'command'), true);
  log.apply(change);
  assert.equal(sumOf(log.apply(ask(2))), 11);
});
