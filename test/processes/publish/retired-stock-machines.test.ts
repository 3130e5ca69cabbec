// Stock features leave a world with shards, and a world on three machines.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import type { Client } from '../../../src/client/index.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { type Computer, loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { end, until, upSharded } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { TIPS_CALLS, TIPS_WORLD, tipsWorld } from '../../support/tips-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const skip = whyNoLoopbackMachines || untilNight;
const EAST = 5;
const LISTING = `import { auctions } from 'bluemarble/stock';${tipsWorld('stock: [auctions]')}`;
const RETIRING = `${TIPS_WORLD}export const retired = ['auctions'];\n`;
const HOLDS_A_LOT = /"auctions" can't be removed while it holds the goods of \d lots?/;

const isWell = (view: WorldView): boolean => isWhole(view) && view.troubles.length === 0;

/** Opens the player's holdings, and puts their items up for auction. Returns the arguments that cancel the lot. */
async function openLot(seller: Client): Promise<{ readonly lot: number }> {
  const items = valueOf(await seller.call('holdings.open', null)).items.map(({ id }) => id);
  const { lot } = valueOf(await seller.ask('auctions.open', { items, gold: 5, forMs: 3_600_000 })) as { lot: number };
  return { lot };
}

async function hasAuctions(client: Client): Promise<boolean> {
  const outcome = await client.ask('auctions.cancel', { lot: 999_999 });
  assert.ok(outcome.kind === 'rejected', JSON.stringify(outcome));
  return outcome.reason !== 'unknown-call';
}

async function publish(machine: Computer, source: string): Promise<{ code: number | null; said: string }> {
  writeFileSync(join(machine.project, 'world.ts'), source);
  const { code, out, err } = await machine.run('publish', 'world.ts', '--no-tests', '--no-simulation');
  return { code, said: out + err };
}

test('a stock feature leaves all shards once no shard has its goods', { skip: untilNight }, async (t) => {
  const file = join(studioFolder(t), 'world.ts');
  writeFileSync(file, LISTING);
  const { world, basePort } = await upSharded(t, 2, '--world', file);
  const published = async (source: string, code: number): Promise<string> => {
    writeFileSync(file, source);
    const words = [...PROGRAM, 'publish', file, '--data', world.folder];
    const child = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'pipe'] });
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    assert.equal(child.exitCode, code, out + err);
    return out + err;
  };
  await until(world, isWell);
  const sellers = [];
  for (const name of ['ann', 'bob', 'cid', 'dan']) {
    const seller = await player(t, { name, ports: [basePort + EAST], calls: TIPS_CALLS });
    sellers.push({ seller, lot: await openLot(seller) });
  }
  assert.match(await published(RETIRING, 2), HOLDS_A_LOT);
  for (const { seller, lot } of sellers) valueOf(await seller.ask('auctions.cancel', lot));
  await published(RETIRING, 0);
  for (const { seller } of sellers) {
    assert.equal(await hasAuctions(seller), false);
    await waitUntil('the seller has all items back', async () => {
      const { items } = valueOf(await seller.call('holdings.mine', null));
      return items.filter(({ locked }) => !locked).length === 3;
    });
  }
  await published(LISTING, 0);
  for (const { seller } of sellers) assert.equal(await hasAuctions(seller), true);
  await until(world, isWell);
  assert.equal(await end(world, 'SIGINT'), 0);
});

test('a stock feature leaves three machines', { skip }, async (t) => {
  const { machines, player: register, start } = await loopbackWorld(t, LISTING);
  const [first, second, third] = machines;
  for (const world of machines.map(start)) await until(world, isWell);
  const ann = await register('ann', TIPS_CALLS);
  const lot = await openLot(ann);
  assert.match((await publish(second, RETIRING)).said, HOLDS_A_LOT);
  valueOf(await ann.ask('auctions.cancel', lot));
  const removed = await publish(second, RETIRING);
  assert.equal(removed.code, 0, removed.said);
  assert.equal(await hasAuctions(ann), false);

  // These machines still have the previous file, and must not bring the feature back.
  for (const machine of [first, third]) await machine.stop();
  for (const world of [first, third].map(start)) await until(world, isWell);
  await second.stop();
  assert.equal(await hasAuctions(ann), false);
  await until(start(second), isWell);
  const back = await publish(third, LISTING);
  assert.equal(back.code, 0, back.said);
  assert.equal(await hasAuctions(ann), true);
});
