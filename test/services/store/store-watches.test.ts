// Live queries of stock and convergent features on shipped nodes: when they run again, and when they don't.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import * as stock from 'bluemarble/stock';
import { type Game, simulate } from 'bluemarble/test';
import { type CallAsk, GroupCalls } from '../../../src/services/calls/group-calls.ts';

const pets = feature('convergent', { fed: table({ player: t.player.key, times: t.counter }) })
  .commands({ feed: ({ fed, player }) => void fed.add(player, { times: 1 }) })
  .queries({ mine: ({ fed, player }) => fed.get(player)?.times ?? 0 });

/** Collects the queries that gateways run for watches, and the epochs of all answers about watches. */
function overhear({ mock }: TestContext) {
  const heard = { runs: [] as string[], epochs: new Set<number | undefined>() };
  const { ask } = GroupCalls.prototype;
  mock.method(GroupCalls.prototype, 'ask', function (this: GroupCalls, o: CallAsk<unknown>) {
    if (!/\$(run|news)$/.test(o.call.name)) return ask.call(this, o);
    if (o.runs !== undefined) heard.runs.push(o.runs);
    const settle: typeof o.settle = (outcome, epoch) => {
      if (outcome.kind === 'done') heard.epochs.add(epoch);
      o.settle(outcome, epoch);
    };
    return ask.call(this, { ...o, settle });
  });
  return heard;
}

/** A longer span would jump, and leave out the gateways' timers. */
async function pass(game: Pick<Game<unknown>, 'pass'>, seconds: number): Promise<void> {
  for (let left = 2 * seconds; left > 0; left--) await game.pass('500 ms');
}

test("a write runs only its player's watch again, and each copy answers with an epoch of its own", (context) =>
  simulate(world({ pets }, { stock: [] }), {}, async (game) => {
    const heard = overhear(context);
    const [ann, bob] = [await game.player('ann'), await game.player('bob', 'asia')];
    const shown = [0, 0];
    [ann, bob].forEach((me, place) => me.pets.mine.watch((times) => (shown[place] = times)));
    await pass(game, 1);
    heard.runs.length = 0;
    await ann.pets.feed().orThrow();
    await pass(game, 4);
    assert.deepEqual([shown, heard.runs], [[1, 0], ['pets.mine']]);
    assert.ok(heard.epochs.size === 2 && !heard.epochs.has(undefined), [...heard.epochs].join());
  }));

test('a watched list of friends hides a deleted character without a write, and shows a restored one', () =>
  simulate(world({}, { stock: [stock.friends], characters: 2 }), {}, async (game) => {
    const [ann, bob, cyd] = [await game.player('ann'), await game.player('bob'), await game.player('cyd', 'asia')];
    const { characters } = bob.account;
    const hero = await characters.play(await characters.create().orThrow()).orThrow();
    const { player } = hero.session;
    await ann.friends.add({ player }).orThrow();
    await hero.friends.add({ player: cyd.session.player }).orThrow();
    await pass(game, 2);
    const shown = [-1, -1];
    ann.friends.sent.watch({ after: 0 }, ({ players }) => (shown[0] = players.length));
    cyd.friends.received.watch({ after: 0 }, ({ players }) => (shown[1] = players.length));
    const shownSoon = (): Promise<readonly number[]> => pass(game, 1).then(() => shown);
    assert.deepEqual(await shownSoon(), [1, 1]);
    for (let round = 0; round < 2; round++) {
      await characters.delete({ player }).orThrow();
      assert.deepEqual(await shownSoon(), [0, 0]);
      await game.call('$characters.restore', { player }).orThrow();
      assert.deepEqual(await shownSoon(), [1, 1]);
    }
  }));

test('no stock watch runs while nothing changes and nothing can expire', (context) => {
  const listed = [stock.auctions, stock.friends, stock.guilds, stock.locks, stock.mail, stock.roster];
  return simulate(world({}, { stock: listed }), {}, async (game) => {
    const { runs } = overhear(context);
    const ann = await game.player('ann');
    await ann.locks.acquire({ names: ['boss'], forMs: 60_000 }).orThrow();
    const { auctions, friends, guilds, locks, mail, moderation, roster } = ann;
    const plain = [auctions.mine, guilds.invitations, locks.mine, mail.mine];
    for (const query of plain) query.watch(() => {});
    mail.list.watch({ after: 0 }, () => {});
    moderation.mine.watch(() => {});
    roster.wishes.watch(() => {});
    friends.list.watch({ after: 0 }, () => {});
    roster.pending.watch({ guild: 1 }, () => {});
    roster.members.watch({ guild: 1, after: 0 }, () => {});
    await pass(game, 1);
    assert.equal(new Set(runs.splice(0)).size, 10);
    await pass(game, 4);
    assert.deepEqual(runs, []);
  });
});
