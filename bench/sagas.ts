// Sagas per second and how long one takes, from the question until the buyer is told that it is over.
//
// Three processes hold all logs, and every commit is on two or three real disks. The sagas' log asks three others, or
// itself where all stand in one. The benchmark fails unless each saga is done, and each of its steps has happened once.
import { join } from 'node:path';
import { nodeId } from '../src/base/id.ts';
import type { GroupPlan, Topology } from '../src/services/topology/topology.ts';
import { allStock } from '../src/sim/play/shop.ts';
import { decodeReply, encodeCommand, serviceQuery, serviceValue } from '../src/wire/calls/command.ts';
import type { GroupAnswer } from '../src/wire/peers/peer.ts';
import { encodeWith, nothing } from '../src/wire/schema.ts';
import { GlobalNodes } from './global-nodes.ts';
import { type Row, spread, table } from './spread.ts';

const FEATURES = join(import.meta.dirname, 'saga-features.ts');
const MEMBERS = [1, 2, 3].map(nodeId);
/** Which features stand together, in groups that are numbered from here. */
const LAYOUTS = {
  'in three other logs': [['shop'], ['coins'], ['swords'], ['titles']],
  'in the same log': [['coins', 'swords', 'titles', 'shop']],
};
const SHELVES = ['coins', 'swords', 'titles'];
const FIRST_GROUP = 11;
const CLIENTS = [1, 32, 256];
const WARM_UP_MS = 500;
const WINDOW_MS = 3_000;
/** Before anything is measured: until then the engine compiles what runs often. */
const COMPILING_SAGAS = 10_000;
const BASE_PORT = 18_300;
const LOST_MS = 10_000;
const DAY_MS = 86_400_000;

/** `words`: numbers of clients, unless all are wanted. */
export async function benchSagas(rounds: number, words: readonly string[]): Promise<void> {
  const rows: Row[] = [];
  for (const [layout, together] of Object.entries(LAYOUTS)) {
    const buyers = new Buyers();
    const world = await GlobalNodes.start({
      basePort: BASE_PORT,
      worldFile: FEATURES,
      topologyOf: (seed) => topologyWith(seed, together),
      notify: ({ player, value }) => buyers.notify(player, value),
    });
    const group = groupOf('shop', together);
    try {
      process.stderr.write(`steps ${layout}: warming up\n`);
      while (buyers.done < COMPILING_SAGAS) await buyers.buy(world, { clients: 64, group });
      for (const clients of words.length === 0 ? CLIENTS : words.map(Number)) {
        const runs: Window[] = [];
        const [entriesBefore, doneBefore] = [await entriesIn(world, together), buyers.done];
        for (let round = 1; round <= rounds; round++) {
          process.stderr.write(`steps ${layout}, ${clients} clients, round ${round} of ${rounds}\n`);
          runs.push(await buyers.buy(world, { clients, group }));
        }
        const entries = (await entriesIn(world, together)) - entriesBefore;
        rows.push({
          steps: layout,
          clients: String(clients),
          'sagas/s': spread(runs.map(({ perSecond }) => perSecond)),
          'p50 ms': spread(runs.map(({ p50 }) => p50)),
          'p99 ms': spread(runs.map(({ p99 }) => p99)),
          'entries for each': (entries / (buyers.done - doneBefore)).toFixed(2),
        });
      }
      for (const shelf of SHELVES)
        await mustHaveGiven(world, { shelf, group: groupOf(shelf, together), count: buyers.done });
    } finally {
      await world.stop();
    }
  }
  process.stdout.write(table(rows));
}

function groupOf(feature: string, together: readonly (readonly string[])[]): number {
  return FIRST_GROUP + together.findIndex((held) => held.includes(feature));
}

/** Counts the entries of the sagas' log and of the logs that it asks. */
async function entriesIn(world: GlobalNodes, together: readonly (readonly string[])[]): Promise<number> {
  const groups = await Promise.all(together.map((_, place) => world.group(`own-${place + 1}`)));
  return groups.reduce((sum, copies) => sum + Math.max(...copies.map(({ applied }) => applied)), 0);
}

async function mustHaveGiven(
  world: GlobalNodes,
  { shelf, group, count }: { readonly shelf: string; readonly group: number; readonly count: number },
): Promise<void> {
  const call = { name: `${shelf}.all`, shape: allStock };
  const said = await new Promise<GroupAnswer>((answer) =>
    world.route.ask({ group, mode: 'query', body: serviceQuery(call, null), deadlineMs: LOST_MS, answer }),
  );
  const given = said.kind === 'answered' ? serviceValue(call, said.reply)?.now : undefined;
  if (given !== count) throw new Error(`${count} sagas were done, but ${shelf} has given ${given ?? 'no answer'}`);
}

interface Window {
  readonly perSecond: number;
  readonly p50: number;
  readonly p99: number;
}

/** Closed loops: each buys when the purchase before is over. */
class Buyers {
  readonly #waiting = new Map<number, (state: string) => void>();
  /** Some players are there for tests. */
  #last = 1_000;
  /** Counts all purchases, also those outside of a measured window. */
  done = 0;

  notify(player: number, value: string): void {
    this.#waiting.get(player)?.((JSON.parse(value) as { readonly state: string }).state);
  }

  async buy(
    world: GlobalNodes,
    { clients, group }: { readonly clients: number; readonly group: number },
  ): Promise<Window> {
    const beginMs = performance.now() + WARM_UP_MS;
    const endMs = beginMs + WINDOW_MS;
    const latencies: number[] = [];
    const client = async (): Promise<void> => {
      const player = ++this.#last;
      for (let number = 1; performance.now() < endMs; number++) {
        const askedMs = performance.now();
        const state = await this.#one(world, { group, player, number });
        if (state !== 'done') throw new Error(`purchase ${number} of player ${player} ended as ${state}`);
        this.done += 1;
        const nowMs = performance.now();
        if (nowMs >= beginMs && nowMs < endMs) latencies.push(nowMs - askedMs);
      }
    };
    await Promise.all(Array.from({ length: clients }, client));
    latencies.sort((a, b) => a - b);
    const at = (share: number): number => latencies[Math.floor(latencies.length * share)] ?? 0;
    return { perSecond: latencies.length / (WINDOW_MS / 1_000), p50: at(0.5), p99: at(0.99) };
  }

  #one(
    world: GlobalNodes,
    o: { readonly group: number; readonly player: number; readonly number: number },
  ): Promise<string> {
    const { group, player, number } = o;
    const session = {
      session: player,
      sessionExpiresAtMs: Math.ceil(Date.now() / DAY_MS + 1) * DAY_MS,
      number,
      answeredBelow: number,
    };
    const body = encodeCommand({ ...session, player, call: 'shop.buy', args: encodeWith(nothing, null) });
    return new Promise((resolve) => {
      const lost = setTimeout(() => resolve('lost'), LOST_MS);
      const end = (state: string): void => {
        clearTimeout(lost);
        resolve(state);
      };
      this.#waiting.set(player, end);
      const answer = (said: GroupAnswer): void => {
        const reply = said.kind === 'answered' ? decodeReply(said.reply) : undefined;
        if (reply?.kind === 'rejected') end(reply.reason);
      };
      world.route.ask({ group, mode: 'command', body, deadlineMs: LOST_MS, answer });
    });
  }
}

/** Three nodes hold everything; nobody plays in the regions. */
function topologyWith(seed: Topology, together: readonly (readonly string[])[]): Topology {
  const own = together.map((features, place): GroupPlan => {
    return { number: FIRST_GROUP + place, name: `own-${place + 1}`, members: MEMBERS, features };
  });
  const stock = seed.groups.map((group) => ({ ...group, members: MEMBERS, founders: MEMBERS }));
  return {
    ...seed,
    nodes: seed.nodes.filter(({ id, kind }) => kind === 'region' || MEMBERS.includes(id)),
    groups: [...stock, ...own],
  };
}
