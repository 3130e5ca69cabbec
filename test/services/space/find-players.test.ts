// The places that a region's primary writes into entries.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { type PlayerPlaces, withPlaces } from '../../../src/services/space/find-players.ts';
import { Space } from '../../../src/services/space/space.ts';
import { Turns } from '../../../src/services/space/turns.ts';
import {
  askedCommand,
  decodeCommand,
  encodeCommand,
  OF_A_SERVICE,
  serviceCommand,
} from '../../../src/wire/calls/command.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const COMMAND = { ...OF_A_SERVICE, session: 5, player: 1, call: 'field.heal', args: new Uint8Array([7]) };
const placeOf = (player: number) => ({ lat: PARIS.lat + player, lon: PARIS.lon });
const seen = (player: number) => ({ player, ...placeOf(player) });

/** A primary that has just opened its region, with this many players in a row. */
function newPrimary(players: number) {
  const clock = new VirtualClock();
  const plan = { number: 1, name: 'eu', westLon: 0, eastLon: 0, copies: [nodeId(1)], features: [] };
  const space = new Space({
    plan,
    others: [],
    clock,
    logger: { log() {} },
    isLand: () => true,
    toGateway() {},
    toRegion() {},
  });
  space.open();
  for (let player = 1; player <= players; player++)
    space.region?.enter(playerId(player), placeOf(player), clock.monotonicMs());
  const places: PlayerPlaces = {
    near: (_, place, metres, max) => space.near(place, metres, max),
    seenAt: (_, player) => space.seenAt(player),
  };
  return { clock, places };
}

test('the primary drops the places that a command brings, and writes its own', () => {
  const { places } = newPrimary(2);
  const forged = { ...COMMAND, at: PARIS, others: { near: [seen(9)], located: [{ player: 2, ...PARIS }] } };
  assert.deepEqual(withPlaces(places, 1, forged, undefined), { ...COMMAND, at: placeOf(1) });
  assert.deepEqual(withPlaces(places, 1, forged, { metres: 0, max: 32, named: [2] }), {
    ...COMMAND,
    at: placeOf(1),
    others: { near: [], located: [seen(2)] },
  });
});

test('a command keeps its places in the log, with or without a caller', () => {
  const others = { near: [seen(1), seen(3)], located: [seen(2)] };
  for (const command of [
    { ...COMMAND, others },
    { ...COMMAND, at: PARIS, others },
  ]) {
    assert.deepEqual(decodeCommand(encodeCommand(command)), command);
    assert.deepEqual(askedCommand(encodeCommand(command)), encodeCommand(COMMAND));
  }
});

test('after a failover, a command waits for a named player until the players are back', async () => {
  const { clock, places } = newPrimary(1);
  const ask = () => withPlaces(places, 1, COMMAND, { metres: 0, max: 32, named: [2] });
  assert.ok('inMs' in ask());
  await clock.live(1_500);
  assert.partialDeepStrictEqual(ask(), { others: { located: [] } });
});

test('max lets one rule see 256 of 300 players, and a locates that throws stops only its own row', async () => {
  const rows = table({ id: t.id, place: t.place, count: t.int.seen, turnsAt: t.time.optional });
  const field = feature('regional', { bosses: rows, rats: rows })
    .at(
      'bosses.turnsAt',
      ({ bosses, near }, { id, place }) => void bosses.update(id, { count: near(place, 40).length, turnsAt: null }),
      { sees: 40, max: 256 },
    )
    .at(
      'rats.turnsAt',
      ({ rats, near }, { id, place }) => void rats.update(id, { count: near(place, 40).length, turnsAt: null }),
      {
        sees: 40,
        locates: (_, { id }) => (id === 1 ? assert.fail('a bug') : []),
      },
    )
    .commandsBy('service', {
      fill({ bosses, rats, now }) {
        for (const each of [bosses, rats, rats]) each.insert({ place: PARIS, count: 0, turnsAt: now });
      },
    });
  const features = world({ field });
  const { clock, places } = newPrimary(300);
  const faults: string[] = [];
  const here = { number: 1, name: 'eu', otherRegions: [], homeOf: () => undefined };
  const log = createVersionedMachine(onlyThese(features), here, ({ at }) => void faults.push(at));
  let index = 0;
  const apply = (command: Uint8Array) => log.machine.apply({ index: ++index, timeMs: clock.wallMs(), command });
  apply(serviceCommand(callOf(features[0] as Feature, 'fill'), null));
  const turns = new Turns(clock, { ...places, people: () => [] });
  turns.add(
    {
      number: 1,
      timeMs: () => clock.wallMs(),
      propose: (command, answer) => answer({ kind: 'answered', reply: apply(command).reply }),
    },
    log,
  );
  turns.start();
  await clock.live(1_700);
  turns.stop();
  assert.deepEqual(
    log.space.shown()?.map(({ row }) => row['count']),
    [256, 0, 32],
  );
  assert.deepEqual(faults, ['field.rats.turnsAt']);
});
