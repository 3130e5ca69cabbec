// Copies that a node opens after code was published while it ran.
import assert from 'node:assert/strict';
import test from 'node:test';

import { feature, t, table, world as worldOf } from 'bluemarble';

import { nodeId } from '../../../src/base/id.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { SavedCode } from '../../../src/services/topology/saved-code.ts';
import { ChangingWorld } from '../../support/changing-world.ts';

function scoring(points: number) {
  const counts = table({ player: t.player.key, count: t.counter });
  const far = feature('linearizable', { counts })
    .commands({ up: ({ counts: all, player }) => all.add(player, { count: points }) })
    .queries({ mine: ({ counts: all, player }) => all.get(player)?.count ?? 0 });
  return worldOf({ far });
}

test('a new member replays entries from before a publish by the code of their time', async () => {
  const [first, next, code] = [scoring(1), scoring(100), new SavedCode()];
  code.keep('first', [...stockFeatures, ...first]);
  code.keep('next', [...stockFeatures, ...next]);
  code.want('first');
  const world = new ChangingWorld({}, first, code.begin());
  await world.ready();
  const [added = nodeId(0)] = await world.addNodes(1, 'global');
  world.join(added);
  const { link, session } = await world.player('ada');
  assert.equal((await link.call('far.up', null, `${session}.1`))['kind'], 'done');
  code.want('next');
  const home = world.latestTopology.groups.find(({ features }) => features.includes('far')) ?? assert.fail();
  const hasChanged = ({ facts }: (typeof world.lines)[number]): boolean => facts?.['log'] === home.name;
  const before = world.lines.length;
  await world.until('the group has the new rules', () => world.lines.slice(before).some(hasChanged));

  const wanted = [...home.members, added];
  await world.change((now) => ({
    ...now,
    groups: now.groups.map((plan) => (plan.name === home.name ? { ...plan, wanted } : plan)),
  }));
  await world.until('the node is a member', () =>
    world.latestTopology.groups.some(({ members }) => members.includes(added)),
  );
  world.node(world.leaderOf(home.name) ?? added).operate({ kind: 'transfer', group: home.name, nodes: [added] });
  await world.until('it leads', () => world.leaderOf(home.name) === added);
  assert.equal((await link.call('far.mine', null))['value'], 1);
  assert.deepEqual(world.failures, []);
});
