// Chests and costs as a studio meets them: with the shipped client, while servers die, and with shards and zones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import { campWorld, ROT_MS } from '../../support/camp-world.ts';
import { untilNight } from '../../support/nightly.ts';

type ReasonOf<Answer> = Answer extends { readonly reason: infer Reason }
  ? Reason extends string
    ? string extends Reason
      ? never
      : Reason
    : never
  : never;

const place = { lat: 488_566_000, lon: 23_522_000 };

async function emptyOneChest(options: { readonly seed: number; readonly twin?: boolean }): Promise<void> {
  const game = await simulate(campWorld, options);
  const players = [await game.player('ann'), await game.player('bob')] as const;
  const [ann, bob] = players;
  const id = await ann.camp.spawn({ place, axes: 6 }).orThrow();
  await bob.camp.chop({ count: 12 }).orThrow();
  await game.pass('1 s');
  const look = async () => (await ann.camp.look({ id }).orThrow()).held?.items.map((item) => item.id) ?? [];
  const items = await look();
  const taking = players.map((me, at) =>
    (at === 0 ? items : items.toReversed()).map((item) => me.camp.take({ id, item })),
  );
  const upgrade = bob.camp.upgrade({ id });
  await game.pass(`${options.seed} ms`);
  game.kill('leader of economy');
  game.kill(`primary of ${game.topology.zones[0] ?? 'eu'}`);
  const answers = (await Promise.all(taking.flat())).map((each) =>
    each.kind === 'rejected' ? each.reason : each.kind,
  );
  assert.deepEqual(answers.sort(), [...Array(6).fill('done'), ...Array(6).fill('not-yours')]);
  assert.deepEqual([await look(), await upgrade.orThrow()], [[], 1]);
  await game.heal();
  const held = await Promise.all(players.map((me) => me.holdings.mine().orThrow()));
  assert.deepEqual(held.flatMap((mine) => mine.items.map((item) => item.id)).sort(), items.toSorted());
  assert.deepEqual(held[1]?.stacks, [{ kind: 'wood', count: 7, locked: 0 }]);
  const poor = await ann.camp.upgrade({ id });
  assert.ok(poor.kind === 'rejected' && poor.reason === ('not-enough-items' satisfies ReasonOf<typeof poor>));
  await bob.camp.die({ place }).orThrow();
  await game.pass(`${ROT_MS + 500} ms`);
  game.check();
}

test("two players empty one chest while both logs' leaders die, and every item exists once", () =>
  emptyOneChest({ seed: 2 }));

test('shards and zones change nothing about that', () => emptyOneChest({ seed: 3, twin: true }));

test('neither does the moment at which the leaders die', { skip: untilNight }, async () => {
  for (const seed of [1, 5, 8, 13]) await emptyOneChest({ seed, twin: seed > 5 });
});

test('a watch follows a chest, a hold stops moves and costs, and an erasure leaves nothing reserved', async () => {
  const game = await simulate(campWorld);
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const id = await ann.camp.spawn({ place, axes: 0 }).orThrow();
  let seen: unknown;
  bob.camp.look.watch({ id }, ({ held }) => void (seen = held?.stacks));
  await ann.camp.chop({ count: 9 }).orThrow();
  await ann.camp.put({ id, wood: 2 }).orThrow();
  assert.deepEqual((await ann.camp.look({ id }).orThrow()).held?.stacks, { wood: 2 });
  const razed = await bob.camp.raze({ id });
  assert.equal(razed.kind === 'rejected' && razed.reason, 'bag-not-empty' satisfies ReasonOf<typeof razed>);
  // @ts-expect-error -- a command without a cost lacks this refusal
  void ('not-enough-items' satisfies ReasonOf<typeof razed>);
  await game.pass('1 s');
  assert.deepEqual(seen, { wood: 2 });
  await game
    .call('moderation.hold', { player: ann.session.player, reason: 'a test', by: 'mia', forMs: 60_000 })
    .orThrow();
  await assert.rejects(ann.camp.put({ id, wood: 2 }).orThrow(), /goods-held/);
  await assert.rejects(ann.camp.upgrade({ id }).orThrow(), /goods-held/);
  // The erasure meets commands that are under way.
  const { player } = bob.session;
  await bob.camp.chop({ count: 50 }).orThrow();
  const erased = game.call('erasures.erase', { player, by: 'mia', days: 0 });
  for (let call = 0; call < 10; call++) {
    bob.camp.upgrade({ id: 0 }).catch(() => 'signed out');
    await game.pass('5 ms');
  }
  await erased.orThrow();
  await game.pass('2 s');
  const audit = (await game.call('holdings.audit').orThrow()) as { readonly stacks: unknown };
  assert.deepEqual(audit.stacks, [{ kind: 'wood', minted: 59, held: 59, locked: 0 }]);
  game.check();
});
