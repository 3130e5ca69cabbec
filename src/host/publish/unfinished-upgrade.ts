// Corrects what a trial promises while a node may still run a release before 0.3.0.
//
// `publish` and `up` call it. The trial decides by the newest revision, but until the upgrade ends, the logs don't.
import { StartError } from '../../adapters/node/start-error.ts';
import type { CatalogueChanges } from '../code/catalogue-change.ts';
import type { MapChanges } from '../code/map-changes.ts';

/** Returns the further obstacles to a rollback. Throws `StartError` for a change that must wait for the upgrade. */
export function checkDuringUpgrade(maps: MapChanges, { props }: CatalogueChanges): readonly string[] {
  const [harm] = [
    ...maps.removed.map((name) => `would delete players' rows with the map "${name}"`),
    ...props.removed.map((name) => `can't drop the property "${name}"`),
  ];
  if (harm !== undefined) {
    throw new StartError(
      `Nothing was changed: a machine may still run 0.2.0, which ${harm}. Keep the previous file, and publish this one when all machines are upgraded.`,
    );
  }
  return props.added.length + props.changed.length > 0 ? ['a machine runs 0.2.0'] : [];
}
