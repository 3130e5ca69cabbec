// Zones by load on the Earth, with a node whose processor is busy.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type TopologyChange, withChange } from '../../../src/services/changes/changes.ts';
import { isZone } from '../../../src/services/topology/growth.ts';
import { addGateways, changeTopology } from '../../support/growing-world.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';

test('a busy region says that it lacks a free node, and splits as soon as it gets one', async () => {
  let nowMs = (): number => 0;
  const world = new SeedWorld({}, [], undefined, (id) => {
    const workTimes = () => {
      const loopMs = nowMs();
      return { loopMs, processorMs: loopMs * (id === REGION ? 0.7 : 0.1) };
    };
    return { machine: { pid: id, residentBytes: () => 1, workTimes } };
  });
  nowMs = () => world.clock.monotonicMs();
  await world.ready();
  for (let at = 0; at < 50; at++) {
    const { link } = await world.player(`player-${at}`);
    const place = { lat: 488_000_000, lon: 23_000_000 + at * 200_000 };
    assert.equal((await link.call('position.enter', place))['kind'], 'done');
  }
  const operate = (change: TopologyChange) =>
    changeTopology(world, (now) => withChange(now, change, { running: [], code: world }));
  const node = world.node(REGION);
  const trouble = () => node.status().troubles.find(({ about }) => about === 'zones of eu')?.text;
  const until = async (holds: () => boolean): Promise<void> => {
    for (let waitedMs = 0; !holds(); waitedMs += 100) {
      assert.ok(waitedMs < 90_000, String(holds));
      await world.clock.live(100);
    }
  };
  await operate({ kind: 'zones-by-load', isOn: true });
  await until(() => trouble() !== undefined);
  assert.match(trouble() ?? '', /eu uses at least 60 % of a core, but no node is free\. Run `bluemarble node add NAME/);

  const [free] = await addGateways(world, 1);
  await until(() => trouble() === undefined && (node.topology().tiles?.length ?? 0) > 0);
  const { regions, zonesByLoad } = await operate({ kind: 'zones-by-load', isOn: false });
  assert.deepEqual([zonesByLoad, regions.filter(isZone).map(({ copies }) => copies[0])], [false, [free]]);
  assert.deepEqual(world.failures, []);
});
