// Each check of the twin test finds a fault that is planted in the engine, and is silent without it.
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { rejected } from '../../../src/base/errors.ts';
import { feature, holdings, reject, t, table, takes, world } from '../../../src/index.ts';
import { FIRST_ZONE_AT } from '../../../src/sim/simulate/division.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { Game } from '../../../src/sim/simulate/index.ts';
import { PlayRecord, type RecordedCall } from '../../../src/sim/twin/play-record.ts';
import { EntryChance } from '../../../src/world/core/chance.ts';
import { Ledger } from '../../../src/world/ledger/ledger.ts';
import { RuleWatch } from '../../../src/world/zones/rule-watch.ts';

const field = feature('regional', {
  purses: table({ player: t.player.key, gold: t.counter }),
  lots: table({ id: t.id, place: t.place, seller: t.player, endsAt: t.time }),
})
  .commands({
    toss: takes({ to: t.player }, ({ purses, random }, { to }) => purses.add(to, { gold: random.int(1, 1_000) }).gold),
    open: takes(
      { seller: t.player },
      ({ lots, now }, { seller }) => lots.insert({ place: FIRST_ZONE_AT, seller, endsAt: now + 1_000 }).id,
    ),
    bid: takes({ id: t.int }, ({ lots }, { id }) => (lots.get(id) ? 'accepted' : reject('ended'))),
  })
  .at('lots.endsAt', ({ lots, purses }, { id, seller }) => {
    lots.delete(id);
    purses.add(seller, { gold: 1 });
  });
const chest = feature('linearizable', { holdings }).commands({
  open: ({ holdings, player }) => holdings.make(player, 'sword'),
});
const fair = world({ field, chest }, { stock: [], newPlayers: { gold: 100, items: ['rope'] } });

/** Returns the rule and the kind of the first difference. */
async function play(): Promise<string | null> {
  const simulated = new SimulatedGame(fair, { seed: 1, regions: false, shards: 2, twin: {}, isDrawn: true });
  await simulated.start();
  const game = simulated as unknown as Game<typeof fair>;
  const ann = await game.player('ann');
  ann.position.enter(FIRST_ZONE_AT);
  await ann.chest.open();
  await ann.field.toss({ to: 50 });
  const id = await ann.field.open({ seller: 51 }).orThrow();
  const { cluster } = simulated.judged;
  for (const node of cluster.nodes) cluster.machine(node).jumpWall(1_050);
  await ann.field.bid({ id });
  const { difference } = await game.twin();
  return difference && `${difference.rule}: ${difference.kind}`;
}

const justRun = (_first: unknown, run: () => unknown): unknown => run();
const { asks } = PlayRecord.prototype;
const { putSlot } = Ledger.prototype;

const FAULTS: Record<string, readonly [string, (mock: TestContext['mock']) => unknown]> = {
  'a rerun that draws again': ['field.toss: random', (mock) => mock.method(EntryChance.prototype, 'seeded', justRun)],
  'a call that overtakes a due timer': [
    'field.bid: order',
    (mock) => mock.method(RuleWatch.prototype, 'behindTimers', justRun),
  ],
  'a refusal of a call that was done': [
    'chest.open: answer',
    (mock) =>
      mock.method(PlayRecord.prototype, 'asks', function (this: PlayRecord, call: RecordedCall) {
        const hear = asks.call(this, call);
        return call.call === 'chest.open' ? () => hear(rejected('answer-too-long')) : hear;
      }),
  ],
  'an item that changes on its way to another shard': [
    'holdings: goods',
    (mock) =>
      mock.method(Ledger.prototype, 'putSlot', function (this: Ledger, ...[player, goods]: Parameters<typeof putSlot>) {
        putSlot.call(this, player, { ...goods, items: goods.items.map((item) => ({ ...item, kind: 'straw' })) });
      }),
  ],
};

test('without a planted fault, the play shows no difference', async () => assert.equal(await play(), null));

for (const [fault, [expected, plant]] of Object.entries(FAULTS)) {
  test(`the twin test finds ${fault}`, async ({ mock }) => {
    plant(mock);
    assert.equal(await play(), expected);
  });
}
