// A leader that still replays its log may write a change of rules for an earlier state.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, world } from '../../src/index.ts';
import { serviceCommand } from '../../src/wire/calls/command.ts';
import { changeRules, RULES_CHANGE } from '../../src/world/core/feature-versions.ts';
import { LinkedHomes, type WatchedLog } from '../support/linked-homes.ts';

const farm = feature('linearizable', { fields: table({ id: t.id }) }).commands({
  plough: ({ fields }) => fields.insert({}).id,
});
const game = world({ farm }, { stock: [] });

function changeWithoutFarm(log: WatchedLog) {
  const earlier = log.current.versioned.featureVersions().filter(({ name }) => name !== 'farm');
  log.apply(serviceCommand({ name: RULES_CHANGE, shape: changeRules }, earlier));
}

test('a home keeps its features if a change from before they came reaches its log', () => {
  const [, home] = new LinkedHomes(game).shards;
  const state = home.stateOf('farm');
  changeWithoutFarm(home);
  assert.ok(state !== undefined && home.stateOf('farm') === state);
});

test("such a change doesn't delete the rows of a removed feature", () => {
  const { hub } = new LinkedHomes(game, 1);
  hub.ask(1, 'farm.plough');
  hub.publish(
    hub.features.filter(({ name }) => name !== 'farm'),
    'without',
  );
  assert.equal(hub.stateOf('farm'), undefined);
  changeWithoutFarm(hub);
  hub.publish(hub.features, 'again');
  assert.partialDeepStrictEqual(hub.ask(1, 'farm.plough'), { value: 2 });
});
