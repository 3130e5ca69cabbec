// A log whose time stands still repeats its positions and its times after a rewind. Its sagas, effects and events still differ.
import assert from 'node:assert/strict';
import test from 'node:test';
import { effect, feature, world } from 'bluemarble';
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
import { LogLinks } from '../../support/log-links.ts';

const charge = { name: 'charge', args: nothing, value: nothing, isOutside: true };
const sagas = [saga('buy', 1, nothing).step('payment', charge, () => null)];
const shop = sagaFeature({ name: 'shop', version: 1, sagas, outside: { charge: () => done(null) } });
const poster = (guarantee: 'regional') =>
  feature(guarantee, { mail: effect({ takes: {} }, () => {}) }).commands({ send: ({ mail }) => mail.start({}) });
const own = world({ post: poster('linearizable' as 'regional'), bell: poster('regional') }, { stock: [] }, shop);
const topology = withAllFeatures(firstTopology({ world: 'keys' }, own), own);

const REWINDS: readonly KnownRewind[] = [
  { id: 'first restore', atMs: Date.UTC(2030, 0), isLoss: false },
  { id: 'second restore', atMs: Date.UTC(2030, 0) + 60_000, isLoss: false },
  { id: 'a loss', atMs: Date.UTC(2030, 0) + 120_000, isLoss: true },
];

/** Plays the same entry, at the same position and time, in a lost history and after each rewind. */
function inEachHistory(name: string, play: (log: AskedGroup) => unknown): ReadonlySet<unknown> {
  const features = worldFeatures(own).filter((each) => each.name === name);
  const here = surroundingsOf(topology, homeIn(topology, name) ?? topology.regions[0]?.number ?? 0);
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

for (const name of ['post', 'bell']) {
  test(`an effect of ${name === 'post' ? 'a group' : 'a region'} never gets a lost effect's key`, () => {
    const keys = inEachHistory(name, (log) => {
      valueIn(log.ask(1, `${name}.send`));
      const saved = Buffer.from(log.machine.snapshot()).toString('latin1');
      return /[0-9a-z]{8}-[0-9a-z]{6,}-/.exec(saved)?.[0] ?? assert.fail('the outbox has no key');
    });
    assert.equal(keys.size, 1 + REWINDS.length);
  });
}

/** Starts an effect in the region. Returns the number of its event, and lets the economy acknowledge up to `upTo`. */
function nextNumber(log: AskedGroup, upTo?: number): number {
  const [from, to] = [topology.regions[0]?.number ?? 0, homeIn(topology, 'post') ?? 0];
  const links = new LogLinks(new Map([[from, log]]));
  valueIn(log.ask(1, 'bell.send'));
  const { number } = links.pending(from, to)?.events.at(-1) ?? assert.fail('the region sends nothing');
  links.acknowledge(from, to, { upTo: upTo ?? number });
  return number;
}

test("an event's number is above those of all play that was lost before", () => {
  const spans = inEachHistory('bell', (log) => {
    const first = nextNumber(log);
    log.restart();
    log.timeMs += 59_000;
    return [first, nextNumber(log)];
  });
  const numbers = [...spans].flat() as number[];
  assert.deepEqual(
    numbers,
    [...new Set(numbers)].toSorted((a, b) => a - b),
  );
});

test('a log that was put back by hand goes on above the last number that the other log has taken', () => {
  const upTo = 2 ** 52;
  const isAbove = inEachHistory('bell', (log) => nextNumber(log, upTo) < upTo && nextNumber(log) > upTo);
  assert.deepEqual([...isAbove], [true]);
});
