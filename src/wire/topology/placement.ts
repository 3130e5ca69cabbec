// Describes the calls of `placement`, which records each region's primary and the writes that a failover lost.
//
// Witnesses and region nodes ask them as services, an operator moves primaries; players never do. The
// appointments that they return are also pushed to nodes after each change.
import type { NodeId } from '../../base/id.ts';
import { shape } from '../calls/call-shape.ts';
import {
  boolean,
  distinct,
  type Infer,
  integer,
  list,
  nothing,
  nullable,
  object,
  oneOf,
  type Schema,
} from '../schema.ts';
import { LOG_NUMBER_MAX, LOGS_MAX, NODES_MAX } from './topology-calls.ts';

/** The name of the push that sends changed appointments to every region node. */
export const PLACEMENT_PUSH = 'placement';
const PLACED_REGIONS_MAX = LOGS_MAX;
/** A node's plan remembers so many of the IDs that it has replaced. */
export const REPLACED_IDS_MAX = 16;
export const COPIES_MAX = 9;
/** Only a world without panels has more witnesses than a group has members. */
const WITNESSES_MAX: number = NODES_MAX;
/** A statement about so many nodes takes 23 KiB. */
export const BEATING_NODES_MAX = 2_048;
/** Appointments that are remembered of each region; older ones are told by the logs of the nodes. */
export const APPOINTMENTS_MAX = 8;

/** `found` takes no more regions. */
export const FOUNDED_REGIONS_MAX = 64;
/** The calls `found` and `observe` keep their released limits, so that old entries replay as they were decided. */
const RELEASED = { witnessesMax: 64, regionsMax: FOUNDED_REGIONS_MAX, nodesMax: 256 } as const;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const node = integer(1, 65_535) as Schema<NodeId>;
const number = integer(1, LOG_NUMBER_MAX);
const nodes = (max: number): Schema<readonly NodeId[]> => distinct(list(node, max));
export const witnessList = distinct(list(node, WITNESSES_MAX));
export { node as nodeId, number as regionNumber };

/** A place in a region's log. */
const position = object({ epoch: count, sequence: count });
export type Position = Infer<typeof position>;

/** A region as its topology founds it; its first copy shall be its first primary. */
const foundedRegion = object({ number, copies: nodes(COPIES_MAX) });
export type FoundedRegion = Infer<typeof foundedRegion>;

const foundation = object({
  /** Grows with each change of the topology. It counts replaced nodes, lost nodes and revisions. */
  version: count,
  witnesses: nodes(RELEASED.witnessesMax),
  regions: list(foundedRegion, RELEASED.regionsMax),
});
export type Foundation = Infer<typeof foundation>;

/** Describes the logs with numbers `above` one and `upTo` another. A region that isn't listed or `kept` is forgotten. */
const followedPage = object({
  version: count,
  above: count,
  upTo: count,
  regions: list(foundedRegion, PLACED_REGIONS_MAX),
  kept: list(number, PLACED_REGIONS_MAX),
  replaced: list(object({ from: node, to: node }), NODES_MAX * REPLACED_IDS_MAX),
});
export type FollowedPage = Infer<typeof followedPage>;

const opinionOf = object({
  node,
  /** The newest process of the node that the witness heard; 0 for none. */
  incarnation: count,
  opinion: oneOf(['trusted', 'suspected', 'failed']),
});
export type NodeOpinion = Infer<typeof opinionOf>;

/** All that one witness thinks at one moment. */
export const statement = object({
  witness: node,
  /** Of the statement: a later one has a higher number, across restarts too. */
  number: count,
  opinions: list(opinionOf, BEATING_NODES_MAX),
});
export type Statement = Infer<typeof statement>;

/**
 * As the epoch of `heard`, it says that the copy has dropped an unreadable write since the last appointment. Its log
 * may have been longer. Stored promises have no field for that.
 */
export const UNKNOWN_END = 0;

/** A copy's answer to a fence: from now on it refuses everything of lower epochs. */
const copyPromise = object({
  region: number,
  /** The epoch that is being fenced for. */
  epoch: count,
  node,
  last: position,
  /** Its folder was empty or rebuilt: it can't vouch for what it once acknowledged. */
  isBlank: boolean(),
  /** The highest place that the copy ever heard to exist, on whatever copy. */
  heard: position,
});
export type CopyPromise = Infer<typeof copyPromise>;

/** What a node reports of the copy that it holds, at the epoch that it means. */
const ofCopy = { region: number, epoch: count, node };
const copyReport = object(ofCopy);
export type CopyReport = Infer<typeof copyReport>;
export type { CopyReport as Begun, CopyReport as Desertion, CopyReport as Return, CopyReport as Wiped };

/** What a copy had beyond the start of the epoch to whose log it went over, and has set aside. */
const foundTail = object({ ...ofCopy, from: position, to: position });
export type FoundTail = Infer<typeof foundTail>;

/** `acceptLoss`: appoints `to` though no majority of the copies has promised. Whatever only others hold is lost. */
const move = object({ region: number, to: node, acceptLoss: boolean() });
export type Move = Infer<typeof move>;

/** The acting primary ends in order, and hands its region over to another copy. */
const leave = object({ ...ofCopy, to: node });
export type Leave = Infer<typeof leave>;

/**
 * `moved` and `forced` are an operator's; `returned` to the first copy, which is a region's home; `left` by a
 * primary that ended in order; `deserted`: witnesses heard the primary, and a majority of the copies did not.
 * `copy-added` and `copy-removed` change the copies by one node, which the fence names in `to`. Without a node,
 * `copy-added` is a recount: see `world/placement/copy-steps.ts`.
 */
const cause = oneOf([
  'founded',
  'failed',
  'moved',
  'forced',
  'returned',
  'left',
  'deserted',
  'copy-added',
  'copy-removed',
]);

const appointment = object({
  epoch: count,
  primary: node,
  former: node,
  cause,
  atMs: count,
  /** The last place of the log that the new primary goes on from. */
  start: position,
  /** Entries of the former primary that were heard of and that the new one does not hold; 0: none. */
  mayLose: count,
  /** What returning copies did have beyond the start. */
  lost: list(object({ node, from: position, to: position }), COPIES_MAX),
});
export type Appointment = Infer<typeof appointment>;

/** A region and its standing appointment. */
const current = {
  number,
  copies: nodes(COPIES_MAX),
  epoch: count,
  primary: node,
  /** Where the epoch began. */
  start: position,
  /** Its log held something once: where all copies are blank, it is lost, and not yet to be begun. */
  isBegun: boolean(),
  /** Oldest first, the standing one last. */
  appointments: list(appointment, APPOINTMENTS_MAX),
};
/** What copies are asked to promise while a new primary is sought. `to`: whom an operator wants, else the freshest copy. */
const fence = { epoch: count, cause, to: nullable(node) };
export const placedRegion = object({ ...current, fence: nullable(object({ ...fence, promised: nodes(COPIES_MAX) })) });
export type PlacedRegion = Infer<typeof placedRegion>;

/** A fence as `placement` itself remembers it, with one promise of each copy that answered. */
const search = object({ ...fence, sinceMs: count, promises: list(copyPromise, COPIES_MAX) });
export type Search = Infer<typeof search>;
export const soughtRegion = object({ ...current, search: nullable(search) });
export type SoughtRegion = Infer<typeof soughtRegion>;

/** The whole of what `placement` remembers, in its snapshot. */
export const placementState = object({
  version: count,
  witnesses: nodes(WITNESSES_MAX),
  statements: list(statement, WITNESSES_MAX),
  regions: list(soughtRegion, PLACED_REGIONS_MAX),
});
/** What is told under `PLACEMENT_PUSH`: the regions that changed. */
export const placedRegions = list(placedRegion, PLACED_REGIONS_MAX);

/** What the witnesses together think of a node's newest process: how many doubt it, those that call it failed included. */
const nodeStanding = object({ node, incarnation: count, suspectedBy: count, failedBy: count });
export type NodeStanding = Infer<typeof nodeStanding>;
export const nodeStandings = list(nodeStanding, BEATING_NODES_MAX);
const placementView = object({
  witnesses: nodes(WITNESSES_MAX),
  nodes: nodeStandings,
  regions: placedRegions,
});
export type PlacementView = Infer<typeof placementView>;

const begunEpoch = object({ epoch: count });
/** Why a region is not handed over. */
const stays = ['is-primary', 'has-failed', 'being-fenced'] as const;

/** Makes regions known that are not yet, and exchanges replaced nodes; else it changes nothing. */
export const foundRegions = shape(foundation, nothing, []);
/** The same with panels. It forgets closed zones, and changes known copies only for replaced nodes. */
export const followTopology = shape(followedPage, nothing, []);
/** The primary asks for its copies in another order, with one node more, or with one node fewer. */
export const changeCopies = shape(object({ ...ofCopy, copies: nodes(COPIES_MAX) }), begunEpoch, [
  'no-such-region',
  'not-primary',
  'not-one-step',
  ...stays,
]);
const releasedStatement = object({ witness: node, number: count, opinions: list(opinionOf, RELEASED.nodesMax) });
/** `latest` is the highest number of a statement by this witness: the next must be above it. */
export const observe = shape(releasedStatement, object({ latest: count }), ['no-such-witness']);
export const promiseEpoch = shape(copyPromise, nothing, ['no-such-region', 'not-a-copy', 'not-being-fenced']);
/** A primary found its folder empty, and was not appointed with an empty one. */
export const reportWiped = shape(copyReport, nothing, ['no-such-region', 'not-primary']);
/** A primary has a log on its disk; it serves nobody before placement knows. */
export const reportBegun = shape(copyReport, nothing, ['no-such-region', 'not-primary']);
export const reportTail = shape(foundTail, nothing, ['no-such-region', 'no-such-epoch']);
export const movePrimary = shape(move, begunEpoch, ['no-such-region', 'not-a-copy', ...stays, 'majority-lives']);
/** The acting primary hands its region over to the first of its copies. */
export const returnHome = shape(copyReport, begunEpoch, ['no-such-region', 'not-primary', ...stays]);
export const leaveRegion = shape(leave, begunEpoch, ['no-such-region', 'not-primary', 'not-a-copy', ...stays]);
/** A majority of a region's copies hears each other and not its primary; the node is one that could be primary instead. */
export const reportDesertion = shape(copyReport, begunEpoch, ['no-such-region', 'not-primary', 'not-a-copy', ...stays]);
export const readPlacement = shape(nothing, placementView, []);
