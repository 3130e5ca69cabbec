// Measures the latency of 100 honest players with and without a greedy one, by turns.
//
// A world of three real processes, and the shipped client. The run fails if the greedy account more than doubles the
// others' p99, if one of their calls isn't done, or if a row doesn't match the answers.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../src/base/random.ts';
import { connect, type Pending } from '../src/client/index.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { type Ending, urlOf } from '../test/support/players.ts';
import { allUp, end, until, up } from '../test/support/real-world.ts';
import { studioFolder } from '../test/support/studio-folder.ts';
import { waitUntil } from '../test/support/wait-until.ts';
import type world from './greedy/world.ts';
import { mustEqual } from './proof.ts';
import { table, tail } from './spread.ts';

const HONEST = 100;
/** An honest player pauses for up to this time between two calls. */
const PAUSE_MS_MAX = 1_000;
/** The greedy account plays in so many turns. Each follows as long a turn without it. */
const TURNS = 2;
const WARM_UP_MS = 5_000;
/** The greedy account keeps so many calls of each kind open at each gateway. */
const OPEN_CALLS = 15;
const FEATURES = ['market', 'town', 'fame'] as const;

type Player = Awaited<ReturnType<typeof enter>>;

interface Tally {
  readonly latenciesMs: number[];
  failed: number;
}

/** Its rounds are the seconds in which the greedy account plays. */
export async function benchGreedy(seconds: number): Promise<void> {
  const ends: (() => unknown)[] = [];
  const ending = { after: (last: () => unknown) => void ends.unshift(last) };
  try {
    const urls = await startWorld(ending);
    const honest: Honest[] = [];
    for (let number = 0; number < HONEST; number++)
      honest.push(new Honest(await enter(ending, urls[number % urls.length] ?? '', `player${number}`), number));
    const greedy = new Greedy(await Promise.all(urls.map((url) => enter(ending, url, 'greedy'))));
    await honest[0]?.player.market.fill().orThrow();
    const play = (ms: number, tally: Tally): Promise<unknown> =>
      Promise.all(honest.map((each) => each.play(ms, tally)));
    const [without, beside] = [newTally(), newTally()];
    await play(WARM_UP_MS, newTally());
    for (let turn = 0; turn < TURNS; turn++) {
      await play((seconds * 1_000) / TURNS, without);
      await greedy.during(() => play((seconds * 1_000) / TURNS, beside));
    }
    for (const each of honest) await each.checkRows();
    await greedy.checkRows(honest[0]?.player);
    report(without, beside, greedy.done);
  } finally {
    for (const last of ends) await last();
  }
}

/** Returns the address of each gateway. */
async function startWorld(ending: Ending): Promise<readonly string[]> {
  const [folder, port] = [studioFolder(ending), await freeBasePort()];
  const file = join(folder, 'world.ts');
  copyFileSync(join(import.meta.dirname, 'greedy', 'world.ts'), file);
  const running = up(ending, join(folder, 'data'), '--world', file, '--port', String(port));
  const { nodes } = await until(running, allUp);
  ending.after(() => end(running, 'SIGTERM'));
  return nodes.flatMap(({ playersAt }) =>
    playersAt === undefined ? [] : [urlOf(Number(/:(\d+)/.exec(playersAt)?.[1]))],
  );
}

async function enter(ending: Ending, url: string, name: string) {
  const { player } = await waitUntil('a player enters', async () => {
    const entering = connect<typeof world>(url, { findGateways: false }).enter({ name, password: 'long enough' });
    return (await entering.outcome()).kind === 'done' && { player: await entering };
  });
  ending.after(() => player.session.close());
  return player;
}

function newTally(): Tally {
  return { latenciesMs: [], failed: 0 };
}

/** Waves in each feature and asks for its count, one call at a time. */
class Honest {
  readonly player: Player;
  readonly #random: Random;
  readonly #waves = { market: 0, town: 0, fame: 0 };
  #calls: number;

  constructor(player: Player, number: number) {
    this.player = player;
    this.#random = new Random(`honest ${number}`);
    this.#calls = number;
  }

  async play(ms: number, tally: Tally): Promise<void> {
    for (const untilMs = performance.now() + ms; ; this.#calls++) {
      await sleep(this.#random.uint32() % PAUSE_MS_MAX);
      const beganMs = performance.now();
      if (beganMs >= untilMs) return;
      const name = FEATURES[this.#calls % FEATURES.length] ?? 'market';
      const isCommand = this.#calls % 2 === 0;
      const { kind } = await (isCommand ? this.player[name].wave() : this.player[name].waves());
      if (kind === 'done') tally.latenciesMs.push(performance.now() - beganMs);
      else tally.failed += 1;
      if (kind === 'done' && isCommand) this.#waves[name] += 1;
    }
  }

  async checkRows(): Promise<void> {
    for (const name of FEATURES)
      mustEqual(`a player's waves in ${name}`, await this.player[name].waves().orThrow(), this.#waves[name]);
  }
}

/** One account at every gateway. It keeps slow queries, slow commands, inserts and slow watches open. */
class Greedy {
  done = 0;
  readonly #links: readonly Player[];
  #pins = 0;
  #uncertainPins = 0;

  constructor(links: readonly Player[]) {
    this.#links = links;
  }

  async during(others: () => Promise<unknown>): Promise<void> {
    let isOn = true;
    const repeat = async (call: () => Pending<unknown, string>, isPin = false): Promise<void> => {
      while (isOn) {
        const { kind } = await call();
        if (kind === 'done') this.done += 1;
        if (isPin && kind === 'done') this.#pins += 1;
        if (isPin && kind === 'uncertain') this.#uncertainPins += 1;
      }
    };
    const open = this.#links.flatMap(({ market }) => Array.from({ length: OPEN_CALLS }, () => market));
    const stops = open.map((market, page) => market.ticker.watch({ page }, () => {}));
    const loops = open.flatMap((market) => [
      repeat(() => market.search({ word: 's' })),
      repeat(() => market.haggle({ word: 's' })),
      repeat(() => market.pin(), true),
    ]);
    await others();
    isOn = false;
    for (const stop of stops) stop();
    await Promise.all(loops);
  }

  async checkRows(reader: Player | undefined): Promise<void> {
    const further = ((await reader?.market.pinned().orThrow()) ?? 0) - this.#pins;
    if (further < 0 || further > this.#uncertainPins)
      throw new Error(`the notes differ from the answers by ${further}`);
  }
}

function report(without: Tally, beside: Tally, greedyCalls: number): void {
  const rowOf = (greedy: string, { latenciesMs, failed }: Tally) => ({
    'greedy account': greedy,
    'honest calls done': String(latenciesMs.length),
    'not done': String(failed),
    ms: tail(latenciesMs),
  });
  const rows = [rowOf('absent', without), rowOf(`${greedyCalls} calls done`, beside)];
  process.stdout.write(table(rows, 'min / median / p99 / max'));
  const factor = p99(beside) / p99(without);
  process.stdout.write(`The greedy account multiplies the honest players' p99 by ${factor.toFixed(2)}.\n`);
  if (factor <= 2 && without.failed + beside.failed === 0) return;
  process.stderr.write('Their p99 may double at most, and each of their calls must be done.\n');
  process.exitCode = 1;
}

function p99({ latenciesMs }: Tally): number {
  return latenciesMs.toSorted((one, other) => one - other)[Math.ceil(latenciesMs.length * 0.99) - 1] ?? Number.NaN;
}
