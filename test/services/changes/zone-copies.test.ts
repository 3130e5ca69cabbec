// Zones that appear in the topology and leave it, while their nodes run.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import type { TopologyEdit } from '../../../src/services/core/topology-edits.ts';
import { zoneName } from '../../../src/services/topology/growth.ts';
import { ChangingWorld } from '../../support/changing-world.ts';

function addZone(number: number, name: string = zoneName('eu', number)): TopologyEdit {
  return (now) => {
    const eu = now.regions.find((plan) => plan.name === 'eu');
    if (eu === undefined || now.regions.some((plan) => plan.number === number)) return now;
    return {
      ...now,
      regions: [...now.regions, { ...eu, number, name, zoneOf: eu.number, copies: [7, 6, 9].map(nodeId) }],
    };
  };
}

test('a zone starts on running nodes, survives its primary, and leaves nothing behind when it closes', async () => {
  const world = new ChangingWorld();
  await world.ready();
  await assert.rejects(world.change(addZone(900, 'paris')), /end its name in -900/);
  await world.change(addZone(900));
  await world.until('the zone has a primary', () => world.primaryOf('eu-900') === 7);
  await world.until('its copies are level', () =>
    [...world.copiesOf('eu-900').values()].every((copy) => copy.isHealthy),
  );
  await world.kill(nodeId(7));
  await world.until('it has another primary', () => world.primaryOf('eu-900') !== undefined);

  const old = world.latestTopology;
  await world.change((now) => ({ ...now, regions: now.regions.filter(({ number }) => number !== 900) }));
  world.join(nodeId(7), old);
  const folders = (): readonly string[] => [...world.copyDisks.keys()].filter((place) => place.endsWith('eu-900'));
  await world.until('all folders are set aside', () => folders().length === 0);
  await world.clock.live(1_500);
  for (const node of world.nodes.values()) {
    const { copies, placement, troubles } = node.status();
    assert.doesNotMatch(JSON.stringify([copies.map(({ region }) => region), troubles]), /eu-900/);
    assert.ok(placement?.regions.every(({ number }) => number !== 900) ?? true);
    assert.ok((await node.audit(false)).groups.every(({ group }) => group !== 'eu-900'));
  }
  assert.deepEqual(world.failures, []);
});
