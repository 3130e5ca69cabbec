// Walking on maps in a real world, with the shipped client: walls, a door, a portal, a killed primary and a reload.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf, valueOf } from '../../support/players.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';
import type walled from '../../support/walled-world.ts';

const WORLD = fileURLToPath(import.meta.resolve('../../support/walled-world.ts'));
const PATIENCE = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
const ANN = { name: 'ann', password: 'long enough' };
/** The gateways of a small world, by their distance from its first port. */
const GATEWAYS = { west: 4, spare: 6 };

test('a door stops a cheater, and a dungeon keeps its player through a failover', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSixNodes(t, '--world', WORLD);
  await until(world, allUp);
  const first = await connect<typeof walled>(urlOf(basePort + GATEWAYS.west), PATIENCE).enter(ANN);
  t.after(() => first.session.close());
  const reasons: string[] = [];
  first.position.on((motion) => motion.kind === 'correction' && reasons.push(motion.correction.reason));
  const { region } = valueOf(await first.position.enter());
  assert.deepEqual(
    [first.position.map?.tileAt({ x: 1.5, y: 3.5 }), valueOf(await first.keep.where())],
    ['water', 'town 1'],
  );

  first.position.moveTo({ x: 6.5, y: 2.5 });
  await waitUntil('the cheater is put back', () => reasons.length > 0);
  assert.deepEqual([reasons, first.position.point], [['blocked'], { x: 1.5, y: 1.5 }]);
  valueOf(await first.keep.unlock());
  first.position.moveTo({ x: 6.5, y: 2.5 });
  await waitUntil('rules see her beyond the door', async () => valueOf(await first.keep.where()) === 'town 6');

  valueOf(await first.keep.descend());
  assert.equal(valueOf(await first.keep.where()), 'vault 1');
  await waitUntil('the client has the vault', () => first.position.map?.name === 'vault');
  first.position.moveTo({ x: 4.5, y: 1.5 });
  await waitUntil('rules see her walk', async () => valueOf(await first.keep.where()) === 'vault 4');

  const primary = (await until(world, allUp)).regions.find((each) => each.region === region)?.primary ?? '';
  assert.notEqual(primary, 'west');
  await order(world, { kind: 'kill', nodes: [primary] });
  await until(world, ({ regions }) => regions.some((each) => each.region === region && each.primary !== primary));
  assert.equal(valueOf(await first.keep.where()), 'vault 4');
  assert.deepEqual(reasons, ['blocked', 'moved']);

  const second = await connect<typeof walled>(urlOf(basePort + GATEWAYS.spare), PATIENCE).enter(ANN);
  t.after(() => second.session.close());
  valueOf(await second.position.enter());
  assert.deepEqual([second.position.map?.isInstance, second.position.point], [true, { x: 4.5, y: 1.5 }]);
  assert.equal(valueOf(await second.keep.where()), 'vault 4');
});
