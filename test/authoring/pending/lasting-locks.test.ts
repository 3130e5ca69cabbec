// An unpaid row stays locked while its outcome can still come, and no longer.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { keptEvents } from '../../../src/host/status/skipped-events.ts';
import { type AskLog, eraseInLog } from '../../../src/services/erasures/erase-in-log.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import { DROP_EVENTS, dropEvents, SKIPPED_EVENTS, skippedEvents } from '../../../src/wire/events/skipped-events.ts';
import { placeIn } from '../../sim/steps/zones/zone-game.ts';
import { GROUP, type TailedLog } from '../../sim/steps/zones/zoned-region.ts';
import { by, SEAL, zoned } from '../../support/zoned-logs.ts';

const [ANN, BOB] = [1, 2];
const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000];
const goods = holdings.with({ kinds: [{ kind: 'deed' }] });
const land = feature('regional', { goods, houses: table({ plot: t.int.key }) })
  .commands({
    buy: takes({ isReported: t.flag }, ({ houses, goods, player }, { isReported }) => {
      houses.insert({ plot: 1 });
      const order = goods.take(player, { gold: 1_000 });
      return isReported ? order.reportTo('bought', {}) : order;
    }),
    sell: ({ houses, goods, player }) => (houses.delete(1) ? goods.earn(player, 1_000) : reject('no-house')),
  })
  .reported('bought', {}, () => assert.fail('a faulty report'));

const reasonOf = (outcome: { kind: string; reason?: string }): string => outcome.reason ?? outcome.kind;

test('nobody sells an unpaid house, although the economy is down for an hour', async () => {
  const game = await simulate(world({ land }, { stock: [], newPlayers: { gold: 100 } }), { seed: 1 });
  const [ann, bob] = [await game.player('ann', 'eu'), await game.player('bob', 'eu')];
  await game.setMembers('economy', game.topology.members['economy']?.slice(0, 3) ?? []);
  for (let killed = 0; killed < 2; killed++) {
    game.kill('leader of economy');
    await game.pass('2 s');
  }
  assert.equal((await ann.land.buy({ isReported: false })).kind, 'uncertain');
  await game.pass('1 h');
  await bob.land.sell();
  await game.heal();
  await game.pass('5 s');
  assert.equal(reasonOf(await bob.land.sell()), 'no-house');
  assert.equal((await bob.holdings.mine().orThrow()).gold, 100);
});

test('a report that throws keeps its rows locked, and they go back when an operator drops it', () => {
  const own = world({ land });
  const names = new Set([SETUP, 'holdings', ...own.map(({ name }) => name)]);
  const { all, region, settle } = zoned(
    [...names].flatMap((each) => worldFeatures(own).filter(({ name }) => name === each)),
  );
  all.shapes.set(DROP_EVENTS, dropEvents);
  all.group.append('holdings.open', null, by(ANN, 1));
  region.append('land.buy', { isReported: true }, by(ANN, 1));
  settle();
  settle(10 * DAY_MS);
  assert.equal(reasonOf(region.append('land.sell', null, by(BOB, 1))), 'rows-under-way');
  all.shapes.set(SKIPPED_EVENTS, skippedEvents);
  const facts = { [SKIPPED_EVENTS]: (region.query(SKIPPED_EVENTS) as { value: unknown }).value };
  const [trouble] = keptEvents([{ group: 'eu', applied: 1, epoch: undefined, stateHash: 0, facts }]);
  assert.match(trouble?.text ?? '', /unpaid rows.*events\.retry.*events\.drop '\{"event":"\$orders\.decided"\}'/);
  region.append(DROP_EVENTS, { event: '$orders.decided' });
  settle();
  assert.equal(reasonOf(region.append('land.sell', null, by(BOB, 2))), 'no-house');
  assert.match(all.faults.join(), /a faulty report/);
});

const shop = feature('linearizable', {}).requests({ pay: takes({}, () => reject('no')) });

/** Ann has ordered a cart, and her request waits in the region's outbox. */
function ordered(isFaulty = false) {
  const yard = feature('regional', { carts: table({ id: t.id, place: t.place }) })
    .commands({
      buy: ({ carts, ask }) => (carts.insert({ place: placeIn(0) }), ask(shop, 'pay', {})),
      use: ({ carts }) => (carts.near(placeIn(0), 10).length > 0 ? null : reject('no-cart')),
    })
    .replied(shop, 'pay', () => assert.ok(!isFaulty), { perZone: true });
  const logs = zoned(world({ shop, yard }));
  const { all, region } = logs;
  all.shapes.set(DROP_EVENTS, dropEvents);
  logs.settle();
  region.append('yard.buy', null, by(ANN, 1));
  region.commit();
  let number = 0;
  return {
    ...logs,
    use: (): string => reasonOf(region.append('yard.use', null, by(BOB, ++number))),
    /** Lets time pass in one log, which reaches no other meanwhile. */
    isLockedAfter(ms: number, log: TailedLog = region): boolean {
      all.nowMs += ms;
      log.tick();
      return log.rows<{ use: string }>('$replies.locks').some(({ use }) => use !== '');
    },
    /** Lets ten minutes pass, and then gives a probe the time for all its laps. The log `away` does nothing meanwhile. */
    probe(away?: TailedLog): void {
      all.nowMs += 10 * MINUTE_MS;
      for (let round = 0; round < 400; round++, all.nowMs += 200)
        for (const log of [all.group, ...all.logs].filter((each) => each !== away)) {
          log.commit();
          for (const batch of log.pending.filter(({ to }) => to !== away?.number)) all.deliver(batch);
          if (log.isDue) log.tick();
        }
    },
    /** The economy takes all that waits for it, and then loses those entries. Returns their number. */
    loseRequest(): number {
      const before = all.group.primary.machine.snapshot();
      const batches = all.logs.flatMap(({ pending }) => pending).filter(({ to }) => to === GROUP);
      for (const batch of batches) all.deliver(batch);
      all.group.commit();
      all.group.restore(before);
      return batches.length;
    },
  };
}

test('a lock ends once a probe has shown that an accepted loss took its outcome, and never by time alone', () => {
  const { all, region, use, probe, isLockedAfter, loseRequest } = ordered();
  loseRequest();
  probe();
  assert.ok(isLockedAfter(10 * DAY_MS));
  region.append('$replies.restored', null);
  probe(all.group);
  assert.ok(isLockedAfter(DAY_MS));
  probe();
  assert.deepEqual([use(), region.rows('$replies.pending'), all.faults], ['done', [], []]);
});

test('a refusal takes the row back, although the economy is away for weeks after a loss', () => {
  const { all, region, settle, isLockedAfter } = ordered();
  // The economy decides the request, and goes down before its reply leaves.
  for (const batch of region.pending.filter(({ to }) => to === GROUP)) all.deliver(batch);
  all.group.commit();
  region.append('$replies.restored', null);
  for (let day = 0; day < 20; day++) assert.ok(isLockedAfter(DAY_MS));
  settle();
  assert.deepEqual([region.rows('yard.carts'), isLockedAfter(0)], [[], false]);
});

test('a loss ends no lock whose reply is skipped, but dropping the reply takes the row back', () => {
  const { region, settle, use, probe, isLockedAfter } = ordered(true);
  settle();
  region.append('$replies.restored', null);
  probe();
  assert.ok(isLockedAfter(0));
  region.append(DROP_EVENTS, { event: 'shards.answered' });
  settle();
  assert.deepEqual([use(), isLockedAfter(0)], ['no-cart', false]);
});

test('a loss ends no lock while the refusal follows its row to a zone that is away', () => {
  const { all, region, east, probe, isLockedAfter } = ordered();
  region.append('$zones.seal', SEAL);
  region.append('$replies.restored', null);
  for (let probes = 0; probes < 2; probes++) probe(east);
  assert.ok(isLockedAfter(0));
  probe();
  assert.deepEqual(
    [east.rows('yard.carts'), isLockedAfter(0), isLockedAfter(0, east), all.faults],
    [[], false, false, []],
  );
});

test("a zone's copy of a lock ends after a loss in the log that made it, also if the copy is still on its way", () => {
  const { region, east, probe, isLockedAfter, loseRequest } = ordered();
  loseRequest();
  region.append('$zones.seal', SEAL);
  region.append('$replies.restored', null);
  probe(east);
  assert.ok(isLockedAfter(0));
  probe();
  assert.deepEqual([east.rows('yard.carts').length, isLockedAfter(0), isLockedAfter(0, east)], [1, false, false]);
});

test('a lock still ends if a second loss takes the probe', () => {
  const { all, region, use, probe, isLockedAfter, loseRequest } = ordered();
  loseRequest();
  region.append('$replies.restored', null);
  probe(all.group);
  assert.ok(loseRequest() > 0);
  region.append('$replies.restored', null);
  assert.ok(isLockedAfter(0));
  probe();
  assert.equal(use(), 'done');
});

test('the outcome ends a lock although its player is erased meanwhile', async () => {
  const { all, region, settle, isLockedAfter } = ordered();
  const { machine } = region.primary;
  const ask: AskLog = async (mode, command) =>
    mode === 'query'
      ? machine.query(command, region.index, region.nowMs)
      : machine.apply({ index: ++region.index, timeMs: region.nowMs, command }).reply;
  assert.ok(await eraseInLog(ANN, ask, []));
  settle();
  assert.deepEqual([isLockedAfter(0), all.faults], [false, []]);
});
