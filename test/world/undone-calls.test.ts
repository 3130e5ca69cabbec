// An exception that undo logs take back leaves the same bytes as one after which all states are loaded again.
//
// Nodes of both releases stand in one group while a world is upgraded. The same calls go to both, of a studio's feature that
// keeps its state in a map there, and in a table here.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done, rejected } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import { integer, nothing, object, oneOf } from '../../src/wire/schema.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { command, type Feature, type NeededStates } from '../../src/world/core/feature.ts';
import type { Ledger } from '../../src/world/ledger/ledger.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { createTable } from '../../src/world/tables/of-tables.ts';
import type { StockCode } from '../released/former-code.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { NOWHERE } from '../support/entry-context.ts';

const PLAYERS = 5;
const SEEDS = 2;
const ways = ['stays', 'is refused', 'throws', 'recurses'] as const;
const number = integer(0, Number.MAX_SAFE_INTEGER);

/** What each player has spent. */
interface Spent {
  get(player: number): number;
  set(player: number, gold: number): void;
  all(): readonly (readonly [number, number])[];
}
interface Shop {
  readonly ledger: Ledger;
  readonly spent: Spent;
}

function inMap(): Spent {
  const spent = new Map<number, number>();
  return {
    get: (player) => spent.get(player) ?? 0,
    set: (player, gold) => void spent.set(player, gold),
    all: () => [...spent],
  };
}

function inTable({ undoLog }: Ledger): Spent {
  const spent = createTable({ name: 'spent', columns: { player: number, gold: number }, key: 'player' }, undoLog);
  return {
    get: (player) => spent.get(player)?.gold ?? 0,
    set: (player, gold) => void spent.put({ player, gold }),
    all: () => Array.from(spent, ({ player, gold }) => [player, gold] as const),
  };
}

/** Whoever buys pays, gets a sword, and is counted. Only then it shows whether that stays. */
function shop(spentIn: (ledger: Ledger) => Spent, undo: Pick<Feature<Shop>, 'undoLog'>): Feature {
  const create = (needed: NeededStates): Shop => {
    const ledger = needed.get('holdings') as Ledger;
    return { ledger, spent: spentIn(ledger) };
  };
  const shape = { args: object({ gold: number, way: oneOf(ways) }), value: nothing, refusals: ['poor'] } as const;
  const buy = command('player', shape, ({ ledger, spent }: Shop, { gold, way }, { player }) => {
    const holder = ledger.holder(player);
    if (holder === undefined || holder.gold.balance < gold || way === 'is refused') return rejected('poor');
    const buyOne = (price: number): number => {
      ledger.move(holder.gold, ledger.mint, price);
      ledger.mintItem('sword', holder);
      spent.set(player, spent.get(player) + price);
      return way === 'recurses' ? buyOne(0) + 1 : 0;
    };
    buyOne(gold);
    if (way === 'throws') throw new Error('as asked');
    return done(null);
  });
  const feature: Feature<Shop> = {
    name: 'shop',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: { buy },
    queries: {},
    ...undo,
    create,
    advance() {},
    save({ spent }, writer) {
      const all = spent.all();
      writer.varint(all.length);
      for (const [player, gold] of all) writer.varint(player).varint(gold);
    },
    *load(reader, needed) {
      const state = create(needed);
      for (let left = reader.varint(); left > 0; left--) state.spent.set(reader.varint(), reader.varint());
      return state;
    },
  };
  return feature as Feature;
}

function economy(
  { stockFeatures: all, onlyThese: rulesOf, createVersionedMachine: create }: StockCode,
  studio: Feature,
): AskedGroup {
  const features = [...all.filter(({ name }) => name === 'holdings' || name === 'trade'), studio];
  const group = new AskedGroup([
    ...stockFeatures.filter(({ name }) => name === 'holdings' || name === 'trade'),
    studio,
  ]);
  group.machine = create(rulesOf(features), NOWHERE).machine;
  return group;
}

test('a call that threw leaves the same bytes, whether it was undone or all states were loaded again', () => {
  const today = { stockFeatures, onlyThese, createVersionedMachine };
  let thrown = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(`undone ${seed}`);
    const groups = [
      economy(today, shop(inMap, {})),
      economy(today, shop(inTable, { undoLog: ({ ledger }) => ledger.undoLog })),
    ] as const;
    const both = <Answer>(ask: (group: AskedGroup) => Answer): Answer => {
      const [one, other] = [ask(groups[0]), ask(groups[1])];
      assert.deepEqual(other, one);
      return one;
    };
    for (let player = 1; player <= PLAYERS; player++) both((group) => group.ask(player, 'holdings.open'));
    for (let step = 0; step < 80; step++) {
      const player = random.integer(1, PLAYERS);
      const way = random.chance(1, 8) ? 'recurses' : random.pick(['stays', 'stays', 'is refused', 'throws'] as const);
      const answer = both((group) =>
        group.ask(player, 'shop.buy', { gold: random.split(`${step}`).integer(0, 90), way }),
      );
      if (reasonOf(answer) === 'faulty-call') thrown += 1;
      if (random.chance(1, 3))
        both((group) => group.ask(player, 'trade.give', { to: (player % PLAYERS) + 1, gold: 1, items: [player * 3] }));
      both(({ machine }) => Buffer.from(machine.snapshot()).toString('base64'));
      // Each opens what the other has saved.
      if (random.chance(1, 10)) {
        const [one, other] = [groups[0].machine.snapshot(), groups[1].machine.snapshot()];
        groups[0].machine.restore(other);
        groups[1].machine.restore(one);
      }
      for (const group of groups) group.timeMs += 4_000;
    }
  }
  assert.ok(thrown > 20, `${thrown} calls threw`);
});
