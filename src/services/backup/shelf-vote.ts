// Tells one rolled-back disk from a copy of the whole world, by asking the members of the group `world`.
//
// `node-backup.ts` asks when its shelf is ahead of its disk. A world runs only with most of these members, and each of
// them stores a bundle at every tick. So if half still have their own shelves, no other world has gone on.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { decodeWith, encodeWith, type Infer, oneOf, text } from '../../wire/schema.ts';

const TOPIC = 'backup-shelf';
const ANSWER_MS_MAX = 1_000;
const timelineName = text(1, 64);
const shelfState = oneOf(['own', 'overtaken', 'unknown'] as const);
export type ShelfState = Infer<typeof shelfState>;

/** The node's links carry these requests. */
export interface ShelfRequests {
  serve(topic: string, serve: (body: Uint8Array) => Promise<Uint8Array>): void;
  ask(node: NodeId, topic: string, body: Uint8Array, withinMs: number): Promise<Uint8Array | undefined>;
}

export function serveShelfState(requests: ShelfRequests, stateIn: (timeline: string) => ShelfState): void {
  requests.serve(TOPIC, async (body) => encodeWith(shelfState, stateIn(decodeWith(timelineName, body))));
}

/** Returns `overtaken` if most members say so, and `own` if too few are left who could. */
export async function stateOfMost(
  requests: ShelfRequests,
  members: readonly NodeId[],
  timeline: string,
): Promise<ShelfState> {
  const body = encodeWith(timelineName, timeline);
  const replies = await Promise.all(members.map((node) => requests.ask(node, TOPIC, body, ANSWER_MS_MAX)));
  const { own = [], overtaken = [] } = Object.groupBy(replies, (reply) =>
    reply === undefined ? 'unknown' : decodeWith(shelfState, reply),
  );
  if (overtaken.length >= majority(members.length)) return 'overtaken';
  return members.length - own.length < majority(members.length) ? 'own' : 'unknown';
}
