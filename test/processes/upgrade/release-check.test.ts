// The handshake between today's links and those of released nodes, over real sockets and in both directions.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openPeers } from '../../../src/adapters/node/peers/peers.ts';
import { nodeId } from '../../../src/base/id.ts';
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from '../../../src/wire/peers/peer.ts';
import { sourcesOf } from '../../released/archive.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { waitUntil } from '../../support/wait-until.ts';

const [NEW, OLD] = [nodeId(1), nodeId(2)];
const HOST = '127.0.0.1';
const WORK: PeerMessage = { kind: 'incarnations', asks: true, known: [] };

/** Each node sends one frame over each new link. `file` has the release's `openPeers`. */
async function meet(t: TestContext, dialler: string, file: string) {
  const released = (await import(file)) as { openPeers: typeof openPeers };
  const basePort = await freeBasePort();
  const seen = { byNew: [] as string[], byOld: [] as string[], causes: [] as unknown[] };
  const optionsOf = (self: typeof NEW) => ({
    self,
    world: 'earth',
    key: new Uint8Array(32),
    listen: { host: HOST, port: basePort + self },
    nodes: [NEW, OLD].map((id) => ({ id, host: HOST, port: basePort + id })),
    dial: [dialler === 'new' ? OLD : NEW],
  });
  const today = await openPeers({
    ...optionsOf(NEW),
    logger: { log: (_level, _event, facts) => seen.causes.push(facts?.['cause']) },
  });
  const old = await released.openPeers({ ...optionsOf(OLD), logger: { log() {} } });
  t.after(() => Promise.all([today.close(), old.close()]));
  for (const [peers, heard] of [
    [today, seen.byNew],
    [old, seen.byOld],
  ] as const) {
    peers.listen({
      up(node) {
        heard.push('up');
        peers.send(node, encodePeerMessage(WORK));
        peers.flush();
      },
      lost() {},
      received: (_from, frame) => heard.push(decodePeerMessage(frame).kind),
    });
  }
  return seen;
}

for (const dialler of ['new', 'old']) {
  test(`the ${dialler} node dials: a node of 0.3.0 gets a link`, async (t) => {
    const { byNew, byOld } = await meet(t, dialler, join(sourcesOf('4922014'), 'src/adapters/node/peers/peers.ts'));
    await waitUntil('both have a frame', () => byNew.length > 1 && byOld.length > 1);
    for (const heard of [byNew, byOld]) assert.deepEqual(heard, ['up', WORK.kind]);
  });

  test(`the ${dialler} node dials: a node of 0.2.0 is refused before either side has a link`, async (t) => {
    const { byNew, byOld, causes } = await meet(t, dialler, join(sourcesOf('a7ee562'), 'src/adapters/node/peers.ts'));
    await waitUntil('the node is refused', () => /too-old|before 0\.3\.0/.test(causes.join()));
    assert.deepEqual([byNew, byOld], [[], []]);
  });
}
