// A world plays on after a moment. Its backup then says which outside work a restore to that moment takes back.
import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, feature, t, takes, world as gameOf } from 'bluemarble';
import { done, integer, object, oneOf, rejected, saga, sagaFeature, text } from 'bluemarble/feature';
import { MOMENT_EVERY_MS, momentAt, timeOfMoment } from '../../../src/base/moment.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { findCut, listBackup, readNewest } from '../../../src/services/backup/reader.ts';
import { laterStates } from '../../../src/services/restore/later-states.ts';
import { LOST_OF_CALL_MAX, LostWorkCollector, withoutPlayers } from '../../../src/services/restore/lost-work.ts';
import { replayWork } from '../../../src/services/restore/replay-work.ts';
import { withBackup } from '../../../src/services/topology/backup-plan.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';

const [bucket, keys] = [new MemoryBucket(), new Array<string>()];
const slow = Promise.withResolvers<void>();

const ship = effect(
  {
    takes: { player: t.player, order: t.text(9), note: t.visibleText(20), card: t.text(9).withheld },
    returns: { parcel: t.int, street: t.text(20).personal },
  },
  async ({ order }, { key }) => {
    keys.push(key);
    if (order === 'slow') await slow.promise;
    if (order === 'endless') await new Promise(() => {});
    return { parcel: 7, street: 'Private Road' };
  },
);
const till = feature('linearizable', { ship }).commands({
  pay: takes({ order: t.text(9) }, ({ ship, player }, { order }) =>
    ship.start({ player, order, note: 'for my aunt', card: '4111' }),
  ),
});
const price = object({ cents: integer(1, 999), card: text(1, 9) });
const wish = object({ item: oneOf(['sword', 'hat']), cents: integer(1, 999) });
const buy = saga('buy', 1, wish).step(
  'payment',
  { name: 'charge', args: price, value: object({ id: integer(0, 9) }), external: true },
  ({ input }) => ({ cents: input.cents, card: '4111' }),
);
const charge = ({ key, args }: { key: string; args: { cents: number } }) => {
  keys.push(key);
  return args.cents === 13 ? rejected('card 4111 is declined') : done({ id: 5 });
};
const own = gameOf({ till }, {}, sagaFeature({ name: 'shop', version: 1, sagas: [buy], outside: { charge } }));

/** With this retention, each log gets a base every 30 s. */
async function play(): Promise<number> {
  const world = new SeedWorld(
    withAllFeatures(firstTopology({ world: 'seed' }, own, 'standard'), own),
    own,
    undefined,
    () => ({
      openBucket: () => bucket,
      openStore: () => openCopyStorage(new VirtualDisk()),
      effects: { logsMessages: false, secret: () => undefined, contain: (work) => work() },
    }),
  );
  await world.ready();
  const started = world.node(REGION).changeTopology((now) => withBackup(now, { to: '/b', keepMs: 60_000 }));
  await Promise.all([started, world.clock.live(4_000)]);
  const { link, session } = await world.player('ann');
  let calls = 0;
  const call = async (name: string, args: object, ms: number): Promise<void> => {
    assert.equal((await link.call(name, args, `${session}.${++calls}`))['kind'], 'done');
    await world.clock.live(ms);
  };
  await call('till.pay', { order: 'kept' }, 0);
  await call('shop.buy', { item: 'hat', cents: 1 }, 0);
  await call('till.pay', { order: 'slow' }, 3_000);
  const moment = momentAt(world.clock.wallMs());
  keys.splice(0, keys.length, keys.at(-1) ?? '');
  await world.clock.live(3_000);
  slow.resolve();
  await call('till.pay', { order: 'first' }, 500);
  await call('shop.buy', { item: 'sword', cents: 300 }, 28_000);
  await call('shop.buy', { item: 'hat', cents: 13 }, 500);
  await call('till.pay', { order: 'endless' }, 5_000);
  for (const node of world.nodes.values()) node.worldEnds();
  await Promise.all([...[...world.nodes.values()].map((node) => node.stop()), world.clock.live(2_000)]);
  return moment;
}

let played: Promise<number> | undefined;

async function lostWork(from: MemoryBucket, slicesMax = Infinity) {
  const moment = await (played ??= play());
  const [[timeline = assert.fail()], { topology }] = [await listBackup(from), await findCut(from)];
  const log = topology.groups.find(({ features }) => features.includes('$effects')) ?? assert.fail();
  const collector = new LostWorkCollector(timeOfMoment(moment));
  const rules = { topology, code: { features: worldFeatures(own) } };
  const runSlice = async (work: () => void) => slicesMax-- > 0 && (work(), true);
  let pieces = 0;
  collector.expect(log.number);
  for await (const state of laterStates({ bucket: from, timeline, log, moment })) {
    pieces += 1;
    await replayWork(state, { rules, log: log.number, moment, hasMoment: true, collector, runSlice });
  }
  return {
    list: collector.list(),
    pieces,
    moment,
    log: log.number,
    timeline: timeline.id,
    endMs: timeOfMoment(timeline.spans.at(-1)?.to ?? 0),
  };
}

test('the list has all later effects and outside steps once, under the keys that the services got', async () => {
  const { list, pieces, endMs } = await lostWork(bucket);
  assert.ok(pieces > 1);
  assert.deepEqual(
    list.work.map(({ key }) => key),
    keys,
  );
  const paid = { players: [1], outcome: 'done', mayRepeat: false };
  assert.partialDeepStrictEqual(list.work, [
    { ...paid, call: 'till.ship', input: { order: 'slow' }, mayRepeat: true },
    { ...paid, call: 'till.ship', input: { player: 1, order: 'first' }, result: { parcel: 7 } },
    { ...paid, call: 'shop.charge', result: { id: 5 }, saga: { name: 'shop.buy', input: { item: 'sword' } } },
    { call: 'shop.charge', input: { cents: 13 }, outcome: 'rejected' },
    { call: 'till.ship', input: { order: 'endless' }, outcome: 'uncertain', result: null },
  ]);
  assert.deepEqual(
    list.unknown.map(({ fromMs, toMs }) => [fromMs >= endMs - MOMENT_EVERY_MS, toMs]),
    [[true, null]],
  );
});

test('the list has no personal or withheld text, and nothing of an erased player', async () => {
  const { list } = await lostWork(bucket);
  assert.doesNotMatch(
    JSON.stringify(list.work.map((each) => ({ ...each, startedAtMs: 0, key: '' }))),
    /aunt|4111|Road/,
  );
  assert.deepEqual(withoutPlayers(list, new Set([2])), list);
  for (const { players, input, result, saga, isErased } of withoutPlayers(list, new Set([1])).work)
    assert.deepEqual([players, input, result, saga?.input ?? null, isErased], [[], null, null, null, true]);
});

function bucketWithout(lost: ReadonlySet<string>): MemoryBucket {
  const copy = new MemoryBucket();
  for (const [key, bytes] of bucket.objects) if (!lost.has(key)) copy.objects.set(key, bytes);
  return copy;
}

async function fetchedBy(read: (from: MemoryBucket) => Promise<unknown>): Promise<ReadonlySet<string>> {
  const [copy, fetched] = [bucketWithout(new Set()), new Set<string>()];
  const get = copy.get.bind(copy);
  await read(Object.assign(copy, { get: (key: string) => (fetched.add(key), get(key)) }));
  return fetched;
}

test('the list names the time that a damaged backup or a hanging rule hides, and has the rest', async () => {
  const { list: whole, moment, log, timeline } = await lostWork(bucket);
  const [, early = assert.fail(), , late = assert.fail()] = whole.work;
  const statesIn = ({ work, unknown }: typeof whole): readonly string[] =>
    [early, late].map(({ key, startedAtMs: atMs }) => {
      const isUnknown = unknown.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= (toMs ?? Infinity));
      return `${work.some((each) => each.key === key) ? 'listed' : 'absent'} ${isUnknown ? 'unknown' : 'known'}`;
    });
  const older = await fetchedBy(async (from) => (await findCut(from, { atMs: timeOfMoment(moment) })).read(log));
  const newer = await fetchedBy((from) => readNewest(from, timeline, log));
  const listing = await fetchedBy(findCut);
  const without = async (lost: ReadonlySet<string>) => (await lostWork(bucketWithout(lost.difference(listing)))).list;
  assert.deepEqual(statesIn(await without(older.difference(newer))), ['absent unknown', 'listed known']);
  assert.deepEqual(statesIn(await without(newer.difference(older))), ['listed known', 'absent unknown']);
  assert.deepEqual(statesIn((await lostWork(bucket, 1)).list), ['absent unknown', 'listed known']);
});

test("one call's flood of work is counted, and doesn't push another call out", () => {
  const collector = new LostWorkCollector(0);
  const work = { startedAtMs: 1, players: [], input: null, outcome: 'done', result: null, saga: null } as const;
  for (let at = 0; at < LOST_OF_CALL_MAX + 2; at++) collector.add({ ...work, call: 'herald.post', key: `${at}` });
  collector.add({ ...work, call: 'shop.verify', key: 'paid' });
  const { work: listed, unlisted } = collector.list();
  assert.deepEqual([listed.length, listed.at(-1)?.key, unlisted], [LOST_OF_CALL_MAX + 1, 'paid', { 'herald.post': 2 }]);
});
