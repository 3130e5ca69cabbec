// The simulator compares a copy's promise with the disk of its author.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { RunProgress } from '../../../src/sim/drills/run-progress.ts';
import { JudgedWorld } from '../../../src/sim/judged-world.ts';
import { calmPlan } from '../../../src/sim/plan/plan.ts';
import { asSmall, stockWorld } from '../../../src/sim/play/worlds.ts';
import { serviceCommand } from '../../../src/wire/calls/command.ts';
import { encodePeerMessage } from '../../../src/wire/peers/peer.ts';
import { promiseEpoch } from '../../../src/wire/topology/placement.ts';

test("a promise that isn't on disk counts against its author, and not against a member that forwards it", async () => {
  const world = asSmall(stockWorld);
  const plan = calmPlan(1, { hasRegions: true, hasStore: false });
  const judged = new JudgedWorld({ plan, world, topology: world.topology });
  judged.cluster.startAll();
  await new RunProgress({ ...judged, electionMs: 300, mark: () => {} }).for(100);
  const last = { epoch: 0, sequence: 0 };
  const promise = { region: 101, node: nodeId(1), epoch: 9, last, heard: last, isBlank: true };
  const body = serviceCommand({ name: 'placement.promise', shape: promiseEpoch }, promise);
  const brokenBy = (from: number, isForwarded: boolean): string | undefined => {
    const frame = encodePeerMessage({ kind: 'ask', number: 1, group: 4, mode: 'command', body, isForwarded });
    judged.regionInvariants.sent(from, from + 1, frame);
    return judged.verdicts.first?.invariant;
  };
  assert.deepEqual([brokenBy(2, true), brokenBy(1, false)], [undefined, 'MV']);
});
