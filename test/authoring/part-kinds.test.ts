// A new kind of part brings its check, its table, its context and its helper feature. The core doesn't know it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type AuthoredFeature, type Capability, feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { InvalidInputError } from '../../src/base/errors.ts';
import { startFeature } from '../../src/authoring/builder/feature.ts';
import type { Table } from '../../src/authoring/core/table.ts';
import type { ReadRows } from '../../src/authoring/core/rows.ts';
import type { PartKind } from '../../src/authoring/core/part-kind.ts';
import { PART_KINDS } from '../../src/authoring/part-kinds.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { DEMO_GOODS } from '../support/demo-options.ts';

interface Cooldown {
  readonly kind: 'cooldown';
  readonly ms: number;
}

interface Cooldowns {
  /** Returns `false` if the player must still wait. */
  start(player: number): boolean;
  endsAt(player: number): number;
}

const cooldownKind: PartKind<Cooldown> = {
  name: 'cooldown',
  check({ ms }, name) {
    if (ms <= 0) throw new InvalidInputError(`the cooldown "${name}" must last longer than 0 ms`);
  },
  table: () => table({ player: t.player.key, endsAt: t.int }),
  open({ ms }, _name, { rows, call }) {
    const { written, read } = rows();
    const endsIn = (from: ReadRows) => (player: number) => Number(from.get(player)?.['endsAt'] ?? 0);
    const endsAt = endsIn(written);
    const start = (player: number): boolean => {
      if (endsAt(player) > call.nowMs) return false;
      written.put({ player, endsAt: call.nowMs + ms });
      return true;
    };
    return { written: { start, endsAt } satisfies Cooldowns, read: { endsAt: endsIn(read) } };
  },
  helpers(features) {
    const names = Object.entries(features).flatMap(([name, { parts }]) =>
      Object.keys(parts).flatMap((part) => (parts[part]?.kind === 'cooldown' ? [`${name}.${part}`] : [])),
    );
    return world({ cooldowns: feature('linearizable', {}).queries({ names: () => names }) });
  },
};

/** A kind that ships also gets its types in `context.ts`. This one borrows those of a capability. */
type Spells = AuthoredFeature<'linearizable', { readonly fireball: Capability<Cooldowns, 'linearizable'> }>;

function spellsWith(fireball: Cooldown): Spells {
  return startFeature([...PART_KINDS, cooldownKind], 'linearizable', { fireball }) as Spells;
}

function spellWorld() {
  const spells = spellsWith({ kind: 'cooldown', ms: 5_000 }).commands({
    cast: takes({ misses: t.flag.default(false) }, ({ fireball, player }, { misses }) => {
      if (!fireball.start(player)) return reject('too-early');
      return misses ? reject('missed') : 'boom';
    }),
  });
  const reading = spells.queries({
    waitMs: ({ fireball, player, now }) => Math.max(0, (fireball as Cooldowns).endsAt(player) - now),
  });
  return world({ spells: reading }, DEMO_GOODS);
}

test('commands and queries find what a new kind of part puts on their context', () => {
  const group = new AuthoredGroup(spellWorld());
  const [ann, bob] = [group.player(1), group.player(2)];
  assert.deepEqual(
    [ann('spells.cast', {}), ann('spells.cast', {}), bob('spells.cast', {})],
    ['boom', 'too-early', 'boom'],
  );
  assert.equal(ann('spells.waitMs'), 5_000);
  group.timeMs += 5_000;
  assert.equal(ann('spells.cast', {}), 'boom');
});

test("a rejected command leaves nothing in the new kind's table", () => {
  const ann = new AuthoredGroup(spellWorld()).player(1);
  assert.deepEqual([ann('spells.cast', { misses: true }), ann('spells.cast', {})], ['missed', 'boom']);
});

test("a rule finds a new kind's row in another zone", async () => {
  const parts = { fireball: { kind: 'cooldown', ms: 3_600_000 } };
  const regional = startFeature([...PART_KINDS, cooldownKind], 'regional', parts) as Spells;
  // With `joined`, each row follows its player.
  const spells = regional
    .joined(() => {})
    .commands({
      castAt: takes({ target: t.player }, ({ fireball }, { target }) => fireball.start(target)),
    });
  const game = await simulate(world({ spells }, { stock: [] }));
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const paris = { lat: 488_566_000, lon: 23_522_000 };
  ann.position.enter(paris);
  bob.position.enter({ lat: 525_200_000, lon: 134_050_000 });
  await game.pass('3 s');
  for (const player of [ann, bob]) await player.spells.castAt({ target: player.session.player }).orThrow();
  await game.split('eu', { at: paris, km: 5 });
  await game.pass('5 s');
  assert.equal(await ann.spells.castAt({ target: bob.session.player }).orThrow(), false);
  assert.equal(await bob.spells.castAt({ target: ann.session.player }).orThrow(), false);
});

test("a new kind's helper feature follows the studio's features", () => {
  const built = spellWorld();
  assert.deepEqual(
    built.map(({ name }) => name),
    ['$setup', 'spells', 'cooldowns'],
  );
  assert.deepEqual(new AuthoredGroup(built).player(1)('cooldowns.names'), ['spells.fireball']);
});

test('a new kind refuses a bad part when its feature is defined', () => {
  assert.throws(() => spellsWith({ kind: 'cooldown', ms: 0 }), /the cooldown "fireball" must last longer than 0 ms/);
});

function worldStoring(guarantee: string, stored: Table): unknown {
  const kinds = [...PART_KINDS, { ...cooldownKind, table: () => stored }];
  const spells = startFeature(kinds, guarantee, { fireball: { kind: 'cooldown', ms: 1 } }) as Spells;
  return world({ spells }, { stock: [] });
}

test("world() checks the owner of a new kind's table", () => {
  const owned = table({ player: t.player.key }).ownedBy('player');
  worldStoring('linearizable', owned);
  assert.throws(() => worldStoring('regional', owned), /spells.fireball has an owner, but its feature is regional/);
  const unique = table({ player: t.player.key, slot: t.int.unique }).ownedBy('player');
  assert.throws(() => worldStoring('linearizable', unique), /no log could keep "slot" unique/);
});

test("world() refuses a new kind's table in a feature without a log", () => {
  for (const guarantee of ['convergent', 'tunable'])
    assert.throws(() => worldStoring(guarantee, table({ player: t.player.key })), /spells.fireball needs a log/);
});

test("world() refuses the columns of a new kind's table that sight, doors and bags would ignore", () => {
  const goods = holdings.with({ kinds: [{ kind: 'rope' }] });
  const placed = { id: t.id, place: t.place };
  const tables = [
    table({ ...placed, odd: t.int.seen }),
    table({ ...placed, odd: t.flag.blocks }),
    table({ ...placed, odd: goods.bag(1) }),
    table({ ...placed, odd: t.player }).shownTo('odd'),
  ];
  for (const each of tables) assert.throws(() => worldStoring('regional', each), /move "odd" to a part made with/);
});

test('feature() refuses a part whose kind is not in the list', () => {
  const fireball = { kind: 'cooldown', ms: 5_000 } as never;
  assert.throws(() => feature('linearizable', { fireball }), /"fireball" is no part of a feature/);
});
