// A feature that keeps one of the convergent types, written as every other one.
import assert from 'node:assert/strict';
import test from 'node:test';
import { crdt, feature, t, table, takes, world } from 'bluemarble';
import { mapOf, type ORMap, ORSet } from 'bluemarble/crdt';
import { convergentFeature, nothing, object, update } from 'bluemarble/feature';
import type { ConvergentFeature } from '../../../src/world/convergent/feature.ts';
import { AskedCopies } from '../../support/asked-copies.ts';

type Pals = ORMap<ORSet<number>, number>;

const pals = feature('convergent', { pals: crdt<Pals>(mapOf(ORSet)) })
  .commands({
    add: takes({ pal: t.player }, ({ pals: all, player, replica }, { pal }) => void all.at(player).add(replica, pal)),
  })
  .queries({ mine: ({ pals: all, player }) => all.at(player).members() });
const features = world({ pals }) as readonly unknown[] as readonly ConvergentFeature[];

test('copies of a convergent type merge, and are read like tables', () => {
  const copies = new AskedCopies(features);
  copies.value(0, 1, 'pals.add', { pal: 5 });
  copies.value(1, 1, 'pals.add', { pal: 6 });
  copies.join();
  for (const copy of [0, 1]) assert.deepEqual(copies.value(copy, 1, 'pals.mine'), [5, 6]);
});

test('a feature that was made with convergentFeature goes on with what it has saved', () => {
  const args = object({ pal: t.player['~column'].schema });
  const add = update('player', { args, value: nothing, refusals: [] }, (all: Pals, { pal }, { player, replica }) => {
    all.at(player).add(replica, pal);
    return { kind: 'done', value: null };
  });
  const former = new AskedCopies([
    convergentFeature({
      name: 'pals',
      promise: 'convergent',
      version: 1,
      type: mapOf(ORSet),
      commands: { add },
      queries: {},
    }),
  ]);
  const today = new AskedCopies(features);
  for (const copies of [former, today]) copies.value(0, 1, 'pals.add', { pal: 5 });
  const saved = [former, today].map(({ copies }) => copies[0]?.since(copies[1]?.seen() ?? new Uint8Array()));
  assert.deepEqual(saved[1], saved[0]);
});

test('a convergent type is all that its feature keeps', () => {
  const two = feature('convergent', { pals: crdt<Pals>(mapOf(ORSet)), waves: table({ player: t.player.key }) });
  assert.throws(() => world({ two }), /"pals" is all that its feature keeps: put "waves" into it with structOf/);
});
