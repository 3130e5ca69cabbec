// Restores the region `eu` of a `StoredWorld` from real folders.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { claimDataFolder } from '../../src/adapters/node/files/data-folder.ts';
import { openFolder } from '../../src/adapters/node/files/disk.ts';
import { copiesOf, findRestorable, type RestoreOptions, restoreRegion } from '../../src/host/checkpoints/restoring.ts';
import { saveWorld } from '../../src/host/core/world-folder.ts';
import { COPY_SEGMENT_BYTES } from '../../src/runtime/copy-journal.ts';
import { writeRestored } from '../../src/runtime/copy-restore.ts';
import { Journal } from '../../src/runtime/journal.ts';
import { EU, type StoredWorld } from './stored-world.ts';
import { studioFolder } from './studio-folder.ts';

interface Wanted extends Partial<RestoreOptions> {
  readonly keptUpTo?: number;
}

export function restorerOf(context: TestContext, game: StoredWorld) {
  const region = game.log(EU);
  /** One copy has the entries up to `keptUpTo`, and another has a checkpoint of the newest state. */
  const store = async (keptUpTo: number): Promise<string> => {
    const stored = { ...game.stored, folder: join(studioFolder(context), 'node_modules'), basePort: 7_400 };
    saveWorld(stored);
    const plan = stored.topology.regions.find(({ number }) => number === EU) ?? assert.fail();
    for (const { id, data } of copiesOf(stored, plan))
      claimDataFolder({ folder: data, world: stored.topology.world, node: id }).release();
    const diskOf = (copy: number) => openFolder(copiesOf(stored, plan)[copy]?.copy ?? assert.fail());
    const at = { sequence: region.index, timeMs: region.timeMs };
    const mark = { ...at, epoch: 1, digest: 0, runs: [{ epoch: 1, first: 1 }] };
    const state = region.machine.snapshot();
    writeRestored(
      diskOf(0),
      { ...plan, world: stored.topology.world },
      { kind: 'found', ...at, state, replies: [], mark, newestEpoch: 1 },
    );
    // A journal that fills up prepares its next file in the background, perhaps after the test has removed the folder.
    const { journal } = Journal.open(diskOf(1), { segmentBytes: 8 * COPY_SEGMENT_BYTES });
    const entries = game
      .entriesOf(EU)
      .map(({ command, ...place }) => ({ ...place, term: 1, kind: 'command', data: command }) as const);
    journal.stage(EU, { hardState: { term: 1, votedFor: undefined }, entries: entries.slice(0, keptUpTo) });
    await new Promise<void>((resolve) => journal.flush(resolve));
    journal.close();
    return stored.folder;
  };
  /** Unless the restore is refused, the region goes on with its state. */
  return async (sequence: number, { keptUpTo = region.index, ...rest }: Wanted = {}) => {
    const wanted = { target: { kind: 'sequence', sequence }, code: game.code, ...rest } as const;
    const folder = await store(keptUpTo);
    const found = findRestorable(folder, 'eu', wanted);
    if (found.kind === 'refused') return assert.fail(found.sentence);
    const isRefused = found.needsConsent && wanted.acceptLoss !== true;
    if (isRefused) assert.equal(restoreRegion(folder, 'eu', wanted).kind, 'refused');
    else {
      region.restore(found.state);
      [region.index, region.timeMs] = [found.mark.sequence, found.mark.timeMs];
    }
    return { ...found, folder, isRefused, named: found.risks.map(({ text }) => text).join(' ') };
  };
}
