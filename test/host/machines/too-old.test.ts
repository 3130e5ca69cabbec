// What a supervisor does with a machine that runs a release before 0.4.0.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Machines } from '../../../src/host/machines/machines.ts';
import { smallTopology } from '../../support/small-topology.ts';

/** Only the named node runs on the machine `mars`. */
async function besideMars(name: string) {
  const small = smallTopology({ basePort: 7_400, gateways: 1 });
  const topology = {
    ...small,
    nodes: small.nodes.map((node) =>
      node.name === name ? { ...node, host: 'mars', ...(name === 'gate-1' && { isGateway: true as const }) } : node,
    ),
  };
  const mars = { apiLevel: 3 };
  const ask = async (_to: unknown, question: unknown) => {
    const { kind } = question as { readonly kind: string };
    return {
      kind: 'answered',
      answer: kind === 'machine' ? { kind, topology, nodes: [], ...mars } : { done: true },
    } as const;
  };
  const machines = new Machines({ caller: { ask }, topology: () => topology, here: () => ['global-1'] });
  await machines.look();
  return { machines, mars };
}

test('a machine that is too old gives and takes no orders but `down --all`, until it runs 0.4.0', async () => {
  const { machines, mars } = await besideMars('west');
  const kill = { kind: 'act', node: 'west', action: 'kill' } as const;
  const down = { kind: 'world-ends', isOver: true } as const;
  assert.equal(machines.reports.size, 0);
  assert.throws(() => machines.refuseTooOld(), /mars runs a release before 0\.4\.0/);
  assert.deepEqual([await machines.notifyAll(kill), await machines.notifyAll(down)], [['mars'], []]);
  assert.partialDeepStrictEqual(machines.refusalFor('west', kill), { kind: 'refused' });
  assert.equal(machines.refusalFor('west', down), undefined);
  mars.apiLevel = 4;
  await machines.look();
  machines.refuseTooOld();
  assert.deepEqual([await machines.notifyAll(kill), machines.refusalFor('west', kill)], [[], undefined]);
});

test("a gateway's machine that is too old is named, but keeps no other from starting", async () => {
  const { machines } = await besideMars('gate-1');
  machines.refuseTooOld();
  assert.match(machines.whySilent('mars') ?? '', /before 0\.4\.0/);
});
