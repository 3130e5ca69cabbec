// A saved place leads to its own map or nowhere, whatever has taken its plot since.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, mirror, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { FIRST_INSTANCE_PLOT, PLOT_COUNT } from '../../../src/world/terrain/plot-grid.ts';

const open = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const SPOT = { x: 2.5, y: 1.5 };
const STORES = ['list', 'object', 'event', 'request'] as const;

function worldWith(options: { readonly channels?: { readonly town: number }; readonly realms?: true }) {
  const maps = tilemaps({ town: open, moor: open, vault: open }, { start: 'town', instanced: ['vault'], ...options });
  const homes = () => table({ player: t.player.key, place: t.place }).ownedBy('player');
  const herald = feature('regional', { saved: event({ player: t.player, place: t.place }) }).commands({
    announce: ({ send, standsAt, player }) => (standsAt ? send('saved', { player, place: standsAt }) : reject('away')),
    look: takes({}, () => null, { sees: 5 }),
  });
  const bank = feature('linearizable', { sent: homes(), asked: homes() })
    .on(herald, 'saved', ({ sent }, home) => void sent.put(home), { owner: 'player' })
    .requests({ keep: takes({ place: t.place }, ({ asked, player }, { place }) => void asked.put({ player, place })) });
  const base = feature('regional', {
    maps,
    sent: mirror(bank, 'sent'),
    asked: mirror(bank, 'asked'),
    diaries: table({
      player: t.player.key,
      trail: t.list(t.object({ at: t.place }), 4),
      camp: t.object({ at: t.place }),
    }),
    inns: table({ player: t.player.key, place: t.place }).zonedBy('player'),
    flags: table({ id: t.id, place: t.place.seen }),
  });
  const field = base.commands({
    go: takes({ to: t.word('town', 'moor') }, (call, { to }) =>
      call.move(call.player, call.maps.get(to).placeOf(SPOT)),
    ),
    descend(call) {
      const run = call.maps.open('vault');
      return run ? call.move(call.player, run.placeOf(SPOT)) : reject('no-room');
    },
    close: (call) => call.maps.close(call.maps.of(call.player)),
    usePlots: takes({ count: t.int }, (call, { count }) => {
      for (let at = 0; at < count; at++) call.maps.close(call.maps.open('vault') ?? { id: 0 });
    }),
    save({ diaries, standsAt: place, player, ask }) {
      if (!place) return reject('away');
      diaries.put({ player, trail: [{ at: place }], camp: { at: place } });
      return ask(bank, 'keep', { place });
    },
    recall: takes({ from: t.word(...STORES), isForced: t.flag }, (call, { from, isForced }) => {
      const { diaries, sent, asked, player } = call;
      const [diary, ofEvent, ofRequest] = [diaries.get(player), sent.get(player), asked.get(player)];
      const place = {
        list: diary?.trail[0]?.at,
        object: diary?.camp.at,
        event: ofEvent?.place,
        request: ofRequest?.place,
      }[from];
      if (!place) return reject('unsaved');
      if (!isForced && !call.maps.isFree(place)) return reject('gone');
      call.move(player, place);
    }),
    plant({ flags, sent, player }) {
      const place = sent.get(player)?.place;
      return place ? void flags.insert({ place }) : reject('unsaved');
    },
    settle: ({ inns, player, standsAt: place }) => (place ? void inns.put({ player, place }) : reject('away')),
    goHome(call) {
      const place = call.inns.get(call.player)?.place;
      if (!place || call.maps.distance(call.standsAt, place) < 1) return reject('no-way');
      call.move(call.player, place);
    },
    mark: ({ flags, standsAt: place }) => (place ? void flags.insert({ place }) : reject('away')),
    lookBack: takes({ of: t.player }, ({ diaries, flags, isNear }, { of }) => {
      const place = diaries.get(of)?.camp.at;
      return place ? { flags: flags.near(place, 5).length, isNear: isNear(place, 5) } : reject('unsaved');
    }),
    where: ({ standsAt }) => standsAt ?? null,
  });
  return world({ herald, bank, field }, { topology: 'small', stock: [] });
}

const start = (...options: Parameters<typeof worldWith>) => simulate(worldWith(...options), { seed: 1 });
type Game = Awaited<ReturnType<typeof start>>;
type Player = Awaited<ReturnType<typeof enter>>;

async function enter(game: Game, name: string, realm?: string) {
  const player = await game.player(name, realm);
  player.position.enter();
  await game.pass('1 s');
  return player;
}

async function play(game: Game, ...calls: readonly (() => { orThrow(): Promise<unknown> })[]): Promise<void> {
  for (const call of calls) {
    await call().orThrow();
    await game.pass('1 s');
  }
}

const save = (game: Game, { field, herald }: Player) =>
  play(
    game,
    () => field.save(),
    () => herald.announce(),
  );

async function mustLeadNowhere({ field }: Player, stores: readonly (typeof STORES)[number][]): Promise<void> {
  for (const from of stores)
    assert.partialDeepStrictEqual(await field.recall({ from, isForced: false }), { reason: 'gone' }, from);
}

test("a place of an instance leads there while it's open, and never into the next instance on its plot", async () => {
  const game = await start({});
  const [ann, bob] = [await enter(game, 'ann'), await enter(game, 'bob')];
  await play(game, () => ann.field.descend());
  await save(game, ann);
  const [run, place] = [ann.position.map?.id, await ann.field.where().orThrow()];
  for (const from of STORES) {
    await play(
      game,
      () => ann.field.go({ to: 'moor' }),
      () => ann.field.recall({ from, isForced: false }),
    );
    assert.deepEqual([ann.position.map?.id, ann.position.point], [run, SPOT], from);
  }
  await ann.field.mark().orThrow();
  const of = ann.session.player;
  assert.deepEqual(await ann.field.lookBack({ of }).orThrow(), { flags: 1, isNear: true });
  await play(game, () => ann.field.close());
  for (let left = PLOT_COUNT - FIRST_INSTANCE_PLOT - 1; left > 0; left -= 500)
    await play(game, () => bob.field.usePlots({ count: Math.min(500, left) }));
  await play(game, () => bob.field.descend());
  assert.deepEqual(await bob.field.where().orThrow(), place);

  await mustLeadNowhere(ann, STORES);
  await play(game, () => ann.field.plant());
  assert.deepEqual(bob.position.things, []);
  await bob.field.mark().orThrow();
  assert.deepEqual(await bob.field.lookBack({ of }).orThrow(), { flags: 0, isNear: false });
  await assert.rejects(async () => await ann.field.recall({ from: 'event', isForced: true }), /on no open map/);
});

test('a place of a closed channel leads to the same spot of another', async () => {
  const game = await start({ channels: { town: 1 } });
  const [, bob] = [await enter(game, 'ann'), await enter(game, 'bob')];
  await play(game, () => bob.field.go({ to: 'town' }));
  await save(game, bob);
  const closed = bob.position.map?.id;
  await play(game, () => bob.field.go({ to: 'moor' }));
  await game.pass('6 min');
  for (const from of STORES) {
    await play(game, () => bob.field.recall({ from, isForced: false }));
    assert.deepEqual([bob.position.map?.name, bob.position.point], ['town', SPOT], from);
    assert.notEqual(bob.position.map?.id, closed);
    await play(game, () => bob.field.go({ to: 'moor' }));
  }
});

test("a player's own row keeps its spot of a channel that closes while the row is in another zone", async () => {
  const game = await start({ channels: { town: 1 } });
  const [, bob] = [await enter(game, 'ann'), await enter(game, 'bob')];
  await play(
    game,
    () => bob.field.go({ to: 'town' }),
    () => bob.field.settle(),
  );
  const closed = bob.position.map?.id;
  await game.split('eu', { map: 'moor' });
  await play(game, () => bob.field.go({ to: 'moor' }));
  await game.pass('6 min');
  await play(game, () => bob.field.goHome());
  assert.deepEqual([bob.position.map?.name, bob.position.point], ['town', SPOT]);
  assert.notEqual(bob.position.map?.id, closed);
});

test("a place of an instance doesn't lead into another realm's instance with the same number", async () => {
  const game = await simulate(worldWith({ realms: true }), {
    seed: 1,
    realms: ['eu', 'asia'],
    staysBehind: ['field.diaries'],
  });
  const [ann, bob] = [await enter(game, 'ann', 'eu'), await enter(game, 'bob', 'asia')];
  await play(
    game,
    () => ann.field.descend(),
    () => bob.field.descend(),
  );
  assert.deepEqual(await ann.field.where().orThrow(), await bob.field.where().orThrow());
  await save(game, ann);
  await ann.session.travel('asia').orThrow();
  ann.position.enter();
  await game.pass('3 s');
  await mustLeadNowhere(ann, ['event', 'request']);
});
