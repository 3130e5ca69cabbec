// Operators look into a feature's tables, though its author wrote nothing for it.
import assert from 'node:assert/strict';
import test from 'node:test';
import auctionWorld from '../../support/auction-world.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';

test('an operator counts rows and pages through them, and a player can do neither', () => {
  const group = new AuthoredGroup(auctionWorld);
  const ask = group.player(1);
  for (const title of ['a rope', 'a lamp', 'a map']) ask('auction.open', { title });
  const look = (call: string, args: unknown = null): unknown => {
    const { args: schema } = group.features.find(({ name }) => name === 'auction')?.queries[call] ?? assert.fail(call);
    const answer = group.query(0, `auction.${call}`, schema.parse(args, 'args'));
    return answer.kind === 'done' ? answer.value : [answer.reason, answer.detail];
  };
  const titles = (args: object): unknown =>
    (look('rows-of', { table: 'lots', ...args }) as { title: string }[]).map(({ title }) => title);
  assert.deepEqual(look('row-counts'), { lots: 3 });
  assert.deepEqual(titles({}), ['a rope', 'a lamp', 'a map']);
  assert.deepEqual(titles({ after: 1, max: 1 }), ['a lamp']);
  assert.deepEqual(look('rows-of', { table: 'letters' }), ['no-such-table', 'there are lots']);
  assert.equal(ask('auction.row-counts'), 'not-allowed');
});
