// Rules follow players' status, names and guilds, in worlds as a studio writes them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, mirror, playerNames, playerStatus, t, table, takes, world } from 'bluemarble';
import { friends, guilds, mail } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { ladder } from '../../examples/ladder.ts';
import { untilNight } from '../support/nightly.ts';

const BAN = { reason: 'cheats', by: 'mia' };
const PARIS = { lat: 488_500_000, lon: 23_500_000 };
const ROME = { lat: 419_000_000, lon: 125_000_000 };
const notes = table({ player: t.player.key, seen: t.list(t.text(40), 20).kept });

const plainCourt = feature('linearizable', { holdings, status: playerStatus, notes: notes.ownedBy('player') }).queries({
  seen: takes({ of: t.player }, ({ notes }, { of }) => notes.get(of)?.seen ?? []),
  status: takes({ of: t.player }, ({ status, now }, { of }) => status.of(of, now)),
});
const court = plainCourt.changed('status', ({ notes, status, player, now }) => {
  notes.put({ player, seen: [...(notes.get(player)?.seen ?? []), status.of(player, now)] });
});

const parts = { clans: mirror(guilds), names: mirror(playerNames), status: playerStatus, notes };
const plainCamp = feature('regional', parts)
  .commands({ wave: ({ names, player }) => names.of(player) })
  .queries({
    seen: takes({ of: t.player }, ({ notes }, { of }) => notes.get(of)?.seen ?? []),
    name: takes({ of: t.player }, ({ names }, { of }) => names.of(of)),
  });
const camp = plainCamp
  .changed('clans', ({ notes, clans, player }) => {
    const clan = clans.of(player);
    const seen = clan === null ? clans.status(player) : `${clan.rank} of ${clan.name}`;
    notes.put({ player, seen: [...(notes.get(player)?.seen ?? []), seen] });
  })
  .changed('status', ({ notes, status, player, now }) => {
    notes.put({ player, seen: [...(notes.get(player)?.seen ?? []), status.of(player, now)] });
  });

test('rules hear once of each ban, deletion, erasure and return, in shards and through a failover', async () => {
  const options = { stock: [mail], trade: 'gifts' as const, characters: 2, newPlayers: { gold: 10 } };
  await simulate(world({ court, ladder }, options), { shards: 2, twin: true }, async (game) => {
    const [ann, bob, cid] = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
    const { characters } = ann.account;
    const hero = await characters.play(await characters.create().orThrow()).orThrow();
    const [a, b, c, h] = [ann.session.player, bob.session.player, cid.session.player, hero.session.player];
    for (const me of [ann, bob, cid, hero]) await me.ladder.hunt().orThrow();
    const board = async () => new Set((await ann.ladder.best({}).orThrow()).map(({ player }) => player));
    const watched: string[] = [];
    ann.court.status.watch({ of: b }, (status) => void watched.push(status));
    await game.pass('1 s');
    await game.call('moderation.ban', { player: b, ...BAN, forMs: 15_000 }).orThrow();
    await game.call('erasures.erase', { player: c, by: 'mia', days: 0 }).orThrow();
    await characters.delete({ player: h }).orThrow();
    game.kill('leader of economy');
    await game.heal();
    await game.pass('6 s');
    assert.deepEqual(await board(), new Set([a]));
    for (const to of [c, h]) {
      await assert.rejects(ann.trade.give({ to, gold: 1, items: [] }).orThrow(), /no-such-player/);
      await assert.rejects(ann.mail.send({ to, text: 'hi', gold: 1, items: [] }).orThrow(), /no-such-player/);
    }
    await game.call('$characters.restore', { player: h }).orThrow();
    await game.pass('12 s');
    await ann.trade.give({ to: h, gold: 1, items: [] }).orThrow();
    assert.deepEqual(await board(), new Set([a, b, h]));
    const seen = await Promise.all([a, b, c, h].map((of) => ann.court.seen({ of }).orThrow()));
    assert.deepEqual(seen, [[], ['banned', 'active'], ['erased'], ['deleted', 'active']]);
    assert.deepEqual(watched, ['active', 'banned', 'active']);
  });
});

test('a region follows names and guilds across a zone, a failover, renames and an erasure', async () => {
  const options = { zones: [{ at: ROME, km: 5 }], twin: true };
  await simulate(world({ camp }, { stock: [guilds] }), options, async (game) => {
    const [ann, bob] = [await game.player('ann', 'eu'), await game.player('bob', 'eu')];
    const b = bob.session.player;
    await bob.names.claim({ name: 'Bob' }).orThrow();
    const { guild } = await ann.guilds.found({ name: 'Owls' }).orThrow();
    await ann.guilds.invite({ player: b }).orThrow();
    await bob.guilds.accept({ guild }).orThrow();
    for (const me of [ann, bob]) await me.position.enter(PARIS);
    assert.equal(await bob.camp.wave().orThrow(), 'Bob');
    await bob.position.enter(ROME);
    await bob.camp.wave().orThrow();
    await ann.guilds.rename({ name: 'Larks' }).orThrow();
    await game.call('names.assign', { player: b, name: 'Robert' }).orThrow();
    await game.pass('2 s');
    assert.equal(await bob.camp.wave().orThrow(), 'Robert');
    await ann.guilds.kick({ player: b }).orThrow();
    game.kill('leader of guild');
    game.kill('primary of eu');
    await game.heal();
    await game.pass('5 s');
    await game.call('erasures.erase', { player: b, by: 'mia', days: 0 }).orThrow();
    await game.pass('8 s');
    assert.deepEqual(await ann.camp.seen({ of: b }).orThrow(), [
      'member of Owls',
      'member of Larks',
      'ready',
      'erased',
    ]);
    assert.equal(await ann.camp.name({ of: b }).orThrow(), null);
  });
});

test('published rules catch up once, hear of dropped rows, and can be removed', { skip: untilNight }, async () => {
  const options = { stock: [guilds] };
  const bare = world({ court: feature('linearizable', { holdings }), camp: feature('regional', {}) }, options);
  const first = await simulate(bare, { shards: 2 });
  const plain = world({ court: plainCourt, camp: plainCamp }, options);
  const game = await first.publish(plain);
  const [ann, bob, cid] = [await game.player('ann', 'eu'), await game.player('bob'), await game.player('cid', 'eu')];
  const [b, c] = [bob.session.player, cid.session.player];
  await cid.guilds.found({ name: 'Owls' }).orThrow();
  for (const me of [ann, cid]) await me.position.enter(PARIS);
  await cid.camp.wave().orThrow();
  await game.call('moderation.ban', { player: b, ...BAN, forMs: 86_400_000 }).orThrow();
  for (let count = 0; count < 2; count++) await game.publish(world({ court, camp }, options));
  cid.session.close();
  await game.pass('20 s');
  await game.pass('2 h');
  await game.publish(plain);
  assert.deepEqual(await ann.court.seen({ of: b }).orThrow(), ['banned']);
  assert.deepEqual(await ann.camp.seen({ of: c }).orThrow(), ['leader of Owls', 'missing']);
  await game.call('moderation.unban', { player: b }).orThrow();
  await game.publish(world({ court, camp }, options));
  await game.pass('2 s');
  assert.deepEqual(await ann.court.seen({ of: b }).orThrow(), ['banned', 'active']);
  game.check();
});

test("a deleted character leaves its friends' lists, and a restored one is back", { skip: untilNight }, async () => {
  const game = await simulate(world({}, { stock: [friends], characters: 2 }));
  const ann = await game.player('ann');
  const { characters } = ann.account;
  const { player } = await characters.create().orThrow();
  await ann.friends.add({ player }).orThrow();
  await characters.delete({ player }).orThrow();
  await game.pass('2 s');
  assert.deepEqual((await ann.friends.sent({ after: 0 }).orThrow()).players, []);
  const watched: number[] = [];
  ann.friends.sent.watch({ after: 0 }, ({ players }) => void watched.push(players.length));
  await game.pass('1 s');
  assert.deepEqual(watched, [0]);
  await assert.rejects(ann.friends.add({ player }).orThrow(), /blocked/);
  await game.call('$characters.restore', { player }).orThrow();
  assert.equal((await ann.friends.sent({ after: 0 }).orThrow()).players.length, 1);
});

test('a world refuses a part that it cannot follow or read', async () => {
  // @ts-expect-error -- a table can't be followed
  const wrong = plainCamp.changed('notes', () => {});
  assert.throws(() => world({ wrong }), /can't follow "notes"/);
  // @ts-expect-error -- only logs have the status
  assert.throws(() => feature('convergent', { playerStatus }), /make it linearizable or regional/);
  await assert.rejects(simulate(world({ camp }, { stock: [] })), /add guilds to stock/);
});
