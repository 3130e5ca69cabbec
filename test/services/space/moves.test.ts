// A rule's move on the Earth reaches its player once, whatever happens to links and primaries.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { THINGS } from '../../../src/wire/space/things.ts';
import { TakenMoves } from '../../../src/world/space/taken-moves.ts';
import { NA_EAST, NA_WEST } from '../../support/planet.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

const north = (metres: number) => ({ lat: PARIS.lat + metres * METRE, lon: PARIS.lon });
const fares = feature('linearizable', {}).requests({ pay: takes({ metres: t.int }, () => null) });
const ferry = feature('regional', { piers: table({ id: t.id, place: t.place }) })
  .commands({
    ride: takes({ metres: t.int }, ({ player, move }, { metres }) => {
      move(player, PARIS);
      move(player, north(metres));
    }),
    book: takes({ metres: t.int }, ({ ask }, trip) => ask(fares, 'pay', trip)),
  })
  .replied(fares, 'pay', ({ player, move }, _, { metres }) => move(player, north(metres)));
const own = world({ fares, ferry });
const topology = withAllFeatures(seedTopology({ world: 'seed' }), own);

function teleportsOf(link: TestLink): readonly number[] {
  const motions = link.motion.filter(([kind]) => kind !== THINGS).map((bytes) => decodeServerMotion(bytes));
  return motions.flatMap((each) => (each.kind === 'correction' ? (each.correction.lat - PARIS.lat) / METRE : []));
}

test('a move on the Earth arrives once', async (scope) => {
  const seed = new SeedWorld(topology, own);
  await seed.ready();
  const loseMoves: typeof seed.network.drops = (_from, _to, frame) => {
    const message = decodePeerMessage(frame);
    return message.kind === 'notice' && message.push === '$moved';
  };
  /** A new player's command is done, and its move is lost. */
  async function strand(name: string, call: string) {
    const link = seed.link(NA_WEST);
    const { value } = await link.call('account.register', { name, password: 'long enough' }, name.repeat(6));
    const { token, session } = value as { readonly token: string; readonly session: number };
    const ride = async (over: TestLink) => {
      assert.equal((await over.call(call, { metres: 500 }, `${session}.1`, 1))['kind'], 'done');
      await seed.clock.live(20);
    };
    await link.call('position.enter', PARIS);
    seed.network.drops = loseMoves;
    await ride(link);
    seed.network.drops = undefined;
    assert.deepEqual(teleportsOf(link), []);
    const reconnect = async () => {
      const next = seed.link(NA_EAST);
      assert.equal((await next.call('account.resume', { token }))['kind'], 'done');
      await next.call('position.enter', PARIS);
      return next;
    };
    return { link, ride, reconnect };
  }

  await scope.test('after a lost message, and not again on the next connection', async () => {
    const ann = await strand('ann', 'ferry.ride');
    await seed.clock.live(2_100);
    await ann.ride(ann.link);
    const next = await ann.reconnect();
    await seed.clock.live(2_100);
    assert.deepEqual([teleportsOf(ann.link), teleportsOf(next)], [[500], []]);
  });

  await scope.test('after its primary has gone, also for callers who connect again and repeat', async () => {
    const callers = [await strand('bob', 'ferry.ride'), await strand('cem', 'ferry.book')];
    const dan = await strand('dan', 'ferry.ride');
    seed.network.drops = (from, ...rest) => from === REGION && loseMoves(from, ...rest);
    await seed.stop(REGION);
    const links = [dan.link];
    for (const { reconnect, ride } of callers) {
      const next = await reconnect();
      await ride(next);
      links.push(next);
    }
    await seed.clock.live(4_000);
    assert.deepEqual(links.map(teleportsOf), [[500], [500], [500]]);
  });
  assert.deepEqual(seed.failures, []);
});

test('a repeat neither undoes a later move nor reaches a later entry, however late it comes', () => {
  const moves = new TakenMoves();
  const now = { nowMs: 9_000, wallMs: 9_000 };
  const take = (log: number, index: number, timeMs: number, ageMs: number | null) =>
    moves.take({ log, index, timeMs, ageMs }, now);
  moves.entered(3_000);
  assert.equal(take(1, 4, 2_000, 1_000), false, 'the message was slow');
  const early = { log: 1, index: 4, timeMs: 2_000, ageMs: 7_000 };
  assert.equal(moves.take(early, { ...now, wallMs: 0 }), false, 'the clock is behind');
  assert.equal(take(1, 6, 5_000, 4_000), true);
  assert.equal(take(1, 5, 4_000, null), false, 'an earlier move was overtaken');
  assert.equal(take(2, 9, 4_000, 5_000), false, 'another log moved the player earlier');
  assert.equal(take(1, 2, 8_000, null), true, 'the log was restored');
});

test('until all nodes are upgraded, a move travels once, as the bare place that 0.2.0 reads', async () => {
  class Upgrading extends SeedWorld {
    override start(id: NodeId): void {
      this.isApart = true;
      super.start(id);
    }
  }
  const seed = new Upgrading(topology, own);
  const sent: unknown[] = [];
  seed.network.drops = (_from, to, frame) => {
    const message = decodePeerMessage(frame);
    if (to === NA_WEST && message.kind === 'notice' && message.push === '$moved') sent.push(JSON.parse(message.value));
    return message.kind === 'release';
  };
  await seed.ready();
  const { link, session } = await seed.player('ann', NA_WEST);
  await link.call('position.enter', PARIS);
  await link.call('ferry.ride', { metres: 500 }, `${session}.1`, 1);
  await seed.clock.live(2_100);
  assert.deepEqual(sent, [PARIS, north(500)]);
  assert.deepEqual(teleportsOf(link), [0, 500]);
});
