// Finds regions whose primary has lost most of its copies, and so can't confirm writes.
//
// `view.ts` shows them as troubles. Such a region has a primary and no election, so nothing else in `status` shows it.
import { majority } from '../../base/quorum.ts';
import type { NodeView, RegionView, TroubleView } from '../../wire/status/world-view.ts';

type Placed = Pick<RegionView, 'region' | 'primary' | 'isSought' | 'copies'>;

/** Returns the nodes of the region's copies that the global nodes can't reach. */
export function failedCopies({ copies }: Placed, nodes: readonly NodeView[]): readonly string[] {
  const hasFailed = (name: string): boolean => nodes.some((node) => node.name === name && node.standing === 'failed');
  return copies.map(({ name }) => name).filter(hasFailed);
}

export function lonePrimaries(regions: readonly Placed[], nodes: readonly NodeView[]): readonly TroubleView[] {
  return regions.flatMap((placed) => {
    const { region, primary, isSought, copies } = placed;
    const failed = failedCopies(placed, nodes);
    const living = copies.length - failed.length;
    if (primary === undefined || isSought || failed.includes(primary) || living >= majority(copies.length)) return [];
    const text =
      `only ${living} of ${copies.length} copies of ${region} run, so its writes that need a quorum fail. ` +
      `Start ${failed.join(' or ')}. If they are gone for good, run \`bluemarble node replace ${failed[0]}\``;
    return [{ node: primary, about: `copies of ${region}`, text, times: 1, lastsMs: 0 }];
  });
}
