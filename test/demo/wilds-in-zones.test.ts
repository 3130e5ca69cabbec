// The rules of `wilds` that differ in a zone.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../src/base/id.ts';
import { listedWilds, wilds } from '../../src/demo/wilds.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';

const at = { lat: 488_000_000, lon: 23_000_000 };

test('a zone opens no lair, and a thing without room returns by way of its region', () => {
  for (const feature of [wilds, listedWilds]) {
    const state = feature.create(new Map());
    const sent: unknown[] = [];
    const context = {
      ...entryContext(),
      here: { ...NOWHERE, number: 105, zoneOf: 101, homeOf: () => 1 },
      player: playerId(1),
      at,
      emit: (_event: unknown, args: unknown) => sent.push((args as { log: number }).log) > 0,
    };
    const run = (call: string, args: unknown) => feature.commands[call]?.apply(state, args, context);
    assert.deepEqual(run('descend', { lair: null }), { kind: 'rejected', reason: 'not-here' });
    run('grow', { finds: [{ kind: 'herb', place: at }], beasts: [] });
    run('pick', { find: 105 * 2 ** 40 + 1 });
    assert.deepEqual(sent, [101]);
  }
});
