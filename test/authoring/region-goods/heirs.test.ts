// However a regional row ends, its bag's goods go to its heir, or the step is refused.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { type Player, simulate } from 'bluemarble/test';
import type { BagOptions } from '../../../src/wire/economy/bags.ts';
import { bagWarnings } from '../../../src/world/ledger/bag-changes.ts';
import { asKeptCode } from '../../support/kept-code.ts';

const kinds = [{ kind: 'sword' }, { kind: 'medal' }, { kind: 'ore', stack: 10 }];
const goods = holdings.with({ kinds, untradeable: ['medal'], bag: 3 });
const roomOf = (row: string) => ({ rows: [row], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] });
const yard = roomOf('....');
const HOLD = { forMs: 60_000, reason: 'A check.', note: '', report: null, by: 'mia' };
const OPTIONS = { stock: [], topology: 'small', newPlayers: { gold: 100, items: ['sword', 'medal'] } } as const;

interface Edition {
  readonly bag?: BagOptions;
  /** `null` removes the map. */
  readonly field?: string | null;
  readonly acceptedEdits?: string[];
}

function fileOf({ bag = { heir: 'owner' }, field = '....', acceptedEdits = [] }: Edition = {}) {
  const rooms: Record<string, typeof yard> = { yard, crypt: yard, ...(field !== null && { field: roomOf(field) }) };
  const maps = tilemaps(rooms, { start: 'yard', instanced: ['crypt'], removed: field ? [] : ['field'], acceptedEdits });
  const corpses = table({ id: t.id, place: t.place, owner: t.player, bag: goods.bag(9, bag) });
  const life = feature('regional', { maps, goods, corpses })
    .commands({
      die: takes({ on: t.word('crypt', 'field'), ore: t.int.default(0) }, (it, { on, ore }) => {
        const map = on === 'crypt' ? it.maps.open(on, { lastsMs: 3_000 }) : it.maps.get(on);
        if (!map) return reject('no-room');
        const corpse = it.corpses.insert({ place: map.placeOf({ x: 3.5, y: 0.5 }), owner: it.player });
        it.goods.move(it.player, corpse.bag, 'all').reportTo('moved');
        if (ore > 0) it.goods.give(corpse.bag, 'ore', { count: ore });
        return corpse.id;
      }),
      loot: takes({ id: t.int, isLast: t.flag.default(false) }, (it, { id, isLast }) => {
        const corpse = it.corpses.get(id);
        if (!corpse) return reject('gone');
        if (isLast) it.corpses.delete(id);
        return it.goods.move(corpse.bag, it.player, 'all').reportTo('moved');
      }),
      peek: (it) => it.maps.open('crypt', { lastsMs: 500 })?.spawn ?? reject('no-room'),
      drop: takes({ place: t.place }, (it, { place }) =>
        it.goods.move(it.player, it.corpses.insert({ place, owner: it.player }).bag, { gold: 7 }).reportTo('moved'),
      ),
      smelt: takes({ ore: t.int }, (it, stacks) => it.goods.take(it.player, { stacks })),
    })
    .reported('moved', {}, () => {});
  return world({ life }, OPTIONS);
}

async function opened(edition: Edition = {}, options: Parameters<typeof simulate>[1] & object = {}) {
  const game = await simulate(fileOf(edition), { ...options });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const me of [ann, bob]) await me.position.enter();
  const listed = async (call: string) => (await game.call(call, { after: 0 }).orThrow()) as { bag: number }[];
  return { game, ann, bob, filled: () => listed('holdings.bags'), abandoned: () => listed('$goods.abandoned') };
}

async function goodsOf(me: Player<ReturnType<typeof fileOf>>): Promise<string> {
  const { gold, items, stacks } = await me.holdings.mine().orThrow();
  return [gold, ...items.map(({ kind }) => kind).sort(), ...stacks.map(({ count }) => `${count} ore`)].join(' ');
}

test('a closing instance returns goods to their heirs, with shards and zones, and through kills', async () => {
  const { game, ann, bob, filled, abandoned } = await opened({}, { twin: true, zones: [{ map: 'crypt' }] });
  for (const me of [ann, bob, ann, bob]) await me.life.die({ on: 'crypt', ore: 1 }).orThrow();
  assert.equal(await goodsOf(ann), '0 medal');
  game.kill('leader of economy');
  await game.pass('3 s');
  await game.heal();
  game.kill('primary of eu');
  await game.heal();
  await game.pass('10 s');
  for (const me of [ann, bob]) assert.equal(await goodsOf(me), '100 medal sword 2 ore');
  assert.deepEqual([await filled(), await abandoned(), (await game.twin()).difference], [[], [], null]);
  game.check();
});

test('a row that comes after its instance has closed ends at once, in any zone', async () => {
  const { game, ann, filled } = await opened({}, { zones: [{ map: 'crypt' }] });
  const places = [];
  for (let count = 0; count < 6; count++) places.push(await ann.life.peek().orThrow());
  await game.pass('2 s');
  for (const place of places) await ann.life.drop({ place }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([await goodsOf(ann), await filled()], ['100 medal sword', []]);
  game.check();
});

test('an heir gets what fits, and the rest as they make room.', async () => {
  const { game, ann, abandoned } = await opened();
  await ann.life.die({ on: 'crypt', ore: 25 }).orThrow();
  await game.pass('4 s');
  for (const ore of [7, 3]) {
    assert.equal(await goodsOf(ann), '100 medal sword 10 ore');
    await ann.life.smelt({ ore }).orThrow();
    await game.pass('6 s');
  }
  const without = world({ shop: feature('linearizable', { goods }) }, OPTIONS);
  await assert.rejects(game.publish(without, { retired: ['life', '$plots'] }), /still wait for their heir/);
  const [{ bag } = { bag: 0 }] = await abandoned();
  assert.partialDeepStrictEqual(await game.call('holdings.of', { player: bag }).orThrow(), { stacks: [{ count: 5 }] });
});

test('heir: null destroys the goods, but not while staff hold the bag', async () => {
  const { game, ann, bob, filled } = await opened({ bag: { heir: null } });
  await ann.life.die({ on: 'crypt' }).orThrow();
  const held = await filled();
  await game.call('moderation.hold', { player: held[0]?.bag, ...HOLD }).orThrow();
  await bob.life.die({ on: 'crypt' }).orThrow();
  await game.pass('10 s');
  assert.deepEqual(await filled(), held);
  await game.pass('1 min');
  assert.deepEqual([await filled(), await goodsOf(ann)], [[], '0 medal']);
});

test('a rule may delete a row behind its last order, and a refusal leaves the goods to the heir', async () => {
  const { game, ann, bob, filled } = await opened();
  const id = await ann.life.die({ on: 'field', ore: 5 }).orThrow();
  assert.partialDeepStrictEqual(await bob.life.loot({ id, isLast: true }), { reason: 'bag-full' });
  await game.pass('1 s');
  assert.equal(await goodsOf(ann), '100 medal sword 5 ore');
  await ann.life.smelt({ ore: 5 }).orThrow();
  await bob.life.loot({ id: await ann.life.die({ on: 'field' }).orThrow(), isLast: true }).orThrow();
  assert.deepEqual([await goodsOf(bob), await filled()], ['200 medal sword sword', []]);
});

test("a player's own bag in a region heeds their hold, and returns their untradeable goods", async () => {
  const { game, ann, bob } = await opened({ bag: { owner: 'owner', ifOwnerGone: 'keep' } }, { shards: 3 });
  const id = await ann.life.die({ on: 'field' }).orThrow();
  assert.equal(await goodsOf(ann), '0');
  await game.call('moderation.hold', { player: ann.session.player, ...HOLD }).orThrow();
  assert.partialDeepStrictEqual(await bob.life.loot({ id }), { reason: 'goods-held' });
  await game.pass('61 s');
  await bob.life.loot({ id, isLast: true }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([await goodsOf(ann), await goodsOf(bob)], ['0 medal', '200 medal sword sword']);
});

test("a publish can't cut a filled bag off its map. Removing the map serves the heirs of bags that had none", async () => {
  const { game, ann } = await asKeptCode(() => opened({ bag: {} }));
  await ann.life.die({ on: 'field' }).orThrow();
  const refusal = String(await game.publish(fileOf({ field: '...' })).catch((cause) => cause));
  const acceptedEdits = /acceptedEdits: \['(.*?)'/.exec(refusal)?.slice(1) ?? assert.fail(refusal);
  await assert.rejects(game.publish(fileOf({ field: '...', acceptedEdits })), /nobody could reach the goods in bag/);
  await game.publish(fileOf({ field: null }));
  await game.pass('2 s');
  assert.equal(await goodsOf(ann), '100 medal sword');
});

test('a bag that could be stranded is refused in a new file, and named in a warning for kept code', () => {
  const advice =
    /life.corpses.bag would strand its goods when an instance closes: write goods.bag\(9, \{ heir: 'owner' \}\)/;
  assert.throws(() => fileOf({ bag: {} }), advice);
  assert.match(bagWarnings(asKeptCode(() => fileOf({ bag: {} }))).join(), advice);
  assert.deepEqual(bagWarnings(fileOf()), []);
  const build =
    (boxes: object, more: object = {}) =>
    () => {
      const maps = tilemaps({ yard, crypt: yard }, { start: 'yard', ...more });
      return world({ life: feature('regional', { maps, goods, boxes: boxes as never }) }, OPTIONS);
    };
  const [bag, instanced] = [goods.bag(1), ['crypt']];
  const chests = table({ id: t.id, place: t.place, bag });
  assert.doesNotThrow(build(chests));
  assert.doesNotThrow(build(table({ player: t.player.key, place: t.place, bag }), { instanced }));
  assert.throws(build(chests, { removed: ['field'] }), /when a map is removed: add a column owner/);
  assert.throws(
    build(table({ id: t.int.key, bag }).zonedBy('id', { of: 'maps' }), { instanced }),
    /give the table a t.place/,
  );
  assert.throws(build(table({ name: t.text(9).personal.key, by: t.player, bag })), /when an erasure deletes/);
  const passed = table({ from: t.player.key, to: t.player, bag: goods.bag(1, { owner: 'from', heir: 'to' }) });
  assert.throws(build(passed), /heir would get its owner's untradeable goods/);
});

test('a return to kept code warns that bags lose their heirs', async (context) => {
  const game = await simulate(fileOf());
  const warned = context.mock.method(process, 'emitWarning', () => {});
  await game.publish(asKeptCode(() => fileOf({ bag: {} })));
  assert.match(warned.mock.calls.map((call) => call.arguments[0]).join(), /life.corpses.bag would strand its goods/);
});
