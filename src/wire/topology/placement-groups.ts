// Describes the calls that `placement` gains in a world with panels of witnesses.
//
// There, each placement group has its own witnesses. A numbered set of witnesses is a panel. Panel 0 is the set of all
// global nodes, which a world has until it gets panels. Nodes make these calls as services.
import { shape } from '../calls/call-shape.ts';
import {
  nodeId,
  nodeStandings,
  placedRegion,
  regionNumber,
  soughtRegion,
  statement,
  witnessList,
} from './placement.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object } from '../schema.ts';
import { LOGS_MAX, NODES_MAX } from './topology-calls.ts';

/** While a group has so many former panels, its witnesses don't change again. */
export const FORMER_PANELS_MAX = 16;
/** A region usually takes less than 200 bytes, and never more than 3,000. */
export const REGIONS_PER_PAGE_MAX = 256;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const group = regionNumber;

const panel = object({ number: count, witnesses: witnessList });
export type Panel = Infer<typeof panel>;
const formerPanels = list(panel, FORMER_PANELS_MAX);

/** `version` is that of the topology which named the current panel. Leases of the `former` panels may still run. */
const panels = object({ version: count, current: panel, former: formerPanels });
export type Panels = Infer<typeof panels>;

/** `wanted` are the group's members in the witness's topology, and `living` are all its global nodes. */
const enlistment = object({
  witness: nodeId,
  version: count,
  wanted: witnessList,
  living: list(nodeId, NODES_MAX),
});
export type Enlistment = Infer<typeof enlistment>;

/** `stamp` counts the group's changes. `handedTo` is the group that has appointed the region since this epoch. */
const stampedRegion = object({ stamp: count, handedTo: nullable(group), region: placedRegion });
export type StampedRegion = Infer<typeof stampedRegion>;
const stampedRegions = list(stampedRegion, REGIONS_PER_PAGE_MAX);

/** The changes up to the stamp `upTo`. `nodes` is `null` if no witness has said anything new. */
const changes = object({
  upTo: count,
  isLast: boolean(),
  panel,
  nodes: nullable(nodeStandings),
  regions: stampedRegions,
});
export type PlacementChanges = Infer<typeof changes>;

/** The value of `PLACEMENT_PUSH` once a witness has enlisted. It has no regions if the panel has changed. */
export const pushedChanges = object({ group: count, regions: stampedRegions });
export type PushedChanges = Infer<typeof pushedChanges>;

/** `region` is `null` until the group has appointed the region for the last time. */
const handedRegion = object({ number: regionNumber, to: group, region: nullable(soughtRegion) });
export type HandedRegion = Infer<typeof handedRegion>;

/** A snapshot has this after `placementState`, once a witness has enlisted. */
export const groupState = object({
  version: count,
  panel: count,
  former: formerPanels,
  enlisted: witnessList,
  handed: list(handedRegion, LOGS_MAX),
  stamp: count,
  statedAt: count,
  stamps: list(object({ number: regionNumber, stamp: count }), LOGS_MAX),
});
export type GroupState = Infer<typeof groupState>;

/** The witness promises to acknowledge heartbeats only under a mandate, and asks for the panel that its topology names. */
export const enlist = shape(enlistment, panels, []);
export const readPanels = shape(nothing, panels, []);
/** No lease of a panel below this number runs any more. */
export const dismissPanels = shape(object({ below: count }), nothing, []);
/** As `observe`, from a witness that has enlisted. */
export const testify = shape(statement, object({ latest: count }), ['no-such-witness']);
export const readChanges = shape(object({ after: count }), changes, ['not-enlisted']);
/** Starts to hand a region to another group. Returns the region once this group has let go of it, and `null` until then. */
export const handRegion = shape(object({ region: regionNumber, to: group }), nullable(soughtRegion), [
  'no-such-region',
  'not-enlisted',
]);
/** The group appoints this region from now on. */
export const takeRegion = shape(soughtRegion, nothing, ['not-enlisted']);
/** A copy reports a later appointment than the group has after an accepted loss. Any other report changes nothing. */
export const recallRegion = shape(placedRegion, nothing, []);
