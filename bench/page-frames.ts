// What the page costs the browser that shows it, with 5,000 players on the globe: its own work in a frame, what it has
// drawn, and what it is sent.
//
// Chromium opens the shipped page. The shipped server code tells it of invented players in the world's largest cities: a
// tenth of them begins or ends to walk each second, and they trade and talk more than a page can show. What is measured is
// processor time of the page's own thread; painting is the graphics card's work, and without one other processes do it.
import { setTimeout as sleep } from 'node:timers/promises';
import type { CDPSession, Page } from 'playwright-core';
import { cellOf, loadCoasts } from '../src/adapters/earth/land.ts';
import { loadTowns } from '../src/adapters/earth/towns.ts';
import { loadPage, openPageServer } from '../src/adapters/node/http/page-server.ts';
import { Random } from '../src/base/random.ts';
import { birth, largestCities } from '../src/crowd/birth.ts';
import { CrowdView } from '../src/host/page/page-stream.ts';
import { factsOf } from '../src/host/page/page-facts.ts';
import { PageStream } from '../src/host/page/page-stream.ts';
import { underWay } from '../src/host/page/page-facts.ts';
import { viewOf } from '../src/host/status/view.ts';
import type { PlayerLink, PlayerListener } from '../src/runtime/ports.ts';
import { type PlayerActions, type Dot, dotOf, type LookBody } from '../src/wire/page/watch.ts';
import { stockFeatures } from '../src/presets/registry.ts';
import { createLand } from '../src/world/space/land.ts';
import { openBrowser } from '../test/support/browser.ts';
import { factsOf as nodesUp, founded, sampleOf, topology } from '../test/support/world-views.ts';
import { prove } from './proof.ts';
import { type Row, spread, table } from './spread.ts';

const PLAYERS = 5_000;
const CITIES = 40;
const WATCHED_MS = 10_000;
const FRAMES = 1_200;
const FRAME_MS: number = 1_000 / 60;
const LAPTOP = { width: 1440, height: 800 } as const;
/**
 * Finds what the page does in each frame, which is what it asks for again and again, to have it done many times in turn.
 * What it would have drawn then is counted, and not done.
 */
const KEEPING = `
  window.draws_ = 0;
  const [next, asked] = [window.requestAnimationFrame.bind(window), new WeakSet()];
  window.requestAnimationFrame = (work) => {
    if (asked.has(work)) window.work_ = work;
    asked.add(work);
    return window.isKept_ ? 0 : next(work);
  };
  for (const name of ['drawArrays', 'drawArraysInstanced', 'blitFramebuffer']) {
    const known = WebGL2RenderingContext.prototype[name];
    WebGL2RenderingContext.prototype[name] = function (...words) {
      draws_ += 1;
      return window.isKept_ ? undefined : known.apply(this, words);
    };
  }`;

export async function benchPageFrames(rounds: number): Promise<void> {
  const ends: (() => void)[] = [];
  const reported = new Crowded();
  const built = loadPage();
  const door = await openPageServer({
    ...{ port: 0, page: built, pages: reported, operatorKey: '', gateways: () => [] },
    operate: () => Promise.resolve({}),
  });
  reported.notify(built?.build ?? '');
  const browser = await openBrowser({ after: (end) => void ends.push(end) });
  const page = await (await browser.newContext({ viewport: LAPTOP })).newPage();
  await page.addInitScript(KEEPING);
  await page.goto(door.address);
  await page.getByText('nodes are up').waitFor();
  const tools = await page.context().newCDPSession(page);
  await tools.send('Performance.enable', { timeDomain: 'threadTicks' });
  const [first, beganMs] = [reported.bytes, await usedMs(tools)];
  await sleep(WATCHED_MS);
  const kilobytes = ((reported.bytes - first) / WATCHED_MS).toFixed(1);
  const newsMs = (((await usedMs(tools)) - beganMs) / (WATCHED_MS / 1_000)).toFixed(1);
  const rows: Row[] = [];
  for (const globe of ['at rest', 'turning']) {
    const runs: Drawn[] = [];
    for (let round = 0; round < rounds; round++) runs.push(await draw({ page, tools }, globe === 'turning'));
    rows.push({
      globe,
      'ms a frame': spread(runs.map(({ ms }) => ms)),
      'calls that draw': spread(runs.map(({ draws }) => draws)),
    });
  }
  reported.end();
  for (const end of ends) end();
  await door.close();
  prove(Number(kilobytes) > 0, 'the page was sent nothing');
  process.stdout.write(
    `${table(rows)}\nKB at first: ${(first / 1_000).toFixed(1)}; KB a second: ${kilobytes}, which take ${newsMs} ms\n`,
  );
}

interface Drawn {
  readonly ms: number;
  readonly draws: number;
}

/** So many frames at once, of a clock that runs as on a fast machine. */
async function draw(
  { page, tools }: { readonly page: Page; readonly tools: CDPSession },
  isTurning: boolean,
): Promise<Drawn> {
  const before = await usedMs(tools);
  const draws = await page.evaluate(`(() => {
    const [before, began] = [draws_, performance.now()];
    const stage = document.querySelector('#stage');
    isKept_ = true;
    for (let frame = 0; frame < ${FRAMES}; frame++) {
      if (${isTurning}) stage.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft' }));
      work_(began + frame * ${FRAME_MS});
    }
    isKept_ = false;
    return draws_ - before;
  })()`);
  prove(Number(draws) > 0, 'the page drew nothing');
  return { ms: ((await usedMs(tools)) - before) / FRAMES, draws: Number(draws) / FRAMES };
}

async function usedMs(tools: CDPSession): Promise<number> {
  const { metrics } = await tools.send('Performance.getMetrics');
  return (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? 0) * 1_000;
}

/** Tells pages of the invented players, and counts what they are sent. */
class Crowded implements PlayerListener {
  bytes = 0;
  readonly #pages = new Map<PlayerLink, PageStream>();
  readonly #crowd = new CrowdView();
  readonly #random = new Random('page');
  readonly #timers: ReturnType<typeof setInterval>[] = [];
  #dots: readonly Dot[] = bornIn(new Random('births'));

  notify(build: string): void {
    const facts = factsOf(topology, { all: stockFeatures, own: [] }, build);
    const regions = topology.regions.map((_, region) => region);
    const each = (what: (page: PageStream) => void): void => this.#pages.forEach(what);
    const look = (): void => {
      this.#dots = this.#dots.map((dot) => (this.#random.chance(1, 10) ? { ...dot, walks: !dot.walks } : dot));
      this.#crowd.notify(regions, this.#dots);
      const body = JSON.stringify(bodyNow());
      each((page) => page.look({ facts, body, happenings: [], crowd: this.#crowd, land: '' }));
    };
    const someone = (): number => this.#random.integer(1, PLAYERS);
    const deeds = (): void => {
      const trades = Array.from({ length: 32 }, () => [someone(), someone()] as const);
      const said = Array.from({ length: 3 }, () => ({ player: someone(), region: 0, text: 'Meet me at the river' }));
      each((page) => page.offer(JSON.stringify({ kind: 'deeds', trades, said, others: 9 } satisfies PlayerActions)));
    };
    this.#timers.push(setInterval(look, 1_000), setInterval(deeds, 250));
  }

  end(): void {
    for (const timer of this.#timers) clearInterval(timer);
  }

  opened(link: PlayerLink): void {
    const counted: PlayerLink = {
      number: link.number,
      queuedBytes: () => link.queuedBytes(),
      close: (code, reason) => link.close(code, reason),
      sendText: (text) => this.#count(Buffer.byteLength(text)) && link.sendText(text),
      sendBinary: (bytes) => this.#count(bytes.length) && link.sendBinary(bytes),
    };
    this.#pages.set(link, new PageStream(counted, () => Promise.resolve({ kind: 'named', names: [] })));
  }

  text(link: PlayerLink, text: string): void {
    this.#pages.get(link)?.said(text);
  }

  binary(): void {}

  closed(link: PlayerLink): void {
    this.#pages.delete(link);
  }

  #count(bytes: number): true {
    this.bytes += bytes;
    return true;
  }
}

function bornIn(random: Random): readonly Dot[] {
  const isLand = createLand(loadCoasts());
  const { regions } = topology;
  const cities = largestCities({ towns: loadTowns(isLand), regions, citiesMax: CITIES, cellOf });
  return Array.from({ length: PLAYERS }, (_, place) => {
    const born = birth(random, { cities, regions, isLand });
    const at = regions.findIndex(({ name }) => name === born?.region);
    return dotOf({ player: place + 1, ...(born?.place ?? { lat: 0, lon: 0 }), north: place % 2, east: 0 }, at);
  });
}

function bodyNow(): LookBody {
  const groups = Object.fromEntries(
    topology.groups.map(({ name, members }) => [name, { leader: members[0] ?? 1, term: 1 }]),
  );
  const around = { upMs: 1, leaderChanges: 0, linkFaults: [], crowd: undefined, nodes: nodesUp() };
  const sample = sampleOf(groups, { placement: founded() });
  return {
    atMs: Date.now(),
    view: viewOf(topology, sample, undefined, around),
    ...{ standings: [], invariants: [], audits: [], underWay: underWay(new Map(), []) },
    crowdAtMs: topology.regions.map(() => Date.now()),
  };
}
