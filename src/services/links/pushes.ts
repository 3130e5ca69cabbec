// Sends each push to one relay of each site, which passes it on to the gateways that need it.
//
// `BatchedSender` hands it the notices of this node's logs. So a log's leader knows no gateway, and a new leader has
// nothing to learn. If it reaches no relay of a site, it sends the push to all gateways of that site itself.
// It always does so in a small world.
import type { NodeId } from '../../base/id.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import { type Clock, isLinked, type Peers } from '../../runtime/ports.ts';
import type { NewsOf } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { type BatchedSender, EVEN_IF_SILENT, noticeFrame } from '../calls/batched-sender.ts';
import type { Neighbours, RelayGroup } from './neighbours.ts';
import type { Relay } from './relay.ts';

/** The push for a player whose name staff have changed. Every gateway gets it. */
export const NAME_CHANGED = 'names.changed';

/** This many pushes go to another relay if the dial fails. Further ones are lost then. */
const UNSENT_MAX = 10_000;

/** With up to this many gateways, a frame for each costs less than the hop over a relay. */
const DIRECT_GATEWAYS_MAX = 8;

/** Relays learn of a new site well within this time. */
const SETTLING_MS = 30_000;

export interface PushesOptions {
  readonly self: NodeId;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly peers: Pick<Peers, 'connected' | 'linked' | 'stands'>;
  readonly sender: Pick<BatchedSender, 'send'>;
  readonly relay: Pick<Relay, 'forward'>;
}

export class Pushes {
  readonly #o: PushesOptions;
  #neighbours: Pick<Neighbours, 'groups' | 'zoneRegions'> | undefined;
  /** By the relay whose link is still being dialled. */
  readonly #unsent = new Map<NodeId, NewsOf<'relay'>[]>();

  #isDirect = false;
  /** These groups have given gateways to another one. Their relays may not know that yet, and would double each push. */
  readonly #bypassedUntilMs = new Map<number, number>();

  constructor(options: PushesOptions) {
    this.#o = options;
  }

  /** Whether pushes go by way of relays. Otherwise their sender sends them to every gateway. */
  get areRelayed(): boolean {
    return this.#neighbours !== undefined;
  }

  adopt(neighbours: Pick<Neighbours, 'groups' | 'zoneRegions'>): void {
    for (const [group, { gateways }] of this.#neighbours?.groups ?? []) {
      const left = gateways.difference(neighbours.groups.get(group)?.gateways ?? new Set());
      const isShared =
        left.size > 0 && neighbours.groups.values().some((later) => !left.isDisjointFrom(later.gateways));
      if (isShared) this.#bypassedUntilMs.set(group, this.#o.clock.monotonicMs() + SETTLING_MS);
    }
    this.#neighbours = neighbours;
    const [only, ...others] = neighbours.groups.values();
    this.#isDirect = others.length === 0 && (only?.gateways.size ?? 0) <= DIRECT_GATEWAYS_MAX;
  }

  notify(notice: Notice): void {
    // To its players, a zone is its region.
    const region = this.#neighbours?.zoneRegions.get(notice.region ?? 0) ?? notice.region;
    const frame = noticeFrame(region === undefined ? notice : { ...notice, region });
    // Every gateway keeps the names of players that it has shown.
    if (notice.push === NAME_CHANGED) return this.toAll(frame);
    this.#publish({ player: notice.player, region: notice.player > 0 ? 0 : (region ?? 0), frame });
  }

  /** Sends a frame to every gateway. The same frame arrives at most once a second. */
  toAll(frame: Uint8Array): void {
    this.#publish({ player: 0, region: 0, frame });
  }

  up(node: NodeId): void {
    this.#unsent.delete(node);
  }

  lost(node: NodeId): void {
    const unsent = this.#unsent.get(node) ?? [];
    this.#unsent.delete(node);
    for (const push of unsent) this.#send(push);
  }

  #publish(push: Pick<NewsOf<'relay'>, 'player' | 'region' | 'frame'>): void {
    for (const group of this.#neighbours?.groups.keys() ?? []) this.#send({ kind: 'relay', group, ...push });
  }

  #send(push: NewsOf<'relay'>): void {
    const { peers, relay, self, sender } = this.#o;
    const untilMs = this.#bypassedUntilMs.get(push.group);
    const isDirect = this.#isDirect || (untilMs !== undefined && this.#o.clock.monotonicMs() < untilMs);
    const to = isDirect ? self : relayFor(this.#neighbours?.groups.get(push.group), self, this.#o);
    if (to === self) return relay.forward(push);
    sender.send(to, linkFrame(push), EVEN_IF_SILENT);
    if (isLinked(peers, to) || peers.stands?.(to) === true) return;
    // The port has refused to dial, and reports no loss then.
    if (!peers.connected(to)) return this.#send(push);
    const unsent = this.#unsent.get(to) ?? [];
    if (unsent.length < UNSENT_MAX) unsent.push(push);
    else noteLimit('waiting-pushes');
    this.#unsent.set(to, unsent);
  }
}

/** Returns the same relay for the same key while that relay is up. So the pushes of one node keep their order. */
export function relayFor(
  group: RelayGroup | undefined,
  key: number,
  { self, peers }: Pick<PushesOptions, 'self' | 'peers'>,
): NodeId {
  const relays = group?.relays ?? [];
  if (relays.includes(self)) return self;
  const first = key % relays.length;
  return [...relays.slice(first), ...relays.slice(0, first)].find((relay) => peers.connected(relay)) ?? self;
}
