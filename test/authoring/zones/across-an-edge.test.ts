// A studio's rules in a region with one zone, whose logs exchange events when the test says so.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, mirror, t, table, takes, world } from 'bluemarble';
import { whereaboutsIn } from '../../../src/authoring/events/whereabouts.ts';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { Arrivals } from '../../../src/services/space/arrivals.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../../src/world/group-machine.ts';
import type { RunningFeature } from '../../../src/world/core/running-features.ts';
import { changesToReport } from '../../../src/world/visits/region-visits.ts';
import { zonesFeature } from '../../../src/world/zones/zones-feature.ts';
import { TURN, TURNS_WAIT, turnsOf } from '../../../src/wire/space/turns.ts';
import { UNDER_WAY } from '../../../src/wire/calls/under-way.ts';
import { type Answer, AskedGroup } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { LogLinks } from '../../support/log-links.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { withServices } from '../../../src/world/core/engine-services.ts';

const [ECONOMY, EU, ZONE, ANN, BOB] = [1, 101, 105, 1, 2];
const CITY = { lat: 488_000_000, lon: 23_000_000 };
const FIELDS = { lat: 488_000_000, lon: 23_020_000 };
const player = t.player.key;

const heroes = feature('linearizable', { levels: table({ player, xp: t.counter }) })
  .commands({ train: (context) => void context.levels.add(context.player, { xp: 1 }) })
  .requests({ pay: takes({ stall: t.int }, () => 'paid') });

const parts = feature('regional', {
  levels: mirror(heroes, 'levels'),
  stalls: table({ id: t.id, place: t.place.seen, sold: t.int, victim: t.player, firesAt: t.time.optional }),
  counts: table({ player, joins: t.counter, leaves: t.counter, hits: t.counter, buys: t.counter, heard: t.counter }),
  shouted: event({ player: t.player }),
});
const town = parts
  .joined((context) => void context.counts.add(context.player, { joins: 1 }))
  .left((context) => void context.counts.add(context.player, { leaves: 1 }))
  .commandsBy('operator', {
    open: takes({ place: t.place, victim: t.player, firesAt: t.int.optional }, ({ stalls }, stall) => {
      return stalls.insert({ ...stall, sold: 0 }).id;
    }),
  })
  .commands({
    buy: takes({ stall: t.int }, ({ ask }, args) => ask(heroes, 'pay', args)),
    shout: (context) => context.send('shouted', { player: context.player }),
  })
  .queries({ xp: takes({ of: t.player }, ({ levels }, { of }) => levels.get(of)?.xp) })
  .on(parts, 'shouted', (context, shout) => void context.counts.add(shout.player, { heard: 1 }))
  .replied(heroes, 'pay', (context, _outcome, { stall }) => {
    context.stalls.update(stall, { sold: (context.stalls.get(stall)?.sold ?? 0) + 1 });
    context.counts.add(context.player, { buys: 1 });
  })
  // These rules throw if they run without their victim's row.
  .at('stalls.firesAt', ({ counts }, { victim }) => void counts.add(counts.get(victim)?.player ?? 0, { hits: 1 }))
  .met('stalls.place', 20, ({ counts }, { victim }) => void counts.add(counts.get(victim)?.player ?? 0, { hits: 1 }));

const file: readonly Feature[] = world({ heroes, town });
const valueOf = (answer: Answer): unknown => (answer.kind === 'done' ? answer.value : answer.reason);

/** The zone has the city's tile. Ann and Bob have joined in the region's own log. */
class Split extends LogLinks {
  readonly faults: string[] = [];
  readonly standsIn = new Map([ANN, BOB].map((each) => [each, EU]));
  readonly #machines = new Map<number, VersionedMachine>();

  constructor() {
    const regional = [...file.filter(({ promise }) => promise === 'regional'), zonesFeature as Feature];
    const featuresOf = (log: number) => (log === ECONOMY ? file.filter((each) => !regional.includes(each)) : regional);
    super(new Map([ECONOMY, EU, ZONE].map((log) => [log, new AskedGroup(featuresOf(log))])));
    for (const number of [ECONOMY, EU, ZONE]) {
      const here = { number, name: number === ECONOMY ? 'economy' : 'eu', otherRegions: [], homeOf: () => ECONOMY };
      const made = createVersionedMachine(
        onlyThese(featuresOf(number)),
        { ...here, regionNamed: (name) => (name === 'eu' ? EU : undefined), ...(number === ZONE && { zoneOf: EU }) },
        ({ cause }) => void this.faults.push(String(cause)),
      );
      this.#machines.set(number, made);
      this.log(number).machine = made.machine;
    }
    this.move(EU, ZONE);
    this.play(300);
  }

  move(from: number, to: number): void {
    assert.equal(this.log(from).serve('$zones.seal', { ...tileAt(CITY, 14), to, players: [] }).kind, 'done');
  }

  /** In each round the primaries report who stands in their logs, and all events arrive. */
  play(ms: number, roundMs = 100): void {
    for (let passed = 0; passed < ms; passed += roundMs) {
      this.wait(roundMs);
      for (const log of [EU, ZONE]) this.report(log);
      this.settle();
    }
  }

  partsIn(log: number): readonly RunningFeature[] {
    return this.#machines.get(log)?.parts() ?? [];
  }

  report(log: number): void {
    const players = [...this.standsIn].flatMap(([each, at]) => (at === log ? [each] : []));
    const standing = { players, has: (each: number) => players.includes(each), isComplete: true };
    this.log(log).serve('$region-visits.report', changesToReport(this.partsIn(log), standing));
  }

  /** Returns the row with this key, and fails unless exactly one log has it. */
  row(name: string, key: unknown): Readonly<Record<string, unknown>> {
    const found = [EU, ZONE].flatMap((log) => {
      const tables = this.partsIn(log).flatMap((part) => part.feature.tables?.(part.state) ?? []);
      const row = tables.find((each) => each.name === name)?.get(key as number);
      return row === undefined ? [] : [{ ...row, log }];
    });
    assert.equal(found.length, 1);
    return found[0] ?? {};
  }

  count(name: string, of = ANN): unknown {
    return this.row('town.counts', of)[name];
  }

  open(log: number, stall: { readonly place: typeof CITY; readonly victim: number; readonly firesAt?: number }) {
    return valueOf(this.log(log).serve('town.open', { firesAt: null, ...stall }));
  }

  /** What the economy knows of Ann's regions. */
  get stays(): unknown {
    const known = whereaboutsIn(withServices(NOWHERE, { features: () => this.partsIn(ECONOMY) }));
    return known?.players.get(ANN)?.stays.map(({ region, isHere }) => [region, isHere]);
  }
}

test('joined and left run once for the region, and the economy knows only the region', () => {
  const split = new Split();
  for (const log of [ZONE, EU, ZONE]) {
    split.standsIn.set(ANN, log);
    split.play(6_000, 1_000);
    assert.deepEqual(
      ['log', 'joins', 'leaves'].map((name) => split.count(name)),
      [log, 1, 0],
    );
    assert.deepEqual(split.stays, [[EU, true]]);
  }
  split.standsIn.delete(ANN);
  split.play(7_000, 1_000);
  assert.deepEqual([split.count('leaves'), split.stays], [1, [[EU, false]]]);
  split.standsIn.set(ANN, ZONE);
  split.play(300);
  assert.deepEqual([split.count('joins'), split.stays, split.faults], [2, [[EU, true]], []]);
});

test("a ghost's command fetches their visit, and the ghost doesn't count as missing", () => {
  const [split, clock] = [new Split(), new VirtualClock()];
  const zone = split.log(ZONE);
  const arrivals = new Arrivals({
    clock,
    propose: (command, answered) => answered({ kind: 'answered', reply: zone.apply(command) }),
    parts: () => split.partsIn(ZONE),
    standing: () => ({ players: [], has: () => false, isComplete: true }),
    isInNeighbour: (each) => each === ANN,
  });
  arrivals.start();
  const [ofAnn, ofBob] = [zone.command(ANN, 'town.shout', null), zone.command(BOB, 'town.shout', null)];
  assert.deepEqual([arrivals.delayMs(ofAnn) !== undefined, arrivals.delayMs(ofBob)], [true, undefined]);
  clock.advance(1);
  split.settle();
  clock.advance(1_000);
  arrivals.stop();
  const { log, leavesAtMs } = split.row('visitors', ANN);
  assert.deepEqual([arrivals.delayMs(ofAnn), log, leavesAtMs, split.count('joins')], [undefined, ZONE, null, 1]);
});

test('a mirror comes along to a zone, catches up on what it missed, and is read only where its player is', () => {
  const split = new Split();
  const xpIn = (log: number, asker: number) => valueOf(split.log(log).query(asker, 'town.xp', { of: ANN }));
  split.log(ECONOMY).ask(ANN, 'heroes.train');
  split.play(100);
  split.standsIn.set(ANN, ZONE);
  split.wait(1_000);
  split.report(ZONE);
  split.send(ZONE, EU);
  split.log(ECONOMY).ask(ANN, 'heroes.train');
  split.send(EU, ZONE);
  assert.equal(xpIn(ZONE, ANN), 1);
  split.play(200);
  assert.deepEqual([xpIn(ZONE, ANN), xpIn(EU, BOB)], [2, UNDER_WAY]);
  split.log(ECONOMY).ask(ANN, 'heroes.train');
  assert.equal(split.pending(ECONOMY, EU), undefined, 'the former log has ended its subscription');
  split.play(100);
  assert.deepEqual([xpIn(ZONE, ANN), split.faults], [3, []]);
});

test('a timer that needs an absent player runs once when the rows have come, and holds up no other', () => {
  const split = new Split();
  split.standsIn.set(BOB, ZONE);
  split.play(500);
  const firesAt = split.log(ZONE).timeMs + 1;
  for (const victim of [ANN, BOB]) split.open(ZONE, { place: CITY, victim, firesAt });
  split.wait(1);
  split.report(ZONE);
  assert.deepEqual([split.count('hits', ANN), split.count('hits', BOB)], [0, 1]);
  split.play(1_000);
  assert.deepEqual([split.count('hits', ANN), split.count('hits', BOB), split.faults], [1, 1, []]);
});

test('a log names the meetings that it has undone, and keeps the others', () => {
  const split = new Split();
  split.standsIn.set(BOB, ZONE);
  split.play(500);
  const keys = [ANN, BOB].map((victim) => String(split.open(ZONE, { place: CITY, victim })));
  const meet = (met: readonly string[]) =>
    split
      .log(ZONE)
      .serve(
        `town.${TURN}`,
        turnsOf(met.map((key) => ({ at: 'stalls.place', key, near: [{ player: BOB, ...CITY }] }))),
      );
  const first = meet(keys);
  assert.deepEqual(first.kind === 'rejected' && [first.reason, first.detail], [TURNS_WAIT, '10']);
  split.settle();
  assert.equal(meet(keys.slice(0, 1)).kind, 'done');
  assert.deepEqual([split.count('hits', ANN), split.count('hits', BOB), split.faults], [1, 1, []]);
});

for (const isTileMoved of [false, true]) {
  test(`a reply runs its rule once, though ${isTileMoved ? 'the tile has moved' : 'the player has walked on'}`, () => {
    const split = new Split();
    const stall = split.open(ZONE, { place: CITY, victim: ANN });
    split.standsIn.set(ANN, ZONE);
    split.play(500);
    const command = split.log(ZONE).command(ANN, 'town.buy', { stall });
    split.log(ZONE).apply(command);
    if (isTileMoved) split.move(ZONE, EU);
    split.standsIn.set(ANN, EU);
    for (let round = 0; round < 3; round++) {
      split.wait(300);
      split.report(EU);
      split.send(EU, ZONE);
      split.report(ZONE);
      split.send(ZONE, EU);
    }
    assert.deepEqual([split.count('log'), split.count('buys')], [EU, 0]);
    split.play(2_000);
    assert.deepEqual([split.row('town.stalls', stall)['sold'], split.count('buys'), split.faults], [1, 1, []]);
    assert.equal(valueOf(split.log(EU).answer('town.buy', split.log(EU).apply(command))), 'paid');
  });
}

test("an event for a zone's own region arrives once, and a row that is written beyond the edge goes there", () => {
  const split = new Split();
  split.standsIn.set(ANN, ZONE);
  split.play(500);
  assert.equal(split.log(ZONE).ask(ANN, 'town.shout').kind, 'done');
  const stall = split.open(ZONE, { place: FIELDS, victim: ANN });
  split.play(1_000);
  assert.deepEqual([split.count('heard'), split.row('town.stalls', stall)['log'], split.faults], [1, EU, []]);
});

test('a reply that is on its way to another zone at a restore still runs its rule', () => {
  const split = new Split();
  const stall = split.open(EU, { place: CITY, victim: ANN });
  split.play(300);
  split.log(EU).ask(ANN, 'town.buy', { stall });
  split.send(EU, ECONOMY);
  split.send(ECONOMY, EU);
  split.log(EU).serve('$replies.restored', null);
  split.play(2_000);
  assert.deepEqual([split.row('town.stalls', stall)['sold'], split.count('buys')], [1, 1]);
});
