// Reports in `status` that a world is only a copy, so that nobody takes it for the real one.
import { isSealed } from '../../services/topology/rewind.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';

const TEXT =
  'it calls nothing outside, and has no backup. For real players, run `bluemarble up --backup FOLDER` without --trial';

export function sealedCopy(topology: Topology): readonly TroubleView[] {
  return isSealed(topology) ? [{ node: 'copy of the past', about: 'copy', text: TEXT, times: 1, lastsMs: 0 }] : [];
}
