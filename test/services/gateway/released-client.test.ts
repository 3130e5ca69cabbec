// A client of 05569ab in a world of today, with things and creatures around: it gets the frames that it knows, byte for byte.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type * as motion from '../../../src/wire/space/motion.ts';
import { encodeUpdate } from '../../../src/wire/space/motion.ts';
import { sourcesOf } from '../../released/archive.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { METRE, PARIS, WorldWalker } from '../../support/world-walker.ts';

test('whoever does not ask for things gets ticks, corrections and pushes as before', async () => {
  const former = (await import(join(sourcesOf('05569ab'), 'src/wire/motion.ts'))) as typeof motion;
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), []));
  await seed.ready();
  const { link } = await seed.player('old');
  assert.equal((await link.call('position.enter', PARIS))['kind'], 'done');
  const ann = await WorldWalker.enter(seed, 'ann', PARIS);
  await ann.ask('avatars.look', { cloak: 7 });
  for (let step = 1; step <= 10; step++) await ann.walkTo(step);
  const leap = { sequence: 1, timeMs: 0, lat: PARIS.lat + 900 * METRE, lon: PARIS.lon, north: 0, east: 0 };
  seed.node(REGION).players?.binary(link, encodeUpdate(leap));
  await seed.clock.live(10_000);
  assert.ok(ann.things.length > 0);

  const kinds = new Set(
    link.motion.map((frame) => {
      const read = former.decodeServerMotion(frame);
      if (read.kind === 'correction') {
        assert.deepEqual(former.encodeCorrection(read.correction), frame);
      } else {
        const writer = new ByteWriter(64);
        former.writeTickHead(writer as never, read.timeMs);
        for (const avatar of read.avatars)
          former.writeAvatar(writer as never, { ...avatar, atMs: read.timeMs }, read.timeMs);
        assert.deepEqual(writer.finish(), frame);
      }
      return read.kind;
    }),
  );
  assert.deepEqual([...kinds].toSorted(), ['correction', 'tick']);
  const pushes = link.frames.flatMap(({ push }) => (typeof push === 'string' ? [push] : []));
  assert.deepEqual(
    pushes.filter((push) => /things|\$/.test(push)),
    [],
  );
  assert.deepEqual(seed.failures, []);
});
