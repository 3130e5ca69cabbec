// `BlueMarbleFigures` in the real engine, in 2D and 3D. The cases are in clients/godot/tests/figures/cases.gd.
import assert from 'node:assert/strict';
import test from 'node:test';
import { startGodot, withoutGodot } from '../../support/godot.ts';

type Pairs = readonly (readonly [found: unknown, expected: unknown])[];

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
});
