// Tells one rolled-back disk from a copy of the whole world, by asking the members of the group `world`.
//
// `node-backup.ts` asks when its shelf is ahead of its disk. A world runs only with most of these members, and each of
// them stores a bundle for every moment. So if half still have their own shelves, no other world has gone on.
// The members also say whether their world is in play, because no copy may close such a world.
// A node that has read of a restore needs no vote, and only passes the news on.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import { boolean, decodeWith, encodeWith, type Infer, object, oneOf, text } from '../../wire/schema.ts';

const TOPIC = 'backup-shelf';
const REPLACED_TOPIC = 'backup-replaced';
const ANSWER_MS_MAX = 1_000;
const timelineName = text(1, 64);
const shelfState = object({ shelf: oneOf(['own', 'overtaken', 'unknown'] as const), isInPlay: boolean() });
export type ShelfState = Infer<typeof shelfState>;

/** The node's links carry these requests. */
export interface ShelfRequests {
  serve(topic: string, serve: (body: Uint8Array, from: NodeId) => Promise<Uint8Array>): void;
  ask(node: NodeId, topic: string, body: Uint8Array, withinMs: number): Promise<Uint8Array | undefined>;
}

export function serveShelfState(requests: ShelfRequests, stateIn: (timeline: string) => ShelfState): void {
  requests.serve(TOPIC, async (body) => encodeWith(shelfState, stateIn(decodeWith(timelineName, body))));
}

/** The result is `overtaken` if most members say so, and `own` if too few are left who could. One in play counts for all. */
export async function stateOfMost(
  requests: ShelfRequests,
  members: readonly NodeId[],
  timeline: string,
): Promise<ShelfState> {
  const body = encodeWith(timelineName, timeline);
  const replies = await Promise.all(members.map((node) => requests.ask(node, TOPIC, body, ANSWER_MS_MAX)));
  const states = replies.flatMap((reply) => (reply === undefined ? [] : decodeWith(shelfState, reply)));
  const { own = [], overtaken = [] } = Object.groupBy(states, ({ shelf }) => shelf);
  const isInPlay = states.some((state) => state.isInPlay);
  if (overtaken.length >= majority(members.length)) return { shelf: 'overtaken', isInPlay };
  return { shelf: members.length - own.length < majority(members.length) ? 'own' : 'unknown', isInPlay };
}

export function serveReplaced(requests: ShelfRequests, heard: (timeline: string, from: NodeId) => void): void {
  requests.serve(REPLACED_TOPIC, async (body, from) => {
    heard(decodeWith(timelineName, body), from);
    return new Uint8Array();
  });
}

/** Tells a node that another world owns this timeline's bucket. */
export function tellReplaced(requests: ShelfRequests, node: NodeId, timeline: string): void {
  void requests.ask(node, REPLACED_TOPIC, encodeWith(timelineName, timeline), ANSWER_MS_MAX);
}
