// A gateway whose node is leaving the world.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { closings } from '../../../src/wire/clients/player.ts';
import { ChangingWorld } from '../../support/changing-world.ts';

test('a draining gateway sends its players away, names other gateways to newcomers, and says when it is empty', async () => {
  const world = new ChangingWorld();
  await world.ready();
  const [gateway = nodeId(0)] = await world.addNodes(1);
  world.join(gateway);
  await world.until('it is ready', () => world.node(gateway).isReady());
  const { link } = await world.player('ada', gateway);
  const isDrained = (): boolean | undefined => world.node(gateway).status().gateway?.isDrained;
  assert.equal(isDrained(), undefined);

  await world.change((now) => ({
    ...now,
    nodes: now.nodes.map((node) => ({ ...node, isDraining: node.id === gateway })),
  }));
  await world.until('it is drained', () => isDrained() === true);
  assert.deepEqual(link.closing, closings['node-leaving']);
  const late = world.link(gateway);
  late.send({ call: 'account.logIn', args: { name: 'ada', password: 'long enough' }, gateways: true });
  assert.deepEqual(late.closing, closings['node-leaving']);
  assert.match(JSON.stringify(late.frames), /ws:\/\/127.0.0.1:7406/);

  await world.change((now) => ({ ...now, nodes: now.nodes.filter(({ id }) => id !== gateway) }));
  await world.kill(gateway);
  await world.logIn('ada');
  assert.deepEqual(world.failures, []);
});
