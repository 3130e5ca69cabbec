// What stays in a realm and what reaches the others: visits, parties, pushes, names and bans, also through a cut.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, mirror, push, t, table, takes, tilemaps, world } from 'bluemarble';
import { chat, guilds, mail, parties } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { playTwin } from '../../../src/sim/simulate/twin-play.ts';

const town = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const party = parties({ max: 3, queues: { cave: { size: 3 } } });
const diaries = table({ player: t.player.key, text: t.text(64) });
type Diaries = {
  get(player: number): { text: string } | undefined;
  put(row: { player: number; text: string }): unknown;
};
const write = (letter: string) => (call: { diaries: Diaries; player: number }) =>
  void call.diaries.put({ player: call.player, text: (call.diaries.get(call.player)?.text ?? '') + letter });

/** Its rules need the hub, and come before those of `own`. */
const shared = feature('linearizable', { diaries, called: push({}) })
  .joined(write('j'))
  .left(write('l'))
  .commands({
    call: takes({ to: t.player }, (call, { to }) => void (call.diaries.get(to), call.tell(to, 'called', {}))),
  })
  .queries({ of: takes({ who: t.player }, (call, { who }) => call.diaries.get(who)?.text) });
const own = feature('linearizable', { diaries: diaries.ownedBy('player') })
  .joined(write('j'))
  .left(write('l'))
  .queries({ of: takes({ who: t.player }, (call, { who }) => call.diaries.get(who)?.text) });
const gift = feature('linearizable', { holdings })
  .joined((call) => void call.holdings.earn(call.player, 1))
  .queries({
    both: takes({ who: t.player }, (call, { who }) => call.holdings.has(call.player) && call.holdings.has(who)),
  });

function worldWith(realms = true) {
  const field = feature('regional', {
    maps: tilemaps({ town }, { start: 'town', realms }),
    party: mirror(party),
    whispered: push({}),
    began: push({}),
  })
    .commands({ whisper: takes({ to: t.player }, ({ tell }, { to }) => tell(to, 'whispered', {})) })
    .queries({ party: (call) => call.party.of(call.player) })
    .on(party, 'matched', ({ tell }, { players }) => players.forEach((player) => tell(player, 'began', {})));
  return world(
    { shared, own, gift, field },
    { topology: 'small', stock: [party, chat, mail], newPlayers: { gold: 0 } },
  );
}

const start = (options: object = {}, made = worldWith()) => simulate(made, { walking: true, pingMs: 150, ...options });
type Game = Awaited<ReturnType<typeof start>>;
type Player = Awaited<ReturnType<typeof enter>>;
const idOf = ({ session }: Player) => session.player;
const reasonOf = (outcome: { kind: string; reason?: string }) => outcome.reason ?? outcome.kind;

async function enter(game: Game, name: string, realm: string) {
  const player = await game.player(name, realm);
  await player.position.enter();
  return player;
}

async function pair(leader: Player, member: Player): Promise<void> {
  await leader.parties.invite({ player: idOf(member) }).orThrow();
  await member.parties.accept({ from: idOf(leader) }).orThrow();
}

function pushesOf(player: Player): string[] {
  const heard: string[] = [];
  player.field.whispered.on(() => heard.push('whisper'));
  player.field.began.on(() => heard.push('match'));
  player.shared.called.on(() => heard.push('call'));
  player.mail.received.on(() => heard.push('mail'));
  player.chat.said.on(({ text }) => heard.push(text));
  return heard;
}

for (const [shape, options] of Object.entries({ founded: { realms: ['eu', 'asia'] }, grown: {} })) {
  test(`a traveller in a ${shape} world joins and leaves once, and leaves their party and its queue`, async () => {
    const game = await start(options);
    const [ann, bob] = [await enter(game, 'ann', 'eu'), await enter(game, 'bob', 'eu')];
    if (shape === 'grown') await game.addRealm('asia');
    const bao = await enter(game, 'bao', 'asia');
    assert.equal((await bao.holdings.mine().orThrow()).gold, 1);
    const who = idOf(ann);
    const diariesOfAnn = async () => [await bob.shared.of({ who }).orThrow(), await bob.own.of({ who }).orThrow()];
    assert.equal(reasonOf(await ann.parties.invite({ player: idOf(bao) })), 'other-realm');
    await pair(ann, bob);
    await ann.parties.queue({ name: 'cave' }).orThrow();

    for (const realm of ['asia', 'eu', 'asia']) assert.equal(reasonOf(await ann.session.travel(realm)), 'done');
    await game.pass('8 s');
    assert.deepEqual(await diariesOfAnn(), ['j', 'j']);
    for (const player of [ann, bob]) {
      const { members, ticket } = await player.parties.mine().orThrow();
      assert.deepEqual([members, ticket, await player.field.party().orThrow()], [[idOf(player)], null, [idOf(player)]]);
    }
    await pair(ann, bao);

    ann.session.close();
    await game.pass('7 s');
    const back = await enter(game, 'ann', 'asia');
    await game.pass('1 s');
    assert.deepEqual(await diariesOfAnn(), ['jlj', 'jlj']);
    assert.equal((await back.holdings.mine().orThrow()).gold, 2);
    game.check();
  });
}

test('a `left` that has waited behind a cut leaves a traveller online who comes back and goes again', async () => {
  // The travel must overtake that `left`, which only some seeds bring about.
  for (const seed of [1, 2, 3, 4]) {
    const game = await start({ realms: ['eu', 'asia'], pingMs: 0, walking: false, seed });
    const [ann, bob] = [await enter(game, 'ann', 'asia'), await enter(game, 'bob', 'eu')];
    await ann.session.travel('eu').orThrow();
    game.cut('asia');
    for (let seconds = 0; seconds < 8; seconds++) await game.pass('1 s');
    const healed = game.heal();
    for (const realm of ['asia', 'eu'])
      while (reasonOf(await ann.session.travel(realm)) !== 'done') await game.pass('10 ms');
    await healed;
    for (let seconds = 0; seconds < 8; seconds++) await game.pass('1 s');
    const who = idOf(ann);
    assert.deepEqual([await bob.shared.of({ who }).orThrow(), await bob.own.of({ who }).orThrow()], ['j', 'j']);
    game.check();
  }
});

test('a stored world keeps its parties and tickets when it publishes realms, and can take that back', async () => {
  const game = await start({}, worldWith(false));
  const [ann, bob, cid] = [
    await enter(game, 'ann', 'eu'),
    await enter(game, 'bob', 'eu'),
    await enter(game, 'cid', 'eu'),
  ];
  await pair(ann, bob);
  await ann.parties.queue({ name: 'cave' }).orThrow();
  const before = await bob.parties.mine().orThrow();
  for (const realms of [true, false, true]) {
    await ann.parties.invite({ player: idOf(cid) }).orThrow();
    await game.publish(worldWith(realms));
    assert.deepEqual(await bob.parties.mine().orThrow(), before);
  }
  await game.addRealm('asia');
  const heard = pushesOf(bob);
  await cid.parties.queue({ name: 'cave' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual([heard, await bob.field.party().orThrow()], [['match'], [ann, bob, cid].map(idOf)]);
  game.check();
});

test('pushes reach each realm once, also a later one, without the first realm, and after a cut', async () => {
  const game = await start({ realms: ['eu', 'asia'] });
  const [ann, bao] = [await enter(game, 'ann', 'eu'), await enter(game, 'bao', 'asia')];
  await game.addRealm('us');
  const sam = await enter(game, 'sam', 'us');
  const all = [ann, bao, sam];
  const heard = all.map(pushesOf);
  const news = () => game.pass('2 s').then(() => heard.map((each) => each.splice(0).sort().join(' ')));
  const talk = async () => {
    for (const to of all.map(idOf)) {
      await Promise.all(all.map(({ field }) => field.whisper({ to }).orThrow()));
      await bao.shared.call({ to }).orThrow();
    }
    await bao.mail.send({ to: idOf(sam), text: 'Hello', gold: 0, items: [] }).orThrow();
    await bao.chat.say({ channel: 'region', text: 'here' }).orThrow();
    assert.deepEqual(
      await news(),
      ['call', 'call here', 'call mail'].map((first) => `${first} whisper whisper whisper`),
    );
  };
  await talk();
  game.cut('eu');
  await game.pass('4 s');
  await bao.field.whisper({ to: idOf(sam) }).orThrow();
  await bao.chat.say({ channel: 'world', text: 'all' }).orThrow();
  assert.deepEqual(await news(), ['', 'all', 'all whisper']);
  await game.heal();
  await game.pass('3 s');
  assert.deepEqual(await news(), ['all', '', '']);
  await talk();
  game.check();
});

test('in a cut, a rule that waits for the hub holds up no other feature, and keeps its own order', async () => {
  const game = await start({ realms: ['eu', 'asia'] });
  const [bao, chen] = [await enter(game, 'bao', 'asia'), await enter(game, 'chen', 'asia')];
  const who = idOf(bao);
  await pair(bao, chen);
  await game.pass('3 s');
  game.cut('asia');
  bao.session.close();
  await game.pass('18 s');
  assert.equal(await chen.own.of({ who }).orThrow(), 'jl');
  assert.equal((await chen.parties.mine().orThrow()).leader, idOf(chen));
  await game.heal();
  await enter(game, 'bao', 'asia');
  await game.pass('3 s');
  assert.equal(await chen.shared.of({ who }).orThrow(), 'jlj');
  game.check();
});

test('a player whose rows lie behind a cut holds up no queue', async () => {
  const game = await start({ realms: ['eu', 'asia'] });
  const [bao, ...others] = await Promise.all(
    (['bao', 'chen', 'dai', 'eri'] as const).map((name) => enter(game, name, 'asia')),
  );
  assert.ok(bao);
  await bao.parties.queue({ name: 'cave' }).orThrow();
  // The hub keeps the rows of such a query for half a second.
  await bao.gift.both({ who: idOf(await enter(game, 'ann', 'eu')) }).orThrow();
  game.cut('asia');
  await game.pass('11 s');
  const heard = [bao, ...others].map(pushesOf);
  for (const { parties: calls } of others) await calls.queue({ name: 'cave' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(heard, [[], ['match'], ['match'], ['match']]);
  await game.heal();
  game.check();
});

test('a player whose letter or deposit is under way when a cut begins gives their other gold away', async () => {
  const rich = world(
    { land: feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) }) },
    { topology: 'small', stock: [mail, guilds], trade: 'gifts', newPlayers: { gold: 100 } },
  );
  const game = await simulate(rich, { realms: ['eu', 'asia'], pingMs: 150 });
  const [ann, chen] = [await game.player('ann', 'eu'), await game.player('chen', 'asia')];
  const senders = await Promise.all(Array.from({ length: 16 }, (_, at) => game.player(`bao${at}`, 'asia')));
  for (const [at, { guilds: own }] of senders.entries()) if (at % 2) await own.found({ name: `Guild ${at}` }).orThrow();
  await game.pass('1 s');
  // Each pair of calls is a little further when the cut begins.
  for (const [at, bao] of senders.entries()) {
    void (at % 2
      ? bao.guilds.deposit({ gold: 30 })
      : bao.mail.send({ to: ann.session.player, text: 'Hi', gold: 30, items: [] }));
    if (at % 2) await game.pass('70 ms');
  }
  game.cut('asia');
  await game.pass('14 s');
  for (const bao of senders) await bao.trade.give({ to: chen.session.player, gold: 70, items: [] }).orThrow();
  await game.heal();
  await game.pass('5 s');
  assert.equal((await chen.holdings.mine().orThrow()).gold, 100 + 70 * senders.length);
  for (const [at, bao] of senders.entries()) {
    const { gold, goldLocked } = await bao.holdings.mine().orThrow();
    const sent = at % 2 ? (await bao.guilds.treasury().orThrow()).gold : goldLocked;
    // Only the last pair may not have reached its log before the cut.
    assert.deepEqual([gold, sent], at >= senders.length - 2 && gold > 0 ? [30, 0] : [0, 30]);
  }
  game.check();
});

test("a realm's parties and matches pass the twin test", async () => {
  const { difference, rules } = await playTwin({ features: worldWith(), nextAction: party.nextAction, seed: 1 });
  assert.equal(difference, null);
  const { succeeded = 0, inHub } = rules.find(({ rule }) => rule === 'parties.queue') ?? {};
  assert.deepEqual([succeeded > 0, inHub], [true, 0]);
});
