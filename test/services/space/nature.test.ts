// Where things grow: near players, also at the poles and on both sides of the antimeridian.
import assert from 'node:assert/strict';
import test from 'node:test';
import { distanceMm } from '../../../src/base/earth.ts';
import { Random } from '../../../src/base/random.ts';
import { tileAt, TileOwners } from '../../../src/base/zone-tiles.ts';
import { RegionTasks } from '../../../src/services/space/region-tasks.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeCommand, encodeReply } from '../../../src/wire/calls/command.ts';
import type { GroupAnswer } from '../../../src/wire/peers/peer.ts';
import { decodeWith } from '../../../src/wire/schema.ts';
import { wilds } from '../../../src/demo/wilds.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { degrees } from '../../world/space/earth.ts';

interface Grown {
  readonly finds: readonly { readonly place: Place }[];
  readonly beasts: readonly { readonly place: Place }[];
}

test('things grow around a player anywhere on Earth, and only where there is land', () => {
  for (const player of [degrees(48, 2), degrees(90, 0), degrees(-90, 7), degrees(10, 180), degrees(10, -179.99999)]) {
    const clock = new VirtualClock();
    const places: Place[] = [];
    const space = { people: () => [player], thingsNear: () => [], isLand: ({ lat }: Place) => lat % 2 === 0 };
    const random = new Random('wilds');
    const nature = new RegionTasks({ clock, entropy: { bytes: () => Uint8Array.of(random.integer(0, 255)) } }, space);
    const propose = (command: Uint8Array): void => {
      const { call, args } = decodeCommand(command);
      const grow = wilds.commands[call.split('.')[1] ?? ''];
      assert.ok(grow !== undefined);
      const { finds, beasts } = decodeWith(grow.args, args) as Grown;
      places.push(...[...finds, ...beasts].map(({ place }) => place));
    };
    nature.add({ number: 103, propose, standing: { committed: 0 } }, () => [wilds]);
    nature.start();
    clock.advance(300_000);
    nature.stop();
    assert.ok(places.length > 5);
    assert.ok(
      places.every((place) => place.lat % 2 === 0 && distanceMm(place, player) < 110_000),
      JSON.stringify(player),
    );
  }
});

test('a zone grows things only in its own tiles', () => {
  const clock = new VirtualClock();
  const tile = tileAt(degrees(48, 2), 14);
  const owners = new TileOwners(103, [{ ...tile, log: 105, generation: 1 }]);
  const atTheEdge = { lat: tile.y * 2 ** 14, lon: tile.x * 2 ** 14 };
  const space = { people: () => [atTheEdge], thingsNear: () => [], isLand: () => true };
  const nature = new RegionTasks({ clock, entropy: { bytes: () => Uint8Array.of(7) } }, space);
  const logs = new Set<number>();
  const propose = (command: Uint8Array): void => {
    const { finds, beasts } = decodeWith(wilds.commands['grow']?.args as never, decodeCommand(command).args) as Grown;
    for (const { place } of [...finds, ...beasts]) logs.add(owners.logAt(place));
  };
  nature.add(
    { number: 105, propose, standing: { committed: 0 } },
    () => [wilds],
    () => owners,
  );
  nature.start();
  clock.advance(300_000);
  nature.stop();
  assert.deepEqual([...logs], [105]);
});

test('nothing more grows until a majority of the copies has what grew last', () => {
  const clock = new VirtualClock();
  const space = { people: () => [degrees(48, 2)], thingsNear: () => [], isLand: () => true };
  const nature = new RegionTasks({ clock, entropy: { bytes: () => Uint8Array.of(7) } }, space);
  const standing = { committed: 4 };
  let grown = 0;
  const propose = (_command: Uint8Array, answer: (given: GroupAnswer) => void): void => {
    grown += 1;
    answer({ kind: 'answered', reply: encodeReply({ kind: 'done', value: new Uint8Array(), order: 5 }) });
  };
  nature.add({ number: 103, propose, standing }, () => [wilds]);
  nature.start();
  clock.advance(60_000);
  assert.equal(grown, 1);
  standing.committed = 5;
  clock.advance(6_000);
  assert.equal(grown, 2);
  nature.stop();
});
