// Grows one home of quest's economy, with real sockets, disks and live queries, and reads what its leader uses.
//
// Heroes neither walk nor fight. Calls leave on time, however slow the answers are.
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { StartError } from '../src/adapters/node/start-error.ts';
import { Random } from '../src/base/random.ts';
import { freeBasePort } from '../src/host/core/free-base-port.ts';
import type { TemporaryWorld } from '../src/host/load/temporary-world.ts';
import type { ShardView } from '../src/host/status/audits.ts';
import { type Action, CALLS_PER_HOUR, Hero, weighted } from './one-home/hero.ts';
import { gatewayFor, groupsLedBy, HOME, LEADER, openHome, operate, startRealm } from './one-home/realm.ts';
import { mainThreadMsOf, processorMsOf } from './processes.ts';
import { forEachPlayer, mustEqual, prove } from './proof.ts';
import { type Row, table, tail } from './spread.ts';

const HEROES = [1_000, 2_500, 5_000, 10_000];
const ACTIONS = weighted(CALLS_PER_HOUR);
const CALLS_PER_HERO_MS = ACTIONS.length / 3_600_000;
const [WARM_UP_MS, STEP_MS, CHECK_MS_MAX] = [8_000, 2, 30_000];
/** The last calls count if they are done within this time. */
const GRACE_MS = 1_000;
/** With a smaller share of the offered calls done in time, the world hasn't kept up. */
const KEPT_SHARE_MIN = 0.97;
/** The names of a column's nodes begin like this. */
const PARTS = {
  leader: LEADER,
  'two followers': 'home-[23]',
  gateways: 'gateway',
  region: 'region',
  "hub's nodes": 'global',
};

export async function benchOneHome(seconds: number, words: readonly string[]): Promise<void> {
  const wrong = words.find((word) => !/^(?:port=)?[1-9]\d*$/.test(word));
  if (wrong !== undefined)
    throw new StartError(`"${wrong}" is neither a number of heroes nor a port, as in port=8400.`);
  const sizes = words.map(Number).filter(Number.isInteger);
  const port = Number(words.find((word) => word.startsWith('port='))?.slice(5) ?? (await freeBasePort()));
  const world = startRealm(port);
  const crowd = new Crowd(port);
  const rows: Row[] = [];
  let problems: readonly string[];
  try {
    await openHome(world);
    for (const size of sizes.length === 0 ? HEROES : sizes.toSorted((a, b) => a - b)) {
      await crowd.growTo(size);
      await crowd.play(WARM_UP_MS);
      const row = await measure(world, crowd, seconds * 1_000);
      await crowd.check();
      const shards = JSON.parse(await operate(world, 'shard', 'list', '--json')) as ShardView[];
      mustEqual('the number of residents', shards.find(({ shard }) => shard === HOME)?.players, size);
      rows.push(row);
    }
  } finally {
    for (const hero of crowd.heroes) hero.close();
    // A step that fails doesn't spoil the smaller ones.
    const figures = "parts in µs for a resident's second; latencies as min / median / p99 / max";
    if (rows.length > 0) process.stdout.write(table(rows, figures));
    problems = await world.stop();
  }
  prove(problems.length === 0, problems.join(' '));
}

async function measure(world: TemporaryWorld, crowd: Crowd, forMs: number): Promise<Row> {
  const nodes = await world.statuses();
  const pidsOf = (names: string): number[] => nodes.flatMap(({ name, pid }) => (name.match(`^${names}`) ? pid : []));
  const parts = [...Object.values(PARTS).map(pidsOf), [process.pid]];
  const [leader = 0] = pidsOf(LEADER);
  const read = (): number[] => [performance.now(), mainThreadMsOf(leader), ...parts.map(processorMsOf)];
  const mustLeadAlone = async (): Promise<void> =>
    mustEqual(`the list of groups that ${LEADER} leads`, (await groupsLedBy(world, LEADER)).join(), HOME);
  await mustLeadAlone();
  const before = read();
  const { offered, latencies } = await crowd.play(forMs);
  const [ms = 0, mainMs = 0, ...spentMs] = read().map((now, at) => now - (before[at] ?? 0));
  await sleep(GRACE_MS);
  const done = Object.values(latencies).flat().length;
  await mustLeadAlone();
  const percent = (spent = 0): string => ((100 * spent) / ms).toFixed(1);
  const perResident = (spent = 0): string => ((1e6 * spent) / ms / crowd.heroes.length).toFixed(1);
  const row = {
    heroes: String(crowd.heroes.length),
    'done of offered': `${done} of ${offered}`,
    'leader, % of a core': percent(spentMs[0]),
    'its main thread, %': percent(mainMs),
    ...Object.fromEntries([...Object.keys(PARTS), 'clients'].map((part, at) => [part, perResident(spentMs[at])])),
    'all, % of a core': percent(spentMs.reduce((sum, spent) => sum + spent)),
    'loot ms': latencies.pick ? tail(latencies.pick) : '',
    'equip ms': latencies.equip ? tail(latencies.equip) : '',
    'load average': (loadavg()[0] ?? 0).toFixed(1),
  };
  process.stderr.write(`not yet checked: ${JSON.stringify(row)}\n`);
  prove(done >= offered * KEPT_SHARE_MIN, `${crowd.heroes.length} heroes got ${done} of ${offered} calls done in time`);
  return row;
}

interface Played {
  readonly offered: number;
  /** Of the calls that are done, in ms since each was due. Open calls add theirs later. */
  readonly latencies: Partial<Record<Action, number[]>>;
}

class Crowd {
  readonly heroes: Hero[] = [];
  readonly #port: number;
  readonly #random: Random = new Random('one-home');
  /** The heroes without an open call. The one who has waited longest comes first. */
  readonly #idle = new Set<Hero>();
  readonly #notDone: string[] = [];

  constructor(port: number) {
    this.#port = port;
  }

  async growTo(size: number): Promise<void> {
    const [from, startMs] = [this.heroes.length, performance.now()];
    await forEachPlayer(size - from, async (at) => {
      const hero = await Hero.enter(gatewayFor(from + at, this.#port), from + at, this.#random);
      this.heroes.push(hero);
      this.#idle.add(hero);
    });
    process.stderr.write(`${size - from} heroes entered in ${((performance.now() - startMs) / 1_000).toFixed(0)} s\n`);
  }

  async play(forMs: number): Promise<Played> {
    const [startMs, gapMs] = [performance.now(), 1 / (CALLS_PER_HERO_MS * this.heroes.length)];
    const latencies: Played['latencies'] = {};
    let offered = 0;
    for (; offered * gapMs < forMs; offered++) {
      const [dueMs, action] = [startMs + offered * gapMs, this.#random.pick(ACTIONS) as Action];
      while (performance.now() < dueMs) await sleep(Math.max(STEP_MS, dueMs - performance.now()));
      this.#call(action, () => (latencies[action] ??= []).push(performance.now() - dueMs));
    }
    return { offered, latencies };
  }

  /** Throws unless every call was done, and every hero sees its results. */
  async check(): Promise<void> {
    const untilMs = performance.now() + CHECK_MS_MAX;
    await forEachPlayer(this.heroes.length, async (number) => {
      const hero = this.heroes[number - 1] as Hero;
      while (!this.#idle.has(hero) || !(await hero.isRight())) {
        prove(performance.now() < untilMs, `hero ${number} has wrong goods or experience, or an open call`);
        await sleep(100);
      }
    });
    prove(this.#notDone.length === 0, `${this.#notDone.length} calls weren't done, first ${this.#notDone[0]}`);
  }

  #call(action: Action, onDone: () => void): void {
    for (const hero of this.#idle) {
      const outcome = hero.act(action);
      if (outcome === undefined) continue;
      this.#idle.delete(hero);
      return void outcome.then((kind) => {
        if (kind === 'done') onDone();
        else this.#notDone.push(`${action} as ${kind}`);
        this.#idle.add(hero);
      });
    }
  }
}
