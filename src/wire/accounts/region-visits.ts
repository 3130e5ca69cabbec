// How a region's primary reports arrivals and departures to its log, and how that log reports them to the economy.
//
// `services/space/arrivals.ts` makes the call, and `world/visits/region-visits.ts` answers it. `authoring/events/whereabouts.ts`
// takes the event.
import { shape } from '../calls/call-shape.ts';
import type { EventShape } from '../events/events.ts';
import { boolean, type Infer, integer, list, nothing, object } from '../schema.ts';

/** These two features come together. No author's feature begins with a dollar. */
export const REGION_VISITS = '$region-visits';
export const WHEREABOUTS = '$whereabouts';
/** A feature with `joined` refuses the commands of players outside its region with this reason. */
export const NOT_HERE = 'not-here';
/** A zoned log could do nothing of a report, because it must fetch the players' rows first. */
export const ROWS_ABSENT = 'rows-absent';
/** One report or event names at most this many players. So many fit into an event. */
export const REPORTED_MAX = 120;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const changes = list(object({ player: count, isHere: boolean() }), REPORTED_MAX);
export type VisitChanges = Infer<typeof changes>;

/** A repeated report changes nothing. */
export const reportVisits = { name: `${REGION_VISITS}.report`, shape: shape(changes, nothing, [ROWS_ABSENT]) };

export interface VisitsChanged {
  /** The region's time, which orders the news of different regions. */
  readonly atMs: number;
  readonly changes: VisitChanges;
}

export const visitsChanged: EventShape<VisitsChanged> = {
  name: `${WHEREABOUTS}.changed`,
  args: object({ atMs: count, changes }),
};

/** The logs of a region with zones send this instead. Their events can overtake each other, so the times decide. */
export const zoneVisitsChanged: EventShape<VisitsChanged & { readonly region: number }> = {
  name: `${WHEREABOUTS}.changed-in`,
  args: object({ region: count, atMs: count, changes }),
};
