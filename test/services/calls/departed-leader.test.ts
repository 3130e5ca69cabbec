// A route that takes a node for the leader after that node has left the log.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { GROUP, RouteWorld } from '../../support/route-world.ts';

test('a route asks the other members when its leader has left the log and names nobody', () => {
  const world = new RouteWorld();
  const [departed, leader] = [nodeId(3), nodeId(1)];
  world.lead(leader);
  world.route.appointed(GROUP.number, departed, 5);
  world.conduct.set(departed, () => ({ kind: 'moved', leader: undefined, term: 0 }));
  world.ask();
  world.clock.advance(1_000);
  assert.deepEqual(world.asked, [departed, leader]);
});
