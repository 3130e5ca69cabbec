// Describes the calls of `$map`, the feature that stores which nodes, logs and tiles a growing world has.
//
// Nodes make them as services. The topology is a set of parts, such as one for each node, so a change sends only what
// differs.
import { type Shape, shape } from '../calls/call-shape.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object, text } from '../schema.ts';
import { STORE } from '../calls/levels.ts';

export const TOPOLOGY_FEATURE = '$map';
/** The audit log has a row of this table for each change of the topology. */
export const TOPOLOGY_CHANGES = 'topology.changes';
/** A write names its author in a part with this key. Readers of the topology ignore that part. */
export const AUTHOR_PART = 'author';
/** The part with the salts of signatures. The audit log shows that it changed, but not its values. */
export const SALTS_PART = 'salts';
export const NODES_MAX = 8_192;
export const LOGS_MAX = 4_096;
/** Regions count from 101, and two numbers are reserved. The numbers of bags have no room for higher ones. */
export const LOG_NUMBER_MAX = 4_200;
/** The store has the first. Erasures and announcements of rules use the second as a mark. */
export const RESERVED_LOG_NUMBERS: readonly number[] = [STORE, STORE + 1];
/** The parts of one command or one page stay below this, so that a command is under its 64 KiB. */
export const PAGE_BYTES_MAX = 56_000;
const PARTS_PER_PAGE_MAX = 4_096;

const revision = integer(0, Number.MAX_SAFE_INTEGER);
const key = text(0, 64);

/** `json` is `null` for a part that was removed. */
export const topologyPart = object({ key, json: nullable(text(0, PAGE_BYTES_MAX)) });
export type TopologyPart = Infer<typeof topologyPart>;
const parts = list(topologyPart, PARTS_PER_PAGE_MAX);

/**
 * Writes parts if the topology is still at revision `from`, and brings it to `to` with the last page. Only a whole
 * topology may have several pages. Its last page removes all other parts.
 */
const write = object({ from: revision, to: revision, isWhole: boolean(), isLast: boolean(), parts });
export type TopologyWrite = Infer<typeof write>;
export const writeTopology: Shape<TopologyWrite, null, 'outdated'> = shape(write, nothing, ['outdated']);

/** Asks for the parts that changed after a revision, in the order of their keys, beginning behind `after`. */
const since = object({ revision, after: key });
/** With `isWhole`, the pages have all parts, and the reader drops its others. The log may never have known those. */
const page = object({ latest: revision, parts, isWhole: boolean(), isLast: boolean() });
export type TopologyPage = Infer<typeof page>;
export const topologySince: Shape<Infer<typeof since>, TopologyPage, never> = shape(since, page, []);

/** Returns the first parts that fit one page. Keys and JSON are ASCII or nearly so, and a part always fits alone. */
export function firstPage(all: Iterable<TopologyPart>): readonly TopologyPart[] {
  const taken: TopologyPart[] = [];
  let bytes = 0;
  for (const part of all) {
    bytes += part.key.length + (part.json?.length ?? 0) + 8;
    if (taken.length > 0 && (bytes > PAGE_BYTES_MAX || taken.length === PARTS_PER_PAGE_MAX)) break;
    taken.push(part);
  }
  return taken;
}
