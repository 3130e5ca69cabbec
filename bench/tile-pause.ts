// How long a fight pauses while its tile moves to a zone and back, in a world of real processes.
//
// Four players of `examples/boss.ts` stand on both sides of an edge, and strike one boss every 20 ms. A move's pause is
// the longest time that any strike takes, from the operator's change until a second after the move has finished.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type bossWorld from '../examples/boss.ts';
import { askControl } from '../src/adapters/node/processes/control.ts';
import { connect } from '../src/client/index.ts';
import type { ChangeAnswer, ChangeQuestion } from '../src/host/growth/change-desk.ts';
import type { TopologyChange } from '../src/services/changes/changes.ts';
import { MERGE, northOfEdge, SPLIT } from '../test/support/edge-world.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { type Ending, urlOf } from '../test/support/players.ts';
import { runCommand } from '../test/support/program.ts';
import { allUp, end, folderOf, until, up, type Up } from '../test/support/real-world.ts';
import { PATIENCE_MS, waitUntil } from '../test/support/wait-until.ts';
import { mustEqual, prove } from './proof.ts';
import { spread, table } from './spread.ts';

const FILE: string = join(import.meta.dirname, '../examples/boss.ts');
const HEALTH = 1_000_000;
const STRIKE_MS = 20;
const AFTER_MS = 1_000;
const POLL_MS = 500;
/** The offset of the port of a gateway that is primary of neither log. */
const GATEWAY = 7;

interface Fight {
  strikes: number;
  longestMs: number;
  isOver: boolean;
}

export async function benchTilePause(rounds: number): Promise<void> {
  const endings: (() => void)[] = [];
  const ending: Ending = { after: (each) => void endings.push(each) };
  const port = await freeBasePort();
  const world = up(ending, folderOf(ending), '--world', FILE, '--port', String(port));
  try {
    await until(world, allUp);
    await run(world, 'node', 'add', 'eu-2', '--kind', 'region');
    const summoned = JSON.stringify({ place: northOfEdge(5), health: HEALTH });
    const boss = Number(
      /\d+/.exec(await run(world, 'feature', 'call', 'raid.summon', summoned, '--region', 'eu'))?.[0],
    );
    const fight: Fight = { strikes: 0, longestMs: 0, isOver: false };
    const url = urlOf(port + GATEWAY);
    const fighting = Promise.all([15, 12, -15, -12].map((metres) => strikeOn(fight, { url, metres, boss })));
    const pauses = await Promise.race([measure(world, fight, rounds), fighting.then(() => new Map())]);
    fight.isOver = true;
    mustEqual("the boss's health", Math.min(...(await fighting)), HEALTH - fight.strikes);
    const rows = Array.from(pauses, ([move, ms]) => ({ move, 'longest strike, ms': spread(ms) }));
    process.stdout.write(table(rows));
  } finally {
    await end(world, 'SIGTERM');
    for (const each of endings) each();
  }
}

async function measure(world: Up, fight: Fight, rounds: number): Promise<ReadonlyMap<string, readonly number[]>> {
  const pauses = new Map<string, readonly number[]>();
  const time = async (move: string, change?: TopologyChange): Promise<void> => {
    fight.longestMs = 0;
    if (change !== undefined) await fulfil(world, change);
    await sleep(AFTER_MS);
    process.stderr.write(`${move}: ${Math.round(fight.longestMs)} ms\n`);
    pauses.set(move, [...(pauses.get(move) ?? []), fight.longestMs]);
  };
  await waitUntil('the fight is under way', () => fight.strikes > 400);
  for (let round = 0; round <= rounds; round++) {
    await time('none');
    await time(round === 0 ? "the world's first split" : 'a later split', { ...SPLIT, nonce: round + 1 });
    await until(world, ({ regions }) => regions.at(-1)?.players === 2);
    await time('a merge', MERGE);
  }
  return pauses;
}

/** Returns the boss's health after this player's last strike. */
async function strikeOn(
  fight: Fight,
  { url, metres, boss }: { readonly url: string; readonly metres: number; readonly boss: number },
): Promise<number> {
  const me = await connect<typeof bossWorld>(url, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS }).enter();
  let health = HEALTH;
  try {
    await me.position.enter(northOfEdge(metres)).orThrow();
    await waitUntil('the player sees the boss', () => me.position.things.size > 0);
    while (!fight.isOver) {
      const sinceMs = performance.now();
      health = await me.raid.strike({ boss }).orThrow();
      fight.strikes += 1;
      fight.longestMs = Math.max(fight.longestMs, performance.now() - sinceMs);
      await sleep(STRIKE_MS);
    }
  } finally {
    me.session.close();
  }
  return health;
}

/** Asks the supervisor itself, because a command's process would take one of the two cores. */
async function fulfil({ folder }: Up, change: TopologyChange): Promise<void> {
  const ask = async (question: ChangeQuestion): Promise<ChangeAnswer | undefined> => {
    const reply = await askControl(folder, question);
    return reply.kind === 'answered' ? (reply.answer as ChangeAnswer) : undefined;
  };
  const accepted = await ask({ kind: 'wish', wish: change });
  prove(accepted?.kind === 'wished', `the world didn't take ${change.kind}: ${JSON.stringify(accepted)}`);
  await waitUntil(`${change.kind} is finished`, async () => {
    await sleep(POLL_MS);
    const progress = await ask({ kind: 'wish-progress', wish: change, revision: accepted.revision });
    return progress?.kind === 'wish-progress' && progress.awaited.length === 0;
  });
}

async function run({ folder }: Up, ...words: readonly string[]): Promise<string> {
  const { code, out, err } = await runCommand([...words, '--data', folder]);
  prove(code === 0, `${words.join(' ')} failed: ${err}`);
  return out;
}
