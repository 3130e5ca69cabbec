// How soon a banned player is stopped: from the moment at which staff ask for the ban until the last call that was done.
//
// A world of real processes; the player gives gold away all the time at the gateway `eu`. First everything is reachable, then that gateway is cut
// off from all copies of the log that decides bans, then from everything but the leader of the economy.
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '../src/adapters/node/clock.ts';
import type { Client } from '../src/client/index.ts';
import { callAsOperator } from '../src/host/staff/calls.ts';
import { HEALTHY } from '../src/host/faults/network.ts';
import { findWorld, type World } from '../src/host/core/world-folder.ts';
import { FIRST_GOLD } from '../src/system/holdings.ts';
import { freeBasePort } from '../test/support/free-base-port.ts';
import { GATEWAYS, player, valueOf } from '../test/support/players.ts';
import { allUp, folderOf, order, until, up, type Up } from '../test/support/real-world.ts';
import { GoldBooks } from './gold-books.ts';
import { prove, untilDone } from './proof.ts';
import { spread, table } from './spread.ts';

const HOUR_MS = 3_600_000;
const ASK_EVERY_MS = 5;
/** Links have noticed a cut by then. */
const CUT_MS = 3_000;
/** No call that was asked before is still under way. */
const CALM_MS = 1_500;
/** What leads to the ban, and what the player wants. */
const LEADERS = { auth: 'global-1', economy: 'global-5' } as const;
const OTHERS = ['global-1', 'global-2', 'global-3', 'global-4', 'na-east', 'na-west', 'asia'];
const CASES = [
  { word: 'whole', name: 'nothing', cut: [] },
  { word: 'auth', name: 'the log that decides', cut: OTHERS.slice(0, 3) },
  { word: 'economy', name: 'everything but the economy', cut: OTHERS },
] as const;

/** Its words are `whole`, `auth` and `economy`, all when there are none. */
export async function benchBan(rounds: number, words: readonly string[]): Promise<void> {
  const ends: (() => void)[] = [];
  const ending = { after: (end: () => void) => void ends.unshift(end) };
  try {
    const [folder, basePort] = [folderOf(ending), await freeBasePort()];
    const running = up(ending, folder, '--port', String(basePort));
    await until(running, allUp);
    const [ann, ben] = [
      await player(ending, { name: 'ann', ports: [basePort + GATEWAYS.eu] }),
      await player(ending, { name: 'ben', ports: [basePort + GATEWAYS.asia] }),
    ];
    for (const each of [ann, ben]) valueOf(await each.call('holdings.open', null));
    const world = findWorld(folder);
    if (world === undefined) throw new Error(`there is no world in ${folder}`);
    const rows = [];
    for (const { name, cut } of CASES.filter(({ word }) => words.length === 0 || words.includes(word))) {
      const stopped: Stopped[] = [];
      for (let round = 0; round < rounds; round++) stopped.push(await banned(running, world, { ann, ben, cut }));
      rows.push({
        "the player's gateway is cut off from": name,
        'last gift after staff asked, ms': spread(stopped.map(({ askedMs }) => askedMs)),
        'after the ban, ms': spread(stopped.map(({ decidedMs }) => decidedMs)),
      });
    }
    process.stdout.write(table(rows));
  } finally {
    for (const end of ends) end();
  }
}

/** Milliseconds until the last gift arrived: since staff asked, and since the ban stands in the log that decides. */
interface Stopped {
  readonly askedMs: number;
  readonly decidedMs: number;
}

async function banned(
  running: Up,
  world: World,
  { ann, ben, cut }: { readonly ann: Client; readonly ben: Client; readonly cut: readonly string[] },
): Promise<Stopped> {
  for (const [group, node] of Object.entries(LEADERS)) {
    await order(running, { kind: 'transfer', group, node }, ({ groups }) =>
      groups.some((each) => each.group === group && each.leader === node),
    );
  }
  const books = new GoldBooks(2);
  const give = async (): Promise<string> => {
    const outcome = await ann.call('trade.give', { to: ben.player, gold: 1, items: [] });
    if (outcome.kind !== 'rejected' || outcome.reason === 'not-enough-gold') books.note(1, 2, outcome);
    return outcome.kind === 'rejected' ? outcome.reason : outcome.kind;
  };
  if (cut.length > 0)
    await order(running, { kind: 'partition', sides: `eu / ${cut.join(',')}`, fault: { ...HEALTHY, cut: 'silent' } });
  await sleep(cut.length > 0 ? CUT_MS : 0);
  while ((await give()) !== 'done') await sleep(ASK_EVERY_MS);
  let [isOver, lastMs] = [false, 0];
  // An answer may come late, after a broken link. Of what was done, the other player hears at once.
  const stop = ben.on('trade.received', () => (lastMs = Date.now()));
  const gifts: Promise<string>[] = [];
  const asking = (async () => {
    for (; !isOver; await sleep(ASK_EVERY_MS)) gifts.push(give());
  })();
  await sleep(CALM_MS / 5);
  const beganMs = Date.now();
  const { untilMs } = (await made(world, 'ban', {
    player: ann.player,
    reason: 'a benchmark',
    note: '',
    forMs: HOUR_MS,
    report: null,
  })) as { readonly untilMs: number };
  await sleep(CALM_MS);
  isOver = true;
  await asking;
  stop();
  while ((await give()) !== 'player-banned') await sleep(ASK_EVERY_MS);
  await order(running, { kind: 'heal' });
  await made(world, 'unban', { player: ann.player });
  while ((await give()) !== 'done') await sleep(ASK_EVERY_MS);
  await Promise.all(gifts);
  prove(lastMs > 0, 'no gift arrived before the ban');
  await books.check((number) => goldOf(number === 1 ? ann : ben));
  // Ann must not run out of gold in a later round, which would look like a quick ban.
  valueOf(await ben.call('trade.give', { to: ann.player, gold: (await goldOf(ben)) - FIRST_GOLD, items: [] }));
  return { askedMs: lastMs - beganMs, decidedMs: lastMs - untilMs + HOUR_MS };
}

async function goldOf(client: Client): Promise<number> {
  return (await untilDone('holdings.mine', () => client.call('holdings.mine', null))).gold;
}

async function made(world: World, call: string, args: object): Promise<unknown> {
  const outcome = await callAsOperator(
    world,
    { call: `moderation.${call}`, args: JSON.stringify(args), region: undefined, why: 'a benchmark' },
    clock,
  );
  if (outcome.kind !== 'done') throw new Error(`${call}: ${JSON.stringify(outcome)}`);
  return outcome.value;
}
