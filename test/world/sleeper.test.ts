import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteReader } from '../../src/base/bytes.ts';
import { atOnce, type Slices } from '../../src/base/slices.ts';
import { DisabledFeature } from '../../src/world/core/disabled-feature.ts';

test('whoever asks for a sleeping state while a checkpoint saves it gets all of it, and so does the checkpoint', () => {
  function* saving(): Slices {
    for (let slice = 0; slice < 4; slice++) yield undefined;
    return [Uint8Array.of(1, 2), Uint8Array.of(3)];
  }
  const sleeper = new DisabledFeature({ name: 'shop', version: 3, code: 'a1', isAsleep: false }, saving());
  const checkpoint = sleeper.slices();
  checkpoint.next();
  assert.deepEqual(sleeper.bytes, Uint8Array.of(1, 2, 3));
  const saved = Buffer.concat(atOnce(checkpoint));
  const loaded = DisabledFeature.read(new ByteReader(saved));
  assert.deepEqual([loaded.featureVersion, loaded.bytes], [sleeper.featureVersion, sleeper.bytes]);
  assert.deepEqual(loaded.featureVersion, { name: 'shop', version: 3, code: 'a1', isAsleep: true });
});
