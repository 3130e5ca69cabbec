import assert from 'node:assert/strict';
import test from 'node:test';
import type { Catalogue } from '../../../src/wire/economy/item-catalogue.ts';
import { formOf, integer } from '../../../src/wire/schema.ts';
import { propFaults } from '../../../src/world/ledger/changed-props.ts';

const withWear = (...limits: number[]): Catalogue =>
  ({
    props: limits.map((max) => ({ name: 'wear', form: formOf(integer(0, max)), initial: 0 })),
  }) as unknown as Catalogue;

test('entries of 0.2.0 can widen a property of items, but neither narrow nor remove it', () => {
  const faults = (isRevised: boolean): readonly number[] =>
    [withWear(20), withWear(5), withWear()].map((after) => propFaults(withWear(10), after, isRevised).length);
  assert.deepEqual(faults(false), [0, 1, 1]);
  assert.deepEqual(faults(true), [0, 0, 0]);
});
