// A machine with an outdated token learns which command prints a new one.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { GrowingWorld } from '../../src/host/growth/change-desk.ts';
import { answerApplicant } from '../../src/host/invites/invite-desk.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

test("an outdated token names realm restore, but only to a machine that a realm's restore awaits", async () => {
  const seed = seedTopology({ world: 'test' });
  const topology = {
    ...seed,
    nodes: seed.nodes.map((node) => ({ ...node, host: node.id === 1 ? '10.0.0.9' : '10.0.0.1' })),
    network: { machines: [{ host: '10.0.0.1', authority: 'a' }], invitations: [], successions: [], localAddresses: [] },
    realmRestores: [{ realm: 'asia', awaited: [1] }],
  };
  const world = { clock: new VirtualClock(), topology: () => topology } as unknown as GrowingWorld;
  const answerAt = async (from: string): Promise<string> =>
    JSON.stringify(await answerApplicant(world, '', { secret: 'old', authority: 'b', isAt: (host) => host === from }));
  assert.match(await answerAt('10.0.0.9'), /`bluemarble realm restore asia --accept-loss` again/);
  assert.match(await answerAt('10.0.0.5'), /`bluemarble world invite` again/);
});
