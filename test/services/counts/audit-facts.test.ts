// Which queries `/v1/audit` publishes without a key.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, t, table, world } from 'bluemarble';
import { done } from '../../../src/base/errors.ts';
import { atOnce } from '../../../src/base/slices.ts';
import { countFacts, factsOf, publishedQueries } from '../../../src/services/counts/audit-facts.ts';
import { nothing } from '../../../src/wire/schema.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createGroupMachine } from '../../../src/world/group-machine.ts';
import { sagaFeature } from '../../../src/world/sagas/feature.ts';
import { saga } from '../../../src/world/sagas/saga.ts';
import { AskedGroup } from '../../support/asked-group.ts';
import { NOWHERE } from '../../support/entry-context.ts';

test("a studio's query is published only if it asks for that", () => {
  const lottery = feature('linearizable', { tickets: table({ id: t.id }) }).queriesBy('operator', {
    winningNumber: call({ returns: t.int }, () => 17),
    audit: call({ returns: t.int }, () => 1),
    sold: call({ returns: t.int, isPublic: true }, () => 2),
  });
  const features = world({ lottery }) as readonly Feature[];
  const machine = createGroupMachine(features);
  const copy = { read: (request: Uint8Array) => machine.query(request, 0, 0) };
  const parts = features.map((each) => ({ feature: each, state: undefined }));
  assert.deepEqual(atOnce(countFacts(parts, copy)), {
    'lottery.audit': 1,
    'lottery.sold': 2,
    'lottery.row-counts': { tickets: 0 },
  });
  assert.equal(factsOf(features, copy)['lottery.winningNumber'], 17, 'the trial before a publish still shows it');
});

test('the stock world publishes its released fields, and how many keys are paused', () => {
  const names = stockFeatures.flatMap(publishedQueries).map(([name]) => name);
  assert.deepEqual(names.filter((name) => !name.endsWith('.row-counts')).toSorted(), [
    'accounts.count',
    'gifts.sent',
    'guilds.audit',
    'holdings.audit',
    'names.audit',
    'shards.audit',
    'staff.pausedCount',
    'undo.unfinished',
  ]);
});

test("a running saga is published with its player's number", () => {
  const buy = saga('buy', 1, nothing).step(
    'payment',
    { name: 'charge', args: nothing, value: nothing, isOutside: true },
    () => null,
  );
  const shop = sagaFeature({
    name: 'shop',
    version: 1,
    sagas: [buy],
    outside: { charge: async () => done(null) },
  }) as unknown as Feature;
  const group = new AskedGroup([shop], NOWHERE);
  assert.equal(group.ask(4711, 'shop.buy').kind, 'done');
  const copy = { read: (request: Uint8Array) => group.machine.query(request, group.index, group.timeMs) };
  const facts = atOnce(countFacts([{ feature: shop, state: undefined }], copy));
  assert.match(JSON.stringify(facts['shop.sagas']), /"player":4711/);
});
