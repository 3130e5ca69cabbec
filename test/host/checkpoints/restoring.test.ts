// A region is restored to a point before the world retired a stock feature.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { openFolder } from '../../../src/adapters/node/files/disk.ts';
import { copiesOf, findRestorable } from '../../../src/host/checkpoints/restoring.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { world } from '../../../src/index.ts';
import { freight, stash } from '../../../src/presets/stock.ts';
import { writeRestored } from '../../../src/runtime/copy-restore.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ANN = 7;
const LISTING = world({}, { stock: [freight, stash], newPlayers: { gold: 0, items: ['rope'] } });

test('a restore to a point at which a retired feature held goods is refused until the world lists it', (t) => {
  const game = new StoredWorld(LISTING);
  const exchange = (): void => {
    for (const [from, to] of [
      [EU, ECONOMY],
      [ECONOMY, EU],
      [EU, ECONOMY],
    ] as const)
      game.links.send(from, to);
  };
  const opened = game.log(ECONOMY).ask(ANN, 'holdings.open') as { readonly value: HoldingsView };
  const item = opened.value.items[0]?.id;
  const empty = game.log(EU).machine.snapshot();
  game.log(ECONOMY).ask(ANN, 'freight.store', { item, region: 'eu' });
  exchange();
  const holding = game.log(EU).machine.snapshot();
  game.log(EU).ask(ANN, 'stash.send', { item, region: null, to: null });
  exchange();

  const restoreTo = (state: Uint8Array): string => {
    const stored = { ...game.stored, folder: join(studioFolder(t), 'node_modules'), basePort: 7_400 };
    saveWorld(stored);
    const { topology } = stored;
    const plan = topology.regions.find(({ number }) => number === EU) ?? assert.fail();
    const at = { sequence: 50, timeMs: game.log(EU).timeMs };
    const mark = { ...at, epoch: 1, digest: 0, runs: [{ epoch: 1, first: 1 }] };
    const disk = openFolder(copiesOf(stored, plan)[0]?.copy ?? assert.fail());
    const checkpoint = { kind: 'found', ...at, state, replies: [], mark, newestEpoch: 1 } as const;
    writeRestored(disk, { ...plan, world: topology.world }, checkpoint);
    const target = { kind: 'sequence', sequence: at.sequence } as const;
    const found = findRestorable(stored.folder, plan.name, { target, code: game.code });
    return found.kind === 'refused' ? found.sentence : found.kind;
  };
  assert.deepEqual(game.publish(world({}, { stock: [] }), ['freight', 'stash']), []);
  game.restart();
  assert.match(restoreTo(holding), /"stash" held items of 1 player in eu\. Add `stash` to `stock`/);
  assert.equal(restoreTo(empty), 'found');
  assert.deepEqual(game.publish(LISTING), []);
  game.restart();
  assert.equal(restoreTo(holding), 'found');
});
