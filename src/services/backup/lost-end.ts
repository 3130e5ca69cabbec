// Finds out whether a timeline ends with a gap: some log goes on, and another doesn't.
//
// `reader.ts` asks. After a rest, one node's first bundle is minutes ahead of the others. So only markers count as play.
import { MOMENT_EVERY_MS, timeOfMoment } from '../../base/moment.ts';
import { ignoreDamage } from './backup-error.ts';
import type { Catalog } from './catalog.ts';
import { isSameStretch } from './node-index.ts';
import { readBundle } from './read-bundle.ts';
import { firstMomentOf } from './timeline.ts';

/** With a bundle for each moment, the logs of a healthy backup end within this time of each other. */
const LAG_MS_MAX = 10_000;

/** Returns the last moment of the longest log, if that has lost play. Throws `BackupError`. */
export async function lostEnd(catalog: Catalog, bundleMs: number = MOMENT_EVERY_MS): Promise<number | undefined> {
  const whole = catalog.spans.at(-1)?.to ?? firstMomentOf(catalog.id);
  const longest = [...catalog.logs.values()].flat().toSorted((a, b) => b.last.moment - a.last.moment)[0];
  const lagMs = LAG_MS_MAX + bundleMs - MOMENT_EVERY_MS;
  if (longest === undefined || timeOfMoment(longest.last.moment - whole) <= lagMs) return undefined;
  const { shelf, firstBundle, lastBundle, last } = longest;
  const moments = new Set<number>();
  for (let number = lastBundle; number >= Math.max(firstBundle, lastBundle - LAG_MS_MAX / MOMENT_EVERY_MS); number--) {
    const bundle = await readBundle(shelf, number).catch(ignoreDamage);
    const chunks = bundle?.runs.find((run) => isSameStretch(longest, run))?.chunks ?? [];
    for (const chunk of chunks) if (chunk.last.moment > whole) moments.add(chunk.last.moment);
    if (moments.size * MOMENT_EVERY_MS > lagMs) break;
    if (chunks.some(({ after }) => after.moment > 0 && after.moment <= whole)) return undefined;
  }
  return last.moment;
}
