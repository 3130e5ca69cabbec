// The rules of the wilds in one region's log: who gets what lies there, how beasts live, and what a lair gives back.
import assert from 'node:assert/strict';
import test from 'node:test';
import { distanceMm } from '../../src/base/earth.ts';
import { playerId } from '../../src/base/id.ts';
import type { Notice } from '../../src/protocols/state-machine.ts';
import type { Place } from '../../src/wire/calls/calls.ts';
import { decodeReply, encodeCommand, encodeQuery, serviceCommand } from '../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../src/wire/schema.ts';
import { placeAt } from '../../src/wire/spot.ts';
import { TURN, turn, turnsOf } from '../../src/wire/space/turns.ts';
import { wilds } from '../../src/demo/wilds.ts';
import type { Feature, Surroundings } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { callOf } from '../../src/world/core/named-calls.ts';
import { MOVED_PUSH } from '../../src/world/hooks/shown-rows.ts';
import { ARRIVED } from '../../src/wire/space/moves.ts';

const PARIS: Place = { lat: 488_566_000, lon: 23_522_000 };
const here: Surroundings = { number: 103, name: 'eu', otherRegions: [], homeOf: () => 2 };
const [ANN, BOB] = [playerId(1), playerId(2)];

function metresOff(metres: number): Place {
  return { lat: PARIS.lat + metres * 90, lon: PARIS.lon };
}

class Region {
  readonly #world = createVersionedMachine(onlyThese([wilds as Feature]), here);
  #index = 0;
  readonly #numbers = new Map<number, number>();
  nowMs = 1_000_000;
  readonly notices: Notice[] = [];

  ask(player: number, call: string, args: unknown, at?: Place): unknown {
    const { shape } = callOf(wilds as Feature, call);
    const number = (this.#numbers.get(player) ?? 0) + 1;
    this.#numbers.set(player, number);
    const bytes = encodeWith(shape.args, shape.args.parse(args, 'args'));
    const reply = decodeReply(
      this.#apply(
        encodeCommand({
          session: player,
          sessionExpiresAtMs: 2 ** 43,
          number,
          answeredBelow: number,
          player,
          call: `wilds.${call}`,
          args: bytes,
          ...(at && { at }),
        }),
      ),
    );
    return reply.kind === 'done' ? decodeWith(shape.value, reply.value) : reply.reason;
  }

  /** The primary stops waiting for the player's move. */
  giveUpMove(player: number): void {
    this.#apply(serviceCommand(ARRIVED, { players: [player], applied: this.#index }));
  }

  healthOf(player: number): number {
    const { name, shape } = callOf<null, { readonly health: number }>(wilds as Feature, 'mine');
    const query = encodeQuery({ player, call: name, args: encodeWith(shape.args, null) });
    const reply = decodeReply(this.#world.machine.query(query, this.#index, this.nowMs));
    return reply.kind === 'done' ? decodeWith(shape.value, reply.value).health : assert.fail(reply.reason);
  }

  grow(what: { readonly finds?: readonly object[]; readonly beasts?: readonly object[] }): void {
    this.#apply(serviceCommand(callOf(wilds as Feature, 'grow'), { finds: [], beasts: [], ...what }));
  }

  /** As the region's primary does: whose turn it is, and who is near. */
  turns(people: ReadonlyMap<number, Place>): void {
    const near = [...people].map(([player, place]) => ({ player, ...place }));
    const turns = this.#world.space
      .looking(this.nowMs)
      .flatMap(({ due }) => due.map(({ at, key }) => ({ at, key, near })));
    this.#apply(serviceCommand({ name: `wilds.${TURN}`, shape: turn }, turnsOf(turns)));
  }

  meets(key: number): void {
    this.#apply(
      serviceCommand(
        { name: `wilds.${TURN}`, shape: turn },
        turnsOf([{ at: 'beasts.place', key: String(key), near: [] }]),
      ),
    );
  }

  rows(
    of: string,
  ): readonly { readonly key: number; readonly kind: string; readonly health: number; readonly place: Place }[] {
    const rows = (this.#world.space.shown() ?? []).filter((row) => row.of === `wilds.${of}`);
    return rows.map(({ key, row, place }) => ({
      key: Number(key),
      kind: String(row['kind']),
      health: Number(row['health']),
      place: place as Place,
    }));
  }

  /** The process ends, and another one takes over what was saved. */
  restart(): void {
    this.#world.machine.restore(this.#world.machine.snapshot());
  }

  #apply(command: Uint8Array): Uint8Array {
    this.#index += 1;
    const { reply, notices } = this.#world.machine.apply({ index: this.#index, timeMs: this.nowMs, command });
    this.notices.push(...notices);
    return reply;
  }
}

test('of two players one has the herb, and from ten metres away nobody', () => {
  const region = new Region();
  region.grow({ finds: [{ kind: 'herb', place: PARIS }] });
  const find = region.rows('finds')[0]?.key ?? assert.fail();
  assert.equal(region.ask(ANN, 'pick', { find }, metresOff(10)), 'too-far');
  assert.equal(region.ask(ANN, 'pick', { find }), 'too-far');
  assert.deepEqual(region.ask(BOB, 'pick', { find }, metresOff(2)), { kind: 'herb' });
  assert.equal(region.ask(ANN, 'pick', { find }, metresOff(2)), 'gone');
});

test('a wolf hunts and bites whoever is near, keeps its health through a crash, and leaves a fang', () => {
  const region = new Region();
  region.grow({ beasts: [{ kind: 'wolf', place: metresOff(20) }] });
  const beast = region.rows('beasts')[0]?.key ?? assert.fail();
  region.meets(beast);
  for (let turns = 0; turns < 12; turns++) {
    region.turns(new Map([[ANN, PARIS]]));
    region.nowMs += 500;
  }
  assert.ok(region.notices.some(({ push, player }) => push === 'wilds.bitten' && player === ANN));
  assert.ok(region.healthOf(ANN) < region.healthOf(BOB));
  assert.deepEqual(region.ask(ANN, 'strike', { beast }, PARIS), { health: 7 });
  assert.equal(region.ask(ANN, 'strike', { beast }, PARIS), 'too-soon');
  region.restart();
  for (let health = 6; health >= 0; health--) {
    region.nowMs += 500;
    assert.deepEqual(region.ask(ANN, 'strike', { beast }, PARIS), { health });
  }
  assert.deepEqual([region.rows('beasts'), region.rows('finds').map(({ kind }) => kind)], [[], ['fang']]);
});

test('a deer flees from a player on the other side of the antimeridian', () => {
  const region = new Region();
  region.grow({ beasts: [{ kind: 'deer', place: { lat: 0, lon: -1_799_999_800 } }] });
  const player = { lat: 0, lon: 1_799_999_800 };
  for (const { key } of region.rows('beasts')) region.meets(key);
  region.turns(new Map([[ANN, player]]));
  const [deer = assert.fail()] = region.rows('beasts');
  const [before, after] = [0, 500].map((ms) => distanceMm(placeAt(deer.place, region.nowMs + ms), player));
  assert.ok(Number(after) > Number(before) + 3_000);
});

test('a deer flees, and a guard keeps wolves away', () => {
  const region = new Region();
  region.grow({
    beasts: [
      { kind: 'deer', place: metresOff(10) },
      { kind: 'wolf', place: metresOff(-15) },
      { kind: 'guard', place: PARIS },
    ],
  });
  for (const { key } of region.rows('beasts')) region.meets(key);
  for (let turns = 0; turns < 20; turns++) {
    region.turns(new Map([[ANN, PARIS]]));
    region.nowMs += 500;
  }
  assert.ok(!region.notices.some(({ push }) => push === 'wilds.bitten'));
});

test('a lair begins and ends as a row: its guests go in together, and come back to where they were', () => {
  const region = new Region();
  const { lair } = region.ask(ANN, 'descend', { lair: null }, PARIS) as { lair: number };
  assert.deepEqual(region.ask(BOB, 'descend', { lair }, metresOff(5)), { lair });
  assert.equal(region.ask(BOB, 'descend', { lair: lair + 1 }, metresOff(5)), 'inside');
  const [bear] = region.rows('beasts');
  assert.equal(bear?.kind, 'bear');
  const inside = region.notices.filter(({ push }) => push === MOVED_PUSH);
  assert.deepEqual(
    inside.map(({ player }) => player),
    [ANN, BOB],
  );
  region.nowMs += 600_000;
  region.grow({});
  const moved = region.notices.filter(({ push }) => push === MOVED_PUSH).slice(2);
  assert.deepEqual(
    moved.map(({ player, value }) => [player, value]),
    [
      [ANN, PARIS],
      [BOB, metresOff(5)],
    ],
  );
  assert.deepEqual(region.rows('beasts'), []);
});

test('guests who lost their way out of a lair come to its door again, and go back to where they first were', () => {
  const region = new Region();
  const { lair } = region.ask(ANN, 'descend', { lair: null }, PARIS) as { lair: number };
  const moved = (): readonly Place[] =>
    region.notices.filter(({ push }) => push === MOVED_PUSH).map(({ value }) => value as Place);
  const [door] = moved();
  assert.deepEqual(region.ask(ANN, 'descend', { lair: null }, door), { lair });
  assert.equal(region.ask(ANN, 'ascend', null, door), null);
  region.giveUpMove(ANN);
  assert.equal(region.ask(ANN, 'ascend', null, door), null, 'they were not told, and are still there');
  assert.equal(region.ask(ANN, 'ascend', null, PARIS), 'not-inside');
  assert.deepEqual(moved(), [door, door, PARIS, PARIS]);
});

test('lairs that are open at the same time lie apart, though their guests came from the same place', () => {
  const region = new Region();
  for (let player = 1; player <= 300; player++) region.ask(playerId(player), 'descend', { lair: null }, PARIS);
  assert.equal(new Set(region.rows('beasts').map(({ place }) => place.lat)).size, 300);
});
