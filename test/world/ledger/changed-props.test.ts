import assert from 'node:assert/strict';
import test from 'node:test';
import type { Catalogue } from '../../../src/wire/economy/item-catalogue.ts';
import { formOf, integer } from '../../../src/wire/schema.ts';
import { propFaults } from '../../../src/world/ledger/changed-props.ts';

const withWear = (...limits: number[]): Catalogue =>
  ({
    props: limits.map((max) => ({ name: 'wear', form: formOf(integer(0, max)), initial: 0 })),
  }) as unknown as Catalogue;

test('a catalogue can widen, narrow or remove a property of items, but not change its default', () => {
  const faults = (after: Catalogue): number => propFaults(withWear(10), after).length;
  assert.deepEqual([withWear(20), withWear(5), withWear()].map(faults), [0, 0, 0]);
  assert.equal(faults({ ...withWear(10), props: withWear(10).props.map((prop) => ({ ...prop, initial: 1 })) }), 1);
});
