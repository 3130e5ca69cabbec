// The seeds of `fault sim --lose-sites` restore each kind of site, and notice a restore that is wrong.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lossFault } from '../../../src/sim/realms/loss-checks.ts';
import { drawLossPlan } from '../../../src/sim/realms/realm-plan.ts';
import type * as Runs from '../../../src/sim/realms/realm-run.ts';
import { realmsUnderTest } from '../../../src/sim/realms/realm-run.ts';
import { FIRST_GOLD } from '../../../src/sim/realms/travel-world.ts';
import { runPlan } from '../../../src/sim/run.ts';
import { withChangedSources } from '../../../tools/changed-sources.ts';
import { plantedText } from '../../../tools/planted/load-planted.ts';
import { untilNight } from '../../support/nightly.ts';

const plans = Array.from({ length: 30 }, (_, at) => drawLossPlan(at + 1));

for (const realm of ['eu', 'asia']) {
  test(`${realm} comes back from the backup, and no other realm loses play`, async () => {
    const plan = plans.find(({ realms }) => realms?.loss?.realm === realm && realms.loss.forMs < 5_000);
    assert.ok(plan);
    const { what, changes, lostPlayMs } = await runPlan(plan, realmsUnderTest());
    assert.deepEqual([what, changes, lostPlayMs?.elsewhere], ['', { 'restore-realm': 1 }, 0]);
  });
}

test('seeds notice if a restore tells the shards of no loss', { skip: untilNight }, async () => {
  const from = 'if (loss === undefined || loss.atMs';
  const changes = [{ file: 'world/homes/home-rules.ts', from, to: 'if (loss === undefined || 1 || loss.atMs' }];
  const fault = { name: 'no-comparing', what: 'shards compare no trades', changes };
  const textOf = (path: string) => (path.startsWith('src/') ? plantedText(path.slice(4), fault) : undefined);
  const { RealmRun } = await withChangedSources({ mark: `planted=${fault.name}`, textOf }, (load) =>
    load<typeof Runs>('src/sim/realms/realm-run.ts'),
  );
  for (const plan of plans) {
    assert.ok(plan.realms);
    if ((await new RealmRun(plan, plan.realms).verdict()).result !== 'ok') return;
  }
  assert.fail('no seed has noticed it');
});

test("gold may wait in a held player's lot, but in no other", () => {
  const lot = { seller: 2, deed: 2_000, item: 1, price: 5, bidder: 1, endsAt: 0 };
  const books = { realm: 'eu', gold: FIRST_GOLD, items: 0, links: 1, deeds: [], trips: [], lot: null };
  const bidder = (goldLocked: number) => ({
    player: 1,
    deeds: [],
    books: { ...books, gold: FIRST_GOLD - 5 },
    goldLocked,
    isHeld: false,
  });
  const faultWith = (isHeld: boolean, open: typeof lot | null, locked = 5) =>
    lossFault([bidder(locked), { player: 2, deeds: [], books: { ...books, lot: open }, goldLocked: 0, isHeld }], {
      realm: 'eu',
      lostMs: 0,
      inHub: [],
    });
  assert.equal(faultWith(true, lot), undefined);
  for (const fault of [faultWith(false, lot), faultWith(true, null), faultWith(true, lot, 0)])
    assert.match(String(fault), /995 gold/);
});

test('a hold excuses no lost call of another realm, unless the lost hub has decided it', () => {
  const books = { realm: 'asia', gold: FIRST_GOLD, items: 0, links: 1, deeds: [], trips: [], lot: null };
  const outcome = { kind: 'done', value: null, order: 1 } as const;
  const faultAt = (askedMs: number, inHub: number[]) => {
    const deed = { number: 1_000, kind: 'sale', realm: 'asia', askedMs, answeredMs: askedMs, outcome } as const;
    return lossFault([{ player: 1, deeds: [deed], books, goldLocked: 0, isHeld: true }], {
      realm: 'eu',
      lostMs: 5_000,
      inHub,
    });
  };
  assert.equal(faultAt(4_000, [1]), undefined);
  for (const fault of [faultAt(4_000, []), faultAt(6_000, [1])]) assert.match(String(fault), /has lost the sale 1000/);
});

for (const [seed, what] of [
  [2_001, 'a player is held if their waiting call runs a second time'],
  [2_015, "a traveller into the hub's lost realm keeps their goods"],
  [2_085, 'a traveller who returns as the restore ends keeps their play'],
  [2_117, "a player is held if a restored region's timer pays them again"],
] as const) {
  test(what, { skip: untilNight }, async () => {
    assert.equal((await runPlan(drawLossPlan(seed), realmsUnderTest())).what, '');
  });
}
