// The example game, played in a real browser by real clicks: a player walks, gathers, fights and loots.
//
// The world behind it is made of shipped nodes in this process, and its links are those of the browser.
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { WebSocketServer } from 'ws';
import { openGamePage } from '../../../src/adapters/node/http/game-page.ts';
import { answerGuestCookie } from '../../../src/adapters/node/http/guest-cookie.ts';
import { ThingsInSight } from '../../../src/client/things.ts';
import type { PlayerLink } from '../../../src/runtime/ports.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { Place } from '../../../src/wire/calls/calls.ts';
import { decodeUpdate } from '../../../src/wire/space/motion.ts';
import { decodeThings, type SeenThing, THINGS } from '../../../src/wire/space/things.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import tame from '../../support/tame-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { plant } from '../../support/wild-walks.ts';
import { METRE, PARIS } from '../../support/world-walker.ts';

const GAME = join(import.meta.dirname, '../../../examples/wilds');
/** Rules see players who appear from nowhere after ten seconds: these pass faster. */
const UNSEEN_MS = 10_000;
const HASTE = 10;
/** Pixels of a metre, as the page has them. */
const SCALE = 10;

/** What the browser was sent and has sent. */
class Eyes {
  readonly #things = new ThingsInSight();
  place: Place = PARIS;
  /** By the world's clock. */
  hurriesUntilMs = 0;

  saw(bytes: Uint8Array): void {
    if (bytes[0] === THINGS) this.#things.saw(decodeThings(bytes, performance.now()));
  }

  /** The nearest of these kinds, and how many metres east and south of the player. */
  find(
    ...kinds: readonly string[]
  ): { readonly thing: SeenThing; readonly east: number; readonly south: number } | undefined {
    const found = [...this.#things.at(performance.now()).values()].filter(({ row }) =>
      kinds.includes(String(row['kind'])),
    );
    const narrow = Math.cos((this.place.lat / 1e7 / 180) * Math.PI);
    const placed = found.map((thing) => ({
      thing,
      east: ((thing.place.lon - this.place.lon) / METRE) * narrow,
      south: (this.place.lat - thing.place.lat) / METRE,
    }));
    return placed.sort((a, b) => Math.hypot(a.east, a.south) - Math.hypot(b.east, b.south))[0];
  }
}

/** A world with one herb and one wolf near where the game begins, and nothing else. */
async function grown(): Promise<SeedWorld> {
  const seed = new SeedWorld(withAllFeatures(seedTopology({ world: 'seed' }), tame), tame);
  await seed.ready();
  await plant(seed, { herb: -12 }, { wolf: 20 });
  return seed;
}

/** Browsers reach it from now on, and its time goes on by itself. */
async function opened(t: TestContext, seed: SeedWorld, eyes: Eyes): Promise<string> {
  const { players } = seed.node(REGION);
  assert.ok(players !== undefined);
  const logger = { log: () => {} };
  const server = createServer((request, response) =>
    answerGuestCookie({ request, response, logger }, request.url ?? ''),
  );
  const gateway = new WebSocketServer({ server, path: '/v1/ws' });
  let links = 1;
  gateway.on('connection', (socket) => {
    const link: PlayerLink = {
      number: ++links,
      sendText: (text) => (socket.send(text), true),
      sendBinary: (bytes) => (eyes.saw(bytes), socket.send(bytes), true),
      queuedBytes: () => 0,
      close: (code, reason) => socket.close(code, reason),
    };
    players.opened(link);
    socket.on('message', (data: Buffer, isBinary) => {
      if (!isBinary) return players.text(link, String(data));
      eyes.place = decodeUpdate(data);
      players.binary(link, data);
    });
    socket.on('close', () => players.closed(link));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  let [isOver, thenMs] = [false, performance.now()];
  const goOn = async (): Promise<void> => {
    const nowMs = performance.now();
    await seed.clock.live(
      Math.round(Math.min(100, nowMs - thenMs) * (seed.clock.monotonicMs() < eyes.hurriesUntilMs ? HASTE : 1)),
    );
    thenMs = nowMs;
    if (!isOver) setTimeout(goOn, 10);
  };
  void goOn();
  t.after(() => {
    isOver = true;
    for (const socket of gateway.clients) socket.terminate();
    server.close().closeAllConnections();
  });
  return `ws://127.0.0.1:${(gateway.address() as AddressInfo).port}`;
}

interface Seat {
  readonly page: Page;
  readonly eyes: Eyes;
  readonly news: readonly string[];
}

/** Returns a list that gets each text of the news. A press that comes too late replaces the text of the one before. */
async function newsOf(page: Page): Promise<readonly string[]> {
  const news: string[] = [];
  await page.exposeFunction('noteNews', (text: string) => void news.push(text));
  await page.evaluate(`new MutationObserver((changes) => {
    for (const { addedNodes } of changes) for (const { textContent } of addedNodes) noteNews(textContent);
  }).observe(document.querySelector('#news'), { childList: true })`);
  return news;
}

/** Presses the nearest thing of these kinds again and again, as an eager player does, until the page says so. */
async function press({ page, eyes, news }: Seat, kinds: readonly string[], says: RegExp): Promise<void> {
  const { width, height } = page.viewportSize() ?? assert.fail();
  await waitUntil(`the page says ${says}`, async () => {
    const { east, south } = eyes.find(...kinds) ?? { east: 0, south: 0 };
    const over = Math.max(
      1,
      (Math.abs(east) * SCALE) / (width / 2 - 10),
      (Math.abs(south) * SCALE) / (height / 2 - 60),
    );
    await page.mouse.click(width / 2 + (east * SCALE) / over, height / 2 + ((south - 1) * SCALE) / over);
    return news.some((text) => says.test(text));
  });
}

test('a player of the example game walks, gathers, fights and loots', { skip: withoutBrowser }, async (t) => {
  const eyes = new Eyes();
  const seed = await grown();
  const gateway = await opened(t, seed, eyes);
  const served = await openGamePage({ folder: GAME, port: 0, gateways: () => gateway });
  t.after(() => served.close());
  const { page, errors } = await openWindow(await openBrowser(t), served.address);
  await page.getByText('Press where to go').waitFor();
  eyes.hurriesUntilMs = seed.clock.monotonicMs() + UNSEEN_MS;
  await waitUntil('rules see the player', () => seed.clock.monotonicMs() >= eyes.hurriesUntilMs);
  const seat = { page, eyes, news: await newsOf(page) };
  t.after(() => t.diagnostic([...new Set(seat.news)].join(' ')));
  await press(seat, ['wolf'], /^You felled the wolf/);
  await press(seat, ['fang'], /^You take the fang\.$/);
  await press(seat, ['herb'], /^You take the herb\.$/);
  await page
    .locator('#bag')
    .getByText(/fang.*herb/)
    .waitFor();
  assert.deepEqual(errors, []);
  assert.deepEqual(seed.failures, []);
});
