// Turns of creatures, with a log that applies each entry at once: nothing that somebody comes near sleeps on.
import assert from 'node:assert/strict';
import test from 'node:test';
import { LAT_MAX, LON_HALF_TURN } from '../../../src/base/earth.ts';
import { feature, t, table, takes, world } from '../../../src/index.ts';
import { type SeenSpace, Turns } from '../../../src/services/space/turns.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { turn, turnsOf } from '../../../src/wire/space/turns.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { ShownRow } from '../../../src/world/hooks/shown-rows.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

const AT_ONCE = 100;

const animals = feature('regional', { all: table({ id: t.id, place: t.place, times: t.int.seen }) })
  .met('all.place', 30, ({ all }, { id, times }) => void all.update(id, { times: times + 1 }))
  .commandsBy('service', {
    appear: takes({ count: t.int }, ({ all }, { count }) => {
      for (let each = 0; each < count; each++) all.insert({ place: PARIS, times: 0 });
    }),
  });

class Region {
  readonly clock = new VirtualClock();
  people: readonly Place[] = [];
  /** Whether the players of a former primary are back. */
  isWhole = true;
  isOverloaded = false;
  /** How long the log works on each entry. */
  entryMs = 0;
  /** A wrong clock has moved the log's time this far ahead. */
  aheadMs = 0;
  readonly #features: readonly Feature[];
  readonly #log;
  #index = 0;
  #players = 0;

  constructor(features: readonly Feature[]) {
    this.#features = features;
    this.#log = createVersionedMachine(onlyThese(features), {
      number: 1,
      name: 'eu',
      otherRegions: [],
      homeOf: () => undefined,
    });
    const space: SeenSpace = {
      near: () =>
        this.isWhole
          ? Array.from({ length: 32 }, (_, at) => ({ player: (++this.#players % 20_000) + at + 1, ...PARIS }))
          : undefined,
      seenAt: () => undefined,
      isOverloaded: () => this.isOverloaded,
      people: () => this.people,
    };
    const turns = new Turns(this.clock, space);
    turns.add(
      {
        number: 1,
        timeMs: () => this.clock.wallMs() + this.aheadMs,
        propose: (command, answer) => {
          this.clock.spend(this.entryMs);
          answer({ kind: 'answered', reply: this.#apply(command) });
        },
      },
      this.#log,
    );
    turns.start();
  }

  get shown(): readonly ShownRow[] {
    return this.#log.space.shown() ?? [];
  }

  /** How often each animal was met. */
  get times(): readonly unknown[] {
    return this.shown.map(({ row }) => row['times']);
  }

  appear(count: number): void {
    for (const each of this.#features) {
      for (let left = count; left > 0; left -= AT_ONCE)
        this.#apply(serviceCommand(callOf(each, 'appear'), { count: Math.min(left, AT_ONCE) }));
    }
  }

  #apply(command: Uint8Array): Uint8Array {
    this.#index += 1;
    return this.#log.machine.apply({ index: this.#index, timeMs: this.clock.wallMs() + this.aheadMs, command }).reply;
  }
}

test('a thousand creatures in one place all wake when a player comes, and none of them twice', async () => {
  const region = new Region(world({ animals }));
  region.appear(1_000);
  region.people = [PARIS];
  await region.clock.live(5_000);
  assert.deepEqual(new Set(region.times), new Set([1]));
  region.people = [{ lat: PARIS.lat + 34 * METRE, lon: PARIS.lon }];
  await region.clock.live(2_000);
  region.people = [PARIS];
  await region.clock.live(2_000);
  assert.deepEqual(new Set(region.times), new Set([1]), 'a player who goes a few steps away and comes back is no news');
  region.people = [];
  await region.clock.live(2_000);
  region.people = [PARIS];
  await region.clock.live(5_000);
  assert.deepEqual(new Set(region.times), new Set([2]));
});

test('a second rule for the same rows runs too', async () => {
  const guards = animals.met('all.place', 15, ({ all }, { id, times }) => void all.update(id, { times: times + 10 }));
  const region = new Region(world({ guards }));
  region.appear(1);
  region.people = [PARIS];
  await region.clock.live(3_000);
  assert.deepEqual(region.times, [11]);
});

test('an overloaded primary gives each creature its turn, whichever rule it waits for', () => {
  const herd = table({ id: t.id, place: t.place, times: t.int.seen, turnsAt: t.time });
  const herds = feature('regional', { deer: herd, wolves: herd })
    .at(
      'deer.turnsAt',
      ({ deer, now }, { id, times }) => void deer.update(id, { times: times + 1, turnsAt: now + 50 }),
      {
        sees: 20,
      },
    )
    .at(
      'wolves.turnsAt',
      ({ wolves, now }, { id, times }) => void wolves.update(id, { times: times + 1, turnsAt: now + 50 }),
      { sees: 20 },
    )
    .commandsBy('service', {
      appear: takes({ count: t.int }, ({ deer, wolves, now }, { count }) => {
        for (let each = 0; each < count; each++) {
          deer.insert({ place: PARIS, times: 0, turnsAt: now });
          wolves.insert({ place: { lat: PARIS.lat + 900 * METRE, lon: PARIS.lon }, times: 0, turnsAt: now });
        }
      }),
    });
  const region = new Region(world({ herds }));
  region.appear(300);
  [region.isOverloaded, region.entryMs] = [true, 50];
  region.clock.advance(4_000);
  const times = region.times as readonly number[];
  assert.ok(Math.min(...times) >= 1 && Math.max(...times) - Math.min(...times) <= 1, [...new Set(times)].join());
});

test("creatures get their turns while the log's time is an hour ahead of the clock", async () => {
  const deer = feature('regional', {
    all: table({ id: t.id, place: t.place, times: t.int.seen, turnsAt: t.time.optional }),
  })
    .at('all.turnsAt', ({ all }, { id }) => void all.update(id, { times: 1, turnsAt: null }), { sees: 20 })
    .commandsBy('service', {
      appear: takes(
        { count: t.int },
        ({ all, now }) => void all.insert({ place: PARIS, times: 0, turnsAt: now + 500 }),
      ),
    });
  const region = new Region(world({ deer }));
  region.aheadMs = 3_600_000;
  region.appear(1);
  await region.clock.live(1_000);
  assert.deepEqual(region.times, [1]);
});

test('creatures of two features in one region wake alike', async () => {
  const region = new Region(world({ deer: animals, wolves: animals }));
  region.appear(3);
  region.people = [PARIS];
  await region.clock.live(3_000);
  assert.deepEqual(region.times, [1, 1, 1, 1, 1, 1]);
});

test('creatures wait for the players of a former primary, and wake then', async () => {
  const region = new Region(world({ animals }));
  region.appear(1);
  region.people = [PARIS];
  region.isWhole = false;
  await region.clock.live(3_000);
  assert.deepEqual(region.times, [0]);
  region.isWhole = true;
  await region.clock.live(3_000);
  assert.deepEqual(region.times, [1]);
});

test('a creature that waits for such players wakes also beside rows that stand nowhere', async () => {
  const ghosts = feature('regional', {
    all: table({ id: t.id, place: t.place.optional, times: t.int.seen, turnsAt: t.time.optional }),
  })
    .met('all.place', 30, ({ all }, { id, times }) => void all.update(id, { times: times + 1 }))
    .at('all.turnsAt', ({ all, now }, { id }) => void all.update(id, { turnsAt: now + 100 }), { sees: 30 })
    .commandsBy('service', {
      appear: takes({ count: t.int }, ({ all, now }) => {
        all.insert({ place: PARIS, times: 0, turnsAt: null });
        all.insert({ place: null, times: 0, turnsAt: now });
      }),
    });
  const region = new Region(world({ ghosts }));
  region.appear(1);
  region.people = [PARIS];
  region.isWhole = false;
  await region.clock.live(3_000);
  region.isWhole = true;
  await region.clock.live(3_000);
  assert.deepEqual(region.times, [1, 0]);
});

test('who is near each creature is read as it was written', () => {
  const people = [
    { player: 7, lat: LAT_MAX, lon: LON_HALF_TURN - 1 },
    { player: 1, lat: -LAT_MAX, lon: -LON_HALF_TURN },
    { player: 3_000_000, ...PARIS },
  ];
  const rows = [[2, 0], [], [1, 2, 0]].map((near, key) => ({
    at: 'wolves.turnsAt',
    key: `${key}`,
    near: near.flatMap((at) => people[at] ?? []),
  }));
  const written = turnsOf(rows);
  assert.deepEqual(decodeWith(turn.args, encodeWith(turn.args, written)), written);
  assert.deepEqual(
    written.turns.map(({ near }) => near.map((at) => written.people[at])),
    rows.map(({ near }) => near),
  );
});
