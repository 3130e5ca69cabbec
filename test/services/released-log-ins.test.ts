// Gateways of 0.2.0 and of today hear each other's rules, as in the middle of an upgrade.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { decodePeerMessage } from '../../src/wire/peers/peer.ts';
import { sourcesOf } from '../released/archive.ts';

const SERVICES = ['services/releases', 'services/topology/topology', 'services/topology/own-features'];

async function gateway(root: string, self: number, lists: readonly string[]) {
  const files = [...SERVICES, ...lists];
  const code = Object.assign({}, ...(await Promise.all(files.map((file) => import(join(root, 'src', `${file}.ts`))))));
  const topology = code.withAllFeatures(code.seedTopology({ world: 'seed' }), []);
  const sent: Uint8Array[] = [];
  const peers = { send: (_to: number, frame: Uint8Array) => sent.push(frame), flush() {}, connected: () => true };
  const releases = new code.Releases({ release: root, topology, self, peers, features: code.stockFeatures });
  releases.up(nodeId(1));
  const auth = topology.groups.find(({ name }: { name: string }) => name === 'auth').number;
  return { releases, auth, said: decodePeerMessage(sent[0] ?? assert.fail()) };
}

test('gateways of both releases announce the same rules, so no log-in waits', async () => {
  const former = await gateway(sourcesOf('a7ee562'), 6, ['presets/catalogue', 'presets/world-topology']);
  const today = await gateway(join(import.meta.dirname, '../..'), 7, ['presets/registry', 'presets/world-topology']);
  former.releases.received(nodeId(7), today.said);
  today.releases.received(nodeId(6), former.said);
  for (const { releases, auth } of [former, today]) {
    const calls = ['accounts.register', 'accounts.readCredential', 'accounts.openSession', 'proofs.open'];
    calls.push('proofs.identify', 'proofs.link', 'proofs.useCode', 'moderation.ban', 'moderation.mine');
    assert.deepEqual(
      calls.filter((call) => releases.isMisread(call, auth)),
      [],
    );
  }
  assert.equal(today.releases.isMisread('accounts.jumpNumbers', today.auth), false);
  assert.equal(former.releases.isLike(nodeId(7)), true);
});
