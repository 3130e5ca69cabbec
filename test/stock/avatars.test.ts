import assert from 'node:assert/strict';
import test from 'node:test';
import { listableFeatures } from '../../src/presets/registry.ts';
import { avatars } from '../../src/stock/avatars.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { ZonedRegion } from '../sim/steps/zones/zoned-region.ts';
import { by, text } from '../support/zoned-logs.ts';

test('no stock command lets a failover lose it, unless its caller asks', () => {
  const regional = listableFeatures.flatMap(({ features }) => features).filter(({ promise }) => promise === 'regional');
  assert.ok(regional.includes(avatars as Feature));
  const risky = regional.flatMap(({ commands }) => Object.entries(commands).filter(([, { ack }]) => ack === 'one'));
  assert.deepEqual(risky, []);
});

test('a region takes the looks of more than a million players', () => {
  const { region } = new ZonedRegion([avatars as Feature]);
  // A million real rows would take seconds.
  for (const { feature, state } of region.primary.parts())
    for (const table of feature.tables?.(state) ?? []) Object.defineProperty(table, 'size', { value: 1_000_000 });
  const look = { cloak: 1, mount: '', title: null, height: 0, facing: 0, pose: 'sits' };
  assert.equal(text(region.append('avatars.look', look, by(1, 1))), 'done');
});
