import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NO_BARRIERS } from '../../../src/base/levels/boxes.ts';
import { connectionOf, islandAt } from '../../../src/base/levels/floor-connection.ts';
import type { Point3 } from '../../../src/base/levels/level.ts';
import { unpackLevel } from '../../../src/base/levels/packed-level.ts';
import { barriersOf, openLevel } from '../../support/level-chase.ts';
import {
  atOf,
  boxOf,
  type Extent,
  hills,
  meshOf,
  SAMPLE_DOOR,
  SAMPLE_POINTS,
  sampleLevel,
} from '../../support/levels.ts';

const { spawn, inRoom, onRoof, upstairs, downstairs } = SAMPLE_POINTS;
const sample = openLevel(unpackLevel((await sampleLevel()).packed));

function connection(from: Point3, to: Point3, ...doors: Extent[]) {
  return connectionOf(sample, atOf(from), atOf(to), barriersOf(doors.map(boxOf)));
}

test('a closed door shuts its room in both directions, and nothing else', () => {
  assert.equal(connection(spawn, inRoom), 'joined');
  assert.equal(connection(spawn, inRoom, SAMPLE_DOOR), 'shut');
  assert.equal(connection(inRoom, spawn, SAMPLE_DOOR), 'shut');
  assert.equal(connection(spawn, upstairs, SAMPLE_DOOR), 'joined');
});

test('a player who leans against a closed door or a wall is on their own side of it', () => {
  assert.equal(connection(spawn, { x: 23, y: 0, z: 11.95 }, SAMPLE_DOOR), 'joined');
  assert.equal(connection(spawn, { x: 23, y: 0, z: 12.35 }, SAMPLE_DOOR), 'shut');
  assert.equal(connection(spawn, { x: 20.02, y: 1, z: 15 }, SAMPLE_DOOR), 'shut');
});

test('a door closes only its own storey', () => {
  const below: Extent = { x: [-12.1, -12], y: [0, 2.8], z: [4, 10] };
  const above: Extent = { ...below, y: [3, 6] };
  const behind = { x: -14, y: 0, z: 6 };
  assert.deepEqual([connection(downstairs, behind, below), connection(spawn, upstairs, below)], ['shut', 'joined']);
  assert.deepEqual([connection(downstairs, behind, above), connection(spawn, upstairs, above)], ['joined', 'shut']);
});

test('a roof is an island, and a point far from the level has no floor', () => {
  assert.equal(connection(onRoof, spawn, SAMPLE_DOOR), 'apart');
  assert.equal(connection(inRoom, onRoof, SAMPLE_DOOR), 'shut');
  assert.notEqual(islandAt(sample, atOf(onRoof)), islandAt(sample, atOf(inRoom)));
  assert.equal(connection(spawn, { x: 50, y: 0, z: 0 }), 'no-floor');
});

test('floors that meet without shared corners are joined, but not with a floor above', () => {
  const across = (y: number) => {
    const mesh = meshOf([hills({ x: [0, 8], z: [0, 8] }, () => 0, 8), hills({ x: [8, 11], z: [2, 5] }, () => y, 1)]);
    const level = openLevel({ solids: mesh, floor: mesh });
    return connectionOf(level, atOf({ x: 1, y: 0, z: 1 }), atOf({ x: 10, y, z: 4 }), NO_BARRIERS);
  };
  assert.deepEqual([across(0), across(0.1), across(2)], ['joined', 'joined', 'apart']);
});
