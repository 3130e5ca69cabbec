// Which tokens and keys a drain ends, and which outlast it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { openSecrets, systemEntropy } from '../../src/adapters/node/keys/secrets.ts';
import { ByteWriter } from '../../src/base/bytes.ts';
import { nodeId } from '../../src/base/id.ts';
import { seal } from '../../src/services/log-ins/token.ts';
import { withoutDrained } from '../../src/services/changes/drained-nodes.ts';
import type { ChangeFacts } from '../../src/services/changes/change-kind.ts';
import { changedParts, withParts } from '../../src/services/changes/topology-parts.ts';
import { withChange } from '../../src/services/changes/changes.ts';
import { makeCallerKey, ProvenKeys, readCallerKey } from '../../src/services/outside/caller-key.ts';
import { claimOfKey, issueKey, readKey } from '../../src/services/outside/service-key.ts';
import { KnownTopology } from '../../src/services/topology/lineage.ts';
import { WITHHELD } from '../../src/services/topology/salts.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { gatewayPlans } from '../support/growing-world.ts';

const seed = seedTopology({ world: 'seed' });
const added = gatewayPlans(nodeId(10), 3).map((plan, at) => ({
  ...plan,
  ...[
    { name: 'alone', host: 'one', isGateway: true },
    { name: 'beside', host: 'two', isGateway: true },
    { name: 'data', host: 'two' },
  ][at],
}));
const world: Topology = { ...seed, nodes: [...seed.nodes, ...added], highest: { node: 12, log: 104 } };
/** A key from before 0.3.0. */
const secrets = openSecrets(new Uint8Array(32).fill(1));

function drained(now: Topology, name: string, facts: Partial<ChangeFacts> = {}): Topology {
  const all = { running: [], renewal: { salt: 'late', isKeyShared: false }, ...facts };
  const next = withChange(now, { kind: 'drain-nodes', nodes: [name] }, all);
  assert.ok(typeof next !== 'string', String(next));
  const nodes = next.nodes.map(({ handsOver: _, ...node }) => node);
  return withoutDrained(
    { ...next, nodes },
    added.map(({ id }) => id),
    name,
  );
}

test("a gateway's drain ends only tokens, and a repeat ends nothing", () => {
  const after = drained(world, 'alone');
  assert.deepEqual(after.salts, { tokens: 'alone', staff: '', areNumbersKnown: false });
  assert.deepEqual(drained(after, 'alone').salts, after.salts);
});

test("with a key from before 0.3.0, a gateway's drain ends service keys too", () => {
  const { salts } = drained(world, 'alone', { renewal: { salt: 'late', isKeyShared: true } });
  const key = { name: 'shop', endsAtMs: 1, calls: undefined };
  assert.equal(readKey(secrets, issueKey(secrets, key), salts), undefined);
  assert.deepEqual(readKey(secrets, issueKey(secrets, key, salts), salts), key);
  assert.equal(salts?.areNumbersKnown, false);
});

test("a service key's secret adds no call, and `replace-key` ends even a recorded key", () => {
  const key = { name: 'shop', endsAtMs: 1, calls: ['shop.grant'] };
  const text = issueKey(secrets, key, undefined, systemEntropy);
  assert.deepEqual([readKey(secrets, text), claimOfKey(secrets, text)], [key, key]);
  assert.equal(claimOfKey(openSecrets(new Uint8Array(32).fill(2)), text), undefined);
  for (const other of ['', '?', issueKey(secrets, key)]) assert.equal(claimOfKey(secrets, other), undefined);
});

test('keys end when the last node leaves a machine that stored data', () => {
  const half = drained(world, 'data');
  assert.equal(half.salts, undefined);
  assert.deepEqual(drained(half, 'beside').salts, { tokens: 'beside', staff: 'beside', areNumbersKnown: true });
});

test('keys also end if the last gateway of that machine had stopped by itself', () => {
  const stopped = drained(drained(world, 'data'), 'beside', { mayReturn: true });
  const { salts, besideData } = drained(withParts(world, changedParts(stopped, world), 2), 'beside');
  assert.deepEqual([salts, besideData], [{ tokens: 'late', staff: 'late', areNumbersKnown: true }, []]);
});

test('a repeat with `--keep-keys` saves the keys while the drain runs', () => {
  const facts = { running: [], renewal: { salt: 'late', isKeyShared: true } };
  const begun = withChange(world, { kind: 'drain-nodes', nodes: ['alone'] }, facts);
  assert.ok(typeof begun !== 'string');
  assert.equal(drained(begun, 'alone', { renewal: undefined }).salts, undefined);
});

test("repeating a gateway's drain after the world has grown ends no person's key", () => {
  const facts = { renewal: { salt: 'late', isKeyShared: true } };
  const grown = { ...drained(world, 'alone', facts), highest: { node: 13, log: 104 } };
  assert.equal(drained(grown, 'alone', facts).salts?.areNumbersKnown, false);
});

test('nothing ends when a gateway stops, until an operator drains it again', () => {
  const left = drained(world, 'alone', { mayReturn: true });
  assert.deepEqual([left.salts, drained(left, 'alone').salts?.tokens], [undefined, 'late']);
  assert.equal(drained(world, 'alone', { renewal: undefined }).salts, undefined);
});

test('a node refuses a topology whose salts are withheld', () => {
  const known = new KnownTopology({ ...world, revision: 1 }, nodeId(1));
  const later = { ...drained(world, 'alone'), revision: 2 };
  assert.equal(known.learn({ ...later, salts: WITHHELD }), undefined);
  assert.deepEqual(known.learn(later), [10]);
});

test("the world's key and the log's number don't make a caller's key again", () => {
  const proven = new ProvenKeys();
  const passes = (text: string): boolean | undefined => {
    const key = readCallerKey(secrets, text);
    return key && proven.has(secrets, key);
  };
  const remade = (number: number, secretBytes: number): string =>
    `bm_${seal(secrets, new ByteWriter().u8(16).text('mara').varint(number).raw(new Uint8Array(secretBytes)).finish())}`;
  const { text, number } = makeCallerKey(secrets, systemEntropy, 'mara');
  assert.deepEqual([text, remade(number, 0), remade(number, 16), remade(0, 0)].map(passes), [
    true,
    false,
    false,
    undefined,
  ]);
});
