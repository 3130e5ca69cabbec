// Shows that exports, erasures, corrections and releases reach players in every home.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { shownErasures } from '../../../src/host/staff/erasures.ts';
import { eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { FIND_PLAYED, findPlayed } from '../../../src/wire/accounts/played.ts';
import { TELL_VISITS } from '../../../src/wire/accounts/visit-calls.ts';
import { decodeReply, serviceRequest, serviceValue } from '../../../src/wire/calls/command.ts';
import { STORE } from '../../../src/wire/calls/levels.ts';
import { RELEASE_GOODS, releaseGoods } from '../../../src/wire/economy/held-goods.ts';
import { EDIT_ROWS, editRows, FIND_PERSONAL, findPersonal } from '../../../src/wire/personal.ts';
import { LinkedHomes, type Loose, type WatchedLog } from '../../support/linked-homes.ts';
import { mail } from 'bluemarble/stock';

const text = t.text(40).personal;
const diary = feature('linearizable', {
  holdings,
  pages: table({ player: t.player.key, text }).ownedBy('player'),
  wall: table({ player: t.player.key, text }),
})
  .commands({
    write: takes({ text }, ({ pages, player }, page) => void pages.put({ player, ...page })),
    post: takes(
      { text },
      ({ wall, holdings: goods, player }, page) => void (goods.of(2) && wall.put({ player, ...page })),
    ),
  })
  .queries({ page: ({ pages, player }) => pages.get(player)?.text, posted: ({ wall }) => wall.get(1)?.text });
const pawn = feature('linearizable', { holdings }).commands({
  pledge: ({ holdings: goods, player }) => goods.hold(player, { gold: 4, items: [goods.make(player, 'lamp')] }),
});
const options = { stock: [], trade: 'gifts', newPlayers: { gold: 10 } } as const;
const diaries = world({ diary }, options);

function written() {
  const homes = new LinkedHomes(diaries);
  for (const player of [1, 2, 3]) homes.enter(player);
  homes.play(1, 'diary.write', { text: 'my address' });
  homes.play(1, 'trade.give', { to: 2, gold: 1, items: [] });
  return homes;
}

const hasText = (log: WatchedLog) => Buffer.from(log.machine.snapshot()).includes('my address');

function erase(log: WatchedLog, beforeCommand = () => {}) {
  const ask = async (mode: string, body: Uint8Array) => {
    if (mode === 'query') return log.machine.query(body, log.index, log.timeMs);
    beforeCommand();
    return log.apply(body);
  };
  return eraseInLog(1, ask, []);
}

test("a row that leaves during its home's erasure is blanked when it comes back, and not deleted", async () => {
  const homes = written();
  const [, home] = homes.shards;
  assert.equal(await erase(home, () => void homes.ask(1, 'trade.give', { to: 2, gold: 1, items: [] })), false);
  assert.equal(await erase(home), true);
  homes.pass(1_000);
  assert.equal(home.query(1, 'diary.page').value, '');
});

test("the hub's copy of a moved player brings no erased text back", async () => {
  const homes = written();
  const [hub, , next] = homes.shards;
  const before = next.machine.snapshot();
  hub.serve('shards.move', { from: 1, upTo: 1, to: next.number });
  homes.pass(1_000);
  assert.ok(hasText(hub));
  hub.serve('$homes.gather', { players: [1], forMs: 500 });
  homes.settle();
  assert.equal(await erase(hub), true);
  homes.pass(1_000);
  assert.ok(!hasText(hub));
  next.restore(before);
  homes.pass(61_000);
  assert.deepEqual([next.query(1, 'diary.page').value, homes.goodsOf(1).gold], ['', 9]);
});

/** Moves the player to the hub, and then erases them in every shard. */
async function eraseAfterMove(homes: LinkedHomes) {
  homes.hub.serve('shards.move', { from: 1, upTo: 1, to: homes.hub.number });
  homes.pass(1_000);
  for (const log of homes.shards) assert.equal(await erase(log), true);
}

test("a former home drops its copy of an erased player's text after a minute, even if the hub is quiet", async () => {
  const homes = written();
  await eraseAfterMove(homes);
  homes.pass(65_000);
  assert.ok(!homes.shards.some(hasText));
});

test("a former home's copy brings no erased text back if the hub loses the move", async () => {
  const homes = written();
  const { hub, shards } = homes;
  const before = hub.machine.snapshot();
  await eraseAfterMove(homes);
  hub.restore(before);
  for (const log of shards)
    log.serve('$homes.compare', { atMs: hub.timeMs, shards: shards.map(({ number }) => number) });
  homes.pass(1_000);
  // A repaired slot must pass the hub before its home uses it.
  hub.serve('$homes.gather', { players: [1], forMs: 0 });
  homes.pass(1_000);
  assert.deepEqual([shards[1].query(1, 'diary.page').value, homes.goodsOf(1).gold], ['', 9]);
  assert.ok(!shards.some(hasText));
});

const DAY_MS = 86_400_000;

/** Returns the report of `erasures` if all shards have applied an erasure at `atMs`. No file is older than `oldestMs`. */
function reportOf({ shards }: LinkedHomes, atMs: number, oldestMs = Infinity) {
  const erasures = [{ player: 1, askedAtMs: atMs, dueAtMs: atMs, by: 'mara', number: 1 }];
  const logs = [...shards, { number: STORE }].map(({ number }) => ({ log: number, upTo: 1, atMs }));
  const topology: Loose = { groups: shards.map(({ here }) => here), regions: [] };
  const audits = shards.map((log) => ({
    group: log.here.name,
    applied: log.index,
    stateHash: 0,
    facts: { '$homes.audit': log.query(0, '$homes.audit').value },
  }));
  return shownErasures({ erasures, logs }, { topology }, new Map([['eu', oldestMs]]), audits).flatMap(
    ({ state, left }) => [state, ...left],
  );
}

/** The hub borrows the player's slot for its search, as in every erasure. */
async function eraseDuringLoan(homes: LinkedHomes) {
  homes.hub.serve('$homes.gather', { players: [1], forMs: 500 });
  homes.settle();
  for (const log of homes.shards) assert.equal(await erase(log), true);
}

for (const [slot, eraseAll] of Object.entries({ moved: eraseAfterMove, lent: eraseDuringLoan }))
  test(`an erasure stays unfinished while the hub is away and a home keeps its copy of the ${slot} slot`, async () => {
    const homes = written();
    const [hub, home] = homes.shards;
    await eraseAll(homes);
    const atMs = hub.timeMs;
    homes.stopped.add(hub);
    homes.pass(180_000);
    assert.ok(hasText(home));
    assert.deepEqual(reportOf(homes, atMs), ['erasing', home.here.name]);
    homes.stopped.clear();
    homes.pass(65_000);
    assert.ok(!homes.shards.some(hasText));
    // A later copy has no erased text.
    hub.serve('$homes.gather', { players: [1], forMs: 500 });
    homes.settle();
    assert.deepEqual(reportOf(homes, atMs), ['done']);
  });

for (const [slot, eraseAll] of Object.entries({ moved: eraseAfterMove, lent: eraseDuringLoan }))
  test(`after a long outage, an erasure waits for the files that have the copy of the ${slot} slot`, async () => {
    const reportsAfter = async (outageMs: number) => {
      const homes = written();
      await eraseAll(homes);
      const atMs = homes.hub.timeMs;
      homes.stopped.add(homes.hub);
      homes.wait(outageMs);
      homes.pass(1_000);
      homes.stopped.clear();
      homes.pass(65_000);
      return [2, 5].map((days) => reportOf(homes, atMs, atMs + days * DAY_MS)[0]);
    };
    assert.deepEqual(await reportsAfter(3 * DAY_MS), ['in old files', 'done']);
    assert.deepEqual(await reportsAfter(3_600_000), ['done', 'done']);
  });

test('a move to a home that was idle for days delays no erasure', () => {
  const homes = written();
  const [hub, home] = homes.shards;
  homes.pass(65_000);
  const atMs = hub.timeMs;
  homes.wait(3 * DAY_MS);
  hub.serve('shards.move', { from: 2, upTo: 2, to: home.number });
  homes.pass(65_000);
  assert.deepEqual(reportOf(homes, atMs, atMs + 2 * DAY_MS), ['done']);
});

test('an erasure stays unfinished while a new home is away and the hub keeps an older copy of any slot', () => {
  const homes = written();
  const [hub, home] = homes.shards;
  hub.serve('shards.move', { from: 2, upTo: 2, to: home.number });
  homes.pass(1_000);
  const atMs = hub.timeMs;
  homes.stopped.add(home);
  homes.pass(1_000);
  assert.deepEqual(reportOf(homes, atMs), ['erasing', hub.here.name, homes.shards[2].here.name]);
  homes.pass(180_000);
  assert.deepEqual(reportOf(homes, atMs), ['erasing', hub.here.name]);
  homes.stopped.clear();
  homes.pass(5_000);
  assert.deepEqual(reportOf(homes, atMs), ['done']);
});

test("a home's own outage doesn't make its copy of a visiting slot look newer than an erasure", () => {
  const share = ({ holdings: goods, player }: Loose) => [player, 2].forEach((each) => goods.earn(each, 1));
  const club = feature('linearizable', { holdings }).commands({ share }).joined(share);
  const homes = new LinkedHomes(world({ club }, options));
  const [, home, host] = homes.shards;
  for (const player of [1, 2, 3]) homes.enter(player);
  homes.play(1, 'club.share');
  homes.stopped.add(host);
  home.serve(TELL_VISITS, { node: 1, run: 1, number: 1, changes: [{ player: 1, isHere: true }] });
  homes.settle();
  homes.ask(1, 'club.share');
  const atMs = home.timeMs;
  homes.wait(20_000);
  homes.pass(1_000);
  assert.deepEqual(reportOf(homes, atMs), ['erasing', home.here.name]);
});

test("the hub's own outage doesn't make its copy of a moved slot look newer than an erasure", () => {
  const homes = written();
  const [hub, home] = homes.shards;
  hub.serve('shards.move', { from: 2, upTo: 2, to: home.number });
  homes.pass(1_000);
  const atMs = hub.timeMs;
  homes.stopped.add(home);
  homes.wait(180_000);
  homes.pass(5_000);
  assert.deepEqual(reportOf(homes, atMs), ['erasing', hub.here.name]);
});

test('a text that waits in a job during an erasure is blanked when the job writes it', async () => {
  const homes = written();
  homes.stopped.add(homes.shards[2]);
  homes.play(1, 'diary.post', { text: 'my number' });
  homes.hub.serve('$homes.gather', { players: [1], forMs: 500 });
  homes.settle();
  assert.equal(await erase(homes.hub), true);
  homes.stopped.clear();
  homes.pass(1_000);
  assert.equal(homes.hub.query(3, 'diary.posted').value, '');
});

test('the hub exports, searches, corrects and releases for a player of another home', async () => {
  const game = await simulate(world({ diary, pawn }, options), { shards: 2 });
  const simulated = game as unknown as SimulatedGame;
  const ann = await game.player('ann');
  const { player } = ann.session;
  await ann.diary.write({ text: 'my address' }).orThrow();
  await ann.pawn.pledge().orThrow();
  await game.publish(diaries, { retired: ['pawn'] });
  const {
    regions,
    world: { topology },
  } = simulated.judged.cluster;
  const group = topology.groups.find(({ name }) => name === 'economy')?.number ?? 0;
  // The slot goes home first. Then this repeats the call as the staff's outbox does.
  const askHub = async (mode: 'query' | 'command', name: string, shape: Loose, args: unknown): Promise<Loose> => {
    await simulated.wait(11_000);
    const body = serviceRequest(mode, { name, shape }, args);
    let said: Loose;
    for (let tries = 0; tries < 5 && said?.kind !== 'answered'; tries++) {
      [...regions.values()][0]?.ask({ group, mode, body, deadlineMs: 400, answer: (each) => (said = each) });
      await simulated.wait(500);
    }
    return serviceValue({ name, shape }, said.reply) ?? decodeReply(said.reply);
  };
  const { rows } = await askHub('query', FIND_PERSONAL, findPersonal, { player, from: null });
  const { of, key, row } = rows.find((each: Loose) => each.of === 'diary.pages');
  assert.deepEqual((await askHub('query', FIND_PLAYED, findPlayed, { guests: [player], from: null })).played, [player]);
  assert.deepEqual(await askHub('command', EDIT_ROWS, editRows, [{ of, key, was: row, set: { text: '…' } }]), {
    edited: 1,
  });
  const release = releaseGoods.args.parse({ feature: 'pawn' }, 'args');
  assert.deepEqual(await askHub('command', RELEASE_GOODS, releaseGoods, release), { gold: 4, items: 1, isDone: true });
  assert.deepEqual([await ann.diary.page().orThrow(), (await ann.holdings.mine().orThrow()).gold], ['…', 10]);
});

test('staff give, take, post, hold and ban with three shards as with one', async () => {
  const play = async (shards: number) => {
    const game: Loose = await simulate(world({ diary }, { ...options, stock: [mail] }), { shards });
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const [{ player }, to] = [ann.session, bob.session.player];
    const sanction = { reason: 'a test', by: 'mia', forMs: 3_600_000 };
    const steps = [
      () => game.call('holdings.give', { player, gold: 5, items: ['lamp', 'rope'] }),
      () => game.call('holdings.take', { player, gold: 3, items: [1] }),
      () => game.call('holdings.take', { player: to, items: [2] }),
      () => game.call('mail.post', { player: to, text: 'sorry', gold: 7 }),
      async () => bob.mail.take({ letter: (await bob.mail.mine().orThrow())[0].letter }),
      () => game.call('moderation.hold', { player, ...sanction }),
      () => ann.trade.give({ to, gold: 1, items: [] }),
      () => game.call('moderation.ban', { player: to, ...sanction }),
      () => bob.diary.write({ text: 'unfair' }),
    ];
    const seen = [];
    for (const step of steps) {
      const { kind, reason = kind } = await step();
      seen.push(reason);
      await game.pass('1 s');
    }
    for (const each of [player, to]) seen.push(await game.call('holdings.of', { player: each }).orThrow());
    return seen;
  };
  const whole = await play(1);
  assert.deepEqual([whole[6], whole.at(-1).gold], ['goods-held', 17]);
  assert.deepEqual(await play(3), whole);
});
