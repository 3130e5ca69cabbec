// What a simulated cluster is made of, and what its hosts are handed.
//
// `run.ts` fills it in, `cluster.ts` adds the network, the hosts of nodes take what they need.
import type { Mail } from '../../wire/accounts/email.ts';
import type { Random } from '../../base/random.ts';
import type { Bucket } from '../../runtime/ports.ts';
import type { NodeProbe } from '../../services/node-probe.ts';
import type { LiveFeatures } from '../../services/topology/live-features.ts';
import type { Whereabouts } from '../../services/zones/open-zones.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import type { StudioCode } from '../../services/topology/log-rules.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { DrawDeed } from '../../world/test-players/deed.ts';
import type { Fault } from '../../world/core/entry-work.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { Invariants } from '../checks/invariants.ts';
import type { LogClocks } from '../checks/log-clocks.ts';
import type { Network } from '../machine/network.ts';
import type { Plan } from '../plan/plan.ts';
import type { Outside } from '../play/outside.ts';
import type { EventQueue } from '../machine/queue.ts';
import type { RegionInvariants } from '../checks/region-invariants.ts';
import type { SpaceInvariants } from '../checks/space-invariants.ts';
import type { StoreInvariants } from '../checks/store-invariants.ts';
import type { Verdicts } from '../checks/violation.ts';
import type { CopiedSpace } from '../../services/regions/region-copies.ts';
import type { ThingInvariants } from '../wilds/thing-invariants.ts';
import type { PlayRecord } from '../twin/play-record.ts';
import type { TestDice } from '../simulate/test-dice.ts';
import type { CopiedStates } from './copied-state.ts';
import type { NodeFolders } from './node-folders.ts';

/** Callbacks for whoever follows what happens in the world; nothing is made for one that isn't given. */
export interface Overheard {
  /** For a timeline. */
  readonly note?: ((lane: number, what: string) => void) | undefined;
  /** A push arrived at this gateway: for a player, or for everybody in a region. */
  readonly notified?: ((gateway: number, notice: Extract<PeerMessage, { kind: 'notice' }>) => void) | undefined;
  /** A studio's feature threw at one of the copies. */
  readonly failed?: ((fault: Fault) => void) | undefined;
  /** A gateway would have sent this mail. */
  readonly mailed?: ((mail: Mail) => void) | undefined;
  /** A rule printed this line. */
  readonly printed?: ((line: string) => void) | undefined;
  /** A twin test records all entries and queries here. */
  readonly record?: PlayRecord | undefined;
  /** Only a studio's test has them. */
  readonly dice?: TestDice | undefined;
}

export interface ClusterSetting extends Overheard {
  readonly plan: Plan;
  readonly topology: Topology;
  readonly features: readonly Feature[];
  readonly studio: StudioCode | undefined;
  readonly drawDeed: DrawDeed;
  readonly queue: EventQueue;
  readonly verdicts: Verdicts;
  readonly invariants: Invariants;
  readonly logClocks: LogClocks;
  readonly regionInvariants: RegionInvariants;
  readonly spaceInvariants: SpaceInvariants;
  /** `undefined` where no feature without one order lives. */
  readonly storeInvariants: StoreInvariants | undefined;
  /** `undefined` where players don't hunt. */
  readonly thingInvariants: ThingInvariants | undefined;
  /** Absent where the world begins empty. */
  readonly copied?: CopiedStates | undefined;
  /** Where a test says that players stand; absent where rules can't ask for it. */
  readonly virtualSpace?: (CopiedSpace & Whereabouts) | undefined;
  /** Returns the name of the region that a test has put a player in. */
  readonly standsIn?: ((player: number) => string | undefined) | undefined;
}

/** What a node's host needs to start a process. */
export interface World extends Omit<ClusterSetting, 'topology' | 'features' | 'studio' | 'drawDeed'> {
  /** The latest one that any node has. */
  topology: Topology;
  /** The code that processes start with. */
  features: readonly Feature[];
  studio: StudioCode | undefined;
  /** What players do by it. */
  drawDeed: DrawDeed;
  /** For zones by load, this many players fill a node's core. */
  playersPerCore?: number;
  /** Processes ship to this bucket, if it's set when they start and the topology asks for a backup. */
  backup?: { readonly bucket: Bucket; readonly limits: NodeProbe['backup'] };
  readonly random: Random;
  readonly network: Network;
  readonly folders: NodeFolders;
  /** The code that each node's latest process wants, in a run with publishes. */
  readonly liveCodes: Map<number, LiveFeatures>;
  /** A node has saved a later topology, and is about to act on it. */
  adopted(node: number, topology: Topology): void;
  /** What sagas ask outside of the world. */
  readonly outside: Outside;
}
