// Takes the region of a stopped world back with the code of `bluemarble region restore`, which reads real folders.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openFolder } from '../../../src/adapters/node/files/disk.ts';
import { joined } from '../../../src/base/bytes.ts';
import { copiesOf, findRestorable } from '../../../src/host/checkpoints/restoring.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import type { AppliedEntry, Entry } from '../../../src/protocols/state-machine.ts';
import { stateHead, toJournalMark } from '../../../src/runtime/copy-journal.ts';
import type { RestoreTarget } from '../../../src/runtime/copy-restore.ts';
import { FirstJournal } from '../../../src/runtime/first-journal.ts';
import type { LogPlace, StoredState } from '../../../src/runtime/stored-log.ts';
import type { PastRules } from '../../../src/services/restore/past-log.ts';
import type { RegionPlan } from '../../../src/services/topology/topology.ts';

interface PlayedRegion {
  readonly plan: RegionPlan;
  /** Has all commands since the world's first start. */
  readonly commands: readonly AppliedEntry[];
  readonly end: LogPlace;
}

/** If rows have moved between zones since `ms`, it restores the entry that the refusal names. It accepts no risk. */
export function restoreRegion({ topology, code }: PastRules, region: PlayedRegion, ms: number) {
  const { plan } = region;
  const world = { folder: mkdtempSync(join(tmpdir(), 'bm-every-part-')), basePort: 7_400, topology };
  try {
    saveWorld(world);
    const disk = openFolder(copiesOf(world, plan)[0]?.copy ?? assert.fail());
    new FirstJournal(disk).add(plan.number, { snapshot: undefined, entries: journalOf(region) });
    const find = (target: RestoreTarget) => findRestorable(world.folder, plan.name, { target, code });
    let found = find({ kind: 'time', ms });
    const advised = found.kind === 'refused' && /Restore entry (\d+)/.exec(found.sentence)?.[1];
    if (advised) found = find({ kind: 'sequence', sequence: Number(advised) });
    if (found.kind === 'refused') return assert.fail(found.sentence);
    assert.deepEqual(found.risks, []);
    const snapshot = { ...toJournalMark(found.mark), state: joined([stateHead(found.mark.runs), found.state]) };
    const stored: StoredState = { snapshot, entries: [] };
    return { stored, reachedMs: found.timeMs };
  } finally {
    rmSync(world.folder, { recursive: true });
  }
}

/** Empty entries stand in for the markers between the commands. */
function journalOf({ commands, end }: PlayedRegion): readonly Entry[] {
  const byIndex = new Map(commands.map((entry) => [entry.index, entry]));
  const entries: Entry[] = [];
  for (let index = 1; index <= end.index; index++) {
    const { command, timeMs = entries.at(-1)?.timeMs ?? 0 } = byIndex.get(index) ?? {};
    entries.push({
      index,
      term: end.term,
      timeMs,
      kind: command ? 'command' : 'noop',
      data: command ?? new Uint8Array(),
    });
  }
  return entries;
}
