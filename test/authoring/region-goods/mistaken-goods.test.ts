// A slip in the way that a rule names goods never makes them free, and never takes a price for nothing.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { feature, holdings, reject, takes, world } from 'bluemarble';
import { loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const goods = holdings.with({ kinds: [{ kind: 'wood', stack: 50 }] });
type Rule = (context: Loose) => Loose;

/** Plays the rule once. Returns its fault, and the player's gold and wood. */
function play(where: 'regional' | 'linearizable', act: Rule, { part = goods }: Loose = {}) {
  const camp = feature(where as 'regional', { goods: part as typeof goods }).commands({ act });
  const logs = new LinkedHomes(world({ camp }, { stock: [], newPlayers: { gold: 10, items: [] } }), 1);
  logs.enter(1);
  if (where === 'regional') logs.region.ask(1, 'camp.act', 'args' in act ? {} : null);
  else logs.play(1, 'camp.act');
  logs.pass(500);
  const { gold, stacks } = logs.goodsOf(1);
  return `${gold} gold, ${stacks?.[0]?.count ?? 0} wood. ${String(logs.faults[0]?.cause ?? '')}`.trim();
}
const swaps =
  (stake: unknown): Rule =>
  (it) => {
    it.goods.take(it.player, stake);
    it.goods.give(it.player, 'wood');
  };
const SLIPS = [
  { wood: 5 },
  { gold: 1, wood: 5 },
  { gold: 1, stack: { wood: 5 } },
  { gold: 1, item: 7 },
  { kind: 'wood', count: 5 },
  [7],
  5,
];
const ADVISED = /^10 gold, 0 wood.*write them as \{ gold/;

for (const where of ['regional', 'linearizable'] as const) {
  test(`a ${where} rule throws for goods that would count as nothing`, () => {
    for (const stake of SLIPS) assert.match(play(where, swaps(stake)), ADVISED);
  });

  test(`a ${where} rule throws for a price that its list lacks`, () => {
    for (const stake of [{ gold: undefined }, { gold: null }, { gold: 1, stacks: undefined }, { items: undefined }])
      assert.match(play(where, swaps(stake)), /^10 gold, 0 wood.*reject the call first/);
  });

  test(`a ${where} rule may pass a whole row as goods, or none`, () => {
    assert.equal(play(where, swaps({ lot: 1, gold: 2 })), '8 gold, 1 wood.');
    assert.equal(play(where, swaps({})), '10 gold, 1 wood.');
  });

  test(`a ${where} rule throws for a bare amount`, () => {
    const gives: Rule = (it) => it.goods.give(it.player, 'wood', 5);
    assert.match(play(where, gives), /0 wood.*write \{ count: 5 \}/);
  });
}

test('a bid without its field throws, with a catalogue or without', () => {
  const bids: Rule = (it) => it.goods.hold(it.player, 500);
  for (const part of [goods, holdings]) assert.match(play('linearizable', bids, { part }), ADVISED);
});

test('a mistaken cost builds nothing for free', () => {
  const builds = (options: Loose) => takes({}, (it: Loose) => void it.goods.give(it.player, 'wood'), options) as Rule;
  for (const cost of SLIPS) assert.match(play('regional', builds({ costs: () => cost })), ADVISED);
  for (const cost of [undefined, null, { gold: undefined }])
    assert.match(play('regional', builds({ costs: () => cost })), /^10 gold, 0 wood.* is (undefined|null)/);
  assert.equal(play('regional', builds({ costs: () => ({}) })), '10 gold, 1 wood.');
  assert.throws(() => play('regional', builds({ cost: () => ({ gold: 1 }) })), /camp.act .*write costs/);
});

test('a world is refused if a regional rule chains its orders as refusals', () => {
  const chains: Rule[] = [
    ({ goods, player }) => goods.take(player, { gold: Math.max(1, 2) }) ?? goods.give(player, 'wood'),
    takes({}, (it: Loose) => it.goods.give(it.player, ':)').alone() ?? it.goods.earn(it.player, 1)) as Rule,
  ];
  for (const rule of chains) assert.throws(() => play('regional', rule), /right side would never run/);
  assert.equal(play('linearizable', chains[0] as Rule), '8 gold, 1 wood.');
  const harmless: Rule = ({ goods, player }) => {
    // goods.take(player, 'all') ?? goods.spend(player, 1)
    goods.take(player, { gold: [2].at(0) ?? 1 });
    for (const order of [].values()?.map(() => goods.give(player, 'wood')) ?? []) order.alone();
    return 'goods.give() ?? none';
  };
  assert.equal(play('regional', harmless), '8 gold, 0 wood.');
});

test("a helper that tests for a refusal works in the economy, and throws at a region's order", async (t) => {
  const file = join(studioFolder(t), 'helpers.ts');
  writeFileSync(
    file,
    `export const chained = ({ goods, player }) => goods.take(player, { gold: 2 }) ?? goods.give(player, 'wood')
    export function unended({ goods, player }) {
      const price = { gold: 2 }
      goods.take(player, price) || goods.give(player, 'wood')
    }
    export function named({ goods, player }) {
      const refused = goods.take(player, { gold: 2 }) as string | undefined
      if (refused) return refused
      goods.give(player, 'wood')
    }
    export function negated({ goods, player }) {
      if (player > 0 && !goods.take(player, { gold: 2 })) goods.give(player, 'wood')
    }
    export function compared({ goods, player }) {
      const refused = goods.take(player, { gold: 2 })
      return refused === undefined ? goods.give(player, 'wood') : refused
    }`,
  );
  const helpers = Object.values((await loadModule(file, '')).exports) as Rule[];
  assert.equal(helpers.length, 5);
  for (const helper of helpers) {
    const rule: Rule = (it) => helper(it);
    assert.match(play('regional', rule), /^10 gold, 0 wood.*uses an order as a condition/, helper.name);
    assert.equal(play('linearizable', rule), '8 gold, 1 wood.');
  }
});

test("a regional rule with the economy's methods learns what to write", () => {
  assert.throws(() => play('regional', (it) => it.goods.spend(it.player, 1)), /write take\(player, \{ gold \}\)/);
  assert.throws(() => play('regional', (it) => it.goods.try.give(it.player, 'wood')), /\.alone\(\)/);
  const rejects: Rule = (it) => reject(it.goods.take(it.player, { gold: 1 }) as 'poor');
  assert.match(play('regional', rejects), /^10 gold.*camp.act passes an order to reject/);
});
