// A checkpoint of `$zones` keeps a map that moves in portions.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader, ByteWriter } from '../../../src/base/bytes.ts';
import { createZoneState, type ZoneState } from '../../../src/world/zones/zone-state.ts';
import { zonesFeature } from '../../../src/world/zones/zones-feature.ts';

test('a moving map is saved and loaded, with or without the other later tables', () => {
  for (const secrets of [0, 1]) {
    const state = createZoneState();
    const row = { id: '20/0/0', owner: { shift: 20, x: 0, y: 0, log: 104, generation: 1 }, stamp: 7 };
    state.moving.put(row);
    if (secrets > 0) state.secrets.put({ log: 103, bytes: Uint8Array.of(1), untilMs: 5 });
    state.undoLog.commit();
    const writer = new ByteWriter();
    zonesFeature.save(state, writer);
    const loading = zonesFeature.load(new ByteReader(writer.finish()), new Map()) as Generator<unknown, ZoneState>;
    let step = loading.next();
    while (step.done !== true) step = loading.next();
    assert.partialDeepStrictEqual([...step.value.moving], [row]);
    assert.equal(step.value.secrets.size, secrets);
  }
});
