// Defines the types of a supervisor's view of the running world.
//
// `host/status/view.ts` builds the view from the nodes' reports once a second. The live screen,
// `bluemarble status --json` and the dashboard read it. All times are in milliseconds.
import type { Maintenance } from '../clients/door.ts';
import type { Finding } from './findings.ts';
import type { ArchivedStatus, InstanceCount, LoadStage, NodeStatus, OutcomeCounts, TroubleStatus } from './status.ts';
import type { Hang } from './hangs.ts';
import type { HomesStanding } from '../economy/homes.ts';
import type { RefusedOrders } from './order-counts.ts';
import type { RealmPlan } from '../topology/realms.ts';

/**
 * `silent`: the process is there and does not answer. `restarting`: it ended by itself and is started
 * again in a moment. `down`: an operator killed it. `failed`: it said why it can't run. `away`: the supervisor of
 * its machine does not answer.
 */
export type NodeCondition = 'starting' | 'up' | 'paused' | 'silent' | 'restarting' | 'down' | 'failed' | 'away';

/** What the supervisor knows of a node's process. */
export interface NodeFacts {
  readonly name: string;
  readonly condition: NodeCondition;
  readonly pid: number | undefined;
  /** How often it ended by itself. */
  readonly selfExits: number;
  /** What it said the last time. */
  readonly lastExit?: string | undefined;
  /** How often neither it nor its supervisor ended it: somebody killed the process. */
  readonly outsideEnds: number;
  /** What keeps it from running, where nobody ordered that: it is tried again, unless it is `failed`. */
  readonly cause: string | undefined;
  /** It is `away` since its machine did not answer in time: it may run all the same. */
  readonly isSlow?: boolean | undefined;
  /** The rule that it hangs in, or has ended in. */
  readonly hang?: Hang | undefined;
  /** The rule whose skip has begun, and hasn't ended for this node. */
  readonly unfinishedSkip?: string | undefined;
}

export interface NodeView extends NodeFacts {
  readonly kind: NodeStatus['kind'];
  /** Where players connect; `undefined` where none are served. */
  readonly playersAt: string | undefined;
  /** The gateway's `--url`. Clients are sent there, and not to `playersAt`. */
  readonly url?: string;
  readonly residentBytes: number | undefined;
  readonly loopLateMsMax: number | undefined;
  /** Of region nodes, by the witnesses. */
  readonly standing: TrustState | undefined;
  readonly seesMajority: boolean;
  /** These two are absent unless they're true. A gateway serves players, and never holds a copy. */
  readonly isGateway?: boolean;
  /** Whether this region node also holds groups. */
  readonly isCombined?: boolean;
  readonly isDraining?: boolean;
  /** This gateway of an added realm answers, but has no link to any node of the first realm. */
  readonly lacksHub?: true;
}

export interface MemberView {
  readonly name: string;
  /** Entries behind the leader; `undefined` when nobody leads or the leader has lost the member. */
  readonly lag: number | undefined;
}

export interface GroupView {
  readonly group: string;
  readonly leader: string | undefined;
  /** It's set if no leader has answered, but one may only be slow. */
  readonly mayHaveLeader?: boolean;
  readonly term: number;
  readonly commit: number;
  readonly waiting: number;
  readonly members: readonly MemberView[];
}

export interface ZoneView {
  /** The name of the zone's region. */
  readonly of: string;
  /** A spare zone has no tile, and a later split uses it again. */
  readonly isSpare: boolean;
  readonly tileCount: number;
  /** The names of its largest tiles, 16 at most. */
  readonly tiles: readonly string[];
}

/** A region's own log, or one of its zones. `players` counts those who stand in this log's tiles. */
export interface RegionView extends PlacedView {
  readonly region: string;
  /** It's absent unless the log is a zone. */
  readonly zone?: ZoneView;
  readonly isAnswering: boolean;
  readonly players: number;
  readonly ticksPerSecond: number;
  readonly tickMsMax: number;
  /** It's absent unless the region holds the world's maps, and its primary answers. */
  readonly instances?: InstanceCount;
  /** The share of a core that the primary's node uses, from 0 to 1. It's absent unless the primary reports it. */
  readonly load?: number;
  readonly stage?: LoadStage;
  /** How many newcomers wait in line. */
  readonly waiting?: number;
  /** What an operator can do, with commands in backticks. It's absent in the stage `normal`. */
  readonly advice?: string;
  readonly bytesOutPerSecond: number;
  readonly bytesInPerSecond: number;
  readonly framesSkipped: number;
}

/** The gateway of a region node that is first in no region; the others' stand with their regions. */
export interface GatewayView {
  readonly gateway: string;
  readonly isAnswering: boolean;
  readonly links: number;
  /** Who of them is in the world, in whichever region. */
  readonly players: number;
  readonly bytesOutPerSecond: number;
  readonly bytesInPerSecond: number;
  readonly framesSkipped: number;
}

export interface TroubleView extends TroubleStatus {
  readonly node: string;
}

export interface StoreCopyView {
  readonly name: string;
  /** So many changes of another copy are not known to be here; `undefined` where this copy does not answer. */
  readonly lag: number | undefined;
  /** It has lost what it held, or asks what it was, and answers nobody until others have filled it. */
  readonly isBlank: boolean;
}

export interface WorldView {
  readonly world: string;
  readonly upMs: number;
  readonly nodes: readonly NodeView[];
  readonly groups: readonly GroupView[];
  readonly regions: readonly RegionView[];
  readonly gateways: readonly GatewayView[];
  /** Counts the connections of all gateways, also those of players without a position. */
  readonly connections?: number;
  /** At all gateways together, each second. */
  readonly outcomesPerSecond: OutcomeCounts;
  /** How long players' calls took in the latest second, as gateways see it; absent while nobody asks anything. */
  readonly answers?: Omit<Latency, 'maxMs'>;
  readonly leaderChanges: number;
  /** Some gateway knows of this maintenance, which is on or planned. */
  readonly maintenance?: Maintenance;
  /** Some gateway admits only games of this version or a later one. */
  readonly lowestVersion?: string;
  /** The copies of the features that have no one order; empty where nobody has said. */
  readonly store?: readonly StoreCopyView[];
  /** What is wrong, by the nodes' own account. */
  readonly troubles: readonly TroubleView[];
  /** The rules that zones or shards would break. */
  readonly findings?: readonly Finding[];
  /** Counts the rejected events that logs try again by themselves. It's absent if there are none. */
  readonly waitingEvents?: number;
  /** The refused orders of regional rules, since the nodes' start or the last publish. */
  readonly refusedOrders?: readonly RefusedOrders[];
  /** Has a sentence for each rule that may lose or double goods. */
  readonly riskyRules?: readonly string[];
  /** It's absent while the world has no continuous backup. */
  readonly backup?: BackupView | undefined;
  /** The world is public, and has no continuous backup. */
  readonly lacksBackup?: true;
  /** Some or all of the world's data lies on one disk only. */
  readonly hasOneCopy?: true;
  /** How far the archive has each log; empty where the world has none, or nobody has said. */
  readonly archive?: readonly ArchivedStatus[];
  /** Faults that an operator laid on the links, by name. */
  readonly linkFaults: readonly string[];
  /** What is being done to the members of groups: a node is replaced, for instance. */
  readonly inHand: string | undefined;
  /** The revision of the topology. It's absent until that is in the log, and so is `unfinished`. */
  readonly revision?: number;
  /** A clause for each change of nodes, logs or zones that isn't finished. */
  readonly unfinished?: readonly string[];
  /** It's set until `shard switch` has begun in a world whose shards use the older protocol. */
  readonly hasOlderShards?: boolean;
  readonly machines?: readonly MachineView[];
  /** How many further nodes may fail, whichever they are, before a log stops. It's absent with `machines`. */
  readonly spareNodes?: number;
  readonly crowd: CrowdStats | undefined;
  /** `undefined` while no copy could be counted. */
  readonly holdings: HoldingsTotals | undefined;
  /** Only an economy with homes has it. */
  readonly homes?: readonly HomeView[];
  /** It's absent while the world is one realm. */
  readonly realms?: readonly RealmView[];
}

/** Sums one realm up. The view's other lists have the details of its nodes and logs. */
export interface RealmView extends Pick<RealmPlan, 'state' | 'playersMax'> {
  readonly realm: string;
  /** The realm that gets its players. It's absent unless the realm is merging or merged. */
  readonly into?: string;
  /** Names the rows that its merge has left behind. It's absent once the operator accepts that. */
  readonly leftBehind?: readonly string[];
  /** How many players stand on its maps. */
  readonly players: number;
  /** The share of a core that its busiest primary uses, from 0 to 1. */
  readonly load: number;
  readonly region: string;
  /** The zones that are in use. */
  readonly zones: readonly string[];
  /** Its players' shards, and the group that appoints its primaries if it has its own. */
  readonly groups: readonly string[];
  readonly nodes: readonly string[];
  readonly nodesUp: number;
  /** Its logs that have no leader or primary now. */
  readonly silentLogs: readonly string[];
}

/** The nodes with one `host`. */
export interface MachineView {
  readonly host: string;
  readonly nodes: readonly string[];
  /** Lists what would stop without this machine. `store` means the CRDT store's calls that need a quorum. */
  readonly lossStops: {
    readonly groups: readonly string[];
    readonly regions: readonly string[];
    readonly store: boolean;
  };
}

/** What must be there, and what is. */
export interface Totals {
  readonly expected: number;
  readonly counted: number;
  /** Of what is there: standing in offers, lots, letters, treasuries or regions. */
  readonly setAside?: number;
}

/** Gold and items of the whole world, as its economy counts them. */
export interface HoldingsTotals {
  readonly gold: Totals;
  readonly items: Totals;
  /** Each kind of stack or currency. Absent while the world has none. */
  readonly stacks?: readonly (Totals & { readonly kind: string })[];
  /** Of an economy with several shards. */
  readonly between?: GoodsInTransit;
  /** How old the oldest of the counts is. Absent if no node says. */
  readonly ageMs?: number;
}

/** Describes one shard of an economy with homes. `HomesAudit` explains the counts. */
export interface HomeView extends Pick<HomesStanding, 'waiting' | 'late' | 'loans' | 'unfit' | 'inHub'> {
  readonly shard: string;
  readonly silent: readonly string[];
  /** A loss has put these players in doubt, and staff haven't released them yet. */
  readonly repaired: readonly number[];
  readonly unnamed: number;
}

export interface GoodsInTransit {
  /** On their way from one shard to another, as far as both were looked at. */
  readonly gold: number;
  readonly items: number;
  /** Commands that another shard than the player's decides, and how long the oldest has waited. */
  readonly commands: number;
  readonly oldestMs: number;
  /** Deliveries that brought something else than was sent: 0, always. */
  readonly miscounts: number;
}

export interface CopyView {
  readonly name: string;
  /** Behind the primary; `undefined` when it can't be told. */
  readonly lagEntries: number | undefined;
  readonly lagMs: number | undefined;
  readonly isHealthy: boolean;
  /** The last entry that it holds by its own word; `undefined` while it does not answer, or is blank. */
  readonly last: number | undefined;
  /** The last entry of its state, and of its newest durable checkpoint; `undefined` while it is silent. */
  readonly applied: number | undefined;
  readonly saved: number | undefined;
}

export interface PlacedView {
  /** `undefined` before placement has told anybody. */
  readonly primary: string | undefined;
  readonly epoch: number;
  /** A successor is being sought: nobody serves meanwhile. */
  readonly isSought: boolean;
  /** Present while the primary hands the region over as planned, so nothing has failed. */
  readonly isHandedOver?: true;
  /** Present while nobody knows which copies count. The election then needs this many of them. */
  readonly copiesNeeded?: number;
  readonly copies: readonly CopyView[];
  /** The farthest entry that any copy which answers holds or was told of by another. */
  readonly heard: number;
  /** Entries that promotions have cost, as far as returning copies told, or else as was heard of. */
  readonly lost: number;
  /** Which entries these are, oldest promotion first. */
  readonly losses: readonly Loss[];
}

/** What the witnesses think of a node: `undefined` when they were not asked yet. */
export type TrustState = 'trusted' | 'suspected' | 'failed';

/** Entries of a region's log that a new primary began without; places of that log, both included. */
export interface Loss {
  /** The epoch that began without them: they are of older ones. */
  readonly epoch: number;
  readonly from: number;
  readonly to: number;
  /** A copy that had them came back and has told. Else: as far as anybody who was left had heard. */
  readonly isTold: boolean;
}

export interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

/** One call since the beginning, and its rate and latency in the latest window. */
export interface CallSummary extends OutcomeCounts, Latency {
  readonly call: string;
  readonly recent: Latency & { readonly perSecond: number };
}

export interface CrowdStats {
  readonly players: number;
  /** Players that stand in the world now. */
  readonly joined: number;
  /** Gifts and accepted offers that were acknowledged. */
  readonly trades: number;
  /** Messages that were said. */
  readonly said: number;
  /** Things that were made and collected. */
  readonly crafted: number;
  /** All calls together first. */
  readonly calls: readonly CallSummary[];
}

/** The state of the continuous backup. */
export interface BackupView {
  readonly to: string;
  readonly keepMs: number;
  /** Losing every machine may cost this much play. */
  readonly lossMs?: number;
  /** Estimates the PUT and LIST requests of 30 days, without any play and with constant play. */
  readonly monthlyWrites?: { readonly idle: number; readonly inPlay: number };
  /** It's absent until a node has read the bucket. */
  readonly isEncrypted?: boolean;
  /** The newest moment that can be restored, in Unix ms. It's absent until the nodes have reported one. */
  readonly newestAtMs?: number;
  readonly ageMs?: number;
  /** These realms are behind the newest moment. `newestAtMs` is the last moment that their nodes have reported. */
  readonly realmsBehind?: readonly { readonly realm: string; readonly newestAtMs?: number }[];
  /** The backup, or one realm's part of it, is 20 seconds older than its loss allows. */
  readonly isBehind: boolean;
  /** The bucket has nothing recent of these logs. */
  readonly awaited: readonly string[];
  /** The bucket has a gap, or a node that still runs has dropped entries. */
  readonly hasGap: boolean;
}
