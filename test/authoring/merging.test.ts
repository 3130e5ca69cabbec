// One word, `convergent`, and the copies of a feature in all regions go on in a cut and merge afterwards.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { nodeId } from '../../src/base/id.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import { AskedCopies } from '../support/asked-copies.ts';
import { Stores } from '../support/stores.ts';

const [NA, EU, ASIA] = [nodeId(6), nodeId(8), nodeId(9)];

const pals = feature('convergent', {
  pals: table({
    player: t.player.key,
    friends: t.set(t.player),
    motto: t.text(80).default(''),
    home: t.object({ x: t.int }).optional,
  }),
  waves: table({ player: t.player.key, count: t.counter }),
  places: table({ from: t.player.key, to: t.player.key, note: t.text(9).writtenBy('from') }),
})
  .commands({
    befriend: takes({ pal: t.player }, ({ pals: all, player }, { pal }) => all.add(player, { friends: pal })),
    forget: takes({ pal: t.player }, ({ pals: all, player }, { pal }) => all.remove(player, { friends: pal })),
    say: takes({ motto: t.text(80) }, ({ pals: all, player }, { motto }) => all.add(player, { motto })),
    settle: takes({ x: t.int }, ({ pals: all, player }, { x }) => all.put({ player, home: { x } })),
    leave: ({ pals: all, player }) => all.delete(player),
    wave: ({ waves, player }) => waves.add(player, { count: 1 }),
    note: takes({ to: t.player, note: t.text(9) }, ({ places, player }, { to, note }) =>
      places.put({ from: player, to, note }),
    ),
  })
  .queries({
    mine: ({ pals: all, player }) => all.get(player),
    waved: ({ waves, player }) => waves.get(player)?.count ?? 0,
    notes: ({ places }) => places.all({ from: 1, to: 10 }, 2),
  });

const features = world({ pals }) as readonly unknown[] as readonly ConvergentFeature[];

test('both sides of a cut add friends and count, and nothing of it is lost', () => {
  const stores = new Stores({ features });
  stores.now([EU, 1], 'pals.befriend', { pal: 5 });
  stores.clock.advance(1_000);
  stores.part([EU]);
  stores.now([EU, 1], 'pals.befriend', { pal: 6 });
  stores.now([EU, 1], 'pals.wave', null);
  stores.now([ASIA, 1], 'pals.forget', { pal: 5 });
  stores.now([ASIA, 1], 'pals.befriend', { pal: 7 });
  stores.now([ASIA, 1], 'pals.wave', null);
  stores.clock.advance(100);
  stores.now([ASIA, 1], 'pals.say', { motto: 'onward' });
  stores.heal();
  stores.clock.advance(2_000);
  for (const copy of [NA, EU, ASIA]) {
    const mine = { player: 1, friends: [6, 7], motto: 'onward', home: null };
    assert.deepEqual(stores.now([copy, 1], 'pals.mine', null), { kind: 'done', value: mine });
    assert.deepEqual(stores.now([copy, 1], 'pals.waved', null), { kind: 'done', value: 2 });
  }
  stores.healthy();
});

test('a row can be replaced and deleted, and rows with several keys come in their order', () => {
  const stores = new Stores({ features });
  stores.now([EU, 1], 'pals.befriend', { pal: 5 });
  stores.now([EU, 1], 'pals.settle', { x: 3 });
  assert.deepEqual(stores.now([EU, 1], 'pals.mine', null), {
    kind: 'done',
    value: { player: 1, friends: [], motto: '', home: { x: 3 } },
  });
  stores.now([EU, 1], 'pals.leave', null);
  assert.deepEqual(stores.now([EU, 1], 'pals.mine', null), { kind: 'done', value: null });
  for (const [from, to] of [
    [2, 3],
    [1, 10],
    [1, 9],
    [10, 1],
  ] as const)
    stores.now([EU, from], 'pals.note', { to, note: 'x' });
  const behind = [
    { from: 2, to: 3, note: 'x' },
    { from: 10, to: 1, note: 'x' },
  ];
  assert.deepEqual(stores.now([EU, 1], 'pals.notes', null), { kind: 'done', value: behind });
});

test('rows are found by the values that follow from them', () => {
  const signs = feature('convergent', {
    signs: table({ player: t.player.key, text: t.text(40) }).foundBy({ word: ({ text }) => text.split(' ') }),
  })
    .commands({ write: takes({ text: t.text(40) }, ({ signs: all, player }, { text }) => all.put({ player, text })) })
    .queries({
      about: takes({ word: t.text(40) }, ({ signs: all }, { word }) =>
        all.by('word', word).map(({ player }) => player),
      ),
    });
  const copies = new AskedCopies(world({ signs }) as readonly unknown[] as readonly ConvergentFeature[]);
  for (const [player, text] of [
    [1, 'north gate'],
    [2, 'harbour'],
    [3, 'gate keeper'],
  ] as const)
    copies.value(0, player, 'signs.write', { text });
  assert.deepEqual(copies.value(0, 9, 'signs.about', { word: 'gate' }), [1, 3]);
});
