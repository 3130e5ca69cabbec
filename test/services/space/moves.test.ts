// A rule's move on the Earth reaches its player once, whatever happens to links and primaries.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { RecentMoves } from '../../../src/services/space/recent-moves.ts';
import { encodeCommand, OF_A_SERVICE } from '../../../src/wire/calls/command.ts';
import type { Move } from '../../../src/wire/space/moves.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { decodeServerMotion } from '../../../src/wire/space/motion.ts';
import { THINGS } from '../../../src/wire/space/things.ts';
import { LastMoves } from '../../../src/world/space/last-moves.ts';
import { TakenMoves } from '../../../src/world/space/taken-moves.ts';
import { EU, NA_EAST, NA_WEST, Planet, Traveller } from '../../support/planet.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

const north = (metres: number) => ({ lat: PARIS.lat + metres * METRE, lon: PARIS.lon });
const OHIO = { lat: 400_000_000, lon: -830_000_000 };
const fares = feature('linearizable', {}).requests({ pay: takes({ metres: t.int }, () => null) });
const ferry = feature('regional', { piers: table({ id: t.id, place: t.place }) })
  .commands({
    ride: takes({ metres: t.int }, ({ player, move }, { metres }) => {
      move(player, PARIS);
      move(player, north(metres));
    }),
    sail: takes({ to: t.place }, ({ player, move }, { to }) => move(player, to)),
    where: takes({}, ({ standsAt }) => standsAt?.lat ?? 0),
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
    const where = async (over = link) => (await over.call('ferry.where', {}, `${session}.2`, 1))['value'];
    return { link, ride, reconnect, where };
  }

  await scope.test('after a lost message, and not again on the next connection', async () => {
    const ann = await strand('ann', 'ferry.ride');
    assert.equal(await ann.where(), north(500).lat, 'rules see the move before it arrives');
    await seed.clock.live(2_200);
    await ann.ride(ann.link);
    const next = await ann.reconnect();
    await seed.clock.live(2_100);
    assert.deepEqual([teleportsOf(ann.link), teleportsOf(next)], [[500], []]);
  });

  await scope.test('on a new connection that repeats no command, and rules never see the old place', async () => {
    const eve = await strand('eve', 'ferry.ride');
    const next = await eve.reconnect();
    assert.equal(await eve.where(next), north(500).lat);
    await seed.clock.live(2_100);
    assert.deepEqual([teleportsOf(eve.link), teleportsOf(next)], [[], [500]]);
  });

  await scope.test('and rules see the player at once if another region moves them back', async () => {
    const { link, session } = await seed.player('fay', NA_WEST);
    await link.call('position.enter', PARIS);
    for (const [at, to] of [OHIO, PARIS].entries()) {
      assert.equal((await link.call('ferry.sail', { to }, `${session}.${at + 1}`, 1))['kind'], 'done');
      await seed.clock.live(300);
    }
    assert.equal(teleportsOf(link).length, 2);
    assert.equal((await link.call('ferry.where', {}, `${session}.3`, 1))['value'], PARIS.lat);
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

const ANN = playerId(1);
const RIDE = encodeCommand({
  ...OF_A_SERVICE,
  session: 7,
  number: 1,
  player: ANN,
  call: 'ferry.ride',
  args: new Uint8Array(),
});

/** Ann's gateway is in America, and her region's primary applies what the test says. */
function overseas() {
  const planet = new Planet(1, undefined, (options) => ({
    ...options,
    returned: (_, player) => moves.returned(player),
  }));
  const { clock, nodes } = planet;
  const log = planet.region('eu').number;
  const standing = { role: 'primary', promised: 1, isServing: true, committed: 0 } as const;
  const deliver = (notices: readonly { readonly value: unknown }[]): void => {
    for (const { place, stamp } of notices.map(({ value }) => value as Move))
      if (planet.lost === 0) nodes.get(NA_WEST)?.presences.put(ANN, place, stamp);
  };
  const last = new LastMoves();
  const moves: RecentMoves = new RecentMoves({
    moves: last,
    log,
    clock,
    copy: () => ({ timeMs: () => clock.wallMs(), reported: Infinity, hasTakenOver: true, standing }),
    notify: deliver,
    moved: (_, place) => nodes.get(EU)?.moved(log, ANN, place),
  });
  let index = 0;
  /** Without `metres`, the entry only repeats the command. */
  const apply = (metres?: number, term = 1) => {
    const entry = { kind: 'command', term, index: ++index, timeMs: clock.wallMs(), data: RIDE } as const;
    const made = { player: ANN, index, timeMs: entry.timeMs, untilMs: Infinity, isOwn: true, isOnMap: false };
    if (metres !== undefined) last.keep({ move: { ...made, place: north(metres) }, isPending: true });
    return moves.applied(
      entry,
      metres === undefined ? [] : [{ player: ANN, push: '$moved', value: north(metres) }],
      true,
    );
  };
  const ann = new Traveller(planet, ANN, NA_WEST);
  ann.enter(PARIS);
  clock.advance(3_000);
  return { planet, clock, ann, moves, apply, deliver, seen: () => nodes.get(EU)?.seenAt(log, ANN) };
}

test('a move outlasts a loaded checkpoint and a long cut, and counts once after a second cut', () => {
  const { planet, clock, ann, apply, moves } = overseas();
  apply(500);
  moves.forget();
  for (const cutMs of [35_000, 5_000]) {
    planet.lost = 1_000;
    clock.advance(cutMs);
    planet.lost = 0;
    clock.advance(4_000);
    assert.deepEqual(
      ann.corrections.map(({ lat }) => lat),
      [north(500).lat],
    );
  }
});

test('a late repeat of a command brings its move only after a failover', () => {
  const { clock, apply } = overseas();
  apply(500);
  clock.advance(32_000);
  assert.deepEqual([apply().length, apply(undefined, 2).length], [0, 1]);
});

test('a move that comes between two tries to enter follows the second', () => {
  const { planet, clock, ann, apply, deliver, seen } = overseas();
  apply(20);
  ann.leave();
  clock.advance(100);
  planet.lost = 1_000;
  ann.enter(PARIS);
  clock.advance(3_200);
  assert.equal(ann.outcome?.kind, 'unavailable');
  planet.lost = 0;
  deliver(apply());
  ann.enter(PARIS);
  clock.advance(3_000);
  assert.deepEqual(seen(), north(20));
});

test('rules see the last of two short moves at once, and then follow the player again', () => {
  const { clock, ann, apply, deliver, seen } = overseas();
  for (const notices of [[], apply(10), apply(20)]) {
    deliver(notices);
    clock.advance(50);
    assert.deepEqual(seen(), north(20));
  }
  clock.advance(200);
  ann.walkTo(north(21));
  clock.advance(200);
  assert.deepEqual(seen(), north(21));
});

test('a log without moves has no entry read, no notice copied and no timer set', () => {
  const untouched = new Proxy({}, { get: (_, name) => assert.fail(`it reads ${String(name)}`) }) as never;
  const notices = [{ player: ANN, push: 'chat', value: 'hello' }];
  assert.equal(new RecentMoves(untouched).applied(untouched, notices, true), notices);
});
