// Lets the space of a world with maps read the terrain of a region's log, and save stays there.
//
// `region-copies.ts` makes one for each copy.
import type { ReplicaSet } from '../../runtime/replica-set.ts';
import { decodeReply, serviceCommand } from '../../wire/calls/command.ts';
import { PLOTS, saveStays, type Terrain } from '../../world/terrain/terrain.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import type { MapLog } from './map-space.ts';

const SAVE = { name: `${PLOTS}.save`, shape: saveStays };

/** `partsNow` returns another list after each restore or change of rules. */
export function mapLogOf(
  set: Pick<ReplicaSet, 'propose' | 'applied' | 'standing'>,
  partsNow: () => readonly RunningFeature[],
  zone: Required<MapLog>['zone'] = () => undefined,
): MapLog {
  let parts: readonly RunningFeature[] | undefined;
  let plots: RunningFeature | undefined;
  return {
    zone,
    progress: () => ({ applied: set.applied, committed: set.standing.committed }),
    terrain() {
      if (parts !== partsNow()) {
        parts = partsNow();
        plots = parts.find(({ feature }) => feature.name === PLOTS);
      }
      return plots?.state as Terrain | undefined;
    },
    save(stays, done) {
      // Nobody is promised these places, so one copy is enough.
      set.propose(
        serviceCommand(SAVE, stays),
        (answer) => done(answer.kind === 'answered' && decodeReply(answer.reply).kind === 'done'),
        'one',
      );
    },
  };
}
