// Defines what both kinds of node must provide, and the ports that they get.
//
// `node.ts` runs `global-node.ts`, `region-node.ts` or both (`combined-node.ts`) behind it.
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
  FollowUpStore,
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
import type { AuditLogWriter } from '../../wire/staff/audit-log.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { BrowserAnswer, BrowserRequest } from '../../wire/accounts/log-ins.ts';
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
import type { PlaySpansFile } from './play-spans.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Reconciler } from './reconciler.ts';
import type { LogStep, LogStepDone } from '../calls/operation.ts';
import type { OutcomeChecks } from './outcome-checks.ts';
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
  openBooks?(log: string): AuditLogWriter;
  /** Reads and fills the audit logs. Without it, their history doesn't move between nodes. */
  readonly history?: AuditHistory;
  /** Opens the folder for the checksums of outcomes. Without it, replays aren't checked. */
  openOutcomes?(): Disk;
  /** Keeps a failed call that no log records, such as a query. Without it, `bluemarble replay` can't run those. */
  keepFailedCall?(place: CallPlace): void;
  /** Keeps the names of failed timers. Without it, `status` misses them after a restart, until they fail again. */
  readonly followUps?: FollowUpStore;
  /**
   * Opens a group's log in an external service. Global nodes call it if the topology puts the log there.
   * Logs with different suffixes must share nothing.
   */
  openLog?(group: string, suffix?: string): CommandLog;
  /**
   * Opens the bucket of a continuous backup. Without it, the node ships nothing.
   * The bucket calls `superseded` if a restore or the original of this world owns it.
   */
  readonly openBucket?: ((address: string, superseded: (owner: string) => void) => Bucket) | undefined;
  /** Notes how far the node has shipped. Without it, a copy of the node's disk goes unnoticed. */
  readonly backupReceipt?: ReceiptFile | undefined;
  /** Notes when the world was in play. Without it, a restart can let a mistaken restore close the world. */
  readonly playSpans?: PlaySpansFile | undefined;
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

/** The settings that you pass to `startWorldNode`. */
export interface GivenSetting extends WorldCode {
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

/** The settings and shared parts that every part of a node gets. */
export interface NodeSetting extends GivenSetting {
  /** As it is at each moment, since nodes are replaced: what names nodes by their ids is asked of it when it is needed. */
  readonly topology: Topology;
  /** Where the world's nodes are apart. */
  readonly releases?: Releases | undefined;
  /** Absent where copies do nothing before their logs change: all of it waits for the change. */
  readonly preparations: Preparations;
  /** Compares outcomes with the other copies. */
  readonly outcomeChecks: OutcomeChecks;
  /** Says when the world has no room for new players. */
  readonly playerRoom: PlayerRoom;
  /** Changes the topology, and says when it has changed. */
  readonly topologyLog: TopologyEditor;
  /** Finishes changes of the topology. */
  readonly reconciler: Pick<Reconciler, 'add' | 'wake' | 'isStopped'>;
  /** The node's logs append it as markers. */
  readonly moment: NodeMoment;
  /** Ships the node's logs. It's absent if the node can't open a bucket. */
  readonly backup?: LogBackup | undefined;
  /** See `NodeProbe.printed`. */
  readonly printed?: ((line: string) => void) | undefined;
  /** See `NodeProbe.threw`. */
  readonly threw?: ((fault: Fault) => void) | undefined;
  /** Where anything of this node tells the operator what is wrong. */
  readonly troubles: Troubles;
}

export interface NodeRole {
  /** Where players come in; `undefined` on global nodes. */
  readonly players: PlayerListener | undefined;
  /** The way to all logs. */
  readonly route: AskingRoute;
  start(): void;
  received(from: NodeId, message: PeerMessage): void;
  up(node: NodeId): void;
  lost(node: NodeId): void;
  /** Nodes or logs have changed: the topology of the setting is a later one now. */
  adopt(): void;
  /** Nobody listens any more where the node was linked. */
  refused?(node: NodeId): void;
  /** A request of the supervisor, of whatever kind. */
  operated(message: unknown): void;
  /** One step of moving the log of a group to another home; global nodes know it. */
  moveLog?(step: LogStep): Promise<LogStepDone>;
  isReady(): boolean;
  groups(): readonly GroupStatus[];
  /** Costs a walk over all state that is held here, slice by slice. `fresh`: waits for a new count. */
  audit(fresh: boolean): Promise<readonly GroupAudit[]>;
  gateway(): GatewayStatus | undefined;
  /** How many log-ins from before the latest loss still wait for their log. */
  staleLogIns?(): number;
  spaces(): readonly SpaceStatus[];
  /** What a page that watches the world shows of the players here; global nodes have none. */
  share?(question: ShareQuestion): Share;
  /** Returns `undefined` unless this node is the primary of a region with maps. */
  maps?(question: MapsQuestion): MapViews | undefined;
  /** Asks this node's own copy of a log, by the log's name, a query; `undefined` where it has none. */
  read?(log: string, query: Uint8Array): Uint8Array | undefined;
  /** Returns the features of a group with their states, or none if this node lacks the group. */
  partsOf?(group: number): readonly RunningFeature[];
  /** Makes a call for an operator or a studio's service; only where players connect. */
  call?(asked: OutsideCall): Promise<StaffAnswer>;
  /** Answers a browser whose player logs in by another service; only where players connect. */
  logInPages?(request: BrowserRequest): Promise<BrowserAnswer>;
  /**
   * Calls that this code would misread wait until `become`; both only where players connect. Resolves once none of them
   * is under way.
   */
  hold?(next: CodedFeatures): Promise<void> | void;
  /** Players call the features that the world has by now. */
  become?(): void;
  copies(): readonly CopyStatus[];
  store?(): StoreStatus | undefined;
  outcomes(): OutcomeCounts;
  seesMajority(): boolean;
  placement(): PlacementStatus | undefined;
  /** Hands the logs that this node leads to other nodes. Resolves to whether none is left. */
  handOver(): Promise<boolean>;
  /** The whole world ends: who leaves from now on has not failed, and hands no region over. */
  worldEnds?(): void;
  /** Leaves in order: nobody is left waiting for this node. */
  stop(): Promise<void>;
}

/** How long a process has worked since it started. */
export interface WorkTimes {
  /** The time in which its event loop wasn't waiting. It also grows while another process has the core. */
  readonly loopMs: number;
  /** The processor time of all its threads. It also grows while the event loop waits. */
  readonly processorMs: number;
}
