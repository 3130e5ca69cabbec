// Defines the three things that a node is made of: its ports, its setting and its role.
//
// `NodePorts` reach the machine: the clock, the disk and the network. A process passes real ones, and the simulator
// passes virtual ones. `node.ts` adds the parts that every node has, which gives the `NodeSetting`. From that it opens
// a `NodeRole`, which does the work:
// - `global-node.ts` runs groups, the logs that Raft replicates.
// - `region-node.ts` runs copies of regions, and the gateway for players.
// - `combined-node.ts` runs both in one process.
import type { RelayedQuestion } from '../../wire/staff/gateway-questions.ts';
import type { Mail } from '../../wire/accounts/email.ts';
import type { NodeId } from '../../base/id.ts';
import type { LimitQuery } from '../../base/query-runner.ts';
import type { ReachedLimit } from '../../base/reached-limits.ts';
import type { CallPlace } from '../../wire/status/call-place.ts';
import type { Recovered } from '../../protocols/raft/messages.ts';
import type { LogBackup } from '../../runtime/backed-log.ts';
import type { Checkpoints } from '../../runtime/checkpoints.ts';
import type { CopyStorage } from '../../runtime/copy-journal.ts';
import type { Journal } from '../../runtime/journal.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { TimeShares } from '../../runtime/time-shares.ts';
import type { Troubles } from '../../runtime/troubles.ts';
import type {
  AuditHistory,
  Bucket,
  Cache,
  Clock,
  CommandLog,
  DiskRoom,
  Disk,
  Entropy,
  HeapUse,
  Issuers,
  Logger,
  Peers,
  PlayerListener,
  EffectHost,
  Secrets,
  Streams,
  Tap,
} from '../../runtime/ports.ts';
import type { NotedIncident } from '../../wire/status/incidents.ts';
import type { AuditLogWriter } from '../../wire/staff/audit-log.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { BrowserAnswer, BrowserRequest } from '../../wire/accounts/log-ins.ts';
import type { ReceivedWebhook, WebhookOutcome } from '../../wire/calls/webhooks.ts';
import type { OutsideCall, StaffAnswer } from '../../wire/staff/outside-call.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import type { MapsQuestion, MapViews } from '../../wire/page/map-views.ts';
import type { Share, ShareQuestion } from '../../wire/page/share.ts';
import type {
  ArchivedStatus,
  CopyStatus,
  GatewayStatus,
  GroupAudit,
  GroupStatus,
  OutcomeCounts,
  PlacementStatus,
  RuleCost,
  SpaceStatus,
  StoreStatus,
} from '../../wire/status/status.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import type { ReceiptFile } from './backup-receipt.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Reconciler } from './reconciler.ts';
import type { LogStep, LogStepDone } from '../calls/operation.ts';
import type { OutcomeChecks } from './outcome-checks.ts';
import type { MemoryWatch } from './memory-watch.ts';
import type { PlayerRoom } from './player-room.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import type { Preparations } from './preparations.ts';
import type { Releases } from './releases.ts';
import type { Incarnations } from '../topology/incarnations.ts';
import type { CodedFeatures } from '../topology/live-features.ts';
import type { WorldCode } from '../topology/log-rules.ts';
import type { LastFile } from '../topology/start-file.ts';
import type { Topology } from '../topology/topology.ts';
import type { TopologyEditor } from './topology-edits.ts';

/** The opened storage of a global node. */
export interface Storage {
  /** The node's write-ahead log. */
  readonly journal: Journal;
  /** The saved states of the node's groups. */
  readonly checkpoints: Checkpoints;
  /** What `Journal.open` recovered, by group number. */
  readonly recovered: ReadonlyMap<number, Recovered>;
}

/** Copies this node's audit log into the archive, in the background. */
export interface Archiving {
  /** Sets the logs that this node leads. It archives these first, and other nodes step in only if it doesn't. */
  leads(logs: readonly string[]): void;
  /** Returns the last known archive position of a log, or `undefined` if none is known yet. */
  standing(log: string): ArchivedStatus | undefined;
  /** Why the archive accepts no writes, or `undefined` while it works. */
  readonly trouble: string | undefined;
  stop(): void;
}

/** The ports through which a node reaches its machine, such as the clock, the disk and the network. */
export interface NodePorts {
  /** The time and timers. */
  readonly clock: Clock;
  /** Secure random bytes. */
  readonly entropy: Entropy;
  /** Receives the node's log lines. */
  readonly logger: Logger;
  /** The connections to the other nodes. */
  readonly peers: Peers;
  /** Remembers the data folder of each node. */
  readonly incarnations: Incarnations;
  /** Password hashes and signatures. */
  readonly secrets: Secrets;
  /** Facts about the process and its machine, and the limit on its queries. */
  readonly machine: {
    readonly pid: number;
    residentBytes(): number;
    /** Returns the limits that have dropped or cut something in this process since the last call. */
    readonly reachedLimits?: () => readonly ReachedLimit[];
    /** Returns the processor time of all threads so far. It's absent if several nodes share a process. */
    readonly processorMs?: () => number;
    /** Returns what each rule has cost so far. It's absent if several nodes share a process. */
    readonly ruleCosts?: () => readonly RuleCost[];
    /** Returns how long the process has worked. It's absent if several nodes share a process. */
    readonly workTimes?: () => WorkTimes;
    /** Returns the use of the JavaScript heap. It's absent if several nodes share a process. */
    readonly heap?: () => HeapUse;
    /** Returns the use of the disk, or `undefined` if the disk doesn't report it. It's absent if there is no disk. */
    readonly disk?: () => DiskRoom | undefined;
    /** It's absent if several nodes share a process. */
    readonly limitQuery?: LimitQuery;
    /** Returns a problem with this node's setup on the machine, for its operator. */
    trouble?(): string | undefined;
  };
  /** Opens the node's storage. Only global and combined nodes call it, and only once. */
  openStorage(): Storage;
  /**
   * Opens a region's copy in its own folder. Only region nodes call it. They call it again only after `setCopyAside`.
   */
  openCopy(region: string): CopyStorage;
  /** Opens the node's copy of the CRDT store. Without this method, the node has no such copy. */
  openStore?(): CopyStorage;
  /** Moves a damaged or closed copy of the CRDT store aside. The next `openStore` returns an empty one. */
  setStoreAside?(): void;
  /** Moves a damaged or closed copy's folder aside, where an operator can find it. The next `openCopy` returns an empty one. */
  setCopyAside(region: string): void;
  /** Opens the audit log of a group or region. Without this method, the node keeps no audit log. */
  openBooks?(log: string): AuditLogWriter | undefined;
  /** Reads and fills the audit logs. Without it, their history doesn't move between nodes. */
  readonly history?: AuditHistory;
  /** Opens the folder for the checksums of outcomes. Without it, replays aren't checked. */
  openOutcomes?(): Disk;
  /** Opens the records of how far each journal has reached. Without them, an only copy may get shorter unnoticed. */
  openReach?(): Disk;
  /** Keeps a failed call that no log records, such as a query. Without it, `bluemarble replay` can't run those. */
  keepFailedCall?(place: CallPlace): void;
  /** Keeps a call that threw or was slow. Without it, the console's charts list none. */
  noteIncident?(incident: NotedIncident): void;
  /**
   * Opens a group's log in an external service. Global nodes call it if the topology puts the log there.
   * Logs with different suffixes must share nothing.
   */
  openLog?(group: string, suffix?: string): CommandLog;
  /**
   * Opens the bucket of a continuous backup. Without it, the node ships nothing.
   * The bucket calls `superseded` if a restore or the original of this world owns it.
   */
  readonly openBucket?: ((address: string, superseded: () => void) => Bucket) | undefined;
  /** Notes how far the node has shipped. Without it, a copy of the node's disk goes unnoticed. */
  readonly backupReceipt?: ReceiptFile | undefined;
  /** Does all that precedes a `put`, for a bundle that another node stores. Returns whether that has worked. */
  readonly prepareUpload?: (() => Promise<boolean>) | undefined;
  /** Stores a log's audit lines up to a committed entry in the bucket. A base waits for it. It never fails. */
  readonly keepHistory?: ((log: string, upTo: number) => Promise<void>) | undefined;
  /** Says why the bucket lacks audit lines, for `status`. */
  readonly historyTrouble?: (() => string | undefined) | undefined;
  /** Returns `undefined` until the node has read its bucket. */
  readonly isBackupEncrypted?: (() => boolean | undefined) | undefined;
  /** The cache that gateways share. Without it, each gateway keeps its own. */
  readonly cache?: Cache | undefined;
  /** Verifies the ID tokens by which players log in. Without it, no issuer can be reached. */
  readonly issuers?: Issuers | undefined;
  /** Passes a person's question to this machine's supervisor. It returns `undefined` if that doesn't answer. */
  readonly askSupervisor?: ((question: RelayedQuestion) => Promise<unknown>) | undefined;
  /** Gets the world's mails in place of the studio's mailer, as in `dev` and in tests. */
  readonly showMail?: ((mail: Mail) => void) | undefined;
  /** Runs the studio's effects. Without it, each effect ends as `uncertain` at once. */
  readonly effects?: EffectHost | undefined;
  /** The servers that carry events between regions. Without them, events use the connections between nodes. */
  readonly streams?: Streams | undefined;
  /** Writes to the archive. It's absent if the world has no archive. */
  readonly archiving?: Archiving | undefined;
  /**
   * Loads the coastlines, and returns a function that says whether a place is on land. Only region nodes call it, and
   * only once.
   */
  loadLand(): (place: Place) => boolean;
  /** Returns the ID of the parcel that contains a place. */
  parcelOf?(place: Place): string;
  /**
   * Called with each later topology, before any part of the node acts on it. It must be on disk when this returns,
   * and the links must know its nodes.
   */
  adopted?(topology: Topology): void;
  /** Without it, each start counts the topology's addresses and settings as edits. */
  readonly lastFile?: LastFile | undefined;
  /** Called when the node can't keep its guarantees any more. It must end the process. */
  fail(cause: unknown): void;
  /** Observes each log entry. Only fault tests set it. */
  readonly tap?: Tap | undefined;
}

/** The options that you pass to `startWorldNode`. */
export interface WorldNodeOptions extends WorldCode {
  /** The world's nodes, groups and regions. */
  readonly topology: Topology;
  /** The topology file, if `topology` is a later one that the node has kept. The node records the file's edits. */
  readonly topologyFile?: Topology;
  /** The ID of the node to start. It must be in the topology. */
  readonly node: NodeId;
  /** The ports through which the node reaches its machine. */
  readonly ports: NodePorts;
  /** Whether the world's nodes are started separately, so that other nodes may run another release. */
  readonly isApart?: boolean;
  /**
   * Says that `bluemarble world invite` may open this world to other machines. Its nodes count as apart from then on.
   */
  readonly mayOpen?: boolean;
}

/** The options and shared parts that every part of a node gets. */
export interface NodeSetting extends WorldNodeOptions {
  /** The current topology. It changes while the node runs, so read it each time that you need it. */
  readonly topology: Topology;
  /** Tracks the release and rules of each other node. It's absent if all nodes always start together. */
  readonly releases?: Releases | undefined;
  /** Builds what new rules need, such as indexes, before a log changes to them. */
  readonly preparations: Preparations;
  /** Compares each log's outcomes with those of its other copies. */
  readonly outcomeChecks: OutcomeChecks;
  /** Says when the world has no room for new players. */
  readonly playerRoom: PlayerRoom;
  readonly memory: MemoryWatch;
  /** Gives each account a share of the node's time. */
  readonly shares: TimeShares;
  /** Changes the topology, and says when it has changed. */
  readonly topologyLog: TopologyEditor;
  /** Runs the tasks that bring the world in line with its topology, such as moving a copy. */
  readonly reconciler: Pick<Reconciler, 'add' | 'wake' | 'isStopped'>;
  /** The number at which a backup cuts all logs. The node's logs append it as markers. */
  readonly moment: NodeMoment;
  /** Ships the node's logs to the backup. It's absent if the node can't open a bucket. */
  readonly backup?: LogBackup | undefined;
  /** Gets each line that a rule prints, in place of the node's log. The simulator sets it. */
  readonly printed?: ((line: string) => void) | undefined;
  /** Gets each exception of a feature. The simulator sets it. */
  readonly threw?: ((fault: Fault) => void) | undefined;
  /** Collects the problems that `bluemarble status` shows to the operator. */
  readonly troubles: Troubles;
}

/** The work of one kind of node. `node.ts` passes events in, and asks for its status. */
export interface NodeRole extends RoleStatus {
  /** Accepts players' connections. It's `undefined` on global nodes. */
  readonly players: PlayerListener | undefined;
  /** Sends a command or query to any log of the world. */
  readonly route: AskingRoute;

  start(): void;
  /** Hands the logs that this node leads to other nodes. Resolves to whether none is left. */
  handOver(): Promise<boolean>;
  /** Notes that the whole world is stopping. From now on, a node that leaves hasn't failed, and no region moves. */
  worldEnds?(): void;
  /** Stops gracefully, so that no other node waits for this one. */
  stop(): Promise<void>;

  /** Handles a message from another node. */
  received(from: NodeId, message: PeerMessage): void;
  /** Called when a link to the node has opened. */
  linkUp(node: NodeId): void;
  /** Called when the link to the node has broken. That node may still be running. */
  linkLost(node: NodeId): void;
  /** Called after `linkLost` if the node's machine refuses connections. Its process has most likely ended. */
  portRefused?(node: NodeId): void;
  /** Called once `NodeSetting.topology` has changed. The role opens and closes logs to match it. */
  adoptTopology(): void;

  /** Carries out an operator's request from the supervisor. It ignores requests for other kinds of node. */
  operate(message: unknown): void;
  /** Performs one step of moving a group's log to or from an external service. Only global nodes have it. */
  moveLog?(step: LogStep): Promise<LogStepDone>;
  /** Runs a query on this node's own copy of the named log. Returns `undefined` if the node has no such copy. */
  read?(log: string, query: Uint8Array): Uint8Array | undefined;
  /** Returns the features of a group with their states, or none if this node lacks the group. */
  featuresOf?(group: number): readonly RunningFeature[];

  /** Makes a call for an operator or a studio's service. Only nodes with a gateway have this and the next four. */
  call?(asked: OutsideCall): Promise<StaffAnswer>;
  /** Checks a webhook, and makes its command. */
  webhook?(received: ReceivedWebhook): Promise<WebhookOutcome>;
  /** Answers a browser whose player logs in through another service. */
  logInPages?(request: BrowserRequest): Promise<BrowserAnswer>;
  /** Begins a publish: pauses the calls that `next` would misread. Resolves once none of them is running. */
  hold?(next: CodedFeatures): Promise<void> | void;
  /** Ends a publish: lets players call the world's current features, and resumes the paused calls. */
  become?(): void;
}

/** A role reports these for `/v1/status`, the metrics and the dashboard. */
export interface RoleStatus {
  /** Returns whether the role can serve: it has loaded its logs, and reaches those that it needs. */
  isReady(): boolean;
  /** Returns whether this node reaches most of the global nodes. */
  seesMajority(): boolean;
  groupStatuses(): readonly GroupStatus[];
  /** Returns the status of each region that has a copy here. */
  copyStatuses(): readonly CopyStatus[];
  /** Returns the players and ticks of each region whose primary this node is. */
  spaceStatuses(): readonly SpaceStatus[];
  /** Returns `undefined` on global nodes. */
  gatewayStatus(): GatewayStatus | undefined;
  /** Returns `undefined` if this node has no copy of the CRDT store. */
  storeStatus?(): StoreStatus | undefined;
  /** Returns each region's primary, as far as this node knows it. */
  placementStatus(): PlacementStatus | undefined;
  /** Counts the answers that players have got here, by their kind. */
  outcomeCounts(): OutcomeCounts;
  /** Counts the log-ins that began before the latest accepted loss, and still wait for their log. */
  staleLogIns?(): number;
  /** Counts the rows and goods of all copies here, in small steps. With `fresh`, it waits for a new count. */
  audit(fresh: boolean): Promise<readonly GroupAudit[]>;
  /** Returns this node's players for the dashboard. Global nodes lack it. */
  share?(question: ShareQuestion): Share;
  /** Returns the dashboard's views of maps, or `undefined` unless this node is the primary of a region with maps. */
  maps?(question: MapsQuestion): MapViews | undefined;
}

/** How long a process has worked since it started. */
export interface WorkTimes {
  /** The time in which its event loop wasn't waiting. It also grows while another process has the core. */
  readonly loopMs: number;
  /** The processor time of all its threads. It also grows while the event loop waits. */
  readonly processorMs: number;
}
