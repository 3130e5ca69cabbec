// Writes a true cut to the disks of a new simulated world.
import assert from 'node:assert/strict';
import { markTime, momentOfEntry, timeOfMoment } from '../../../src/base/moment.ts';
import { decodeMembership } from '../../../src/protocols/raft/entry-codec.ts';
import type { LogWrite, Snapshot } from '../../../src/protocols/raft/messages.ts';
import { Checkpoints } from '../../../src/runtime/checkpoints.ts';
import { stateHead } from '../../../src/runtime/copy-journal.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import { recoverJournal } from '../../../src/runtime/journal-recovery.ts';
import { Journal } from '../../../src/runtime/journal.ts';
import type { Disk } from '../../../src/runtime/ports.ts';
import { holdersOf } from '../../../src/services/topology/growth.ts';
import { withHistory } from '../../../src/services/topology/lineage.ts';
import { rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { storeHolders } from '../../../src/services/topology/store-plan.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import type { Cluster } from '../../../src/sim/cluster/cluster.ts';
import { STORE } from '../../../src/wire/calls/levels.ts';
import { BEGAN_MS, type TroubledPlay } from './troubled-play.ts';
import { byMarkers, type CutLog, type TrueCuts } from './true-cuts.ts';

export interface RestoredDisks {
  readonly topology: Topology;
  /** Fills the disks of a cluster with that topology. */
  writeTo(cluster: Cluster): void;
}

/** `cuts` stands at the moment. */
export async function restoredDisks(play: TroubledPlay, cuts: TrueCuts, moment: number): Promise<RestoredDisks> {
  const old = play.game.judged.cluster;
  const { revision: _, ...published } = old.world.topology;
  const then = play.topologies.get(cuts.revision) ?? assert.fail(`no revision ${cuts.revision}`);
  const topology = {
    ...withHistory(then, published),
    rewind: rewindToBackup(timeOfMoment(moment), BEGAN_MS + play.nowMs),
  };
  const states = cuts.logs
    .filter(({ entries }) => entries.length > 0)
    .map((log) => ({ ...log, ...stateOf(log, topology) }));
  const writeTo = ({ globals, regions }: Cluster): void => {
    for (const { number, name, snapshot, holders } of states) {
      const { state: _state, ...reset } = snapshot;
      for (const node of holders) {
        const { disk } = regions.get(node)?.drives.get(number) ?? globals.get(node)?.drive ?? assert.fail(name);
        new Checkpoints(disk).save(name, snapshot);
        writeLog(disk, number, { reset, entries: [] });
      }
    }
    for (const node of storeHolders(topology)) {
      const [from, to] = [old.regions, regions].map((hosts) => hosts.get(node)?.store?.drive.disk);
      const entries = (from && recoverJournal(from).recovered.get(STORE)?.entries) ?? [];
      const end = entries.findIndex((entry) => byMarkers(entry, moment));
      assert.ok(to && end >= 0 && entries[0]?.index === 1, `node ${node} lacks a part of the store's log`);
      writeLog(to, STORE, { entries: entries.slice(0, end) });
    }
  };
  return { topology, writeTo };
}

function stateOf({ number, ruled, entries }: CutLog, { groups, regions }: Topology) {
  const group = groups.find((plan) => plan.number === number);
  const plan = group ?? regions.find((each) => each.number === number);
  const { index, term, timeMs } = entries.at(-1) ?? MARK_NONE;
  const named = entries.findLast(({ kind }) => kind === 'configuration');
  const incoming = group?.founders ?? group?.members ?? [];
  const head = group ? [] : stateHead([{ epoch: term, first: 1 }]);
  const snapshot: Snapshot = {
    index,
    term,
    ...markTime(timeMs, Math.max(...entries.map(momentOfEntry))),
    digest: 0,
    membership: named ? decodeMembership(named.data) : { ...MARK_NONE.membership, incoming },
    state: Uint8Array.from([...head, ...ruled.machine.snapshot()]),
  };
  return { snapshot, holders: plan ? holdersOf(plan) : [] };
}

function writeLog(disk: Disk, number: number, write: LogWrite): void {
  const { journal } = Journal.open(disk, { segmentBytes: 64 * 1_024 });
  journal.stage(number, { hardState: { term: write.reset?.term ?? 1, votedFor: undefined }, ...write });
  journal.flush(() => journal.close());
}
