// The calendar reaches every log that reads it, and each realm goes by its own entries and its own clock.
//
// A simulated world begins on Friday 15 January 2027, at 08:00 UTC.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, settings, t, tilemaps, world } from 'bluemarble';
import { type Game, type Player, simulate } from 'bluemarble/test';
import tuned from '../../support/settings-world.ts';

type Tuned = typeof tuned;
const REALMS = { realms: ['eu', 'asia'] };

/** Returns the value in the player's region, in their home, and in the hub. All must agree. */
async function lootOf({ hunt, bank }: Player<Tuned>): Promise<number> {
  const commands = await Promise.all([hunt.kill(), bank.claim(), bank.draw()].map((each) => each.orThrow()));
  const queries = await Promise.all([hunt.loot(), bank.loot(), bank.jackpot()].map((each) => each.orThrow()));
  const all = [...commands.map(({ loot }) => loot), ...queries];
  assert.equal(new Set(all).size, 1, String(all));
  return all[0] as number;
}

async function twoRealms(options = {}): Promise<{ game: Game<Tuned>; ann: Player<Tuned>; bao: Player<Tuned> }> {
  const game = await simulate(tuned, { ...REALMS, ...options });
  return { game, ann: await game.player('ann', 'eu'), bao: await game.player('bao', 'asia') };
}

test("a player gets their realm's value, also in the hub, in a timer there, and in a shared watch", async () => {
  const { game, ann, bao } = await twoRealms({ twin: true });
  const watched = new Map<string, number>();
  ann.bank.jackpot.watch((loot) => watched.set('ann', loot));
  bao.bank.jackpot.watch((loot) => watched.set('bao', loot));
  await game.settings.set({ 'tuning.lootTimes': 2 });
  await game.settings.set({ 'tuning.lootTimes': 3, 'tuning.wares.rope.price': 9 }, { realms: ['asia'] });
  assert.deepEqual([await lootOf(ann), await lootOf(bao)], [2, 3]);
  for (const { bank } of [ann, bao]) await bank.sow({ ms: 500 }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([await ann.bank.harvest().orThrow(), await bao.bank.harvest().orThrow()], [2, 3]);
  assert.deepEqual(Object.fromEntries(watched), { ann: 2, bao: 3 });
  const prices = [await ann.hunt.buy({ kind: 'rope' }).orThrow(), await bao.hunt.buy({ kind: 'rope' }).orThrow()];
  assert.deepEqual(prices, [4, 9]);
  assert.equal((await game.twin()).difference, null);
});

test("a traveller's watches and calls follow them to the other realm's values", async () => {
  const { game, bao } = await twoRealms();
  await game.settings.set({ 'tuning.lootTimes': 3 }, { realms: ['asia'] });
  const watched = new Map<string, number>();
  for (const name of ['loot', 'jackpot'] as const) bao.bank[name].watch((loot) => watched.set(name, loot));
  bao.hunt.loot.watch((loot) => watched.set('hunt', loot));
  for (const [realm, loot] of [
    ['eu', 1],
    ['asia', 3],
  ] as const) {
    await game.pass('1 h');
    assert.equal((await bao.session.travel(realm)).kind, 'done');
    await game.pass('3 s');
    assert.equal(await lootOf(bao), loot);
    assert.deepEqual([...watched.values()], [loot, loot, loot]);
  }
});

test("a weekend begins and ends at each realm's local time, also in a realm that is cut off", async () => {
  const { game, ann, bao } = await twoRealms();
  await game.settings.setTimeZone('Europe/Berlin');
  await game.settings.setTimeZone('Asia/Tokyo', 'asia');
  const weekend = { from: '2027-01-15 18:00', until: '2027-01-15 24:00', isLocal: true } as const;
  await game.settings.plan({ 'tuning.lootTimes': 2, 'tuning.fair': true }, weekend);
  const fairs: boolean[] = [];
  bao.bank.tuning.watch(({ fair }) => fairs.push(fair));
  await game.pass('1 s');
  game.cut('asia');
  const both = async () => [(await ann.hunt.kill().orThrow()).loot, (await bao.hunt.kill().orThrow()).loot];
  const seen = [];
  // Tokyo has the event from 09:00 to 15:00 UTC, and Berlin from 17:00 to 23:00.
  for (const span of ['59 min', '2 min', '6 h', '2 h', '6 h'] as const) {
    await game.pass(span);
    seen.push(await both());
    assert.equal((await bao.bank.claim().orThrow()).loot, seen.at(-1)?.[1]);
  }
  assert.deepEqual(seen, [
    [1, 1],
    [1, 2],
    [1, 1],
    [2, 1],
    [1, 1],
  ]);
  assert.deepEqual(fairs, [false, true, false]);
});

test('a cut realm keeps its values, and gets a change and an end once it is back', async () => {
  const { game, ann, bao } = await twoRealms();
  const sale = await game.settings.plan({ 'tuning.wares.rope.price': 1 }, { until: '1 d' });
  game.cut('asia');
  await game.pass('3 s');
  await game.settings.end(sale);
  await game.settings.set({ 'tuning.lootTimes': 4 });
  const read = async ({ hunt }: Player<Tuned>) => [
    await hunt.loot().orThrow(),
    await hunt.buy({ kind: 'rope' }).orThrow(),
  ];
  assert.deepEqual(
    [await read(ann), await read(bao)],
    [
      [4, 4],
      [1, 1],
    ],
  );
  await game.heal();
  await game.pass('3 s');
  assert.deepEqual(await read(bao), [4, 4]);
});

test('a realm that comes later has the running event before its first rule, and its own local time', async () => {
  const game = await simulate(tuned);
  await game.settings.plan({ 'tuning.lootTimes': 2 }, { until: '2027-01-15 09:00' });
  await game.settings.plan({ 'tuning.motto': 'eu only' }, { until: '1 d', realms: ['eu'] });
  await game.settings.plan({ 'tuning.fair': true }, { from: '2027-01-15 16:00', until: '2027-01-16', isLocal: true });
  await game.settings.setTimeZone('Asia/Tokyo', 'asia');
  await game.addRealm('asia');
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  assert.equal(await bao.hunt.spawned().orThrow(), 2, 'the rule that fills its maps has seen the event');
  assert.equal(await lootOf(bao), 2);
  assert.deepEqual(await bao.hunt.tuning().orThrow(), { fair: true, motto: '' });
  assert.deepEqual(await ann.hunt.tuning().orThrow(), { fair: false, motto: 'eu only' });
});

test('no call meets the default while zones and shards come during an event', async () => {
  const game = await simulate(tuned, { shards: 2, pingMs: 150 });
  const ann = await game.player('ann');
  await game.settings.set({ 'tuning.lootTimes': 2 });
  await ann.hunt.roam().orThrow();
  let isGrowing = true;
  const seen = new Set<number>();
  const playing = (async () => {
    while (isGrowing)
      for (const outcome of [await ann.hunt.kill(), await ann.bank.claim()])
        if (outcome.kind === 'done') seen.add(outcome.value.loot);
  })();
  try {
    await game.split('eu', { map: 'wood' });
    await game.moveToShard(ann, await game.addShard());
  } finally {
    isGrowing = false;
  }
  await playing;
  assert.deepEqual([...seen, await lootOf(ann)], [2, 2]);
  await game.settings.set({ 'tuning.lootTimes': 3 });
  assert.equal(await lootOf(ann), 3);
});

test('a world with zones and shards charges and rewards as a whole one does', async () => {
  const game = await simulate(tuned, { twin: true, zones: [{ map: 'wood' }] });
  const ann = await game.player('ann');
  await ann.hunt.roam().orThrow();
  await game.settings.plan({ 'tuning.lootTimes': 2, 'tuning.wares.rope.price': 1 }, { until: '5 s' });
  assert.deepEqual([await lootOf(ann), await ann.hunt.buy({ kind: 'rope' }).orThrow()], [2, 1]);
  await game.pass('5 s');
  assert.deepEqual([await lootOf(ann), await ann.hunt.buy({ kind: 'rope' }).orThrow()], [1, 4]);
  assert.equal((await game.twin()).difference, null);
});

test("the players of a merged realm get their new realm's values", async () => {
  const { game, bao } = await twoRealms();
  await game.settings.set({ 'tuning.lootTimes': 2 }, { realms: ['eu'] });
  await game.settings.set({ 'tuning.lootTimes': 3 }, { realms: ['asia'] });
  await game.mergeRealm('asia', 'eu', { acceptLoss: true });
  await game.pass('3 s');
  assert.equal(await lootOf(bao), 2);
  await assert.rejects(game.settings.set({ 'tuning.fair': true }, { realms: ['asia'] }), /no realm asia\. It has eu/);
});

test("a world's first settings need no hub: a cut realm plays with the defaults, and later gets the calendar", async () => {
  const field = { rows: ['..'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const maps = tilemaps({ field }, { start: 'field', realms: true });
  const own = settings({ loot: t.int(1, 5).default(1) });
  const hunt = feature('regional', { own, maps }).commands({ kill: ({ own }) => own.loot });
  const bank = feature('linearizable', { own, goods: holdings }).commands({ claim: ({ own }) => own.loot });
  const before = await simulate(world({ hunt: feature('regional', { maps }) }), REALMS);
  const bao = (await before.player('bao', 'asia')) as unknown as Player<typeof file>;
  const file = world({ hunt, bank });
  before.cut('asia');
  const game = await before.publish(file);
  const loot = () => Promise.all([bao.hunt.kill().orThrow(), bao.bank.claim().orThrow()]);
  assert.deepEqual(await loot(), [1, 1]);
  await game.heal();
  await game.settings.set({ 'own.loot': 3 });
  assert.deepEqual(await loot(), [3, 3]);
});
