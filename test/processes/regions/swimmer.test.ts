// A player in the sea loses their gateway, and then their region's primary.
import assert from 'node:assert/strict';
import test from 'node:test';
import { loadCoasts } from '../../../src/adapters/earth/land.ts';
import { createLand } from '../../../src/world/space/land.ts';
import { connect } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

/** Returns two places on the French coast that are a metre apart. */
function coast() {
  const isLand = createLand(loadCoasts());
  const lon = 23_522_000;
  let lat = 505_000_000;
  while (isLand({ lat, lon })) lat += 90;
  return { beach: { lat: lat - 90, lon }, sea: { lat, lon } };
}

test('a swimmer who has reconnected in the sea comes ashore after a failover', { skip: untilNight }, async (t) => {
  const { beach, sea } = coast();
  const { world, basePort } = await upSixNodes(t);
  await until(world, allUp);
  const urls = [4, 5, 6].map((node) => urlOf(basePort + node));
  const me = await connect(urls, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }).enter();
  t.after(() => me.session.close());
  const events: string[] = [];
  let correctedTo: unknown;
  me.position.on((motion) => {
    if (motion.kind === 'correction') correctedTo = motion.correction;
    if (motion.kind === 'entered' || motion.kind === 'out') events.push(motion.kind);
  });
  await me.position.enter(beach).orThrow();
  me.position.moveTo(sea);

  await order(world, { kind: 'kill', nodes: ['west'] });
  await waitUntil('the swimmer has reconnected', () => events.length > 1);
  assert.deepEqual([events[1], correctedTo], ['entered', undefined]);
  await order(world, { kind: 'kill', nodes: ['east', 'spare'] });
  const before = events.length;
  await order(world, { kind: 'restart', nodes: ['west', 'east', 'spare'] });
  assert.equal(await waitUntil('a new primary has decided', () => events[before]), 'entered');
  assert.partialDeepStrictEqual(correctedTo, beach);
});
