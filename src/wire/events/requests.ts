// A request on its way from a region to the log that decides it, and the reply that stands in for its answer.
//
// `authoring/requests/ask.ts` sends the event, and `authoring/requests/requests-feature.ts` takes it. The answer returns as a shard's does.
import { type Decision, rejected } from '../../base/errors.ts';
import { shape } from '../calls/call-shape.ts';
import { decodeReply, type ServiceCall } from '../calls/command.ts';
import type { EventShape } from './events.ts';
import { CARRIED_BYTES_MAX, LATER } from '../economy/journeys.ts';
import { boolean, type Infer, integer, nothing, object, octets, text } from '../schema.ts';

/** This feature decides requests. Only worlds with requests have it. */
export const REQUESTS = '$requests';
/** This feature keeps a region's open requests, and takes their replies. */
export const REPLIES = '$replies';
/** Its table of the requests that wait for a reply. */
export const OPEN_REQUESTS = `${REPLIES}.open`;
/** This table has the requests that were open at a restore or an accepted loss. */
export const DOUBTFUL_REQUESTS = '$replies.doubtful';
/** Limits a request's arguments and its result, as JSON. Each must fit in an event, also between shards. */
export const REQUEST_BYTES_MAX = 1_800;

const count = integer(0, Number.MAX_SAFE_INTEGER);
/** `call` is `feature.request`. `args` is JSON, so that newer or older rules read the arguments by name. */
const request = object({
  session: count,
  number: count,
  player: count,
  call: text(1, 64),
  args: text(0, REQUEST_BYTES_MAX),
});
export type Request = Infer<typeof request>;
export const requested: EventShape<Request> = { name: `${REQUESTS}.asked`, args: request };

const passed = object({
  session: count,
  number: count,
  player: count,
  reply: octets(CARRIED_BYTES_MAX),
  isUndone: boolean(),
});
/** Carries a reply on to the zone that has a row which its rules need. */
export const replyPassed: EventShape<Infer<typeof passed>> = { name: `${REPLIES}.passed`, args: passed };

/** A region gets this call after a restore or an accepted loss. It returns how many requests were open. */
export const regionRestored: ServiceCall<null, number> = {
  name: `${REPLIES}.restored`,
  shape: shape(nothing, count, []),
};

/** The decision of a command that has asked another log. Its changes stay, and the reply replaces it in the session. */
export const AWAITS_REPLY: Decision<never> = rejected(LATER, REPLIES);

const LAST_BYTE = REPLIES.charCodeAt(REPLIES.length - 1);

/** Returns whether these bytes are `AWAITS_REPLY`. Each command of a region passes here, so one byte rules most out. */
export function awaitsReply(bytes: Uint8Array): boolean {
  if (bytes[bytes.length - 1] !== LAST_BYTE) return false;
  const reply = decodeReply(bytes);
  return reply.kind === 'rejected' && reply.reason === LATER && reply.detail === REPLIES;
}
