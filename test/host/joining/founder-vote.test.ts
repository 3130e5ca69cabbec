import assert from 'node:assert/strict';
import test from 'node:test';
import { FounderVote } from '../../../src/host/joining/founder-vote.ts';
import { smallTopology } from '../../support/small-topology.ts';

/** The first three nodes are the members of `world`. */
function voteAt(self: string, hosts: readonly string[] = ['a', 'b', 'c']): FounderVote {
  const small = smallTopology({ basePort: 7_400, gateways: 0 });
  const nodes = small.nodes.map((node, place) => ({ ...node, host: hosts[place % hosts.length] ?? '' }));
  return new FounderVote({ ...small, nodes }, self);
}
const heard = (choices: Record<string, string | undefined> = {}) => new Map(Object.entries(choices));

test('an empty machine that reaches nobody never founds a world, even with all members of world', () => {
  assert.match(voteAt('a').count(heard(), 1e9) ?? '', /the world may exist at b, c/);
  assert.match(voteAt('a', ['a', 'a', 'a', 'b']).count(heard(), 1e9) ?? '', /the world may exist at b/);
});

test('empty machines without most members of world found none among themselves', () => {
  assert.match(voteAt('d', ['a', 'b', 'c', 'd', 'e']).count(heard({ e: 'd' }), 0) ?? '', /may exist at a, b, c/);
});

test('the first empty machine founds the world once most members have chosen it', () => {
  assert.equal(voteAt('a').count(heard({ c: 'a' }), 0), undefined);
  assert.notEqual(voteAt('a').count(heard({ c: 'b' }), 0), undefined);
  assert.match(voteAt('c').count(heard({ a: 'a' }), 0) ?? '', /gets the world's code from a/);
});

test('a machine stays with a founder that is starting, and chooses another if it never returns', () => {
  const vote = voteAt('b');
  vote.count(heard({ a: 'a', c: 'a' }), 0);
  assert.match(vote.count(heard({ c: 'b' }), 59_000) ?? '', /gets the world's code from a/);
  assert.equal(vote.count(heard({ c: 'b' }), 60_000), undefined);
});
