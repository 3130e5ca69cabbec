// Checks the goods and requests of a simulated world that has a catalogue or requests.
//
// `run.ts` calls it at the end of a run. `world/checks` has the checks themselves.
import { logRules } from '../../services/topology/log-rules.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import { type EconomyFindings, EconomyReplay, type EconomyScope } from '../../world/economy-replay.ts';
import type { EconomyActivity } from '../../world/checks/economy-activity.ts';
import { topologyOfNodes } from '../cluster/shipped-node.ts';
import type { RunProgress } from '../drills/run-progress.ts';

/** A dispatcher that found a log unreachable tries again well within this time. */
const REPLY_MS_MAX = 10_000;
const LOOK_EVERY_MS = 250;

/** Waits until each request has its reply, and returns what has happened so far. Players must have stopped. */
export async function checkEconomy(progress: RunProgress, scope: EconomyScope): Promise<EconomyActivity> {
  const replay = new EconomyReplay(scope);
  const endMs = progress.nowMs + REPLY_MS_MAX;
  let findings = replayAll(replay, progress);
  while (findings.openRequests.length > 0 && progress.nowMs < endMs && !progress.isOver) {
    await progress.for(LOOK_EVERY_MS);
    findings = replayAll(replay, progress);
  }
  const { verdicts } = progress.parts;
  for (const fault of [...findings.stacks, ...findings.slots, ...findings.audit]) verdicts.broken('GOLD', fault);
  for (const fault of [...findings.requests, ...findings.openRequests]) verdicts.broken('REQUEST', fault);
  return findings.activity;
}

function replayAll(replay: EconomyReplay, { parts }: RunProgress): EconomyFindings {
  const { world } = parts.cluster;
  const topology = topologyOfNodes(world);
  const histories = new Map([...parts.invariants.histories, ...parts.regionInvariants.histories]);
  for (const plan of [...topology.groups, ...topology.regions]) {
    const entries = histories.get(plan.number)?.applied() ?? [];
    replay.replay(surroundingsOf(topology, plan.number), logRules(plan, world), entries);
  }
  return replay.findings();
}
