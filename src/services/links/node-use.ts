// Says whether a node is unused: no player is connected to it, and its logs stand still.
//
// `node.ts` gives it to the `Peers` port, which lets the links between unused nodes rest.
import type { Clock, PlayerListener } from '../../runtime/ports.ts';

/** Outlasts the gaps within a failover or an operator's change. */
export const UNUSED_AFTER_MS = 5_000;

/** Returns a function to call several times a second. It answers false at the first sign of use. */
export function watchUse(
  clock: Pick<Clock, 'monotonicMs'>,
  players: Pick<PlayerListener, 'links'> | undefined,
  logs: { readonly progress: number },
): () => boolean {
  let [known, usedMs] = [logs.progress, clock.monotonicMs()];
  return () => {
    const [progress, nowMs] = [logs.progress, clock.monotonicMs()];
    if (progress !== known || (players?.links ?? 0) > 0) [known, usedMs] = [progress, nowMs];
    return nowMs - usedMs >= UNUSED_AFTER_MS;
  };
}
