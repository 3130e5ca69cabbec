// Plays the farm with letters in a random order, restarts and moves. `OWNED_SEEDS=500` runs more schedules.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { LinkedFarm } from '../../support/farm-world.ts';
import { disturb } from '../../support/homes-schedules.ts';

const PLAYERS = [1, 2, 3, 4];
const WAYS = ['farm.work', 'farm.sow', 'farm.sow', 'field.dig', 'field.order'];

function play(random: Random) {
  const farm = new LinkedFarm(random.integer(2, 4)).teachRoutes();
  for (const player of PLAYERS) farm.hire(player, random.pick(farm.shards));
  const deeds: { id: number; player: number; way: string }[] = [];
  const shown = new Map<number, { points: number; wear: number }>();
  for (const pace = random.integer(2, 12); deeds.length < 40; disturb(farm, random)) {
    const player = random.integer(1, PLAYERS.length);
    const [before, seen] = [shown.get(player), farm.seen(player)];
    assert.ok(!before || (seen.points >= before.points && seen.wear >= before.wear), 'no mirror goes back');
    shown.set(player, seen);
    if (!random.chance(1, pace)) continue;
    if (deeds.every((each) => each.player !== player)) farm.watch(player);
    const [id, way = ''] = [deeds.length, random.pick(WAYS)];
    const other = random.chance(1, 2) ? player : random.integer(1, PLAYERS.length);
    const args = { id, player, other, isShared: random.chance(1, 6), inMs: random.pick([1, 5, 300]) };
    farm.ask(player, way, args, way.startsWith('field') ? farm.region : undefined);
    deeds.push({ id, player, way });
  }
  farm.settle();
  farm.pass(2_000);
  return { farm, deeds };
}

function check({ farm, deeds }: ReturnType<typeof play>) {
  assert.deepEqual(farm.faults, []);
  const worked = farm.told('farm.worked').map(({ value }) => ({ ...value, ...deeds[value.id] }));
  const ids = (some: typeof deeds, way: string) => some.filter((each) => each.way.startsWith(way)).map(({ id }) => id);
  assert.deepEqual(
    ids(worked, '').toSorted((a, b) => a - b),
    ids(deeds, ''),
    'each rule and timer runs once',
  );
  assert.deepEqual(
    worked.filter(({ way, isLate }) => isLate && way !== 'farm.sow'),
    [],
    'no rule overtakes a timer',
  );
  const heard = farm.told('tally.heard').map(({ value, log }) => log === farm.hub && value.id);
  assert.deepEqual(heard, ids(deeds, 'field.dig'), 'a handler without an owner runs in the hub, once and in order');
  for (const [player, own] of Map.groupBy(worked, (each) => each.player)) {
    assert.deepEqual(
      ids(own, 'field'),
      ids(
        deeds.filter((each) => each.player === player),
        'field',
      ),
      "a player's work keeps its order",
    );
    assert.deepEqual(farm.seen(player), { points: own.length, wear: own.length }, 'the mirrors need no renewal');
  }
  const facts = farm.shards.flatMap((log) => log.facts).filter(({ of }) => of === 'farm.crops');
  const ripe = facts.filter(({ row }) => row === null || row['isRipe'] === 'true');
  assert.equal(ripe.length, ids(deeds, 'farm.sow').length, 'the archive hears of each change, and of no move');
  assert.ok(ripe.every(({ row }) => row !== null));
  farm.wait(26_000);
  farm.settle();
  assert.equal(farm.told('farm.worked').length, deeds.length, 'no timer runs again');
  assert.ok(farm.logs.every((log) => log.replaysAlike()));
}

for (let seed = 1; seed <= Number(process.env['OWNED_SEEDS'] ?? 8); seed++)
  test(`owned rows, timers, events and mirrors behave as with one log in schedule ${seed}`, () =>
    check(play(new Random(seed))));
