// Keeps a new shard or zone closed until it knows all bans and holds. Otherwise a banned player could play there.
//
// `group-changes.ts` and `tile-mover.ts` ask it. `sanctions-outbox.ts` sends the list, which may take minutes.
import {
  decidedSanctions,
  learnSanctions,
  MODERATION,
  SANCTIONS_AT_ONCE,
  sanctionsKnown,
} from '../../wire/staff/sanction-calls.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Topology } from '../topology/topology.ts';

/** Returns whether the log has all sanctions now. It sends the last page itself, because new ones may keep coming. */
export async function completeSanctions(route: AskingRoute, { groups }: Topology, log: number): Promise<boolean> {
  const source = groups.find(({ features }) => features.includes(MODERATION))?.number;
  if (source === undefined) return true;
  // A log rejects these queries if a studio's features have taken their names. Such a world has no sanctions.
  const known = await askService(route, { group: log, mode: 'query' }, sanctionsKnown, {});
  if (known.kind !== 'done') return known.kind === 'rejected';
  const rest = await askService(route, { group: source, mode: 'query' }, decidedSanctions, { after: known.value.upTo });
  if (rest.kind !== 'done') return rest.kind === 'rejected';
  const { list } = rest.value;
  if (list.length === 0) return true;
  const learned = await askService(route, { group: log, mode: 'command' }, learnSanctions, { list });
  return learned.kind === 'done' && list.length < SANCTIONS_AT_ONCE;
}
