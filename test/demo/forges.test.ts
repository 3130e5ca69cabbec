// Tools made beside a forge, out of what a player found: the region knows where they stand, the economy has the items.
import assert from 'node:assert/strict';
import test from 'node:test';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import type { HoldingsView, Place } from '../../src/wire/calls/calls.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { forges } from '../../src/demo/forges.ts';
import { holdings } from '../../src/system/holdings.ts';
import { spoils } from '../../src/demo/spoils.ts';
import { trade } from '../../src/system/trade.ts';
import { wilds } from '../../src/demo/wilds.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { ECONOMY, EU } from '../support/linked-logs.ts';
import { LogLinks } from '../support/log-links.ts';

const ANN = 1;
const BOB = 2;
const FORGE: Place = { lat: 488_566_000, lon: 23_522_000 };
const FAR: Place = { lat: FORGE.lat + 900, lon: FORGE.lon };

type Items = HoldingsView['items'];

function opened(found: readonly string[]) {
  const topology = seedTopology({ world: 'forges' });
  const economy = new AskedGroup([holdings, trade, spoils as Feature], surroundingsOf(topology, ECONOMY));
  const eu = new AskedGroup([wilds as Feature, forges as Feature], surroundingsOf(topology, EU));
  const links = new LogLinks(
    new Map([
      [ECONOMY, economy],
      [EU, eu],
    ]),
  );
  economy.ask(ANN, 'holdings.open');
  eu.serve('forges.build', { place: FORGE });
  eu.serve('wilds.grow', { finds: found.map((kind) => ({ kind, place: FORGE })), beasts: [] });
  const lying = eu.query(0, 'wilds.rows-of', { table: 'finds', after: null, max: null }) as {
    readonly value: readonly { readonly id: number }[];
  };
  for (const { id } of lying.value) assert.equal(reasonOf(eu.ask(ANN, 'wilds.pick', { find: id }, FORGE)), 'done');
  links.settle();
  const items = (): Items => (economy.query(ANN, 'holdings.mine') as { readonly value: HoldingsView }).value.items;
  return { economy, eu, links, items };
}

const idsOf = (items: Items, ...kinds: readonly string[]) =>
  items.flatMap(({ id, kind }) => (kinds.includes(kind) ? [id] : []));

test('wood and a fang become a spear, and only beside a forge', () => {
  const { eu, links, items } = opened(['wood', 'fang']);
  const make = (at?: Place) =>
    reasonOf(eu.ask(ANN, 'forges.make', { tool: 'spear', items: idsOf(items(), 'wood', 'fang') }, at));
  assert.equal(make(FAR), 'no-forge');
  assert.equal(make(), 'no-forge');
  assert.equal(make(FORGE), 'done');
  links.settle();
  assert.deepEqual(
    items().map(({ kind }) => kind),
    ['lantern', 'compass', 'rope', 'spear'],
  );
});

test('nothing is made of other things, and these are still there', () => {
  const { eu, links, items } = opened(['wood', 'wood']);
  const before = items();
  const given = idsOf(before, 'wood');
  assert.equal(reasonOf(eu.ask(ANN, 'forges.make', { tool: 'axe', items: given }, FORGE)), 'done');
  links.settle();
  assert.deepEqual(items(), before);
});

test('one piece of wood makes one tool, however often it is asked for', () => {
  const { eu, links, items } = opened(['wood', 'fang', 'stone']);
  const [wood, fang, stone] = ['wood', 'fang', 'stone'].map((kind) => idsOf(items(), kind)[0]);
  assert.equal(reasonOf(eu.ask(ANN, 'forges.make', { tool: 'spear', items: [wood, fang] }, FORGE)), 'done');
  assert.equal(reasonOf(eu.ask(ANN, 'forges.make', { tool: 'axe', items: [wood, stone] }, FORGE)), 'done');
  links.settle();
  assert.deepEqual(
    items()
      .slice(3)
      .map(({ kind }) => kind),
    ['stone', 'spear'],
  );
});

test("nothing is made of what is somebody else's, or stands in an offer", () => {
  const { economy, eu, links, items } = opened(['wood', 'fang']);
  const before = items();
  const given = idsOf(before, 'wood', 'fang');
  const make = (player: number) => {
    assert.equal(reasonOf(eu.ask(player, 'forges.make', { tool: 'spear', items: given }, FORGE)), 'done');
    links.settle();
  };
  make(BOB);
  economy.ask(BOB, 'holdings.open');
  make(BOB);
  assert.deepEqual(items(), before);
  const nothing = { gold: 0, items: [] };
  assert.equal(
    reasonOf(economy.ask(ANN, 'trade.offer', { to: BOB, give: { gold: 0, items: given }, want: nothing })),
    'done',
  );
  make(ANN);
  assert.deepEqual(
    items().map(({ id }) => id),
    before.map(({ id }) => id),
  );
});
