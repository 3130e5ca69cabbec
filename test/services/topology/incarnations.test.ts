// Data folders: which one an id was met with, and that no other is ever heard under it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CorruptionError } from '../../../src/base/errors.ts';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import type { Incarnations } from '../../../src/services/topology/incarnations.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { bornIn, memoryStore } from '../../support/incarnations.ts';

const { groups, ...rest } = seedTopology({ world: 'w' });
/** Only the economy, of five. */
const FIVE: Topology = { ...rest, groups: groups.filter(({ name }) => name === 'economy') };
const [ONE, TWO, THREE, FOUR, FIFTH] = [1, 2, 3, 4, 5].map(nodeId) as [NodeId, NodeId, NodeId, NodeId, NodeId];

/** What happens when two nodes meet for the first time: each is told what the other knows. */
function meet(a: NodeId, one: Incarnations, b: NodeId, other: Incarnations): readonly string[] {
  if (!other.admits(a, one.own) || !one.admits(b, other.own)) return ['refused'];
  return [one.hear(b, other.describe()), other.hear(a, one.describe())];
}

/** Node 1 is settled by 2, 3 and 4; 5 never met it. */
function settledByThree(): Map<NodeId, Incarnations> {
  const nodes = new Map([ONE, TWO, THREE, FOUR, FIFTH].map((id) => [id, bornIn(FIVE, id, id)]));
  for (const other of [TWO, THREE, FOUR]) meet(ONE, at(nodes, ONE), other, at(nodes, other));
  return nodes;
}

function at(nodes: ReadonlyMap<NodeId, Incarnations>, id: NodeId): Incarnations {
  const node = nodes.get(id);
  assert.ok(node !== undefined);
  return node;
}

test('a newborn node is settled once a majority of the others has written it down', () => {
  const [one, two, three, four] = [ONE, TWO, THREE, FOUR].map((id) => bornIn(FIVE, id, id));
  assert.ok(one && two && three && four);
  assert.deepEqual(meet(ONE, one, TWO, two), ['heard', 'heard']);
  assert.deepEqual(meet(ONE, one, THREE, three), ['heard', 'heard']);
  assert.equal(one.own.isSettled, false);
  assert.deepEqual(meet(ONE, one, FOUR, four), ['settled', 'heard']);
  assert.equal(one.own.isSettled, true);
});

test('a node that knows it was settled is so again after a restart, and asks nobody', () => {
  const store = memoryStore();
  const one = bornIn(FIVE, ONE, 1, store);
  for (const id of [TWO, THREE, FOUR]) meet(ONE, one, id, bornIn(FIVE, id, id));
  const before = store.writes();
  const again = bornIn(FIVE, ONE, 99, store);
  assert.deepEqual(again.own, one.own);
  again.describe();
  assert.equal(store.writes(), before);
});

test('a wiped folder is refused by whoever knew the one before, and told that it is a stranger', () => {
  const nodes = settledByThree();
  const wiped = bornIn(FIVE, ONE, 77);
  assert.equal(at(nodes, TWO).admits(ONE, wiped.own), false);
  assert.equal(wiped.hear(TWO, at(nodes, TWO).describe()), 'stranger');
});

test("one that nobody told of the first folder can't settle the second", () => {
  const nodes = settledByThree();
  const wiped = bornIn(FIVE, ONE, 77);
  assert.deepEqual(meet(ONE, wiped, FIFTH, at(nodes, FIFTH)), ['heard', 'heard']);
  assert.equal(wiped.own.isSettled, false);
  // The right folder, which is settled, is heard again also where the wrong one came first.
  assert.equal(at(nodes, FIFTH).admits(ONE, at(nodes, ONE).own), true);
  assert.equal(at(nodes, FIFTH).admits(ONE, wiped.own), false);
});

test('whoever missed the first meeting learns of it from the others', () => {
  const nodes = settledByThree();
  meet(TWO, at(nodes, TWO), FIFTH, at(nodes, FIFTH));
  assert.equal(at(nodes, FIFTH).admits(ONE, bornIn(FIVE, ONE, 77).own), false);
});

test('the memory outlives those who are replaced, one after the other', () => {
  const nodes = settledByThree();
  let topology = FIVE;
  let members = [TWO, THREE, FOUR, FIFTH];
  for (const old of [TWO, THREE, FOUR]) {
    const replaced = replaceNode(topology, old);
    ({ topology } = replaced);
    members = members.filter((id) => id !== old);
    const fresh = bornIn(topology, replaced.id, replaced.id);
    // Node 1 is not reached by any of them.
    for (const id of members) {
      const known = at(nodes, id).describe();
      const other = bornIn(topology, id, id, { found: () => known, keep: () => undefined });
      nodes.set(id, other);
      meet(replaced.id, fresh, id, other);
    }
    assert.equal(fresh.own.isSettled, true);
    nodes.set(replaced.id, fresh);
    members.push(replaced.id);
  }
  const wiped = bornIn(topology, ONE, 77);
  const refusing = members.filter((id) => !at(nodes, id).admits(ONE, wiped.own));
  assert.ok(refusing.length >= 3, String(refusing));
});

test('nodes that are no members of any group may come in any folder', () => {
  const one = bornIn(FIVE, ONE, 1);
  const eu = nodeId(8);
  assert.equal(one.admits(eu, bornIn(FIVE, eu, 1).own), true);
  assert.equal(one.admits(eu, bornIn(FIVE, eu, 2).own), true);
});

test("what was kept and can't be read is damage", () => {
  const store = { found: () => ({ node: 1 }), keep: () => undefined };
  assert.throws(() => bornIn(FIVE, ONE, 1, store), CorruptionError);
});

test('a region node with a folder of the time before a backup is refused, and ends when most members say so', () => {
  const region = FIVE.nodes.find(({ kind }) => kind === 'region')?.id ?? assert.fail();
  const [old, wiped] = [bornIn(FIVE, region, 50), bornIn(FIVE, region, 51)];
  const members = [ONE, TWO, THREE].map((id) => {
    return { id, node: bornIn(FIVE, id, id, { ...memoryStore(), former: [old.own.incarnation] }) };
  });
  const hears = members.map(({ id, node }) => {
    assert.deepEqual([node.admits(region, old.own), node.admits(region, wiped.own)], [false, true]);
    const message = decodePeerMessage(node.refusal(region, old.own));
    assert.ok(message.kind === 'incarnations');
    // Twice, since it dials again.
    return [old.isRefused(id, message.known), old.isRefused(id, message.known)];
  });
  const isMajority = members.map(
    (_, place) => 2 * (place + 1) > new Set(FIVE.groups.flatMap((group) => group.members)).size,
  );
  assert.deepEqual(
    hears,
    isMajority.map((each) => [each, each]),
  );
  assert.ok(isMajority.at(-1));
  assert.equal(bornIn(FIVE, FOUR, 4).admits(region, old.own), true, 'a world that never began again refuses nobody');
});

test("a restored world refuses an old member's folder before it has met that member, and admits the new one", () => {
  const [old, fresh] = [bornIn(FIVE, ONE, 1), bornIn(FIVE, ONE, 11)];
  const other = bornIn(FIVE, TWO, 2, { ...memoryStore(), former: [old.own.incarnation] });
  assert.equal(other.admits(ONE, old.own), false);
  const message = decodePeerMessage(other.refusal(ONE, old.own));
  assert.ok(message.kind === 'incarnations');
  assert.equal(old.hear(TWO, message.known), 'stranger');
  assert.equal(other.admits(ONE, fresh.own), true);
});

test("an old member's folder stops, although the refusing node has met its successor only as a newborn", () => {
  const [old, fresh] = [at(settledByThree(), ONE), bornIn(FIVE, ONE, 11)];
  const region = FIVE.nodes.find(({ kind }) => kind === 'region')?.id ?? assert.fail();
  const other = bornIn(FIVE, region, 50, { ...memoryStore(), former: [old.own.incarnation] });
  assert.deepEqual([other.admits(ONE, fresh.own), other.admits(ONE, old.own)], [true, false]);
  const message = decodePeerMessage(other.refusal(ONE, old.own));
  assert.ok(message.kind === 'incarnations');
  assert.equal(old.hear(region, message.known), 'stranger');
});
