// How a crowd gets in that logs in all at once, as on the day of a launch, and comes back after a restart: by passwords, then by the
// keys of their devices.
//
// `main` runs it; the words are numbers of players. Five global nodes and one region node are real processes; the players
// are in this one, each with a link and the client that games use. Their accounts are made beforehand, past the gateway:
// they share one password's hash.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { openSecrets } from '../src/adapters/node/keys/secrets.ts';
import { DeviceKeys } from '../src/client/device-keys.ts';
import { memoryStore } from '../src/client/device-store.ts';
import { type Client, type ClientState, connect } from '../src/client/index.ts';
import { byDevice, byPassword } from '../src/client/proofs.ts';
import type { NodePlan } from '../src/services/topology/topology.ts';
import { registerAccount } from '../src/system/accounts.ts';
import { encodeCommand, OF_A_SERVICE } from '../src/wire/calls/command.ts';
import { encodeWith } from '../src/wire/schema.ts';
import type { NodeStatus } from '../src/wire/status/status.ts';
import { GlobalNodes } from './global-nodes.ts';
import { forEachPlayer, mustBeDone, mustEqual, untilDone } from './proof.ts';
import { type Row, spread, table } from './spread.ts';

const GATEWAY = 'na-east';
export const PASSWORD = 'correct horse';
const RETRY_MS = 50;
const READY_MS_MAX = 60_000;
const PROGRESS_MS = 10_000;
const PROBES = 100;

export async function benchLogIns(rounds: number, words: readonly string[]): Promise<void> {
  const rows: Row[] = [];
  for (const word of words.length > 0 ? words : ['1000', '10000']) {
    for (let round = 0; round < rounds; round++) rows.push(await rush(Number(word)));
  }
  process.stdout.write(table(rows, 'one rush in each row'));
}

async function rush(players: number): Promise<Row> {
  const world = await GlobalNodes.start();
  try {
    const names = Array.from({ length: players }, (_, number) => `player-${number}`);
    await makeAccounts(world, names);
    const plan = await startGateway(world);
    const urls = [`ws://${plan.host}:${plan.httpPort}/v1/ws`];
    const idleBytes = (await statusOf(plan))?.residentBytes ?? 0;
    let mostBytes = idleBytes;
    const hashesS = players / (await hashesPerSecond());
    const beganMs = performance.now();
    const sinceBegan = (): number => (performance.now() - beganMs) / 1_000;
    const inAfterS: number[] = [];
    const progress = setInterval(() => {
      process.stderr.write(`${sinceBegan().toFixed(0)} s: ${inAfterS.length} of ${players} are in\n`);
      void statusOf(plan).then((status) => (mostBytes = Math.max(mostBytes, status?.residentBytes ?? 0)));
    }, PROGRESS_MS);
    const clients = names.map(() => connect({ urls, WebSocket }));
    const keys = names.map(() => new DeviceKeys(memoryStore(), []));
    const reported = await Promise.all(
      clients.map(async (client, number) => {
        const places: number[] = [];
        const who = { name: names[number] ?? '', password: PASSWORD };
        const outcome = await client.prove(byPassword(who, keys[number]), { inLine: (place) => places.push(place) });
        mustBeDone(`the log-in of ${who.name}`, outcome);
        inAfterS.push(sinceBegan());
        return places.length;
      }),
    );
    clearInterval(progress);
    mustEqual('the number of players who are in', new Set(clients.map(({ player }) => player)).size, players);
    const resumedMs = await restart(world, clients);
    for (const client of clients) client.close();
    const byKeyMs = await rushByKey(urls, keys);
    const at = (share: number): string => (inAfterS[Math.ceil(players * share) - 1] ?? Number.NaN).toFixed(1);
    return {
      players: String(players),
      'hashes alone, s': hashesS.toFixed(1),
      'first in, s': (inAfterS[0] ?? Number.NaN).toFixed(1),
      'half in, s': at(0.5),
      'all in, s': at(1),
      'all back after a restart, s': (resumedMs / 1_000).toFixed(1),
      'all in by device key, s': (byKeyMs / 1_000).toFixed(1),
      'places told each': spread(reported),
      'gateway MB, idle / most': `${(idleBytes / 1e6).toFixed(0)} / ${(mostBytes / 1e6).toFixed(0)}`,
    };
  } finally {
    await world.stop();
  }
}

/** How long all take who come at once, each with the key of their device. */
async function rushByKey(urls: readonly string[], keys: readonly DeviceKeys[]): Promise<number> {
  const clients = keys.map(() => connect({ urls, WebSocket }));
  const beganMs = performance.now();
  const outcomes = await Promise.all(
    clients.map((client, number) =>
      client.prove(byDevice(keys[number] ?? new DeviceKeys(memoryStore(), [])), { inLine: () => undefined }),
    ),
  );
  const tookMs = performance.now() - beganMs;
  for (const client of clients) client.close();
  for (const outcome of outcomes) mustBeDone('a log-in by device key', outcome);
  return tookMs;
}

/** What the machine gives at the moment, two at a time as in a gateway. */
async function hashesPerSecond(): Promise<number> {
  const { hashPassword } = openSecrets(randomBytes(32));
  const beganMs = performance.now();
  await Promise.all(Array.from({ length: PROBES }, () => hashPassword(PASSWORD)));
  return (PROBES / (performance.now() - beganMs)) * 1_000;
}

/** Kills the gateway; how long everybody takes to resume, from the moment at which it is there again. */
async function restart(world: GlobalNodes, clients: readonly Client[]): Promise<number> {
  const count = (state: ClientState): number => clients.filter((client) => client.state === state).length;
  world.kill(GATEWAY);
  while (count('ready') > 0) await sleep(RETRY_MS);
  await startGateway(world);
  const beganMs = performance.now();
  while (count('ready') < clients.length) await sleep(RETRY_MS);
  return performance.now() - beganMs;
}

export async function makeAccounts(world: GlobalNodes, names: readonly string[]): Promise<void> {
  const group = world.topology.groups.find(({ features }) => features.includes('accounts'))?.number ?? 0;
  const credential = await openSecrets(randomBytes(32)).hashPassword(PASSWORD);
  await forEachPlayer(names.length, (player) => {
    const name = names[player - 1] ?? '';
    // The nonce makes a repeat the same registration.
    const args = encodeWith(registerAccount.args, { name, credential, nonce: `nonce of ${name}` });
    const body = encodeCommand({ ...OF_A_SERVICE, call: 'accounts.register', args });
    return untilDone('accounts.register', () => world.ask(group, 'command', body, registerAccount.value));
  });
}

async function startGateway(world: GlobalNodes): Promise<NodePlan> {
  const plan = world.topology.nodes.find(({ name }) => name === GATEWAY);
  if (plan === undefined) throw new Error(`there is no ${GATEWAY}`);
  world.spawn(plan.name);
  for (const untilMs = Date.now() + READY_MS_MAX; Date.now() < untilMs; await sleep(50)) {
    if ((await statusOf(plan))?.ready === true) return plan;
  }
  throw new Error(`${GATEWAY} did not get ready`);
}

async function statusOf({ host, httpPort }: NodePlan): Promise<NodeStatus | undefined> {
  const response = await fetch(`http://${host}:${httpPort}/v1/status`).catch(() => undefined);
  return (await response?.json()) as NodeStatus | undefined;
}
