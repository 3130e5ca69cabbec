// Describes the status that a node reports at `/v1/status`. It must be cheap to make.
//
// Nodes fill it, the CLI and the live screen read it, `services/monitoring/metrics` writes it for Prometheus. All
// times in milliseconds, all counts since the process started unless said otherwise.
import type { Maintenance } from '../clients/door.ts';
import type { BackupStatus } from './backup-status.ts';
import type { NodeId } from '../../base/id.ts';
import type { NodeStanding, PlacedRegion } from '../topology/placement.ts';
import type { Finding } from './findings.ts';
import type { RefusedInLog } from './order-counts.ts';

/**
 * The roles of a group's member. A `healing` member's disk has lost entries, so it doesn't vote until it has them
 * again.
 */
export const groupRoles = ['leader', 'follower', 'candidate', 'learner', 'healing'] as const;

/**
 * The roles of a region's copy.
 *
 * - `fenced`: it has accepted an epoch, but doesn't know that epoch's primary.
 * - `catching-up`: it's receiving the state.
 * - `blank`: its disk is new, or has less than the copy may have acknowledged.
 */
export const copyRoles = ['primary', 'replica', 'fenced', 'catching-up', 'blank'] as const;

/** The progress of one member of a group. */
export interface MemberStatus {
  readonly node: NodeId;
  /** The highest index known to be on the member's disk. Only the leader knows it. */
  readonly match: number;
  /** How many entries the member is behind the leader. */
  readonly lag: number;
  /** How the leader replicates to the member. `lost` means that the group gave it up, and it isn't replaced yet. */
  readonly state: 'probe' | 'replicate' | 'snapshot' | 'self' | 'lost';
}

/** The status of a group at one of its members. */
export interface GroupStatus {
  readonly group: string;
  readonly role: (typeof groupRoles)[number];
  readonly term: number;
  readonly leader: NodeId | undefined;
  readonly commit: number;
  /** The highest index that this member knows to be committed. Its own log may be shorter. */
  readonly decided: number;
  readonly applied: number;
  readonly last: number;
  /** The term of the last entry. The log that ends in the later term is newer. It's absent if the log is in etcd. */
  readonly lastTerm?: number;
  /** The time of the last entry, in Unix milliseconds. */
  readonly lastTimeMs?: number;
  readonly snapshot: number;
  /** The CRC-32C of the state at `hashedIndex`. It's equal on all members at the same index. */
  readonly stateHash: number;
  readonly hashedIndex: number;
  /** The size of the state when it was last saved or hashed. */
  readonly stateBytes?: number;
  /** The log's time of the oldest state on this disk. It's absent if there is none. */
  readonly oldestMs?: number | undefined;
  /** How many commands and queries are waiting for an answer at this member. */
  readonly waiting: number;
  /** How many queries this member has answered. */
  readonly reads: number;
  readonly members: readonly MemberStatus[];
  /**
   * The nodes that this member's log names. It's present only while the group changes its members to match the
   * topology.
   */
  readonly membership?: Readonly<Record<'incoming' | 'outgoing' | 'learners', readonly NodeId[]>>;
}

/** The progress of one copy of a region, as another copy knows it. Unknown fields are absent. */
export interface CopyPlace {
  readonly node: NodeId;
  readonly last?: number | undefined;
  readonly applied?: number | undefined;
  /** How many entries the copy is behind the primary. */
  readonly lagEntries?: number | undefined;
  /** The greatest possible age of the copy's state, by its own clock. */
  readonly lagMs?: number | undefined;
  /** Whether the copy is fewer than `lagEntriesMax` entries behind. The default limit is 100. */
  readonly isHealthy: boolean;
  /** Whether the copy is new, or has less than it may have acknowledged. It then doesn't count for a majority. */
  readonly isBlank: boolean;
}

/** The status of a region's copy at the node that holds it. */
export interface CopyStatus {
  readonly region: string;
  readonly role: (typeof copyRoles)[number];
  /** The highest epoch that the copy has accepted. It ignores messages from older epochs. */
  readonly epoch: number;
  readonly primary: NodeId | undefined;
  /** Whether this copy is the primary, and is currently sure that no other copy serves. */
  readonly isServing: boolean;
  /** Whether this copy is in a majority whose copies reach each other, but not the primary. */
  readonly isDeserted: boolean;
  readonly isHealthy: boolean;
  readonly last: number;
  readonly durable: number;
  readonly committed: number;
  readonly applied: number;
  readonly checkpoint: number;
  readonly lagEntries?: number | undefined;
  readonly lagMs?: number | undefined;
  readonly waiting: number;
  /** The CRC-32C of the state at `hashedSequence`. It's equal on all copies at the same position. */
  readonly stateHash: number;
  readonly hashedSequence: number;
  /** The log's time of the oldest state on this disk. It's absent if there is none. */
  readonly oldestMs?: number | undefined;
  readonly copies: readonly CopyPlace[];
  /** The copies that are joining or leaving. They get the log, but don't count for a majority. */
  readonly learners?: readonly CopyPlace[];
  /** The entries that this copy had, and that the region lost in a failover. The oldest come first. */
  readonly lostTails: readonly LostRange[];
  /** It's absent in a region without zones. */
  readonly letters?: readonly LetterCounts[];
}

/** Counts the pieces of letters between a copy's log and another `log` of its region. */
export interface LetterCounts {
  readonly log: number;
  readonly sent: number;
  /** The copy still keeps these of the sent pieces, and would send them again. */
  readonly waiting: number;
  readonly taken: number;
}

/** A range of lost entries, including both ends. */
export interface LostRange {
  readonly fromEpoch: number;
  readonly fromSequence: number;
  readonly toEpoch: number;
  readonly toSequence: number;
}

export const storeRoles = ['copy', 'starting', 'blank'] as const;

/** The status of this node's copy of the CRDT store. */
export interface StoreStatus {
  /**
   * A `blank` copy has less than it may have acknowledged. A `starting` copy is asking the others what they know of it.
   */
  readonly role: (typeof storeRoles)[number];
  /** The replica number under which this copy makes changes. It's 0 while the copy has chosen none. */
  readonly replica: number;
  /** The other copies. `behind` counts this copy's changes that the other isn't known to have. */
  readonly copies: readonly { readonly node: NodeId; readonly isUp: boolean; readonly behind: number }[];
  /** How many records the copy has written to its journal since it was created. */
  readonly applied: number;
  readonly checkpoint: number;
  /** The time of the oldest state on this disk. It's absent if there is none. */
  readonly oldestMs?: number | undefined;
  readonly waiting: number;
  /** How many reliable calls to logs are still unanswered. It includes those of other copies that this one knows of. */
  readonly errands?: number;
  /** How many of those calls wait for each stock feature that the world doesn't list. It's absent if none does. */
  readonly unlisted?: Readonly<Record<string, number>>;
}

/**
 * The stages of an overloaded region or zone, in order. Each one includes those before it.
 *
 * - `slow-creatures`: creatures think less often.
 * - `slow-ticks`: a tick takes 250 ms.
 * - `newcomers-wait`: players who want to join a crowd wait in line.
 */
export const loadStages = ['normal', 'slow-creatures', 'slow-ticks', 'newcomers-wait'] as const;
export type LoadStage = (typeof loadStages)[number];

/** This many players close together are a crowd. */
export const CROWD_PLAYERS = 50;

/** How busy the primary of a region or zone is. */
export interface SpaceLoad {
  /** The share of a core that the node's event loop used in the last second, from 0 to 1. */
  readonly load: number;
  readonly stage: LoadStage;
  /** How many newcomers wait in line. */
  readonly waiting: number;
  /** It's present if the log is overloaded, and nearly all its players stand in one smallest tile. */
  readonly isOneTile?: boolean;
  /** Why the region's features can't be zoned. It's present only while the log is overloaded. */
  readonly zoneFault?: string;
}

/**
 * The players and ticks of a region whose primary this node is. The load is absent if several
 * nodes share a process.
 */
export interface SpaceStatus extends Partial<SpaceLoad> {
  readonly region: string;
  /** How many players are in the region, from all gateways. */
  readonly players: number;
  readonly ticks: number;
  /** The longest tick of the last ten seconds. */
  readonly tickMsMax: number;
  /** It's absent unless the region holds the world's maps. */
  readonly instances?: InstanceCount;
}

/** How many instances of maps are open, and how many can be. */
export interface InstanceCount {
  readonly open: number;
  readonly max: number;
}

/** The players' connections and traffic at this node's gateway. */
export interface GatewayStatus {
  readonly connections: number;
  /** How many connected players have entered the world, in any region. */
  readonly players: number;
  readonly bytesOut: number;
  readonly bytesIn: number;
  /** How many motion frames were skipped because a client hadn't received the earlier ones. */
  readonly framesSkipped: number;
  /** How long players' calls took. */
  readonly answers?: AnswerCounts;
  /** How many players are waiting in the log-in queue. */
  readonly logInsWaiting?: number;
  /** Whether all players have left, and the features know it. Only a draining node reports it. */
  readonly isDrained?: boolean;
  /** The gateway knows of this maintenance, which is on or planned. */
  readonly maintenance?: Maintenance;
  /** The gateway admits only games of this version or a later one. */
  readonly lowestVersion?: string;
}

/**
 * A histogram of how long players' calls took. It has one count for each bound in `services/gateway/answer-times.ts`,
 * and one for slower calls.
 */
export interface AnswerCounts {
  readonly counts: readonly number[];
  readonly sumMs: number;
}

/** How many players' calls at this node's gateway ended in each outcome. */
export interface OutcomeCounts {
  readonly done: number;
  readonly rejected: number;
  readonly unavailable: number;
  readonly uncertain: number;
}

/** What a region node knows about primaries and live nodes. */
export interface PlacementStatus {
  readonly regions: readonly PlacedRegion[];
  readonly nodes: readonly WitnessedNode[];
}

/** What the witnesses of one placement group think of a node. */
export interface WitnessedNode extends NodeStanding {
  /** How many witnesses the group has. It's absent if all global nodes are witnesses. */
  readonly witnesses?: number;
}

/** The archive's progress in a log that this node leads. */
export interface ArchivedStatus {
  readonly log: string;
  readonly place: number;
  /** The age of the oldest line that the archive lacks, or 0 if it has all lines. */
  readonly lagMs: number;
}

/** What a rule or query has cost a node since its start. */
export interface RuleCost {
  readonly rule: string;
  readonly runs: number;
  /** The elapsed time of all runs. For a frequent rule, it's estimated from samples. */
  readonly totalMs: number;
  /** The processor time of its last slow run. It's absent unless the rule is slow now. */
  readonly slowMs?: number | undefined;
}

/** An ongoing problem at a node. */
export interface TroubleStatus {
  /** The subject of the problem. The same problem always has the same subject. */
  readonly about: string;
  /** The message for the operator. */
  readonly text: string;
  /** The same message without a rule's own words. `/v1/status` shows it as `text` to callers without a key. */
  readonly publicText?: string;
  /** How often the problem was noticed. */
  readonly times: number;
  readonly lastsMs: number;
}

/** The status of a node, as `/v1/status` returns it. */
export interface NodeStatus {
  /** The node's ID. */
  readonly node: NodeId;
  /** The node's name in the topology. */
  readonly name: string;
  /** Global nodes hold groups. Region nodes hold copies of regions, and players connect to them. */
  readonly kind: 'global' | 'region';
  /** The name of the world. */
  readonly world: string;
  /** The release of BlueMarble that the node runs. */
  readonly version: string;
  /** The ID of the node's process. */
  readonly pid: number;
  /** The time since the node started. */
  readonly uptimeMs: number;
  /** Whether the node is ready to serve. */
  readonly ready: boolean;
  /** The resident memory of the node's process. */
  readonly residentBytes: number;
  /** The processor time that the process has used. It's absent if several nodes share a process. */
  readonly processorMs?: number | undefined;
  /** The rules and queries that have run. It's absent if several nodes share a process. */
  readonly ruleCosts?: readonly RuleCost[] | undefined;
  /** The rules that zones or shards would break, since the node loaded their code. */
  readonly findings?: readonly Finding[] | undefined;
  /** The orders that this node's logs have refused, since its start or the last publish. */
  readonly refusedOrders?: readonly RefusedInLog[];
  /** Has a sentence for each rule that may lose or double goods. */
  readonly riskyRules?: readonly string[];
  /** The size of the JavaScript heap without garbage. */
  readonly heapBytes?: number | undefined;
  /** The limit of the JavaScript heap. */
  readonly heapBytesMax?: number | undefined;
  /** The size of the node's audit log on disk. It's absent if the disk doesn't report it. */
  readonly auditLogBytes?: number | undefined;
  /** The free space on the node's disk. It's absent if the disk doesn't report it. */
  readonly diskFreeBytes?: number | undefined;
  /** The time of the oldest file that a repair, a move or a restore has set aside, in Unix ms. */
  readonly oldestAsideMs?: number | undefined;
  /** The longest delay of the event loop in the last ten seconds. */
  readonly loopLateMsMax: number;
  /** The other nodes that this node is connected to. */
  readonly peersConnected: readonly NodeId[];
  /** The nodes that this one has tried and can't reach. It's present only if links open on demand. */
  readonly peersDown?: readonly NodeId[];
  /**
   * How many replaced or lost nodes this node knows of. It's absent in releases that learn of them only at a restart.
   */
  readonly replaced?: number | undefined;
  /** The revision of the topology that this node has. It's absent until the topology is in the log. */
  readonly revision?: number | undefined;
  /** Names the world's last restore. It's absent in a world that was never restored. */
  readonly restore?: string | undefined;
  /** It's always `true`. Machines of 0.4.0 read it. */
  readonly isRevised?: boolean | undefined;
  /** The highest revision of the engine that all nodes know, as far as this node has heard. A node that is too old lacks it. */
  readonly engineRevision?: number | undefined;
  /**
   * How many log-ins from before an accepted loss are still waiting. It's absent in releases whose sessions outlive a
   * loss.
   */
  readonly staleLogIns?: number | undefined;
  /**
   * The digest of the studio's code that the node runs. It's absent in worlds without such code.
   */
  readonly code?: string | undefined;
  /** The number of the last publish that the node has. */
  readonly publish?: number | undefined;
  /** The digests of all code that the node has loaded. */
  readonly loadedCode?: readonly string[] | undefined;
  /** The node is handing over its work, to load published code. */
  readonly isLoading?: boolean | undefined;
  /** The port that serves only players. It's absent if players share the operators' port. */
  readonly playersPort?: number | undefined;
  /** The groups of which this node is a member. */
  readonly groups: readonly GroupStatus[];
  /** The players' connections and traffic. It's `undefined` on global nodes. */
  readonly gateway: GatewayStatus | undefined;
  /** The players and ticks of each region whose primary this node is. */
  readonly spaces: readonly SpaceStatus[];
  /** The copies of regions that this node holds. */
  readonly copies: readonly CopyStatus[];
  /** The node's copy of the CRDT store, or `undefined` if it has none. */
  readonly store?: StoreStatus | undefined;
  /** How far the archive has come in each log that this node leads. It's absent if the world has no archive. */
  readonly archive?: readonly ArchivedStatus[] | undefined;
  /** The node's part in the continuous backup. It's absent while the backup is off. */
  readonly backup?: BackupStatus | undefined;
  /** It's absent until the node has read the backup's bucket. */
  readonly isBackupEncrypted?: boolean | undefined;
  /** How many players' calls at this node's gateway ended in each outcome. */
  readonly outcomes: OutcomeCounts;
  /** Whether the node reaches a majority of the global nodes. If not, it refuses calls that need one. */
  readonly seesMajority: boolean;
  /** What this node knows about primaries and live nodes. It's `undefined` on global nodes. */
  readonly placement: PlacementStatus | undefined;
  /** The node's current problems, each with a message for the operator. */
  readonly troubles: readonly TroubleStatus[];
}

/** One copy of a group, counted through where it stands. */
export interface GroupAudit {
  readonly group: string;
  /** The place of the log up to which this copy has come. */
  readonly applied: number;
  /** Of a region: the epoch of that place, since a promotion may write other entries at equal places. */
  readonly epoch?: number | undefined;
  /** CRC-32C of its whole state: equal on all copies that have come equally far. */
  readonly stateHash: number;
  /** What the features' operator queries without arguments answer, by call. */
  readonly facts: Readonly<Record<string, unknown>>;
  /** How long ago the copy was as counted, and how long the count took. */
  readonly ageMs?: number;
  readonly tookMs?: number;
  /** Absent if there are none. Their facts may be older than the others. */
  readonly slowQueries?: readonly SlowQuery[];
}

/** A studio's operator query that most counts leave out, because it stops the node. */
export interface SlowQuery {
  readonly call: string;
  readonly tookMs: number;
  /** The time since its last run. */
  readonly ageMs: number;
}

/** What a node answers at `/v1/audit`. Made anew at most a few times a minute when it is dear to make. */
export interface NodeAudit {
  readonly name: string;
  readonly world: string;
  readonly groups: readonly GroupAudit[];
}
