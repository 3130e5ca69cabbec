// Events of logs in the store without one order: each feature that takes one hears of it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../src/base/errors.ts';
import { EWFlag, gmapOf } from '../../src/protocols/crdt/index.ts';
import { boolean, nothing } from '../../src/wire/schema.ts';
import { type ConvergentFeature, convergentFeature, updateBy } from '../../src/world/convergent/feature.ts';
import { query } from '../../src/world/core/feature.ts';
import { quests } from '../../src/demo/quests.ts';
import { rewardPaid } from '../../src/stock/rewards.ts';
import { AskedCopies } from '../support/asked-copies.ts';

const type = gmapOf(EWFlag);
type Paid = ReturnType<typeof type.at>;

/** A studio's, which is to know whom the economy has paid. */
function raids(name: string): ConvergentFeature {
  return convergentFeature({
    name,
    promise: 'convergent',
    version: 1,
    type,
    commands: {},
    events: [updateBy(rewardPaid, (all: Paid, { player }, { replica }) => void all.at(player).enable(replica))],
    queries: {
      paid: query('player', { args: nothing, value: boolean(), refusals: [] }, (all: Paid, _none, { player }) => {
        return done(all.at(player).isOn);
      }),
    },
  }) as ConvergentFeature;
}

test('all features that take the same event hear of it: the stock quests, and two of a studio', () => {
  const world = new AskedCopies([quests, raids('raids'), raids('hunts')]);
  world.emit(0, rewardPaid, { player: 1, reward: 'raids/first' });
  world.join();
  for (const call of ['raids.paid', 'hunts.paid']) assert.equal(world.value(1, 1, call), true, call);
});
