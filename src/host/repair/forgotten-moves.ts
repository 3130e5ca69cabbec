// Keeps a copy of a zoned log from going on alone if it lacks moves that the region's other logs remember.
//
// `promoting.ts` asks before it accepts a loss. A log without a majority commits nothing, so no letter leaves it
// meanwhile, and it confirms none. The answer therefore still holds at the promotion.
import { zonesOf } from '../../services/topology/growth.ts';
import type { RegionPlan, Topology } from '../../services/topology/topology.ts';
import type { CopyStatus } from '../../wire/status/status.ts';
import { haveSameMoves } from '../../world/zones/lost-moves.ts';
import type { Statuses } from '../status/awaited-members.ts';

/** Returns why the copy of `region` at `node` must not become primary, or `undefined`. */
export function forgottenMoves(
  topology: Topology,
  statuses: Statuses,
  { region, node }: { readonly region: string; readonly node: string },
): string | undefined {
  const plan = topology.regions.find(({ name }) => name === region);
  const whole = plan?.zoneOf ?? plan?.number ?? 0;
  if (plan === undefined || zonesOf(topology, whole).length === 0) return undefined;
  const copy = statuses.get(node)?.copies.find((each) => each.region === region);
  if (copy === undefined) return `Refused: the copy of ${region} at ${node} doesn't answer. Start that node first.`;
  const own = { log: plan.number, letters: copy.letters ?? [] };
  for (const other of topology.regions.filter((each) => each !== plan && (each.zoneOf ?? each.number) === whole)) {
    const newest = newestCopy(statuses, other);
    if (newest === undefined)
      return `Refused: ${region} must be compared with ${other.name}, and no copy of that answers. Start one first.`;
    if (!haveSameMoves(own, { log: other.number, letters: newest.letters ?? [] }))
      return (
        `Refused: the copy of ${region} at ${node} and ${other.name} remember different moves, so rows would be doubled or lost. ` +
        'Start a lost copy. If all are gone for good, start the world from a backup with `bluemarble up --backup ADDRESS --replace`.'
      );
  }
  return undefined;
}

function newestCopy(statuses: Statuses, { name }: RegionPlan): CopyStatus | undefined {
  const copies = [...statuses.values()].flatMap((status) => status.copies.filter(({ region }) => region === name));
  return (
    copies.find(({ isServing }) => isServing) ?? copies.toSorted((a, b) => b.epoch - a.epoch || b.last - a.last)[0]
  );
}
