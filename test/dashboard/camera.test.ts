// Where places are on the page, and which place is under a finger.
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { Camera } from '../../src/dashboard/globe/camera.ts';
import { sidesOf } from '../../src/dashboard/land.ts';

function camera(lat = 24, lon = 15): Camera {
  const made = new Camera();
  made.fit(900, 580);
  made.lookAt({ lat, lon });
  return made;
}

test('what is looked at is in the middle, what lies behind is not seen', () => {
  const seen = camera().project({ lat: 24, lon: 15 });
  assert.deepEqual([Math.round(seen?.x ?? 0), Math.round(seen?.y ?? 0)], [450, 290]);
  assert.equal(camera().project({ lat: -24, lon: -165 }), undefined);
  assert.equal(camera().placeAt({ x: 1, y: 1 }), undefined);
});

test('the place at the point of a place is that place, from every side of the Earth', async () => {
  const lat = fc.double({ min: -80, max: 80, noNaN: true });
  const lon = fc.double({ min: -179, max: 179, noNaN: true });
  await fc.assert(
    fc.property(lat, lon, lat, lon, (...[fromLat, fromLon, placeLat, placeLon]) => {
      const view = camera(fromLat, fromLon);
      const at = view.project({ lat: placeLat, lon: placeLon });
      const back = at && view.placeAt(at);
      if (back === undefined) return;
      assert.ok(Math.abs(back.lat - placeLat) < 1e-6 && Math.abs(back.lon - placeLon) < 1e-6);
    }),
    { seed: 3, numRuns: 300 },
  );
});

test('the Earth turns with the hand, over the antimeridian, and never over a pole', () => {
  const view = camera(0, 179);
  view.turn(-view.radius * 0.1, 0);
  assert.ok(view.lon < -170, String(view.lon));
  view.turn(0, 10_000);
  assert.equal(view.lat, 85);
});

test('a line cuts off the side with fewer nodes, and nobody where all stand on one side', () => {
  const seen = [
    { name: 'eu', x: 100, y: 50 },
    { name: 'asia', x: 300, y: 50 },
    { name: 'global-3', x: 110, y: 60 },
  ];
  assert.deepEqual(sidesOf(seen, { x: 200, y: 0 }, { x: 200, y: 100 }), ['asia']);
  assert.deepEqual(sidesOf(seen, { x: 200, y: 100 }, { x: 200, y: 0 }), ['asia']);
  assert.deepEqual(sidesOf(seen, { x: 400, y: 0 }, { x: 400, y: 100 }), []);
});
