// Players watch their bags and their parties, and a change runs only the watches that it concerns.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { feature, holdings, reject, t, takes, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { GroupCalls } from '../../src/services/calls/group-calls.ts';
import { decodeQuery } from '../../src/wire/calls/command.ts';
import { RUN } from '../../src/wire/clients/live-news.ts';
import { looking } from '../../src/wire/clients/live-queries.ts';
import { decodeWith } from '../../src/wire/schema.ts';
import { SECOND } from '../support/linked-shards.ts';

const goods = holdings.with({
  kinds: [
    { kind: 'sword', slot: 'hand' },
    { kind: 'flask', stack: 20 },
  ],
  props: { bonus: t.int(0, 9) },
});
const unless = <Reason extends string>(refusal: Reason | undefined) => (refusal === undefined ? null : reject(refusal));
const item = { spends: ({ item: id }: { item: number }) => ({ items: [id] }) };
const armory = feature('linearizable', { goods }).commands({
  loot: takes({}, (c) => unless(c.goods.give(c.player, 'flask')), { spends: () => ({}) }),
  equip: takes({ item: t.int }, (c, args) => unless(c.goods.equip(c.player, args.item)), item),
  sharpen: takes({ item: t.int }, (c, args) => unless(c.goods.setProps(args.item, { bonus: 3 }, c.player)), item),
});
const game = world(
  { armory },
  { trade: 'gifts', stock: [parties({ max: 3 })], newPlayers: { gold: 500, items: ['sword'] } },
);

/** Returns a function that lists the players whose watches have run since its last call. */
function countRuns({ mock }: TestContext): () => readonly number[] {
  const asks = mock.method(GroupCalls.prototype, 'ask').mock;
  return () => {
    const looks = asks.calls.map((each) => each.arguments[0]).filter(({ call }) => call.name.endsWith(RUN));
    asks.resetCalls();
    return [...new Set(looks.map(({ body }) => decodeWith(looking, decodeQuery(body).args).player))].sort();
  };
}

for (const shards of [1, 3]) {
  test(`a watched bag shows each change, and runs no other player's watch (shards: ${shards})`, async (context) => {
    const runs = countRuns(context);
    await simulate(game, { shards }, async (played) => {
      const players = [await played.player('ann'), await played.player('bob'), await played.player('cyd')] as const;
      const [ann, bob] = players;
      const bags: unknown[] = [];
      players.forEach((each, place) => each.holdings.mine.watch((bag) => (bags[place] = bag)));
      const expectRuns = async (...expected: readonly (typeof ann)[]): Promise<void> => {
        await played.pass('600 ms');
        assert.deepEqual(runs(), expected.map(({ session }) => session.player).sort());
        for (const [place, each] of players.entries())
          assert.deepEqual(bags[place], await each.holdings.mine().orThrow());
      };
      await expectRuns(...players);
      const sword = (await ann.holdings.mine().orThrow()).items[0]?.id ?? 0;
      await bob.armory.loot({}).orThrow();
      await expectRuns(bob);
      await ann.armory.sharpen({ item: sword }).orThrow();
      await expectRuns(ann);
      await ann.trade.give({ to: bob.session.player, gold: 0, items: [sword] }).orThrow();
      await expectRuns(ann, bob);
      await bob.armory.equip({ item: sword }).orThrow();
      await expectRuns(bob);
      await expectRuns();
      if (shards > 1) {
        const moved = await played.call('shards.move', { from: 1, upTo: 3, to: SECOND }).orThrow();
        assert.deepEqual(moved, { players: 2 });
      }
      played.kill(shards > 1 ? 'leader of economy-2' : 'leader of economy');
      await played.pass('2 s');
      await ann.armory.loot({}).orThrow();
      await played.pass('600 ms');
      runs();
      await expectRuns();
      await bob.armory.loot({}).orThrow();
      await expectRuns(bob);
    });
  });
}

test("a party's change runs only the watches of its members and of invited players", async (context) => {
  const runs = countRuns(context);
  await simulate(game, {}, async (played) => {
    const players = [await played.player('ann'), await played.player('bob'), await played.player('cyd')] as const;
    const [ann, bob, cy] = players;
    const shown: unknown[] = [];
    players.forEach((each, place) => each.parties.mine.watch((party) => (shown[place] = party)));
    const expectRuns = async (...expected: readonly (typeof ann)[]): Promise<void> => {
      await played.pass('600 ms');
      assert.deepEqual(runs(), expected.map(({ session }) => session.player).sort());
      for (const [place, each] of players.entries())
        assert.deepEqual(shown[place], await each.parties.mine().orThrow());
    };
    await expectRuns(...players);
    await ann.parties.invite({ player: bob.session.player }).orThrow();
    await expectRuns(ann, bob);
    await cy.parties.invite({ player: ann.session.player }).orThrow();
    await played.pass('600 ms');
    runs();
    // Bob's invitation ends, because Ann no longer leads.
    await ann.parties.accept({ from: cy.session.player }).orThrow();
    await expectRuns(ann, bob, cy);
  });
});
