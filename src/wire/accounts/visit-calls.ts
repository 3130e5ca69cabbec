// How gateways report to a log which players are connected, so that its features learn who joins and leaves.
//
// `services/gateway/visits.ts` sends the reports, and `authoring/visits/visits-feature.ts` keeps them. Each gateway numbers
// its reports, and starts again after a restart.
import { shape } from '../calls/call-shape.ts';
import { boolean, type Infer, integer, list, object } from '../schema.ts';

/** Of the feature; no author's feature begins so. */
export const VISITS = '$visits';
export const TELL_VISITS = `${VISITS}.tell`;
/** Of a feature that hears of it: commands that the log itself decides. */
export const JOINED = '$joined';
export const LEFT = '$left';
/** In one command. */
export const CHANGES_MAX = 1_000;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const news = object({
  /** The gateway's own. */
  node: integer(1, 65_535),
  /** Rises from each start of the gateway to the next. */
  run: count,
  /** From 1 in each run, without a gap. */
  number: count,
  changes: list(object({ player: count, isHere: boolean() }), CHANGES_MAX),
});
export type VisitNews = Infer<typeof news>;

/**
 * A repeat changes nothing. Also said without changes, as a sign of life. `isKnown` false: the log counts this run as
 * over, and the gateway begins one above `run`.
 */
export const tellVisits = shape(news, object({ isKnown: boolean(), run: count }), []);

/** The arguments of `JOINED` and `LEFT`. */
export const visitor = object({ player: count });
