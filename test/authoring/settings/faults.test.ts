// Seeded runs through failovers and cuts: each rule gets the planned value for its own time, and all logs replay exactly.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, world as worldOf } from 'bluemarble';
import { type Game, simulate } from 'bluemarble/test';
import { Random } from '../../../src/base/random.ts';
import { logRules } from '../../../src/services/topology/log-rules.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { replay } from '../../../src/sim/checks/replay.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import type { EntriesPage } from '../../../src/wire/settings/calendar-calls.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { sampleOf } from '../../support/sample.ts';
import tuned, { tuning } from '../../support/settings-world.ts';

type Tuned = Game<typeof tuned>;
const REALMS = ['eu', 'asia'] as const;
const EVENTS = 8;
const FAULTS = ['leader of economy', 'primary of eu', 'cut', 'primary of realm asia'] as const;

interface Seen {
  readonly realm: string;
  readonly now: number;
  readonly loot: number;
}

/** Plans events of a few seconds, some in local time and some for one realm. Returns the value that each moment must have. */
async function planEvents(game: Tuned, random: Random, nowMs: number): Promise<(seen: Seen) => number> {
  // Both realms have an offset, so that all local events fall into the run.
  await game.settings.setTimeZone('Asia/Tokyo');
  for (let event = 0, atMs = nowMs + 1_000; event < EVENTS; event++) {
    const isLocal = random.chance(1, 2);
    const timeAfter = (ms: number) =>
      new Date((atMs += ms) + (isLocal ? 9 * 3_600_000 : 0)).toISOString().slice(0, -1) as never;
    const [from, until] = [timeAfter(random.integer(0, 1_000)), timeAfter(random.integer(1_000, 3_000))];
    const realms = random.pick([{}, { realms: ['eu'] }, { realms: ['asia'] }]);
    await game.settings.plan({ 'tuning.lootTimes': random.integer(2, 5) }, { from, until, isLocal, ...realms });
  }
  const { entries } = (await game.call('$calendar.entries', {}).orThrow()) as EntriesPage;
  assert.equal(entries.length, EVENTS);
  return ({ realm, now }) => {
    const covers = ({ realms, fromMs, untilMs }: (typeof entries)[number]['spans'][number]): boolean =>
      realms.includes(realm) && fromMs <= now && now < (untilMs ?? 0);
    return Number(entries.find(({ spans }) => spans.some(covers))?.values['tuning.lootTimes'] ?? 1);
  };
}

/** Applies each log's entries to a new machine. That must give the same replies and states. */
function replayAll({ judged }: SimulatedGame, changed: { readonly firstRealm?: string } = {}): number {
  const { world } = judged.cluster;
  const histories = new Map([...judged.invariants.histories, ...judged.regionInvariants.histories]);
  for (const plan of [...world.topology.groups, ...world.topology.regions]) {
    const here = { ...surroundingsOf(world.topology, plan.number), ...changed };
    const { machine } = createVersionedMachine(logRules(plan, world), here);
    replay(histories.get(plan.number) ?? assert.fail(plan.name), machine, { ...world, verdicts: judged.verdicts });
  }
  assert.equal(judged.verdicts.first, undefined);
  return [...histories.values()].flatMap((log) => [...log.applied()]).length;
}

for (const seed of sampleOf([1, 2, 3, 4])) {
  test(`rules get the planned values through failovers and cuts, and replay exactly (seed ${seed})`, async () => {
    const random = new Random(`settings ${seed}`);
    const game = await simulate(tuned, { seed, realms: REALMS });
    const players = [await game.player('ann', 'eu'), await game.player('bao', 'asia')] as const;
    const plannedLoot = await planEvents(game, random, players[0].session.now);
    const seen: Seen[] = [];
    const calls: Promise<unknown>[] = [];
    const play = async (steps: number): Promise<void> => {
      for (let step = 0; step < steps; step++) {
        for (const [at, { hunt, bank }] of players.entries()) {
          const call = (random.pick([hunt.kill, bank.claim, bank.draw]) ?? hunt.kill)();
          calls.push(
            call.then((each) => each.kind === 'done' && seen.push({ ...each.value, realm: REALMS[at] ?? '' })),
          );
        }
        await game.pass('400 ms');
      }
    };
    let motto = '';
    for (let round = 0; round < FAULTS.length; round++) {
      const fault = FAULTS[(seed + round) % FAULTS.length] ?? 'cut';
      // The change is still on its way when the fault comes.
      await game.call('$calendar.plan', { values: { 'tuning.motto': (motto = `round ${round}`) } }).orThrow();
      if (fault === 'cut') game.cut('asia');
      else game.kill(fault);
      await play(10);
      await game.heal();
      await play(3);
    }
    await Promise.all(calls);
    await game.pass('3 s');
    assert.deepEqual(
      seen.filter((each) => each.loot !== plannedLoot(each)),
      [],
    );
    for (const realm of REALMS)
      assert.ok(
        seen.some((each) => each.realm === realm && each.loot > 1),
        realm,
      );
    for (const { hunt, bank } of players)
      for (const part of [hunt, bank]) assert.equal((await part.tuning().orThrow()).motto, motto);
    game.check();
    assert.ok(replayAll(game as unknown as SimulatedGame) > seen.length);
  });
}

test('a world on the Earth replays its calendar after a new region has taken the place of its first one', async () => {
  const game = await simulate(worldOf({ shop: feature('regional', { tuning }) }, { topology: 'small', stock: [] }));
  const plan = (from: `2027-${string}`) =>
    game.settings.plan({ 'tuning.lootTimes': 2 }, { from, until: '2027-02-03', isLocal: true });
  await plan('2027-02-01');
  await assert.rejects(plan('2027-02-02'), /on Tuesday 2027-02-02 00:00 UTC\. End that one/);
  await game.pass('1 min');
  game.check();
  replayAll(game as unknown as SimulatedGame, { firstRealm: 'africa' });
});
