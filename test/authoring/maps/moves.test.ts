// Where rules find players whom the log has just moved, and where those go back to.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, takes, tilemaps, world } from 'bluemarble';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AskedGroup } from '../../support/asked-group.ts';

const [ANN, BOB] = [1, 2];
const grid = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

const field = feature('regional', {
  maps: tilemaps({ town: grid, vault: grid }, { start: 'town', instanced: ['vault'] }),
})
  .commands({
    descend: takes({ backAt: t.int.optional }, ({ maps, move, player }, { backAt }) => {
      if (backAt !== null) move(player, maps.get('town').placeOf({ x: backAt + 0.5, y: 0.5 }));
      const run = maps.open('vault');
      return run ? move(player, run.spawn) : reject('no-room');
    }),
    close: ({ maps, player }) => maps.close(maps.of(player)),
    leave: ({ maps, move, player }) => move(player, maps.get('town').spawn),
    join: takes(
      { friend: t.player },
      ({ move, placeOf, player }, { friend }) => {
        const place = placeOf(friend);
        return place ? move(player, place) : reject('offline');
      },
      { locates: (_, { friend }) => [friend] },
    ),
    shout: takes({}, ({ near, maps }) => near(maps.get('town').spawn, 5).map(({ player }) => player), { sees: 5 }),
    where: ({ maps, standsAt }) => standsAt && [maps.at(standsAt).name, maps.at(standsAt).pointOf(standsAt).x],
  })
  .queries({
    place: takes({ x: t.int }, ({ maps, player }, { x }) => maps.of(player).placeOf({ x: x + 0.5, y: 0.5 })),
  });

class Region extends AskedGroup {
  constructor() {
    const regional = world({ field }).filter(({ promise }) => promise === 'regional');
    const here = { number: 1, name: 'eu', otherRegions: [], homeOf: () => undefined };
    super(regional, here, () => createVersionedMachine(onlyThese(regional), here).machine);
  }

  /** Returns a tile's middle on the player's map. */
  place(player: number, x: number): Place {
    return (this.query(player, 'field.place', { x }) as { readonly value?: unknown }).value as Place;
  }

  /** The log replaces a place on no map by that of the stay. */
  where(player: number): unknown {
    return (this.ask(player, 'field.where', null, { lat: -1e8, lon: 0 }) as { readonly value?: unknown }).value;
  }
}

test('a player goes back to where they stood, or to where the same rule had moved them first', () => {
  const region = new Region();
  region.ask(ANN, 'field.descend', { backAt: null }, region.place(ANN, 1));
  region.ask(BOB, 'field.descend', { backAt: 3 }, region.place(BOB, 1));
  for (const player of [ANN, BOB]) region.ask(player, 'field.close');
  assert.deepEqual(region.where(ANN), ['town', 1.5]);
  assert.deepEqual(region.where(BOB), ['town', 3.5]);
});

test('a rule finds a player on their new map, though the primary saw them in the instance that they have left', () => {
  const region = new Region();
  region.ask(BOB, 'field.descend', { backAt: null });
  const others = { near: [], located: [{ player: BOB, ...region.place(BOB, 2) }] };
  region.ask(BOB, 'field.leave');
  region.apply(region.command(ANN, 'field.join', { friend: BOB }, { others }));
  assert.deepEqual(region.where(ANN), ['town', 0.5]);
});

test('near leaves out a player whom an earlier entry has taken to another map', () => {
  const region = new Region();
  const others = { near: [ANN, BOB].map((player) => ({ player, ...region.place(player, player) })), located: [] };
  const shout = () =>
    (
      region.answer('field.shout', region.apply(region.command(ANN, 'field.shout', {}, { others }))) as {
        readonly value?: unknown;
      }
    ).value;
  assert.deepEqual(shout(), [ANN, BOB]);
  region.ask(BOB, 'field.descend', { backAt: null });
  assert.deepEqual(shout(), [ANN]);
});
