// The handshake between today's links and released nodes, over real sockets and in both directions.
//
// `released-handshakes.json` has each release's hello from node 2 to node 1, and its first frames. That release's own
// code wrote the bytes. A proof covers both hellos, so the test computes it.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { openPeers } from '../../../src/adapters/node/peers/peers.ts';
import { nodeId } from '../../../src/base/id.ts';
import { encodeFrames } from '../../../src/wire/peers/frame.ts';
import { decodePeerMessage, encodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { waitUntil } from '../../support/wait-until.ts';

interface Sample {
  readonly hello: string;
  readonly frames: string;
}

const SAMPLES = JSON.parse(readFileSync(new URL('released-handshakes.json', import.meta.url), 'utf8')) as Readonly<
  Record<'0.2.0' | '0.3.0' | '0.4.0', Sample>
>;
const [NEW, OLD] = [nodeId(1), nodeId(2)];
const HOST = '127.0.0.1';
const KEY = new Uint8Array(32);
const PROOF_BYTES = 32;
const WAY_FORWARD =
  /runs a release before 0\.4\.0.*Stop all machines and upgrade them together, or upgrade each to 0\.4\.0/;

/** Plays the released node on one connection. `heard` gets the new node's hello, and whatever follows its proof. */
function playOld(socket: Socket, sample: Sample, dials: boolean, heard: { hello?: Buffer; bytes: number }): void {
  const [hello, frames] = [Buffer.from(sample.hello, 'base64'), Buffer.from(sample.frames, 'base64')];
  const proof = (theirs: Buffer): Buffer =>
    createHmac('sha256', KEY)
      .update(`bluemarble peer 1\0${dials ? 'dialler' : 'acceptor'}\0`)
      .update(Buffer.concat(dials ? [hello, theirs] : [theirs, hello]))
      .digest();
  let got = Buffer.alloc(0);
  socket.on('error', () => {});
  socket.on('data', (chunk: Buffer) => {
    const before = got.length;
    got = Buffer.concat([got, chunk]);
    const reaches = (bytes: number): boolean => before < bytes && got.length >= bytes;
    heard.hello = got.subarray(0, hello.length);
    if (!dials && reaches(hello.length)) socket.write(Buffer.concat([hello, proof(heard.hello)]));
    if (reaches(hello.length + PROOF_BYTES)) socket.write(dials ? Buffer.concat([proof(heard.hello), frames]) : frames);
    heard.bytes = Math.max(heard.bytes, got.length - hello.length - PROOF_BYTES);
  });
  if (dials) socket.write(hello);
}

async function meet(t: TestContext, dialler: string, sample: Sample) {
  const basePort = await freeBasePort();
  const byNew: string[] = [];
  const causes: unknown[] = [];
  const byOld: { hello?: Buffer; bytes: number } = { bytes: 0 };
  const play = (socket: Socket): void => {
    t.after(() => socket.destroy());
    playOld(socket, sample, dialler === 'old', byOld);
  };
  const server = createServer(play).listen(basePort + OLD, HOST);
  await once(server, 'listening');
  const peers = await openPeers({
    self: NEW,
    world: 'earth',
    key: KEY,
    listen: { host: HOST, port: basePort + NEW },
    nodes: [NEW, OLD].map((id) => ({ id, host: HOST, port: basePort + id })),
    dial: dialler === 'new' ? [OLD] : [],
    logger: { log: (_level, _event, facts) => causes.push(facts?.['cause']) },
  });
  t.after(() => (server.close(), peers.close()));
  peers.listen({
    up(node) {
      byNew.push('up');
      peers.send(node, encodePeerMessage({ kind: 'map', revision: 1 }));
      peers.flush();
    },
    lost() {},
    received: (_from, frame) => byNew.push(decodePeerMessage(frame).kind),
    unreachable: (_node, why) => causes.push(`reported: ${why}`),
  });
  if (dialler === 'old') play(connect(basePort + NEW, HOST));
  return { byNew, byOld, causes };
}

for (const dialler of ['new', 'old']) {
  test(`the ${dialler} node dials: a node of 0.4.0 gets a link, and loses no frame`, async (t) => {
    const { byNew, byOld } = await meet(t, dialler, SAMPLES['0.4.0']);
    await waitUntil('both have frames', () => byNew.length >= 3 && byOld.bytes > 0);
    assert.deepEqual(byNew.slice(0, 3), ['up', 'clock-asked', 'release']);
    // Release 0.4.0 refuses a nonce without this start.
    assert.equal(byOld.hello?.subarray(-32, -24).toString(), 'BM-0.3.0');
  });

  test(`the ${dialler} node dials: a node that announces no release gets a link`, async (t) => {
    const frames = Buffer.from(encodeFrames([encodePeerMessage({ kind: 'map', revision: 2 })])).toString('base64');
    const { byNew } = await meet(t, dialler, { ...SAMPLES['0.4.0'], frames });
    await waitUntil('the frame has arrived', () => byNew.length >= 2);
    assert.deepEqual(byNew.slice(0, 2), ['up', 'map']);
  });

  test(`the ${dialler} node dials: a node of 0.3.0 is refused with the way forward, and no frame passes`, async (t) => {
    const { byNew, byOld, causes } = await meet(t, dialler, SAMPLES['0.3.0']);
    await waitUntil('the node is reported', () => causes.some((cause) => String(cause).startsWith('reported')));
    assert.match(causes.join(), WAY_FORWARD);
    assert.deepEqual([byNew, byOld.bytes], [[], 0]);
  });

  test(`the ${dialler} node dials: a node of 0.2.0 is refused at its hello`, async (t) => {
    const { byNew, byOld, causes } = await meet(t, dialler, SAMPLES['0.2.0']);
    await waitUntil('the node is refused', () => (dialler === 'new' ? WAY_FORWARD : /too-old/).test(causes.join()));
    assert.deepEqual([byNew, byOld.bytes], [[], 0]);
  });
}
