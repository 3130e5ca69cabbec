// The handshake between today's links and those of released nodes, over real sockets and in both directions.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openPeers, type PeerFolders } from '../../src/adapters/node/peers/peers.ts';
import { nodeId } from '../../src/base/id.ts';
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from '../../src/wire/peers/peer.ts';
import { LOG_RULES } from '../../src/world/feature-versions.ts';
import { sourcesOf } from '../released/archive.ts';
import { freeBasePort } from '../support/free-base-port.ts';
import { waitUntil } from '../support/wait-until.ts';

const [NEW, OLD] = [nodeId(1), nodeId(2)];
const HOST = '127.0.0.1';
const WORK: PeerMessage = { kind: 'incarnations', asks: true, known: [] };

interface OldNode {
  /** It sends these over each new link. */
  readonly opening: readonly PeerMessage[];
  readonly knowsClocks?: boolean;
  readonly sendsTopology?: boolean;
  readonly folders?: PeerFolders;
}

async function meet(t: TestContext, dialler: string, node: OldNode) {
  const { opening, knowsClocks = true, sendsTopology = knowsClocks, ...more } = node;
  const released = (await import(join(sourcesOf('a7ee562'), 'src/adapters/node/peers.ts'))) as {
    openPeers: typeof openPeers;
  };
  const basePort = await freeBasePort();
  const seen = {
    byNew: [] as string[],
    byOld: [] as string[],
    causes: [] as unknown[],
    unknown: [] as unknown[],
    ticks: 0,
  };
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
  const old = await released.openPeers({ ...optionsOf(OLD), ...more, logger: { log() {} } });
  t.after(() => Promise.all([today.close(), old.close()]));
  const send = (...messages: readonly PeerMessage[]): void => {
    for (const message of messages) old.send(NEW, encodePeerMessage(message));
    old.flush();
  };
  old.listen({
    up: () => send(...opening),
    lost() {},
    received(_from, frame) {
      if (frame[0] === 0xff) return void seen.unknown.push(frame);
      const message = decodePeerMessage(frame);
      const kind = message.kind === 'link' ? message.news.kind : message.kind;
      seen.byOld.push(kind);
      if (sendsTopology && kind === 'map-asked')
        send({ kind: 'link', news: { kind: 'map-piece', at: 0, isLast: true, bytes: new Uint8Array(2) } });
      if (knowsClocks && message.kind === 'clock-asked') send({ ...message, kind: 'clock', wallMs: 1 });
    },
  });
  today.restWhile?.(() => ++seen.ticks > 0);
  today.listen({
    up: () => seen.byNew.push('up'),
    lost() {},
    received: (_from, frame) => seen.byNew.push(decodePeerMessage(frame).kind),
  });
  return seen;
}

const announcing = (release: string, rules: readonly string[]): OldNode => ({
  opening: [WORK, { kind: 'release', release, rules: JSON.stringify(rules) }],
});
const own = { incarnation: '00'.repeat(16), isSettled: true };

const HEARD: Readonly<Record<string, OldNode>> = {
  'names itself 0.1.0': announcing('0.1.0', LOG_RULES),
  'announces nothing': { opening: [WORK] },
  "refuses the new node's folder": {
    opening: [],
    folders: { own, admits: () => false, refusal: () => encodePeerMessage(WORK) },
  },
};
const REFUSED: Readonly<Record<string, OldNode>> = {
  'announces the rules of 418a08b under a later name': announcing('1.0.0', LOG_RULES.slice(0, 2)),
  'announces nothing and tells only the time, like 418a08b in a program': { opening: [WORK], sendsTopology: false },
  'neither announces nor answers, like 8791e2f': { opening: [WORK], knowsClocks: false },
};

for (const dialler of ['new', 'old']) {
  for (const [what, node] of Object.entries(HEARD)) {
    test(`the ${dialler} node dials: a node of 0.2.0 is heard from its first frame if it ${what}`, async (t) => {
      const { byNew } = await meet(t, dialler, node);
      await waitUntil('a frame arrives', () => byNew.length > 1);
      assert.deepEqual(byNew.slice(0, 2), ['up', WORK.kind]);
    });
  }
  for (const [what, node] of Object.entries(REFUSED)) {
    test(`the ${dialler} node dials: a node gets no link if it ${what}`, async (t) => {
      const { byNew, byOld, causes } = await meet(t, dialler, node);
      await waitUntil('the node is refused', () => /too-old|before 0\.2\.0/.test(causes.join()));
      assert.deepEqual([byNew, byOld.filter((kind) => kind !== 'clock-asked' && kind !== 'map-asked')], [[], []]);
    });
  }
}

test('an unused node sends a node of 0.2.0 only the keepalives that it knows', async (t) => {
  const seen = await meet(t, 'new', announcing('0.2.0', LOG_RULES));
  await waitUntil('the link stands', () => seen.byNew.length > 1);
  const { ticks } = seen;
  await waitUntil('keepalives have left', () => seen.ticks > ticks + 3);
  assert.deepEqual(seen.unknown, []);
});
