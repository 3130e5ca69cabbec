// A world that was there before a stock feature was written: its logs go on, with the feature in them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { done } from '../../../src/base/errors.ts';
import { planChange } from '../../../src/host/core/world-change.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { withOwnFeatures } from '../../../src/services/topology/own-features.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import { decodeReply, encodeCommand } from '../../../src/wire/calls/command.ts';
import { encodeWith, integer, nothing } from '../../../src/wire/schema.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { createGroupMachine, createVersionedMachine } from '../../../src/world/group-machine.ts';
import { filesOf } from '../../released/archive.ts';

const count = shape(nothing, integer(0, 99), []);

/** Its shapes, its rules; the line that lists it is the last of `stock`. */
const dungeons: Feature<{ claims: number }> = {
  name: 'dungeons',
  promise: 'linearizable',
  version: 1,
  needs: ['holdings'],
  commands: { claim: command('player', count, (state: { claims: number }) => done((state.claims += 1))) },
  queries: {},
  create: () => ({ claims: 0 }),
  advance() {},
  save: ({ claims }, writer) => void writer.varint(claims),
  *load(reader) {
    return { claims: reader.varint() };
  },
};
const stock = [...stockFeatures, dungeons as Feature];

test('a stock feature comes into a world that began without it, and nobody loses anything', () => {
  const versions = Object.fromEntries(stockFeatures.map(({ name, version }) => [name, version]));
  const world = { folder: '/world', topology: seedTopology({ world: 'old' }), stock: versions };
  const economy = world.topology.groups.find(({ name }) => name === 'economy');
  assert.ok(economy !== undefined);
  const here = surroundingsOf(world.topology, economy.number);
  const ask = (number: number, call: string) =>
    encodeCommand({
      ...{ session: 9, sessionExpiresAtMs: 9_000_000, answeredBelow: number, player: 3, number, call },
      args: encodeWith(nothing, null),
    });
  const before = createGroupMachine(
    stockFeatures.filter(({ name }) => economy.features.includes(name)),
    here,
  );
  before.apply({ index: 1, timeMs: 1_000, command: ask(1, 'holdings.open') });

  const { lines, topology } = planChange(world, undefined, stock);
  assert.deepEqual(lines, ['"dungeons" comes in']);
  const plan = topology.groups.find(({ name }) => name === 'economy');
  assert.ok(plan !== undefined);
  const { machine } = createVersionedMachine(logRules(plan, { features: stock }), here);
  machine.restore(before.snapshot());
  const entries = [machine.opening?.(), ask(2, 'dungeons.claim'), ask(3, 'holdings.open')];
  const replies = entries.map((bytes, place) => {
    assert.ok(bytes !== undefined);
    return decodeReply(machine.apply({ index: place + 2, timeMs: 1_000, command: bytes }).reply);
  });
  assert.deepEqual(
    replies.map(({ kind }) => kind),
    ['done', 'done', 'rejected'],
  );
  const [, , again] = replies;
  assert.equal(again?.kind === 'rejected' && again.reason, 'already-open');
});

test('things and creatures come into a world of 05569ab, unless its studio has a feature of its own by a name that they need', () => {
  const { stock } = JSON.parse(Buffer.from(filesOf('05569ab-shards').get('world.json') ?? []).toString()) as {
    readonly stock: Readonly<Record<string, number>>;
  };
  const known = stockFeatures.filter(({ name }) => Object.hasOwn(stock, name));
  const spoils = feature('linearizable', { meals: table({ id: t.id, kind: t.text(9) }) });
  const own = world({ spoils });
  const topology = withOwnFeatures(seedTopology({ world: 'old' }), known);
  const newcomers = (of: ReturnType<typeof planChange>): readonly string[] =>
    of.lines.filter((line) => line.endsWith('comes in'));
  const all = newcomers(planChange({ folder: '/world', topology, stock }, undefined));
  for (const name of ['staff', 'spoils', 'wilds', 'forges', 'spawns', 'avatars'])
    assert.ok(all.includes(`"${name}" comes in`), name);

  const versions = Object.fromEntries(own.map(({ name, version }) => [name, version]));
  const file = { file: '/world.ts', features: own, digest: 'one' };
  const theirs = {
    folder: '/world',
    topology: withOwnFeatures(topology, own),
    stock,
    own: { file: file.file, versions, digest: 'one' },
  };
  const change = planChange(theirs, file);
  const others = newcomers(change);
  for (const [name, isIn] of [
    ['spawns', true],
    ['avatars', true],
    ['wilds', false],
    ['forges', false],
  ] as const)
    assert.equal(others.includes(`"${name}" comes in`), isIn, name);
  assert.ok(change.topology.regions.every(({ features }) => !features.includes('wilds')));
});

test('a region of 05569ab has no creatures, and nothing about places in its log, before all nodes know them', () => {
  const { stock } = JSON.parse(Buffer.from(filesOf('05569ab-shards').get('world.json') ?? []).toString()) as {
    readonly stock: Readonly<Record<string, number>>;
  };
  const known = stockFeatures.filter(({ name }) => Object.hasOwn(stock, name));
  const { topology } = planChange(
    { folder: '/world', topology: withOwnFeatures(seedTopology({ world: 'old' }), known), stock },
    undefined,
  );
  const [plan] = topology.regions;
  assert.ok(plan !== undefined);
  let mayChange = false;
  const { machine, space } = createVersionedMachine(
    logRules(plan, { features: stockFeatures }, { mayChange: () => mayChange }),
    surroundingsOf(topology, plan.number),
  );
  const pick = encodeCommand({
    session: 9,
    sessionExpiresAtMs: 9_000_000,
    answeredBelow: 1,
    player: 3,
    number: 1,
    call: 'wilds.pick',
    args: Uint8Array.of(1),
  });
  const seen = (): unknown => [
    space.looksAround,
    space.seeing(pick) !== undefined,
    space.shown() !== undefined,
    machine.mustWait?.(pick, 'command'),
  ];
  assert.deepEqual([machine.opening?.(), seen()], [undefined, [false, false, false, true]]);
  mayChange = true;
  const change = machine.opening?.();
  assert.ok(change !== undefined);
  machine.apply({ index: 1, timeMs: 1_000, command: change });
  assert.deepEqual(seen(), [true, true, true, false]);
});
