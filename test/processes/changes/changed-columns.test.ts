// A feature gets other columns, an index and a rule in a running world, node by node, while players bid.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Client } from '../../../src/client/index.ts';
import { keepCode } from '../../../src/host/core/kept-code.ts';
import { planChange } from '../../../src/host/core/world-change.ts';
import { remembered, todaysStock } from '../../../src/host/core/kept-code.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { parseTopology } from '../../../src/services/topology/topology.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { Fleet } from '../../support/fleet.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { folderOf } from '../../support/real-world.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const LOTS = 5;

interface Lot {
  readonly lot: number;
  readonly gold: number;
  readonly seller: number;
}

/** Bids on one lot after the other, each time more; `taken` has the last bid on each. */
async function bid(client: Client, taken: Map<number, number>, isOver: () => boolean): Promise<void> {
  for (let gold = 10; !isOver(); gold++) {
    const lot = 1 + (gold % LOTS);
    const outcome = await client.ask('shop.bid', { lot, gold });
    assert.equal(outcome.kind, 'done', JSON.stringify(outcome));
    taken.set(lot, gold);
  }
}

test(
  'players bid on while a feature gets other columns, and find every lot and bid in them',
  { skip: untilNight },
  async (t) => {
    const basePort = await freeBasePort();
    const [studio, folder] = [studioFolder(t), folderOf(t)];
    const files = await Promise.all(
      [1, 2].map((version) => {
        const file = join(studio, `shop-${version}.ts`);
        copyFileSync(fileURLToPath(new URL(`../../support/studio/shop-${version}.ts`, import.meta.url)), file);
        return readWorldFile(file);
      }),
    );
    const [first, second] = files;
    assert.ok(first !== undefined && second !== undefined);
    // As `up` does it: the folder keeps both codes, and the logs remember which they began with.
    const topology = withAllFeatures(parseTopology(smallTopology({ basePort, gateways: 0 })), first.features);
    const change = planChange({ folder, topology, own: remembered(first), stock: todaysStock() }, second);
    mkdirSync(join(folder, 'nodes'), { recursive: true });
    const runs = ([world, plan]: readonly [typeof first, typeof topology]): ((name: string) => readonly string[]) => {
      keepCode(folder, world);
      const file = join(folder, `${world.digest}.json`);
      writeFileSync(file, JSON.stringify(plan));
      return (name) => [
        ...PROGRAM,
        'node',
        '--topology',
        file,
        '--name',
        name,
        '--data',
        join(folder, 'nodes', name),
        '--world',
        world.file,
      ];
    };
    const fleet = new Fleet(
      t,
      { folder: join(folder, 'nodes'), topology },
      { first: runs([first, topology]), second: runs([second, change.topology]) },
    );
    for (const name of fleet.names) fleet.start(name, 'first');
    await fleet.areWell();
    const ports = [4, 5, 6].map((id) => basePort + id);
    const ann = await player(t, { name: 'ann', ports, calls: playerCalls(first.features) });
    for (let lot = 1; lot <= LOTS; lot++) valueOf(await ann.ask('shop.open', { title: `lot ${lot}` }));
    let isOver = false;
    const taken = new Map<number, number>();
    const highest = (): number => Math.max(0, ...taken.values());
    const bidding = bid(ann, taken, () => isOver);
    try {
      for (const name of fleet.names) {
        await fleet.change(name, 'second');
        const before = highest();
        await waitUntil('a bid is taken by whichever rules are in force', () => Promise.resolve(highest() > before));
      }
      await waitUntil('all logs have their new rules', async () => !/rules/.test(await fleet.troubles()));
    } finally {
      isOver = true;
    }
    await bidding;
    const bob = await player(t, { name: 'ann', ports, calls: playerCalls(second.features) });
    const lots = valueOf(await bob.ask('shop.mine')) as readonly Lot[];
    assert.deepEqual(
      lots,
      Array.from({ length: LOTS }, (_, at) => {
        return { lot: at + 1, name: `lot ${at + 1}`, gold: taken.get(at + 1), least: 10, seller: bob.player };
      }),
    );
    assert.deepEqual(valueOf(await bob.ask('shop.all')), lots);
  },
);
