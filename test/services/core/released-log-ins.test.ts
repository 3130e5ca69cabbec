// Gateways of 0.4.0 and of today hear each other's rules, as in the middle of an upgrade.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { decodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { isWorldRevised } from '../../../src/services/core/releases.ts';
import { FIRST_REVISIONS, PREVIOUS_REVISION, type RevisedBehaviour } from '../../../src/world/core/revision.ts';
import { PREVIOUS, sourcesOf } from '../../released/archive.ts';

const FILES = ['presets/registry', 'presets/world-topology', 'services/topology/topology', 'services/core/releases'];

const TODAY = join(import.meta.dirname, '../../..');

async function gateway(root: string, self: number) {
  const code = Object.assign({}, ...(await Promise.all(FILES.map((file) => import(join(root, 'src', `${file}.ts`))))));
  const topology = code.withAllFeatures(code.seedTopology({ world: 'seed' }), []);
  const sent: Uint8Array[] = [];
  const peers = { send: (_to: number, frame: Uint8Array) => sent.push(frame), flush() {}, connected: () => true };
  const release = root === TODAY ? 'today' : PREVIOUS;
  const releases = new code.Releases({ release, topology, self, peers, features: code.stockFeatures });
  releases.up(nodeId(1));
  const auth = topology.groups.find(({ name }: { name: string }) => name === 'auth').number;
  return {
    releases,
    auth,
    get said() {
      return decodePeerMessage(sent.at(-1) ?? assert.fail());
    },
  };
}

test('gateways of both releases announce the same rules, so no log-in waits', async () => {
  const former = await gateway(sourcesOf(PREVIOUS), 6);
  const today = await gateway(TODAY, 7);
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
  assert.deepEqual({ ...today.said, release: '' }, { ...former.said, release: '' });
});

test('halfway through an upgrade, both releases have the previous revision, and no gate is open', async () => {
  const [running, restarted] = [await gateway(sourcesOf(PREVIOUS), 6), await gateway(sourcesOf(PREVIOUS), 8)];
  const today = await gateway(TODAY, 7);
  running.releases.upgrade.reach(PREVIOUS_REVISION);
  today.releases.received(nodeId(6), running.said);
  assert.equal(today.releases.upgrade.common, PREVIOUS_REVISION);
  for (const name of Object.keys(FIRST_REVISIONS))
    assert.equal(isWorldRevised(today, name as RevisedBehaviour), false, name);
  assert.equal(restarted.releases.upgrade.common, 0);
  restarted.releases.received(nodeId(7), today.said);
  assert.equal(restarted.releases.upgrade.common, PREVIOUS_REVISION);
});
