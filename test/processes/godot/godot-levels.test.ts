// A real world agrees with Godot's own physics at a ping of 150 ms, and reads the levels that Godot exports.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { read } from '../../support/gltf.ts';
import { playLevel, reportOf, VALLEY } from '../../support/godot-maps.ts';
import { withoutGodot } from '../../support/godot.ts';

// prettier-ignore
const UP_TWO_STOREYS = [[19.7, -4.2], [28.3, -4.2], [28.3, 4.2], [19.7, 4.2], [19.7, 0]] as const;

test("the guide's hero climbs stairs and jumps without a correction", { skip: withoutGodot }, async (t) => {
  const play = { players: 1, starts: [{ x: 19.7, y: 5, z: 0 }], route: UP_TWO_STOREYS };
  const { corrections, falls, inexact, updates, ends } = await playLevel(t, { ...play, level: readFileSync(VALLEY) });
  assert.deepEqual({ corrections, falls, inexact }, { corrections: [], falls: 0, inexact: 0 });
  assert.ok(updates > 10, `${updates} updates`);
  const [{ y, jump } = assert.fail('The hero never arrived.')] = ends;
  assert.ok(y > 12.5 && jump > 1 && jump < 1.4, JSON.stringify(ends));
});

test("Godot's export gives a level with the scene's marks and static solids", { skip: withoutGodot }, async (t) => {
  const exported = await reportOf(t, { main: 'tests/export_level.gd' });
  const { objects, solids, warnings } = await read(Buffer.from(String(exported), 'base64'));
  assert.deepEqual(
    objects.map(({ type, x, y, z, box, properties }) => [type, x, y, z, box?.height, properties]),
    [
      ['door', -5, 0, 0, 300, { key: 'brass' }],
      ['portal', 5, 0, 5, undefined, {}],
      ['spawn', 1, 0, 2, undefined, {}],
    ],
  );
  // These are the ground's, the rock's and the wall's.
  const heights = new Set(solids.points.filter((_, at) => at % 3 === 1));
  assert.deepEqual([heights, warnings], [new Set([-100, 0, 100, 150, 250]), []]);
});
