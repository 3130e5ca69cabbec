// The seed world at the planet's distances, its groups led from where they are far for a gateway in Asia.
import assert from 'node:assert/strict';
import test from 'node:test';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS, player } from '../../support/players.ts';
import { allUp, end, folderOf, order, until, up } from '../../support/real-world.ts';

const CALLS = 25;
const FAR = 'global-3';
const GROUPS: readonly string[] = ['auth', 'economy', 'guild'];

test(
  'a gateway far from the leaders of its groups becomes ready, and no call there fails',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const world = up(t, folderOf(t), '--wan', '--port', String(basePort));
    await until(world, allUp);
    for (const name of GROUPS) {
      await order(world, { kind: 'transfer', group: name, node: FAR }, ({ groups }) =>
        groups.some(({ group, leader }) => group === name && leader === FAR),
      );
    }
    await order(world, { kind: 'restart', nodes: ['asia'] });
    await until(world, allUp);

    const far = await player(t, { name: 'far', ports: [basePort + GATEWAYS.asia] });
    const kinds = new Set<string>();
    for (let i = 0; i < CALLS; i++) kinds.add((await far.call('names.owner', { name: 'far' })).kind);
    assert.deepEqual([...kinds], ['done']);
    assert.equal(await end(world, 'SIGTERM'), 0);
  },
);
