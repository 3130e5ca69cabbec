import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../../src/base/id.ts';
import { RuleBudgets } from '../../../src/services/core/rule-budgets.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { smallTopology } from '../../support/small-topology.ts';

const topology = smallTopology({ basePort: 7_400, gateways: 0 });
const { number, members } = topology.groups[0] ?? assert.fail();
const [first, second, third] = members as [NodeId, NodeId, NodeId];
const stranger = topology.nodes.find(({ id }) => !members.includes(id))?.id ?? assert.fail();

test("a log's budget fits its smallest copy, and rises only once every copy has named its heap", () => {
  const running = new Map<NodeId, RuleBudgets>();
  const start = (node: NodeId, bytes: number): ((recorded: number) => number) => {
    const send = (to: NodeId, frame: Uint8Array): void => {
      const message = decodePeerMessage(frame);
      if (message.kind === 'rule-memory') running.get(to)?.heard(node, message);
    };
    const linked = (): readonly NodeId[] => [...running.keys()].filter((id) => id !== node);
    const budgets = new RuleBudgets({ node, topology: () => topology, linked, send, ownBytes: () => bytes });
    running.set(node, budgets);
    budgets.askUnknown();
    return budgets.of(number);
  };
  let leader = start(first, 800);
  start(stranger, 8);
  start(second, 200);
  assert.equal(leader(800), 200);
  start(third, 50);
  assert.equal(leader(200), 50);
  running.delete(third);
  leader = start(first, 800);
  assert.equal(leader(50), 50);
  start(third, 800);
  assert.equal(leader(50), 200);
});
