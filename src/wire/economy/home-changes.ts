// Describes the calls and events by which older shards switch to homes, and by which a shard is drained.
import { shape } from '../calls/call-shape.ts';
import type { EventShape } from '../events/events.ts';
import { boolean, type Infer, integer, list, nothing, object, oneOf } from '../schema.ts';
import { HOMES } from './homes.ts';
import { SHARDS_MAX } from './journeys.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const logs = list(count, SHARDS_MAX);

/** Has the hub try to switch itself and these further shards. Nothing happens during an attempt, or soon after one. */
export const SWITCH_SHARDS = { name: `${HOMES}.switch`, shape: shape(logs, nothing, []) };

const step = object({ kind: oneOf(['pause', 'resume', 'begin']), round: count, further: logs });
export type SwitchStep = Infer<typeof step>;
/** The hub sends it to each further shard. */
export const switchStep: EventShape<SwitchStep> = { name: `${HOMES}.switchStep`, args: step };

const report = object({ round: count, isQuiet: boolean() });
export type SwitchReport = Infer<typeof report>;
/** A further shard answers each `pause` with it. */
export const switchReport: EventShape<SwitchReport> = { name: `${HOMES}.switchReport`, args: report };

/** Lists all drained shards, each with the shards that get its players. */
export const drains = list(object({ log: count, among: logs }), SHARDS_MAX);
export type Drains = Infer<typeof drains>;
export const DRAIN_SHARDS = { name: `${HOMES}.drain`, shape: shape(drains, nothing, []) };
