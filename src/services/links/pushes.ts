// Sends each push to one relay of each site, which passes it on to the gateways that need it.
//
// `BatchedSender` hands it the notices of this node's logs. So a log's leader knows no gateway, and a new leader has
// nothing to learn. If it reaches no relay of a site, it sends the push to all gateways of that site itself.
// It always does so in a small world.
// In a world with realms, a push stays in its realm. One for a player who isn't there goes on to the directory.
import type { NodeId } from '../../base/id.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import type { Notice } from '../../protocols/state-machine.ts';
import { type Clock, isLinked, type Peers } from '../../runtime/ports.ts';
import type { NewsOf } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { SANCTIONS_PUSH } from '../../wire/staff/sanction-calls.ts';
import { PLACEMENT_PUSH } from '../../wire/topology/placement.ts';
import { type BatchedSender, EVEN_IF_SILENT, noticeFrame } from '../calls/batched-sender.ts';
import type { Neighbours } from './neighbours.ts';
import { DIRECTORY, type RelayGroup } from './realm-relays.ts';
import type { Relay } from './relay.ts';

/** The push for a player whose name staff have changed. Every gateway gets it. */
export const NAME_CHANGED = 'names.changed';

/** This many pushes go to another relay if the dial fails. Further ones are lost then. */
const UNSENT_MAX = 10_000;

/** With up to this many gateways, a frame for each costs less than the hop over a relay. */
const DIRECT_GATEWAYS_MAX = 8;

/** Relays learn of a new site well within this time. */
const SETTLING_MS = 30_000;

type Relayed = NewsOf<'relay' | 'relay-first' | 'relay-beyond'>;
type Known = Pick<Neighbours, 'groups' | 'zoneRegions' | 'realms'>;

export interface PushesOptions {
  readonly self: NodeId;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly peers: Pick<Peers, 'connected' | 'linked' | 'stands'>;
  readonly sender: Pick<BatchedSender, 'send'>;
  readonly relay: Pick<Relay, 'forward' | 'knows' | 'dropKept'>;
}

export class Pushes {
  readonly #o: PushesOptions;
  #neighbours: Known | undefined;
  /** By the relay whose link is still being dialled. */
  readonly #unsent = new Map<NodeId, Relayed[]>();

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

  adopt(neighbours: Known): void {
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
    const frame = noticeFrame(region === notice.region || region === undefined ? notice : { ...notice, region });
    // Every gateway keeps the names of players that it has shown.
    if (notice.push === NAME_CHANGED) return this.toAll(frame);
    const push = { player: notice.player, region: notice.player > 0 ? 0 : (region ?? 0), frame };
    const realms = this.#neighbours?.realms;
    const [group] = realms?.own ?? [];
    if (realms === undefined || group === undefined) return this.#publish(push);
    if (push.region > 0) return this.#publish(push, realms.ofRegion(push.region));
    if (push.player === 0) return this.#publish(push, isForOwnRealm(notice, realms.own) ? realms.own : undefined);
    this.#send({ kind: 'relay-first', group, ...push });
    this.#publish(push, realms.own.slice(1));
  }

  /** Passes a push on as its relay. */
  relay(push: Relayed, from: NodeId = this.#o.self): void {
    const { relay } = this.#o;
    if (push.kind === 'relay-beyond') return this.#relayBeyond(push, from);
    relay.forward(push);
    if (push.kind === 'relay-first' && !relay.knows(push)) this.#send({ ...push, kind: 'relay-beyond' });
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

  /** The sender keeps the push too. A player who travels to its realm just now must not get it again there. */
  #relayBeyond(push: Relayed, from: NodeId): void {
    const { relay, self, sender } = this.#o;
    const beyond = { ...push, group: DIRECTORY, except: push.group };
    relay.forward(beyond);
    if (!relay.knows(beyond)) return;
    if (from === self) relay.dropKept(push.player);
    else sender.send(from, linkFrame({ kind: 'found-beyond', player: push.player }));
  }

  #publish(
    { player, region, frame }: Pick<NewsOf<'relay'>, 'player' | 'region' | 'frame'>,
    groups: Iterable<number> = this.#neighbours?.groups.keys() ?? [],
  ): void {
    // Every push passes here, and a literal costs far less than a spread.
    for (const group of groups) this.#send({ kind: 'relay', group, player, region, frame });
  }

  #send(push: Relayed): void {
    if (push.kind === 'relay-beyond') return this.#sendBeyond(push);
    const { self } = this.#o;
    const untilMs = this.#bypassedUntilMs.get(push.group);
    const isDirect = this.#isDirect || (untilMs !== undefined && this.#o.clock.monotonicMs() < untilMs);
    const to = isDirect ? self : relayFor(this.#neighbours?.groups.get(push.group), self, this.#o);
    this.#sendTo(to, push);
  }

  /** Without the directory, every realm that this node reaches gets the push. */
  #sendBeyond(push: Relayed): void {
    const { self } = this.#o;
    if (this.#neighbours?.realms === undefined) return;
    const { groups, realms } = this.#neighbours;
    const to = relayFor(realms.directory, self, this.#o);
    if (realms.directory.relays.includes(to)) return this.#sendTo(to, push);
    const served = realms.beside(push.group);
    const reached = groups
      .values()
      .filter((group) => !served.includes(group.number) && relayFor(group, self, this.#o) !== self);
    this.#publish(
      push,
      reached.map(({ number }) => number),
    );
  }

  #sendTo(to: NodeId, push: Relayed): void {
    const { peers, self, sender } = this.#o;
    if (to === self) return this.relay(push);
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

/** Each realm's own logs report bans, and only its own gateways follow its primaries. */
function isForOwnRealm({ push, value }: Notice, own: readonly number[]): boolean {
  return push === SANCTIONS_PUSH || (push === PLACEMENT_PUSH && own.includes(Number(Object(value).group)));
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
