// Reports in `status` that a world is only a copy, so that nobody takes it for the real one.
import { isSealed } from '../../services/topology/rewind.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';

/** It names no command. Staging worlds and rehearsals show it too, and a real restore would take their world's bucket. */
const TEXT = 'it calls nothing outside, and has no backup. That is right for tests, but keep real players out';

export function sealedCopy(topology: Topology): readonly TroubleView[] {
  return isSealed(topology) ? [{ node: 'copy of the past', about: 'copy', text: TEXT, times: 1, lastsMs: 0 }] : [];
}
