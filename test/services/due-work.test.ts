// What is due in a world in which nobody does anything.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Feature } from '../../src/world/core/feature.ts';
import { candle } from '../support/candle-feature.ts';
import { REGION, SeedWorld } from '../support/seed-world.ts';
import type { TestLink } from '../support/tiny-world.ts';

const BURNS_MS = 30_000;

async function lit(
  promise: Feature['promise'],
  saysWhen: boolean,
): Promise<{ readonly world: SeedWorld; readonly link: TestLink; ends(): readonly number[] }> {
  const world = new SeedWorld({}, [candle(promise, saysWhen)]);
  await world.ready();
  await world.clock.live(1_000);
  const { link, session } = await world.player('ada');
  const outcome = await link.call('candle.light', { forMs: BURNS_MS }, `${session}.1`);
  assert.equal(outcome['kind'], 'done', JSON.stringify(outcome));
  /** How far each log that has candles goes, as its leader or primary has it. */
  const ends = (): readonly number[] =>
    [...world.nodes.values()].flatMap((node) => {
      const { groups, copies } = node.status();
      const leading = groups.filter(({ group, role }) => group === 'economy' && role === 'leader');
      const primary = copies.filter(({ region, isServing }) => region === 'eu' && isServing);
      return promise === 'regional' ? primary.map(({ last }) => last) : leading.map(({ last }) => last);
    });
  return { world, link, ends };
}

function knowsOfTheEnd({ frames }: TestLink): boolean {
  return frames.some((frame) => frame['push'] === 'candle.out');
}

for (const promise of ['linearizable', 'regional'] as const) {
  test(`what is due in a quiet log happens at its time, by one entry: ${promise}`, async () => {
    const { world, link, ends } = await lit(promise, true);
    const before = ends();
    world.clock.advance(BURNS_MS - 2_000);
    assert.ok(!knowsOfTheEnd(link));
    assert.deepEqual(ends(), before);
    world.clock.advance(3_000);
    assert.ok(knowsOfTheEnd(link));
    world.clock.advance(60_000);
    assert.deepEqual(
      ends(),
      before.map((last) => last + 1),
    );
    assert.deepEqual(world.failures, []);
  });

  test(`a feature that does not say when is asked once a second: ${promise}`, async () => {
    const { world, link, ends } = await lit(promise, false);
    const [before = 0] = ends();
    world.clock.advance(BURNS_MS + 2_000);
    assert.ok(knowsOfTheEnd(link));
    const [after = 0] = ends();
    assert.ok(after - before <= BURNS_MS / 1_000 + 2, `${after - before} entries`);
    assert.deepEqual(world.failures, []);
  });
}

test('a query is given the time of its moment, though nothing happens', async () => {
  const { world, link } = await lit('linearizable', true);
  const look = async (): Promise<{ burnsMs: number; nowMs: number }> =>
    (await link.call('candle.look', null))['value'] as { burnsMs: number; nowMs: number };
  const first = await look();
  world.clock.advance(10_000);
  const second = await look();
  assert.ok(second.nowMs - first.nowMs >= 10_000);
  assert.equal(first.burnsMs - second.burnsMs, second.nowMs - first.nowMs);
  assert.equal(world.node(REGION).isReady(), true);
});
