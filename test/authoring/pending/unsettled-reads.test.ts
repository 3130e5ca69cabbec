// A player gains nothing from a change that the economy then refuses, however fast their next command comes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, feature, holdings, layer, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const TILE = { x: 2, y: 0 };
const parts = feature('regional', {
  maps: tilemaps({ yard: { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } }, { start: 'yard' }),
  land: layer({ kind: t.word('grass', 'forge').default('grass') }),
  holdings: holdings.with({ kinds: [{ kind: 'deed' }] }),
  licences: table({ player: t.player.key }),
  heroes: table({ player: t.player.key, level: t.int.default(1), hp: t.int.default(5), fame: t.counter }),
  stars: table({ player: t.player.key, count: t.counter }),
  debts: table({ id: t.id, player: t.player.index }).zonedBy('player'),
  pets: table({ id: t.id, player: t.player.index }).zonedBy('player'),
});
type Context = ContextOf<typeof parts>;

/** Each good has a change that buys it, and a check for it. */
const GOODS = {
  licence: [(it) => it.licences.insert({ player: it.player }), (it) => it.licences.get(it.player) !== undefined],
  level: [(it) => it.heroes.update(it.player, { level: 2 }), (it) => it.heroes.update(it.player, { hp: 9 }).level > 1],
  fame: [(it) => it.heroes.add(it.player, { fame: 1 }), (it) => it.heroes.get(it.player)?.fame === 1],
  star: [(it) => it.stars.add(it.player, { count: 1 }), (it) => it.stars.get(it.player) !== undefined],
  pet: [(it) => it.pets.insert({ player: it.player }), (it) => it.pets.countBy('player', it.player) > 0],
  forge: [(it) => it.land.set(TILE, { kind: 'forge' }), (it) => it.land.get(TILE)?.kind === 'forge'],
  pardon: [
    (it) => it.debts.by('player', it.player).map(({ id }) => it.debts.delete(id)),
    (it) => it.debts.by('player', it.player).length === 0,
  ],
} satisfies Record<string, [(it: Context) => unknown, (it: Context) => boolean]>;
const NAMES = ['licence', 'level', 'fame', 'star', 'pet', 'forge', 'pardon'] as const;
const good = t.word(...NAMES);

const town = parts.commands({
  begin: ({ heroes, debts, player }) => void (heroes.put({ player, level: 1, hp: 5 }), debts.insert({ player })),
  buy: takes(
    { good, gold: t.int },
    (it, { good, gold }) => (GOODS[good][0](it), it.holdings.take(it.player, { gold })),
  ),
  claim: takes({ good }, (it, { good }) => (GOODS[good][1](it) ? it.holdings.earn(it.player, 1) : reject('lacking'))),
  rest: ({ heroes, player }) => heroes.update(player, { hp: (heroes.get(player)?.hp ?? 0) + 1 }).hp,
});

async function begin() {
  const file = world({ town }, { stock: [], topology: 'small', newPlayers: { gold: 10 } });
  const ann = await (await simulate(file, { seed: 1 })).player('ann');
  await ann.town.begin().orThrow();
  return ann;
}

test('a command that reads an unpaid row, column, count or tile of its player counts only after the payment', async () => {
  const ann = await begin();
  for (const good of NAMES) {
    const both = (gold: number) => Promise.all([ann.town.buy({ good, gold }), ann.town.claim({ good })]);
    const kinds = [...(await both(1_000)), ...(await both(1))].map(({ kind }) => kind);
    assert.deepEqual(kinds, ['rejected', 'rejected', 'done', 'done'], good);
  }
  assert.equal((await ann.holdings.mine().orThrow()).gold, 10);
});

test("a command that reads only other columns of that row doesn't wait", async () => {
  const ann = await begin();
  const ended: string[] = [];
  await Promise.all([
    ann.town.buy({ good: 'level', gold: 1 }).then(() => ended.push('buy')),
    ann.town.rest().then(() => ended.push('rest')),
  ]);
  assert.deepEqual(ended, ['rest', 'buy']);
});
