// `BlueMarbleFigures` in the real engine, in 2D and 3D. The cases are in clients/godot/tests/figures/cases.gd.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { PAST_MS, ShownPast, spotOf } from '../../../src/wire/space/shown-past.ts';
import { type Godot, startGodot, withoutGodot } from '../../support/godot.ts';

type Pairs = readonly (readonly [found: unknown, expected: unknown])[];

const near = (middle: number, off: number) => fc.integer({ min: middle - off, max: middle + off });
// Each place is within 2 m of a point on the stage's level, so no figure jumps.
const anyTick = fc.record({
  lat: near(-185_000, 100),
  lon: near(185_000, 100),
  up: near(20_000_000, 100),
  north: near(0, 300),
  east: near(0, 300),
  rise: near(0, 300),
  lastsMs: fc.integer({ min: 1, max: 400 }),
});

const drawsAsTheServer = (godot: Godot) =>
  fc.property(fc.array(anyTick, { minLength: 2, maxLength: 30, size: 'max' }), async (ticks) => {
    const drawn = (await godot.ask(ticks)) as readonly Record<'lat' | 'lon' | 'up', number>[];
    const past = new ShownPast<number>(PAST_MS);
    let [atMs, former]: [number, ReturnType<typeof spotOf> | undefined] = [0, undefined];
    for (const [index, tick] of ticks.entries()) {
      const spot = spotOf({ ...tick, riseCm: 1_000, atMs });
      past.note(5, former ?? spot, spot, atMs);
      [atMs, former] = [atMs + tick.lastsMs, spot];
      const shown = past.shownAt(5, { atMs, metresPerSecond: 8 });
      for (const axis of ['lat', 'lon', 'up'] as const) {
        const off = Math.abs(Number(drawn[index]?.[axis]) - Number(shown?.[axis]));
        assert.ok(off <= 1, `${axis} is off by ${off} after tick ${index}`);
      }
    }
  });

test('BlueMarbleFigures', { skip: withoutGodot }, async (t) => {
  const godot = await startGodot(t, { main: 'tests/figures/cases.gd' });
  const names = (await godot.ask(null)) as readonly string[];
  assert.notEqual(names.length, 0);
  // The engine makes some objects of its own when a game first uses it.
  await godot.ask(names[0]);
  for (const name of names) {
    await t.test(name.replaceAll('_', ' '), async () => {
      const mistakes: string[] = [];
      const objects = await godot.ask('objects');
      const pairs = (await godot.ask(name, (error) => mistakes.push(error))) as Pairs;
      assert.equal(mistakes.length, name.startsWith('it_refuses') ? 1 : 0, mistakes.join('\n'));
      assert.notEqual(pairs.length, 0);
      for (const [found, expected] of pairs) assert.deepEqual(found, expected);
      assert.equal(await godot.ask('objects'), objects, 'objects are left');
    });
  }
  await t.test('it draws within one unit of where the server rewinds to', () =>
    fc.assert(drawsAsTheServer(godot), { numRuns: 30 }),
  );
});
