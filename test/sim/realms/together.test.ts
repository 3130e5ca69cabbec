// The parts of realms work together: loot and cuts, lists and travel, bags and erasure.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, mirror, playerStatus, push, t, table, takes, tilemaps, world } from 'bluemarble';
import { guilds } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { FIND_PERSONAL, findPersonal } from '../../../src/wire/personal.ts';
import { market } from '../../support/realm-market.ts';

const OPTIONS = { topology: 'small', stock: [], newPlayers: { gold: 100 } } as const;
const REALMS = { realms: ['eu', 'asia'], pingMs: 150 };
const FIND = { name: FIND_PERSONAL, shape: findPersonal };
const town = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true }),
  looted: event({ player: t.player, letter: t.text(1) }),
}).commands({
  loot: takes({ letter: t.text(1) }, ({ send, player }, { letter }) => send('looted', { player, letter })),
});

test("loot passes its player's call that waits behind a cut, and keeps its own order", async () => {
  const diary = feature('linearizable', {
    holdings,
    pages: table({ player: t.player.key, text: t.text(9) }).ownedBy('player'),
    votes: table({ id: t.int.key, count: t.counter }),
  })
    .commands({ vote: ({ votes }) => votes.add(1, { count: 1 }).count })
    .queries({ read: ({ pages, player }) => pages.get(player)?.text ?? '' })
    .on(
      field,
      'looted',
      ({ pages, votes }, { player, letter }) => {
        if (letter === '!') return void votes.get(1);
        pages.put({ player, text: (pages.get(player)?.text ?? '') + letter });
      },
      { owner: 'player' },
    );
  const game = await simulate(world({ field, diary }, OPTIONS), REALMS);
  const bao = await game.player('bao', 'asia');
  await bao.diary.vote().orThrow();
  await game.pass('2 s');
  game.cut('asia');
  const voted = Promise.resolve(bao.diary.vote());
  for (const letter of 'ab!c') await bao.field.loot({ letter }).orThrow();
  assert.equal(await bao.diary.read().orThrow(), 'ab');
  await game.heal();
  await voted;
  await game.pass('5 s');
  assert.equal(await bao.diary.read().orThrow(), 'abc');
  game.check();
});

test("a traveller's neighbours never see the list of the other realm", async () => {
  const game = await simulate(world({ field, market }, OPTIONS), REALMS);
  const ann = await game.player('ann', 'eu');
  await ann.market.open({ price: 1 }).orThrow();
  const players = [];
  for (const name of 'bcdefg') players.push(await game.player(name.repeat(3), 'asia'));
  const shown = new Set<number>();
  for (const [at, player] of players.entries()) {
    player.market.sellers.watch((sellers) => sellers.forEach((seller) => at > 2 && shown.add(seller)));
    await player.market.open({ price: 2 }).orThrow();
  }
  for (const player of players.slice(0, 3)) await player.session.travel('eu').orThrow();
  await game.pass('5 s');
  assert.deepEqual(shown, new Set(players.map(({ session }) => session.player)));
  game.check();
});

test('an export lists the bags that a traveller owns in each realm, and their erasure reaches all', async () => {
  const goods = holdings.with({ kinds: [{ kind: 'axe' }] });
  const camp = feature('regional', {
    goods,
    status: playerStatus,
    lockers: table({ player: t.player.key, bag: goods.bag(4, { owner: 'player' }) }),
  })
    .commands({
      rent: ({ lockers, player }) => void lockers.insert({ player }),
      put: takes({ gold: t.int }, (it, stake) => {
        const locker = it.lockers.get(it.player);
        return locker && it.goods.move(it.player, locker.bag, stake);
      }),
    })
    .changed('status', (it) => {
      const locker = it.lockers.get(it.player);
      if (!locker || it.status.of(it.player, it.now) !== 'erased') return;
      it.goods.take(locker.bag, 'all');
      it.lockers.delete(it.player);
    });
  const game = await simulate(world({ field, camp }, OPTIONS), { ...REALMS, staysBehind: ['camp.lockers'] });
  const bao = await game.player('bao', 'asia');
  const { player } = bao.session;
  const stored = Object.entries({ asia: 10, eu: 20 });
  for (const [realm, gold] of stored) {
    await bao.session.travel(realm).orThrow();
    await bao.camp.rent().orThrow();
    await bao.camp.put({ gold }).orThrow();
  }
  const { cluster } = (game as unknown as SimulatedGame).judged;
  for (const [realm, gold] of stored) {
    const log = cluster.world.topology.realms?.find(({ name }) => name === realm)?.region ?? 0;
    const machine = cluster.regions.get(cluster.primaryOf(log) ?? 0)?.machines.get(log) ?? assert.fail(realm);
    const page = serviceValue(FIND, machine.query(serviceQuery(FIND, { player, from: null }), 0, 0));
    assert.partialDeepStrictEqual(page, { rows: [{ of: 'bags', row: { gold } }] });
  }
  game.cut('asia');
  await game.call('erasures.erase', { player, by: 'mia', days: 0 }).orThrow();
  await game.pass('15 s');
  await game.heal();
  await game.pass('15 s');
  assert.deepEqual(await game.call('holdings.bags', {}).orThrow(), []);
  assert.partialDeepStrictEqual(await game.call('holdings.audit').orThrow(), { goldMinted: 70, goldHeld: 70 });
  game.check();
});

test('one log already names a rule that looks without an owner for an item that a home may free', async () => {
  const shop = feature('linearizable', { holdings, rows: table({ player: t.player.key }).ownedBy('player') })
    .commands({
      offer(it) {
        const id = it.holdings.make(it.player, 'axe');
        it.holdings.hold(it.player, { items: [id] });
        return id;
      },
    })
    .queries({ show: takes({ id: t.int }, (it, { id }) => it.holdings.kindsOf([id])) });
  const ann = await (await simulate(world({ shop }, OPTIONS))).player('ann');
  const id = await ann.shop.offer().orThrow();
  await assert.rejects(ann.shop.show({ id }).orThrow(), /Pass its owner too/);
});

test('a rule of .travelled that waits for a realm behind a cut keeps no traveller from playing', async () => {
  const trips = table({ player: t.player.key, count: t.counter }).ownedBy('player');
  const counting = (whose: (player: number) => number) =>
    feature('linearizable', { trips })
      .travelled((it) => void it.trips.add(whose(it.player), { count: 1 }))
      .queries({ mine: (it) => it.trips.get(it.player)?.count ?? 0 }, { perRealm: true });
  const [mentor, own] = [counting(() => 1), counting((player) => player)];
  const game = await simulate(world({ field, mentor, own }, OPTIONS), { realms: ['eu', 'asia', 'us'] });
  const [sam, ann] = [await game.player('sam', 'us'), await game.player('ann', 'eu')];
  await game.pass('2 s');
  game.cut('us');
  for (const [at, realm] of ['asia', 'eu'].entries()) {
    await ann.session.travel(realm);
    await game.pass('15 s');
    assert.deepEqual([await ann.own.mine().orThrow(), ann.session.realm], [at + 1, realm]);
  }
  await game.heal();
  await game.pass('10 s');
  assert.equal(await sam.mentor.mine().orThrow(), 2);
  game.check();
});

test('a guild talks in all realms, and gets a deposit once that its member makes during a travel', async () => {
  const line = { guild: t.int, text: t.text(40) };
  const hall = feature('regional', {
    clans: mirror(guilds),
    present: table({ player: t.player.key, guild: t.int.index }),
    spoken: event(line),
    heard: push({ text: line.text }),
  });
  const talk = hall
    .changed('clans', ({ clans, present, player }) => void present.put({ player, guild: clans.of(player)?.guild ?? 0 }))
    .joined(({ clans, present, player }) => void present.put({ player, guild: clans.of(player)?.guild ?? 0 }))
    .left(({ present, player }) => void present.delete(player))
    .commands({
      say: takes({ text: line.text }, ({ clans, send, player }, { text }) =>
        send('spoken', { guild: clans.of(player)?.guild ?? 0, text }, { everyRealm: true }),
      ),
    })
    .on(hall, 'spoken', ({ present, tell }, { guild, text }) => {
      for (const { player } of present.by('guild', guild)) tell(player, 'heard', { text });
    });
  const made = world({ field, talk }, { ...OPTIONS, stock: [guilds] });
  const game = await simulate(made, { ...REALMS, staysBehind: ['talk.present'] });
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  const heard: string[] = [];
  for (const [name, player] of Object.entries({ ann, bao })) {
    await player.position.enter();
    player.talk.heard.on(({ text }) => heard.push(`${name} ${text}`));
  }
  const { guild } = await ann.guilds.found({ name: 'Sea Wolves' }).orThrow();
  await ann.guilds.invite({ player: bao.session.player }).orThrow();
  await bao.guilds.accept({ guild }).orThrow();
  await game.pass('2 s');
  await bao.talk.say({ text: 'hello' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(heard.toSorted(), ['ann hello', 'bao hello']);

  await Promise.all([bao.guilds.deposit({ gold: 30 }).orThrow(), bao.session.travel('eu').orThrow()]);
  await game.pass('2 s');
  assert.equal((await bao.holdings.mine().orThrow()).gold, 70);
  assert.equal((await ann.guilds.treasury().orThrow()).gold, 30);
  game.check();
});
