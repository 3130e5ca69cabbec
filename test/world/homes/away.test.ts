// Shows how work ends that needs a shard which doesn't answer.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, t, table, takes, world } from '../../../src/index.ts';
import { TELL_VISITS } from '../../../src/wire/accounts/visit-calls.ts';
import { AWAY_MS } from '../../../src/world/homes/letters.ts';
import { ALWAYS_EVENTS_MAX } from '../../../src/world/core/outboxes.ts';
import { reasonOf } from '../../support/asked-group.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';
import { decodeReply, SERVICE_SESSIONS } from '../../../src/wire/calls/command.ts';

const ASK_AGAIN = 'too-many-outstanding';
const to = { to: t.player };
const draws = new Set();
const fieldParts = feature('regional', { won: event(to) });
const earn = ({ holdings: goods }: Loose, args: { to: number }) => void goods.earn(args.to, 1);
const wager = ({ holdings: goods, random }: Loose, args: { to: number }) => {
  draws.add(random.int(0, 2 ** 32));
  goods.has(args.to);
};
const bank = feature('linearizable', { holdings, due: table({ to: t.player.key, at: t.time }) })
  .commands({
    earn: takes(to, earn),
    bet: takes(to, wager),
    later: takes(to, ({ due, now }, args) => void due.put({ ...args, at: now + 1_000 })),
  })
  .commandsBy('service', { deliver: takes(to, earn) })
  .requests({ grant: takes(to, earn) })
  .on(fieldParts, 'won', earn)
  .at('due.at', earn);
const field = fieldParts.commands({
  win: takes(to, ({ send }, args) => send('won', args)),
  grant: takes(to, ({ ask }, args) => ask(bank, 'grant', args)),
});
const game = world({ bank, field }, { stock: [] });

/** Player 1 lives in the second shard, 2 in the third, and 3 in the hub. */
function without(shard: number, quietMs = 3_000) {
  const homes = new LinkedHomes(game);
  for (const player of [1, 2, 3]) homes.enter(player);
  homes.pass(quietMs);
  homes.stopped.add(homes.shards[shard]);
  return homes;
}

function goldAfterReturn(homes: LinkedHomes) {
  homes.stopped.clear();
  homes.pass(60_000);
  assert.deepEqual(homes.faults, []);
  return [1, 2, 3].map((player) => homes.goodsOf(player).gold);
}

test('a call or request that needs a home which is away is refused, has no effect, and the next is refused at once', () => {
  const homes = without(2);
  const answers = [homes.ask(3, 'bank.earn', { to: 2 }), homes.ask(1, 'field.grant', { to: 2 }, homes.region)];
  homes.pass(AWAY_MS + 1_000);
  assert.deepEqual(
    answers.map((answer) => reasonOf(answer())),
    [ASK_AGAIN, 'too-busy'],
  );
  assert.equal(reasonOf(homes.play(3, 'bank.earn', { to: 2 })), ASK_AGAIN);
  assert.deepEqual(homes.hub.query(0, '$homes.standing').value.silent, [homes.shards[2].number]);
  assert.deepEqual(goldAfterReturn(homes), [0, 0, 0]);
});

test('a refused call tells nothing about the draws of another call with its number', () => {
  const homes = without(2);
  const bet = (on: number) => homes.hub.apply(homes.hub.command(3, 'bank.bet', { to: on }, { number: 9 }));
  bet(2);
  const narrowed = bank.commands({ bet: takes({ to: t.int(1, 2 ** 40) }, wager) });
  assert.equal(homes.publish(world({ bank: narrowed, field }, { stock: [] }), 'b'), undefined);
  homes.pass(2_000);
  assert.deepEqual([homes.hub.answer('bank.bet', bet(3)).kind, draws.size], ['done', 2]);
});

test('an event and a timer leave their lines, others go on, and both run once when the home is back', () => {
  const homes = without(2);
  for (const player of [2, 1]) homes.play(3, 'field.win', { to: player }, homes.region);
  homes.play(3, 'bank.later', { to: 2 });
  homes.pass(AWAY_MS - 1_000);
  assert.equal(homes.goodsOf(1).gold, 0);
  homes.pass(60_000);
  assert.deepEqual([homes.goodsOf(1).gold, homes.hub.query(0, '$homes.standing').value.late], [1, 1]);
  assert.deepEqual(goldAfterReturn(homes), [1, 2, 0]);
});

test("a call for a hub that is away leaves its player's slot at home", () => {
  const homes = without(0);
  const answer = homes.ask(1, 'trade.give', { to: 3, gold: 1, items: [] });
  homes.pass(AWAY_MS + 1_000);
  assert.equal(reasonOf(answer()), ASK_AGAIN);
  assert.equal(reasonOf(homes.play(1, 'bank.earn', { to: 1 })), 'done');
});

test('a call that has left just before the hub stopped is decided once when the hub is back', () => {
  const homes = without(0, 0);
  const answer = homes.ask(1, 'bank.earn', { to: 3 });
  homes.pass(60_000);
  assert.equal(answer(), undefined);
  assert.equal(reasonOf(homes.play(1, 'bank.earn', { to: 1 })), 'done');
  assert.deepEqual([goldAfterReturn(homes), reasonOf(answer())], [[1, 0, 1], 'done']);
});

test("a home that was down itself keeps a player's later call behind the one that it had sent away", () => {
  const homes = without(0, 0);
  const answers = [3, 1].map((player) => homes.ask(1, 'bank.earn', { to: player }));
  homes.wait(600_000);
  homes.pass(AWAY_MS / 2);
  assert.deepEqual(
    answers.map((answer) => answer()),
    [undefined, undefined],
  );
  homes.pass(AWAY_MS);
  assert.equal(reasonOf(answers[1]?.()), 'done', 'the later call goes on once the hub counts as away');
  assert.deepEqual(goldAfterReturn(homes), [1, 0, 1]);
});

test('a home that was down itself still waits for a slot that visits another home', () => {
  const share = ({ holdings: goods, player }: Loose) => [player, 2].forEach((each) => goods.earn(each, 1));
  const club = feature('linearizable', { holdings }).commands({ share }).joined(share);
  const homes = new LinkedHomes(world({ club }, { stock: [] }));
  for (const player of [1, 2, 3]) homes.enter(player);
  homes.play(1, 'club.share');
  homes.stopped.add(homes.shards[2]);
  homes.shards[1].serve(TELL_VISITS, { node: 1, run: 1, number: 1, changes: [{ player: 1, isHere: true }] });
  homes.settle();
  const answer = homes.ask(1, 'club.share');
  homes.wait(AWAY_MS);
  homes.pass(AWAY_MS / 2);
  assert.equal(answer(), undefined);
  assert.deepEqual([goldAfterReturn(homes), reasonOf(answer())], [[3, 3, 0], 'done']);
});

test('a full outbox refuses further calls at once, and each call that it took is decided', () => {
  const homes = without(0, 0);
  const ask = (at: number) => homes.ask(10 + at, 'bank.earn', { to: 3 }, homes.shards[1]);
  const answers = Array.from({ length: ALWAYS_EVENTS_MAX + 1 }, (_, at) => ask(at));
  assert.equal(reasonOf(answers.pop()?.()), ASK_AGAIN);
  assert.deepEqual(goldAfterReturn(homes), [0, 0, ALWAYS_EVENTS_MAX]);
  assert.ok(answers.every((answer) => answer().kind === 'done'));
});

test("a shop's order for a home that is away can be repeated under its number, and is delivered once", () => {
  const homes = without(2);
  const order = homes.hub.command(0, 'bank.deliver', { to: 2 }, { session: SERVICE_SESSIONS });
  homes.hub.apply(order);
  homes.pass(AWAY_MS + 1_000);
  assert.deepEqual(goldAfterReturn(homes), [0, 0, 0]);
  homes.hub.apply(order);
  homes.settle();
  assert.equal(decodeReply(homes.hub.apply(order)).kind, 'done');
  assert.deepEqual(goldAfterReturn(homes), [0, 1, 0]);
});
