// Plays what a million players ask of the two logs that all realms share, and reads what their leaders use.
//
// With sessions of an hour, about 300 players log in each second. Each returns by their device's key over a new
// connection, and leaves again. Meanwhile, a realm sends the hub the events of a worldwide ladder.
import { setTimeout as sleep } from 'node:timers/promises';
import { type DeviceStore, memoryStore } from '../src/client/device-store.ts';
import { connect, type Player } from '../src/client/index.ts';
import { freeBasePort } from '../src/host/core/free-base-port.ts';
import type { TemporaryWorld } from '../src/host/load/temporary-world.ts';
import { gatewayFor, groupsLedBy, lead, openHome, REALM, startRealm } from './one-home/realm.ts';
import type game from './one-home/world.ts';
import { mainThreadMsOf, processorMsOf } from './processes.ts';
import { forEachPlayer, mustBeDone, mustEqual, prove, untilDone } from './proof.ts';
import { table } from './spread.ts';

const [LOG_INS_PER_SECOND, EVENTS_PER_SECOND, CORE_PERCENT_MAX] = [300, 100, 50];
const [ACCOUNTS, CLIMBERS, WARM_UP_SECONDS, CHECK_MS_MAX] = [600, 50, 5, 30_000];
/** On a busy machine, further calls wait. Larger batches would make each one look cheaper. */
const OPEN_CALLS_MAX = 30;
const LEADERS = { auth: 'global-1', economy: 'global-2' };

interface Account {
  readonly url: string;
  readonly device: DeviceStore;
}

export async function benchCentral(seconds: number): Promise<void> {
  const port = await freeBasePort();
  const world = startRealm(port);
  const rush = new Rush(port);
  let problems: readonly string[];
  try {
    await openHome(world);
    await lead(world, { ...LEADERS, guild: 'global-3', world: 'global-3' });
    await rush.register();
    await rush.play(WARM_UP_SECONDS);
    await measure(world, rush, seconds);
  } finally {
    for (const { session } of rush.climbers) void session.close();
    problems = await world.stop();
  }
  prove(problems.length === 0, problems.join(' '));
}

async function measure(world: TemporaryWorld, rush: Rush, seconds: number): Promise<void> {
  const nodes = await world.statuses();
  const leaders = Object.entries(LEADERS).map(([log, node]) => {
    const pid = nodes.find(({ name }) => name === node)?.pid ?? 0;
    return { log, node, pid, allMs: processorMsOf([pid]), mainMs: mainThreadMsOf(pid) };
  });
  const startMs = performance.now();
  await rush.play(seconds);
  await rush.check();
  const took = ((performance.now() - startMs) / 1_000).toFixed(1);
  const percent = (ms: number): string => (ms / seconds / 10).toFixed(1);
  const rows = leaders.map(({ log, pid, allMs, mainMs }) => ({
    'leader of': log,
    '% of a core': percent(processorMsOf([pid]) - allMs),
    'its main thread, %': percent(mainThreadMsOf(pid) - mainMs),
  }));
  for (const { log, node } of leaders) mustEqual(`what ${node} leads`, (await groupsLedBy(world, node)).join(), log);
  const work = `${LOG_INS_PER_SECOND * seconds} log-ins and ${EVENTS_PER_SECOND * seconds} events took ${took} s`;
  process.stdout.write(table(rows, `${work}; all processor time counts against ${seconds} s`));
  for (const row of rows)
    prove(Number(row['% of a core']) < CORE_PERCENT_MAX, `${row['leader of']} takes ${CORE_PERCENT_MAX} % or more`);
}

class Rush {
  readonly climbers: Player<typeof game>[] = [];
  readonly #port: number;
  /** The one who has been away longest comes first. */
  readonly #away: (Account & { readonly player: number })[] = [];
  #points = 0;

  constructor(port: number) {
    this.#port = port;
  }

  async register(): Promise<void> {
    await forEachPlayer(ACCOUNTS + CLIMBERS, async (number) => {
      const account = { url: gatewayFor(number, this.#port), device: memoryStore() };
      const me = await enter(account);
      if (number <= CLIMBERS) {
        this.climbers.push(me);
        return untilDone('position.enter', async () => me.position.enter());
      }
      this.#away.push({ ...account, player: me.session.player });
      return me.session.close();
    });
  }

  async play(seconds: number): Promise<void> {
    const perSecond = LOG_INS_PER_SECOND + EVENTS_PER_SECOND;
    const startMs = performance.now();
    let next = 0;
    const work = async (): Promise<void> => {
      for (let at = next++; at < perSecond * seconds; at = next++) {
        await sleep(Math.max(0, startMs + (1_000 * at) / perSecond - performance.now()));
        await (at % (perSecond / EVENTS_PER_SECOND) === 0 ? this.#climb() : this.#logIn());
      }
    };
    await Promise.all(Array.from({ length: OPEN_CALLS_MAX }, work));
  }

  /** Throws unless the hub has taken each event once. */
  async check(): Promise<void> {
    const { board } = this.climbers[0] as Player<typeof game>;
    const untilMs = performance.now() + CHECK_MS_MAX;
    while ((await untilDone('board.total', async () => board.total())) !== this.#points) {
      prove(performance.now() < untilMs, `the hub's ladder doesn't have ${this.#points} points`);
      await sleep(50);
    }
  }

  async #climb(): Promise<void> {
    const { field } = this.climbers[this.#points++ % CLIMBERS] as Player<typeof game>;
    mustBeDone('field.climb', await field.climb());
  }

  async #logIn(): Promise<void> {
    const account = this.#away.shift();
    prove(account !== undefined, 'no account is free');
    const { session } = await enter(account);
    mustEqual('the returning player', session.player, account.player);
    await session.close();
    this.#away.push(account);
  }
}

function enter({ url, device }: Account): Promise<Player<typeof game>> {
  return connect<typeof game>(url, { device }).enter({ realm: REALM, inLine: () => {} });
}
