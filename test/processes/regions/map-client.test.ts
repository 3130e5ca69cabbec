// The shipped client on a map of a real world, over a link with 200 ms of latency and jitter.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Random } from '../../../src/base/random.ts';
import { connect, type MapPlayer, type Point, type Position, type Socket } from '../../../src/client/index.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import type portalWorld from '../../support/portal-world.ts';
import { allUp, order, until, upSixNodes } from '../../support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';

const WORLD = fileURLToPath(new URL('../../support/portal-world.ts', import.meta.url));
const FRAME_MS = 16;
const random = new Random('map client');

/** Returns a function that delays events by 50 to 150 ms, and keeps their order. */
function slowLine(): (event: () => void) => void {
  let last: Promise<unknown> = Promise.resolve();
  return (event) => void (last = Promise.all([last, sleep(random.integer(50, 150))]).then(event));
}

class SlowSocket implements Socket {
  binaryType = 'arraybuffer';
  readonly bufferedAmount = 0;
  readonly #socket: WebSocket;
  readonly #out = slowLine();
  readonly #in = slowLine();

  constructor(url: string) {
    this.#socket = new WebSocket(url);
    this.#socket.binaryType = 'arraybuffer';
  }

  send(data: string | Uint8Array<ArrayBuffer>): void {
    this.#out(() => this.#socket.send(data));
  }

  close(): void {
    this.#out(() => this.#socket.close());
  }

  addEventListener(type: string, listener: (event: never) => void): void {
    this.#socket.addEventListener(type, (event) => this.#in(() => listener(event as never)));
  }
}

/** Runs a game's frames until one returns false. */
async function play(frame: (elapsedMs: number) => boolean): Promise<void> {
  for (let lastMs = performance.now(), goesOn = true; goesOn;) {
    await sleep(FRAME_MS);
    const nowMs = performance.now();
    goesOn = frame(nowMs - lastMs);
    lastMs = nowMs;
  }
}

async function walkTo(position: Position, target: Point): Promise<void> {
  await play((elapsedMs) => position.walkTo(target, elapsedMs) === 'walking');
  assert.deepEqual(position.point, target);
}

test('the client walks on a map of a real world', { skip: untilNight }, async (t) => {
  const { world, basePort } = await upSixNodes(t, '--world', WORLD, '--json');
  await until(world, allUp);
  // The first gateway is `east`, which is also the primary of the maps' region.
  const gateways = [5, 4, 6].map((node) => urlOf(basePort + node));
  const options = { WebSocket: SlowSocket, deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
  const enter = async (name: string) => {
    const me = await connect<typeof portalWorld>(gateways, options).enter({ name, password: 'correct horse' });
    t.after(() => me.session.close());
    await me.position.enter().orThrow();
    return me;
  };
  const [ann, bob] = await Promise.all([enter('ann'), enter('bob')]);
  const heard: string[] = [];
  ann.position.on((motion) => {
    if (motion.kind === 'map') heard.push(motion.map.name);
    if (motion.kind === 'correction') heard.push(motion.correction.reason);
  });
  const seenByBob = (): MapPlayer | undefined => bob.position.map?.others.get(ann.session.player);
  const beforeWall = { x: 7.5, y: 2.5 };

  await t.test('a player who hugs walls and corners is never corrected, and never seen in a wall', async () => {
    let direction = { x: 1, y: 1 };
    let frames = 0;
    await play((elapsedMs) => {
      if (random.chance(1, 25)) direction = { x: random.integer(-2, 2), y: random.integer(-2, 2) };
      ann.position.walk(direction, elapsedMs);
      const seen = seenByBob();
      assert.ok(seen === undefined || bob.position.map?.isFree(seen), JSON.stringify(seen));
      return ++frames < 900;
    });
    await walkTo(ann.position, beforeWall);
    await waitUntil('bob sees ann before the wall', () => {
      const { x, y } = seenByBob() ?? { x: 0, y: 0 };
      return Math.hypot(x - beforeWall.x, y - beforeWall.y) < 0.4 && seenByBob()?.velocity.x === 0;
    });
    assert.deepEqual(heard, []);
  });

  await t.test('a player who walks through a wall stays where they were', async () => {
    ann.position.moveTo({ x: 9.5, y: 2.5 });
    await waitUntil('ann is corrected', () => {
      assert.ok((seenByBob()?.x ?? 0) < 8);
      return heard.length > 0;
    });
    assert.deepEqual([heard.splice(0), ann.position.point], [['blocked'], beforeWall]);
  });

  await t.test('a portal arrives as the new map and as moved, while steps are under way', async () => {
    const descended = ann.portals.descend().orThrow();
    await play((elapsedMs) => {
      if (heard.length === 0) ann.position.walk({ x: -1, y: 0 }, elapsedMs);
      return heard.length === 0;
    });
    await descended;
    const { map, point } = ann.position;
    assert.deepEqual([map?.isInstance, map?.tileAt({ x: 1.5, y: 1.5 }), point], [true, 'water', { x: 0.5, y: 0.5 }]);
    await walkTo(ann.position, { x: 2.5, y: 1.5 });
    await waitUntil('ann is out of sight', () => seenByBob() === undefined);
    assert.deepEqual(heard.splice(0), ['cellar', 'moved']);
  });

  await t.test('a player is back in their instance after their gateway and the primary have died', async () => {
    const instance = ann.position.map;
    await order(world, { kind: 'kill', nodes: ['east'] });
    await waitUntil('ann has appeared again', () => heard.length > 0);
    await walkTo(ann.position, { x: 0.5, y: 1.5 });
    assert.equal(ann.position.map, instance);
    assert.deepEqual([...new Set(heard)], ['cellar']);
  });
});
