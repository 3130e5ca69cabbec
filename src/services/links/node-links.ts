// Puts together a node's links, and all that replaces the links to every other node in a world that grows.
//
// `node.ts` has one, and hands in `link` messages and the changes of links. In a world that isn't sparse, its parts
// send nothing and set no timer.
import type { NodeId } from '../../base/id.ts';
import type { Clock, Logger, Peers } from '../../runtime/ports.ts';
import type { LinkNews, NewsOf } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { BatchedSender, withOwnLink } from '../calls/batched-sender.ts';
import { TopologyCopies } from '../changes/topology-copies.ts';
import { type MomentLinksOptions, withMoments } from '../moments/moment-links.ts';
import { isSparse } from '../topology/topology-mode.ts';
import type { KnownTopology } from '../topology/lineage.ts';
import { nodePlan, regionNodesOf, type Topology } from '../topology/topology.ts';
import { GatewaySearch } from './gateway-search.ts';
import { type Neighbours, neighboursIn } from './neighbours.ts';
import { OnDemandLinks } from './on-demand-links.ts';
import { Pushes } from './pushes.ts';
import { Relay } from './relay.ts';
import { Subscriptions } from './subscriptions.ts';
import { NodeRequests } from './node-requests.ts';
import type { NodeSetting } from '../core/node-role.ts';
import type { LiveCode } from '../topology/log-rules.ts';
import { PublishFence } from './publish-fence.ts';
import { RealmNames } from './realm-names.ts';

export interface NodeLinksOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly logger?: Logger;
  readonly peers: Peers;
  readonly known: Pick<KnownTopology, 'now' | 'others'>;
  readonly moments: MomentLinksOptions;
  readonly live?: Pick<LiveCode, 'publish'> | undefined;
  adopt(later: Topology): void;
  /** Called when an unused link has closed. That is no failure. */
  closed(node: NodeId): void;
}

/** The setting of the parts that use a node's links. */
export interface LinkedSetting extends NodeSetting {
  /** Carries pushes and finds players in a sparse world. */
  readonly links: Pick<NodeLinks, 'requests' | 'pushes' | 'subscriptions' | 'search' | 'names'>;
}

export class NodeLinks {
  /** All parts of the node send through this. */
  readonly peers: Peers;
  /** It's `undefined` if the node's code never changes. */
  readonly fence: PublishFence | undefined;
  readonly pushes: Pushes;
  readonly subscriptions: Subscriptions;
  readonly search: GatewaySearch;
  readonly topologyCopies: TopologyCopies;
  readonly requests: NodeRequests;
  readonly names: RealmNames;
  readonly #o: NodeLinksOptions;
  readonly #links: OnDemandLinks;
  readonly #sender: BatchedSender;
  readonly #relay: Relay;
  #neighbours: Neighbours | undefined;

  constructor(options: NodeLinksOptions) {
    this.#o = options;
    const { self, clock, known, moments, live } = options;
    this.#links = new OnDemandLinks({ clock, peers: options.peers, closed: (node) => this.#closed(node) });
    const unfenced = withMoments(this.#links, moments);
    this.fence = live && new PublishFence({ clock, peers: unfenced, live });
    const peers = withOwnLink({ self, clock, peers: this.fence ?? unfenced });
    const sender = new BatchedSender(clock, peers);
    const relay = new Relay({ self, clock, sender });
    [this.peers, this.#sender, this.#relay] = [peers, sender, relay];
    const shared = { self, clock, peers, sender, relay };
    this.requests = new NodeRequests({ clock, sender, logger: options.logger });
    this.names = new RealmNames({ ...shared, requests: this.requests });
    this.pushes = new Pushes(shared);
    this.subscriptions = new Subscriptions({ ...shared, confirmed: () => this.search.askConfirmed() });
    this.search = new GatewaySearch({ ...shared, subscriptions: this.subscriptions });
    this.topologyCopies = new TopologyCopies({
      ...shared,
      topology: () => known.now,
      adopt: (later) => options.adopt(later),
    });
    this.adopt();
  }

  /** The nodes with which this one compares its clock. */
  get clocks(): readonly NodeId[] {
    return this.#neighbours?.clocks ?? this.#o.known.others;
  }

  /** Until its clock is checked, a node asks each one that could elect it. */
  comparesClockWith(node: NodeId, isChecked: boolean): boolean {
    return (isChecked ? this.#neighbours?.clocks.includes(node) : this.#neighbours?.lasting.has(node)) ?? true;
  }

  /** The topology is a later one. */
  adopt(): void {
    const { known, self } = this.#o;
    if (!isSparse(known.now)) return;
    const neighbours = neighboursIn(known.now, self);
    this.#neighbours = neighbours;
    this.#links.keep(neighbours.lasting);
    for (const part of [this.#relay, this.pushes, this.search, this.names, this.topologyCopies]) part.adopt(neighbours);
    if (nodePlan(known.now, self).kind === 'region') this.subscriptions.adopt(neighbours);
  }

  /** Sends a frame to every gateway. */
  toGateways(frame: Uint8Array): void {
    if (this.pushes.areRelayed) return this.pushes.toAll(frame);
    for (const node of regionNodesOf(this.#o.known.now)) this.peers.send(node, frame);
    this.peers.flush();
  }

  status(): Pick<NodeStatus, 'peersConnected' | 'peersDown'> {
    const { others } = this.#o.known;
    const peersConnected = others.filter((node) => this.#links.linked(node));
    if (this.#neighbours === undefined) return { peersConnected };
    return { peersConnected, peersDown: others.filter((node) => !this.#links.connected(node)) };
  }

  heard(from: NodeId, news: LinkNews): void {
    // The sender has learnt that the topology is in the log a moment before this node.
    if (this.#neighbours === undefined && news.kind === 'relay') {
      this.#relay.adopt(neighboursIn(this.#o.known.now, this.#o.self));
    }
    if (news.kind === 'relay' || news.kind === 'relay-first' || news.kind === 'relay-beyond')
      this.pushes.relay(news, from);
    else if (news.kind === 'found-beyond') this.#relay.dropKept(news.player);
    else if (news.kind === 'detour') this.#relay.forwardFor(news);
    else if (news.kind === 'subscribe') this.#relay.subscribe(from, news);
    else if (news.kind === 'subscribed') this.subscriptions.heard(from, news.number);
    else if (news.kind === 'seek') this.#answer(from, news);
    else if (news.kind === 'found') this.search.found(news);
    else if (news.kind === 'request') this.requests.asked(from, news);
    else if (news.kind === 'reply') this.requests.replied(from, news);
    else if (news.kind === 'map-asked') this.topologyCopies.asked(from);
    else if (news.kind === 'map-piece') this.topologyCopies.received(from, news);
  }

  up(node: NodeId): void {
    this.pushes.up(node);
    this.subscriptions.up(node);
  }

  lost(node: NodeId): void {
    this.requests.lost(node);
    this.#relay.forget(node);
    this.pushes.lost(node);
    this.subscriptions.lost(node);
  }

  stop(): void {
    this.requests.stop();
    for (const part of [this.subscriptions, this.search, this.topologyCopies]) part.stop();
  }

  /** A relay whose topology lacks the group stays silent, and the question is repeated. */
  #answer(to: NodeId, question: NewsOf<'seek'>): void {
    if (this.#neighbours?.groups.has(question.group) !== true) return;
    this.#sender.send(to, linkFrame(this.#relay.find(question)));
  }

  #closed(node: NodeId): void {
    this.#relay.forget(node);
    this.fence?.forget(node);
    this.#o.closed(node);
  }
}
