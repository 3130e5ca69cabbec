// Drains the gateway that `bluemarble up --gateway` has added, when its supervisor stops.
//
// `run.ts` calls it before it stops the node. If the world doesn't take the change, the gateway stays in the topology,
// and its next start finds it there.
import type { AddNodes } from '../../services/changes/added-nodes.ts';
import { waitFor } from '../core/waits.ts';
import { answerChange, type GrowingWorld } from './change-desk.ts';

/** That outlasts an election. With a last attempt, it stays within the 30 s that Kubernetes gives a pod. */
const TRY_MS_MAX = 8_000;
const AGAIN_MS = 500;

/** Returns a sentence for the supervisor's output. `isHurried` ends the attempts early. */
export async function drainOwnGateway(
  world: GrowingWorld,
  { nodes }: AddNodes,
  isHurried: () => boolean,
): Promise<string> {
  const { clock } = world;
  const untilMs = clock.monotonicMs() + TRY_MS_MAX;
  for (;;) {
    const answer = await answerChange(world, {
      kind: 'wish',
      wish: { kind: 'drain-nodes', nodes },
      by: nodes.join(),
      mayReturn: true,
    });
    if (!('sentence' in answer)) return 'the gateway is drained';
    if (answer.kind === 'refused' || isHurried() || clock.monotonicMs() >= untilMs)
      return `the gateway isn't drained. ${answer.sentence} Start it again, or run \`bluemarble node drain ${nodes.join(' ')}\`.`;
    await waitFor(clock, AGAIN_MS).over;
  }
}
