// The hooks by which a simulated world tunes a shipped node and looks inside it.
//
// The hosts in `sim/cluster` pass one to `startWorldNode`. A real process passes none. Ports such as the clock, the disks
// and the links aren't here: `NodePorts` has them.
import type { NodeId, PlayerId } from '../base/id.ts';
import type { Clock, Peers } from '../runtime/ports.ts';
import type { PeerMessage } from '../wire/peers/peer.ts';
import type { Fault } from '../world/core/entry-work.ts';
import type { ShippingLimits } from './backup/shipment.ts';
import type { Route, RouteAnswer } from './calls/route.ts';
import type { Gateway } from './gateway/gateway.ts';
import type { Appointments } from './placement/appointments.ts';
import type { CopiedSpace, CopyTuning, RegionCopies } from './regions/region-copies.ts';
import type { Spaces, SpacesOptions } from './space/spaces.ts';
import type { Store, StoreTuning } from './store/store.ts';
import type { Whereabouts } from './zones/open-zones.ts';
import type { GlobalProbe } from './groups/global-probe.ts';

export interface NodeProbe {
  /** Makes the node trust its own clock. A test that moves all clocks at once needs that. */
  readonly trustsOwnClock?: boolean;
  /** Keeps the topology out of the log. The simulator's plans without growth replay only this way. */
  readonly keepsTopologyFile?: boolean;
  /** Sees each message from another node before the node handles it. */
  received?(from: NodeId, message: PeerMessage): void;
  /** Gets each exception of a feature. The node's log has only some of them, and only as text. */
  readonly threw?: (fault: Fault) => void;
  /** Makes the backup's bases frequent, or its backlog small. */
  readonly backup?: Partial<ShippingLimits> | undefined;
  /** Gets each line that a rule prints, in place of the node's log. */
  readonly printed?: ((line: string) => void) | undefined;
  readonly global?: GlobalProbe;
  readonly region?: RegionProbe;
}

export interface RegionProbe {
  readonly copies?: CopyTuning;
  readonly store?: StoreTuning;
  /** Returns the options that the node's spaces get instead. */
  spaces?(options: SpacesOptions, peers: Peers): SpacesOptions;
  /** Returns the space that the rules of regions see instead. */
  copiedSpace?(space: CopiedSpace): CopiedSpace;
  /** Returns the name of a player's region, if a test places its players itself. */
  readonly standsIn?: ((player: PlayerId) => string | undefined) | undefined;
  readonly whereabouts?: Whereabouts | undefined;
  /** See `NodeLoadsOptions`. */
  readonly playersPerCore?: () => number | undefined;
  /** The clock for the gateway's rate limits, and for players who have left. */
  readonly gatewayClock?: Clock | undefined;
  /** Sees each answer to one of the gateway's calls, in bytes, just before the caller gets it. */
  readonly answered?: (answer: RouteAnswer, log: number) => void;
  /** Gets the node's parts before they start. */
  opened?(parts: ProbedRegionParts): void;
}

export interface ProbedRegionParts {
  readonly route: Route;
  readonly copies: RegionCopies;
  readonly store: Store;
  readonly spaces: Spaces;
  readonly gateway: Gateway;
  readonly appointments: Appointments;
}
