// A new primary finds out whether a player has stayed in the room of their saved place.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Rooms } from '../../../../src/world/space/walking/rooms.ts';
import { drawnMap } from '../../../support/drawn-terrain.ts';

test('a short walk on a large map explores no room, and a long one still passes no door', () => {
  const rows = Array.from({ length: 100 }, (_, y) => `${'.'.repeat(700)}${y === 0 ? '/' : '#'}.`);
  const drawn = drawnMap(1, 'plain', rows);
  let looks = 0;
  const doors = Object.assign(new Set(drawn.doors), { has: (tile: number) => (looks++, drawn.doors.has(tile)) });
  const [map, rooms] = [{ ...drawn, doors }, new Rooms()];
  const at = (x: number) => map.tiles.placeOf({ x: x + 0.5, y: 0.5 });
  assert.ok(rooms.areJoined(map, at(0), at(40)));
  assert.ok(looks < 2_000, `it has looked at ${looks} tiles`);
  assert.deepEqual([rooms.areJoined(map, at(0), at(699)), rooms.areJoined(map, at(699), at(701))], [true, false]);
});
