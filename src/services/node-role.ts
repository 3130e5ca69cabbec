// What a node is asked for whatever it does, and the doors it is given: the contract of the two roles.
//
// `node.ts` runs one of `global-node.ts` and `region-node.ts` behind it.
import type { NodeId } from '../base/id.ts';
import type { Recovered } from '../protocols/raft/messages.ts';
import type { Checkpoints } from '../runtime/checkpoints.ts';
import type { CopyStorage } from '../runtime/copy-journal.ts';
import type { Journal } from '../runtime/journal.ts';
import type { Troubles } from '../runtime/troubles.ts';
import type {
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
  Secrets,
  Streams,
  Tap,
} from '../runtime/ports.ts';
import type { AuditLine } from '../wire/audit-log.ts';
import type { Place } from '../wire/calls.ts';
import type { BrowserAnswer, BrowserRequest } from '../wire/log-ins.ts';
import type { OutsideCall, StaffAnswer } from '../wire/outside-call.ts';
import type { PeerMessage } from '../wire/peer.ts';
import type { Share, ShareQuestion } from '../wire/share.ts';
import type {
  ArchivedStatus,
  CopyStatus,
  GatewayStatus,
  GroupAudit,
  GroupStatus,
  OutcomeCounts,
  PlacementStatus,
  SpaceStatus,
  StoreStatus,
} from '../wire/status.ts';
import type { LogStep, LogStepDone } from './calls/operation.ts';
import type { OutcomeChecks } from './outcome-checks.ts';
import type { PlayerRoom } from './player-room.ts';
import type { Preparations } from './preparations.ts';
import type { Releases } from './releases.ts';
import type { Incarnations } from './topology/incarnations.ts';
import type { CodedFeatures } from './topology/live-features.ts';
import type { WorldCode } from './topology/log-rules.ts';
import type { Topology } from './topology/topology.ts';

/** A node's durable memory, and what was found in it at start. */
export interface Storage {
  readonly journal: Journal;
  readonly checkpoints: Checkpoints;
  readonly recovered: ReadonlyMap<number, Recovered>;
}

/** Enters the audit log of this node into the archive, beside its loop. */
export interface Archiving {
  /** The logs that this node leads: it is the first to enter them, others only where it does not. */
  leads(logs: readonly string[]): void;
  /** How each log stood the last time; `undefined` until then. */
  standing(log: string): ArchivedStatus | undefined;
  /** Why the archive takes nothing; `undefined` while it does. */
  readonly trouble: string | undefined;
  stop(): void;
}

/** What a node needs of its machine: clock, disk, network. */
export interface NodeDoors {
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly logger: Logger;
  readonly peers: Peers;
  readonly incarnations: Incarnations;
  readonly secrets: Secrets;
  readonly machine: {
    readonly pid: number;
    residentBytes(): number;
    /** Absent where nodes share a process. */
    readonly heap?: () => HeapUse;
    /** `undefined` where the disk does not say; absent where there is none. */
    readonly disk?: () => DiskRoom | undefined;
    /** What is wrong with what the machine was given for this node, for its operator. */
    trouble?(): string | undefined;
  };
  /** Asked once, by global nodes only. */
  openStorage(): Storage;
  /** A region's copy in a folder of its own; asked by region nodes only, again only after the next. */
  openCopy(region: string): CopyStorage;
  /** The store of features without one order; where it is not given, this node has no copy of it. */
  openStore?(): CopyStorage;
  setStoreAside?(): void;
  /** Moves a damaged copy's folder away, where an operator finds it; the next one opened is empty. */
  setCopyAside(region: string): void;
  /** Opens the audit log of a group or region. Absent: none is kept. */
  openBooks?(log: string): (line: AuditLine) => void;
  /** Opens the folder for the checksums of outcomes. Without it, replays aren't checked. */
  openOutcomes?(): Disk;
  /** The log of a group that others keep; asked by global nodes where a topology says so. */
  openLog?(group: string): CommandLog;
  /** What gateways have in common; absent where each keeps its own. */
  readonly cache?: Cache | undefined;
  /** Services by whose ID tokens players log in; absent where none can be asked. */
  readonly issuers?: Issuers | undefined;
  /** Servers that carry events between regions; absent where the links between nodes do. */
  readonly streams?: Streams | undefined;
  /** Absent where the world has no archive. */
  readonly archiving?: Archiving | undefined;
  /** Asked once, by region nodes only. */
  loadLand(): (place: Place) => boolean;
  /** The cell of the grid of parcels that holds a place. */
  parcelOf?(place: Place): string;
  /** The node can't keep its promises any more: the process must end. */
  fail(cause: unknown): void;
  /** Given by drills only. */
  readonly tap?: Tap | undefined;
}

/** What a node is started with. */
export interface GivenSetting extends WorldCode {
  readonly topology: Topology;
  readonly node: NodeId;
  readonly doors: NodeDoors;
  /** Whether nodes of the world are started one by one, so that others may run another release. */
  readonly isApart?: boolean;
}

/** What a node is started with. */
export interface NodeSetting extends GivenSetting {
  /** As it is at each moment, since nodes are replaced: what names nodes by their ids is asked of it when it is needed. */
  readonly topology: Topology;
  /** Where the world's nodes are apart. */
  readonly releases?: Releases | undefined;
  /** Absent where copies do nothing before their logs change: all of it waits for the change. */
  readonly preparations?: Preparations | undefined;
  /** Absent in simulated worlds, which compare their copies themselves. */
  readonly outcomeChecks?: OutcomeChecks | undefined;
  /** Absent in simulated worlds, which never fill up. */
  readonly playerRoom?: PlayerRoom | undefined;
  /** Where anything of this node tells the operator what is wrong. */
  readonly troubles: Troubles;
}

export interface NodeRole {
  /** Where players come in; `undefined` on global nodes. */
  readonly players: PlayerListener | undefined;
  start(): void;
  received(from: NodeId, message: PeerMessage): void;
  up(node: NodeId): void;
  lost(node: NodeId): void;
  /** Other nodes were replaced: the topology of the setting is a later one now. */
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
  /** Asks this node's own copy of a log, by the log's name, a query; `undefined` where it has none. */
  read?(log: string, query: Uint8Array): Uint8Array | undefined;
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
  /** The whole world ends: who leaves from now on has not failed, and hands no region over. */
  worldEnds?(): void;
  /** Leaves in order: nobody is left waiting for this node. */
  stop(): Promise<void>;
}
