// A log whose time stands still repeats its positions and its times after a rewind. Its sagas still differ.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world } from 'bluemarble';
import { done } from '../../../src/base/errors.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { homeIn, surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { type KnownRewind, onlyThese } from '../../../src/world/core/feature-versions.ts';
import { REVISE } from '../../../src/world/core/revision.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { valueIn } from '../../support/idle-world.ts';

const charge = { name: 'charge', args: nothing, value: nothing, isOutside: true };
const sagas = [saga('buy', 1, nothing).step('payment', charge, () => null)];
const shop = sagaFeature({ name: 'shop', version: 1, sagas, outside: { charge: () => done(null) } });
const own = world({}, { stock: [] }, shop);
const topology = withAllFeatures(firstTopology({ world: 'keys' }, own), own);

const REWINDS: readonly KnownRewind[] = [
  { id: 'first restore', atMs: Date.UTC(2030, 0), isLoss: false },
  { id: 'second restore', atMs: Date.UTC(2030, 0) + 60_000, isLoss: false },
  { id: 'a loss', atMs: Date.UTC(2030, 0) + 120_000, isLoss: true },
];

/** Plays the same entry, at the same position and time, in a lost history and after each rewind. */
function inEachHistory(name: string, play: (log: AskedGroup) => unknown): ReadonlySet<unknown> {
  const features = worldFeatures(own).filter((each) => each.name === name);
  const here = surroundingsOf(topology, homeIn(topology, name) ?? assert.fail());
  const results = [undefined, ...REWINDS].map((rewind) => {
    const rules = { ...onlyThese(features), rewind: () => rewind };
    const log = new AskedGroup(features, here, () => createVersionedMachine(rules, here).machine);
    log.apply(REVISE);
    const opening = log.machine.opening?.();
    if (opening !== undefined) log.apply(opening);
    log.index = 100;
    return play(log);
  });
  return new Set(results);
}

test("a saga never gets a lost saga's number, which its key and its steps' session contain", () => {
  const numbers = inEachHistory('shop', (log) => Object(valueIn(log.ask(1, 'shop.buy'))).saga);
  assert.equal(numbers.size, 1 + REWINDS.length);
  assert.ok(numbers.values().every((number) => Number(number) < 2 ** 31));
});
