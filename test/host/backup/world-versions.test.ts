// A restore picks the code that the logs ran at its moment, even if a machine's clock was wrong.
import assert from 'node:assert/strict';
import test from 'node:test';
import { basePortAt, versionAt, withoutOutdated } from '../../../src/host/backup/world-versions.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

const versions = ['good', 'bad', 'good'].map((digest, at) => ({
  atMs: 100 * (at + 1),
  world: { at, own: { digest } },
}));
const chosen = (atMs: number, ...running: string[]): number => versionAt(versions, atMs, new Set(running)).at;

test('the time decides while no log names its code', () => {
  assert.deepEqual([chosen(50), chosen(199), chosen(200), chosen(Infinity)], [0, 0, 1, 2]);
});

test('a publish that no log has taken is left out, and one that was recorded late counts', () => {
  assert.deepEqual([chosen(201, 'good'), chosen(199, 'bad')], [0, 1]);
});

test('a publish or a rollback that some logs have taken is finished', () => {
  assert.deepEqual(
    [199, 201, 299, 301].map((atMs) => chosen(atMs, 'good', 'bad')),
    [1, 1, 2, 2],
  );
});

test('code that no version names is refused', () => {
  assert.throws(() => chosen(400, 'other'), /Choose an earlier time/);
});

test('the base port follows a world that has moved to other ports, but not a single node', () => {
  const at = (basePort: number) => seedTopology({ world: 'moved', basePort });
  const version = { basePort: 7_400, topology: at(7_400) };
  const oneMoved = { ...at(7_400), nodes: at(7_400).nodes.with(0, at(9_000).nodes[0] ?? assert.fail()) };
  const fewer = { ...at(9_000), nodes: at(9_000).nodes.slice(1) };
  assert.deepEqual(
    [at(7_400), at(9_000), at(5_000), fewer, oneMoved].map((moment) => basePortAt(version, moment)),
    [7_400, 9_000, 5_000, 9_000, 7_400],
  );
});

/** Takes the publish number of each upload, and returns the places of those that count. */
function counted(hosts: readonly string[], numbers: readonly (number | undefined)[]): readonly number[] {
  const topology = { nodes: hosts.map((host) => ({ host })) };
  const uploads = numbers.map((number, atMs) => ({
    atMs,
    world: { topology, published: number === undefined ? undefined : { number } },
  }));
  return withoutOutdated(uploads).map(({ atMs }) => atMs);
}

test('a cut realm that uploads its older version again takes no publish back', () => {
  assert.deepEqual(counted(['eu', 'asia'], [undefined, 1, 2, undefined, 1, 2]), [0, 1, 2, 5]);
});

test('on one machine, publishes without a number count after one with a number', () => {
  assert.deepEqual(counted(['eu', 'eu'], [1, undefined, undefined, 1, 2, undefined]), [0, 1, 2, 3, 4, 5]);
});
