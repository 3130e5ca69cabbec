// Fills a world of nine nodes with players, backs it up, deletes it, and times `up --backup` until a player is back.
//
// Each player has an account and the starting goods. The backup begins afterwards, so few entries follow its states.
import { connect } from '../../src/client/index.ts';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import { freeBasePort } from '../../test/support/free-base-port.ts';
import { runCommand } from '../../test/support/program.ts';
import { allUp, end, folderOf, until, up } from '../../test/support/real-world.ts';
import { GlobalNodes } from '../global-nodes.ts';
import { makeAccounts, PASSWORD } from '../log-ins.ts';
import { mustEqual, prove, untilDone } from '../proof.ts';
import { table } from '../spread.ts';
import { Traders } from '../traders.ts';

/** This many players log in afterwards. The sums cover all others. */
const PROBES = 10;
/** `main.ts` ends all processes, and removes all temporary folders. */
const ENDING = { after: (): void => {} };

export async function benchRestore(address: string, players: number): Promise<void> {
  const startMs = await fillBackup(address, players);
  const { timelines } = JSON.parse((await runCommand(['backup', '--list', address, '--json'])).out);
  progress('restoring');
  const beganAtMs = performance.now();
  const world = up(ENDING, folderOf(ENDING), '--replace', '--backup', address, '--port', String(await freeBasePort()));
  const urls = (await until(world, allUp)).nodes.flatMap(({ playersAt }) => playersAt ?? []);
  const goods = await goodsOf(urls, players);
  const restoreMs = performance.now() - beganAtMs;
  progress('checking');
  prove(goods.gold > 0 && goods.items.length > 0, 'the last player has no goods');
  for (let player = 1; player < players; player += Math.ceil(players / PROBES))
    mustEqual(`the gold of player ${player}`, (await goodsOf(urls, player)).gold, goods.gold);
  const { holdings } = await until(world, (view) => view.holdings !== undefined);
  mustEqual('the counted gold', holdings?.gold.counted, players * goods.gold);
  mustEqual('the counted items', holdings?.items.counted, players * goods.items.length);
  mustEqual("the exit code of the world's own checks", await end(world, 'SIGTERM'), 0);
  const row = {
    players: String(players),
    'MB before compression': (timelines[0].bytes / 1e6).toFixed(1),
    's to the first moment': (startMs / 1_000).toFixed(1),
    's to restore': (restoreMs / 1_000).toFixed(1),
  };
  process.stdout.write(table([row], 'one run'));
}

/** Returns how long `backup --to` took. */
async function fillBackup(address: string, players: number): Promise<number> {
  const world = await GlobalNodes.start({ basePort: await freeBasePort() });
  try {
    progress('making accounts');
    const names = Array.from({ length: players }, (_, at) => nameOf(at + 1));
    await makeAccounts(world, names);
    await Traders.open(world, players);
    progress('starting the regions');
    const folder = await world.startRegions();
    progress('starting the backup');
    const beganAtMs = performance.now();
    const { code, err } = await runCommand(['backup', '--to', address, '--data', folder]);
    prove(code === 0, err);
    return performance.now() - beganAtMs;
  } finally {
    await world.stop();
  }
}

async function goodsOf(urls: readonly string[], player: number): Promise<HoldingsView> {
  const client = connect({ urls });
  try {
    await untilDone('a log-in', () => client.logIn({ name: nameOf(player), password: PASSWORD }));
    return (await untilDone('holdings.mine', () => client.ask('holdings.mine'))) as HoldingsView;
  } finally {
    client.close();
  }
}

function progress(text: string): void {
  process.stderr.write(`${text}\n`);
}

function nameOf(player: number): string {
  return `player-${player}`;
}
