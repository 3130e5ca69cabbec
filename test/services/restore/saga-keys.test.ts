// A restored world numbers its sagas as the lost one did. Outside services must still tell them apart.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { nothing } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

test('each saga has its start in its key, before and after a restore', async () => {
  const keys: string[] = [];
  const charge = ({ key }: { readonly key: string }) => (keys.push(key), done(null));
  const step = { name: 'charge', args: nothing, value: nothing, isOutside: true };
  const sagas = [saga('buy', 1, nothing).step('payment', step, () => null)];
  const own = [sagaFeature({ name: 'shop', version: 1, sagas, outside: { charge } }) as Feature];
  const rewind = rewindToBackup(new VirtualClock().wallMs(), 0);
  const world = new SeedWorld({ ...withAllFeatures(seedTopology({ world: 'seed' }), own), rewind }, own);
  await world.ready();
  const { link, session } = await world.player('ann');
  for (const [at, ms] of [5_000, 500].entries()) {
    await link.call('shop.buy', null, `${session}.${at + 1}`);
    await world.clock.live(ms);
  }
  assert.match(keys.join(), /^shop\/\d+-\w+\/payment,shop\/\d+-\w+\/payment$/);
});
