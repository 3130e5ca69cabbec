// Passes pushes on to the gateways that have subscribed to their player or region.
//
// `node-links.ts` has one at every node. Nothing here is stored: gateways subscribe again over each new link.
// 1. A gateway without a subscription here gets every push. So a relay that has just started loses none.
// 2. A push that overtakes a subscription by less than `KEPT_MS` is sent when the subscription arrives.
// 3. No gateway gets a push twice.
// 4. A push for a gateway that this relay can't reach takes a detour over the next relay. A silent link still
//    gets its pushes, because a paused gateway is silent to every relay.
import type { NodeId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { NewsOf, Topics } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { type BatchedSender, EVEN_IF_SILENT } from '../calls/batched-sender.ts';
import { KEPT_MS, type KeptPush, KeptPushes } from './kept-pushes.ts';
import type { Neighbours } from './neighbours.ts';
import { DIRECTORY } from './realm-relays.ts';

/** Every log reports the same ban, so a relay remembers this many reports for all gateways, and drops repeats. */
const REPORTS_MAX = 64;
/** One detour names this many gateways at most. More take further detours. */
const DETOURED_MAX = 64;
const NOBODY: ReadonlySet<NodeId> = new Set();

export interface RelayOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly sender: Pick<BatchedSender, 'send'>;
}

/** A player's number, or the negative number of a region. */
type Topic = number;

type Push = Omit<NewsOf<'relay'>, 'kind'> & Pick<KeptPush, 'except'>;

interface Subscription {
  number: number;
  readonly topics: Set<Topic>;
}

export class Relay {
  readonly #o: RelayOptions;
  readonly #subscriptions = new Map<NodeId, Subscription>();
  readonly #subscribers = new Map<Topic, Set<NodeId>>();
  #groups: Neighbours['groups'] = new Map();
  #realms: Neighbours['realms'];
  /** By group. It's worked out when it's needed. */
  readonly #unsubscribed = new Map<number, readonly NodeId[]>();
  readonly #kept = new KeptPushes();
  readonly #reportedAtMs = new Map<string, number>();

  constructor(options: RelayOptions) {
    this.#o = options;
  }

  adopt({ groups, realms }: Pick<Neighbours, 'groups' | 'realms'>): void {
    this.#groups = realms === undefined ? groups : new Map(groups).set(DIRECTORY, realms.directory);
    this.#realms = realms;
    this.#unsubscribed.clear();
  }

  forward(push: Push): void {
    const { group, except, region, frame } = push;
    const topic = topicOf(push);
    if (topic === 0 && this.#isRepeat(push)) return;
    const gateways = this.#gatewaysFor(push);
    const unreached = gateways.filter((gateway) => !this.#o.sender.send(gateway, frame, EVEN_IF_SILENT));
    for (let at = 0; at < unreached.length; at += DETOURED_MAX)
      this.#detour(push, unreached.slice(at, at + DETOURED_MAX));
    // Without subscriptions, every gateway has got the push.
    if (this.#subscriptions.size === 0) return;
    const isSent = unreached.length < gateways.length;
    if (region > 0 || (topic > 0 && !isSent))
      this.#kept.keep({ topic, group, except, frame }, this.#o.clock.monotonicMs());
  }

  /** Returns whether a gateway of the group has subscribed to the player. */
  knows(push: Push): boolean {
    return this.#subscribersIn(push.group, push.player).some((gateway) => !this.#isExcepted(gateway, push));
  }

  /** The player has got their pushes in another realm. */
  dropKept(player: number): void {
    for (const push of this.#kept.of([player], this.#o.clock.monotonicMs())) push.isTaken = true;
  }

  /** Passes a push on to those gateways that another relay can't reach. It takes no further detour. */
  forwardFor(push: NewsOf<'detour'>): void {
    const { sender } = this.#o;
    const topic = topicOf(push);
    for (const gateway of push.gateways) {
      if (topic === 0 || this.#subscriptions.get(gateway)?.topics.has(topic) !== false)
        sender.send(gateway, push.frame, EVEN_IF_SILENT);
    }
  }

  subscribe(gateway: NodeId, { number, isWhole, added, removed }: NewsOf<'subscribe'>): void {
    const follows = !isWhole && this.#subscriptions.get(gateway)?.number === number - 1;
    if (!follows) this.forget(gateway);
    // A change got lost. Without an answer, the gateway sends everything again.
    if (!follows && !isWhole) return;
    const subscription = this.#subscriptions.get(gateway) ?? { number, topics: new Set() };
    subscription.number = number;
    this.#subscriptions.set(gateway, subscription);
    if (isWhole) this.#unsubscribed.clear();
    for (const topic of topicsIn(removed)) if (subscription.topics.delete(topic)) this.#remove(gateway, topic);
    const news = new Set(topicsIn(added).filter((topic) => !subscription.topics.has(topic)));
    for (const topic of news) {
      subscription.topics.add(topic);
      this.#subscribers.set(topic, (this.#subscribers.get(topic) ?? new Set()).add(gateway));
    }
    if (!isWhole) this.#sendKept(gateway, news);
    this.#o.sender.send(gateway, linkFrame({ kind: 'subscribed', number }));
  }

  /** Returns the gateways that may have these players. */
  find({ number, group, players }: NewsOf<'seek'>): NewsOf<'found'> {
    const holders = players.map((player) => this.#subscribersIn(group, player));
    return { kind: 'found', number, holders, unknown: this.#unsubscribedIn(group) };
  }

  /** The gateway's link has ended. */
  forget(gateway: NodeId): void {
    const subscription = this.#subscriptions.get(gateway);
    if (subscription === undefined) return;
    for (const topic of subscription.topics) this.#remove(gateway, topic);
    this.#subscriptions.delete(gateway);
    this.#unsubscribed.clear();
  }

  #remove(gateway: NodeId, topic: Topic): void {
    const subscribers = this.#subscribers.get(topic);
    if (subscribers?.delete(gateway) === true && subscribers.size === 0) this.#subscribers.delete(topic);
  }

  #gatewaysOf(group: number): ReadonlySet<NodeId> {
    return this.#groups.get(group)?.gateways ?? NOBODY;
  }

  #subscribersIn(group: number, topic: Topic): readonly NodeId[] {
    const gateways = this.#gatewaysOf(group);
    return [...(this.#subscribers.get(topic) ?? NOBODY)].filter((gateway) => gateways.has(gateway));
  }

  #unsubscribedIn(group: number): readonly NodeId[] {
    const known = this.#unsubscribed.get(group);
    if (known !== undefined) return known;
    const gateways = [...this.#gatewaysOf(group)].filter((node) => !this.#subscriptions.has(node));
    this.#unsubscribed.set(group, gateways);
    return gateways;
  }

  #gatewaysFor(push: Push): readonly NodeId[] {
    const { group } = push;
    const topic = topicOf(push);
    if (topic === 0) return [...this.#gatewaysOf(group)];
    const unsubscribed = this.#unsubscribedIn(group);
    const gateways = this.#subscribers.has(topic)
      ? this.#subscribersIn(group, topic).concat(unsubscribed)
      : unsubscribed;
    return push.except === undefined ? gateways : gateways.filter((gateway) => !this.#isExcepted(gateway, push));
  }

  #isExcepted(gateway: NodeId, { except }: Pick<Push, 'except'>): boolean {
    return (
      except !== undefined &&
      this.#realms?.beside(except).some((group) => this.#gatewaysOf(group).has(gateway)) === true
    );
  }

  #detour(push: Push, unreached: readonly NodeId[]): void {
    const { self, sender } = this.#o;
    const relays = this.#groups.get(push.group)?.relays ?? [];
    const at = relays.indexOf(self);
    const frame = linkFrame({ ...push, kind: 'detour', gateways: unreached });
    for (const relay of [...relays.slice(at + 1), ...relays.slice(0, Math.max(at, 0))]) {
      if (sender.send(relay, frame)) return;
    }
  }

  /** Returns whether this push for all gateways has just been sent, and remembers it otherwise. */
  #isRepeat({ group, frame }: Push): boolean {
    const [key, nowMs] = [`${group} ${frame.join()}`, this.#o.clock.monotonicMs()];
    if (nowMs - (this.#reportedAtMs.get(key) ?? -Infinity) < KEPT_MS) return true;
    this.#reportedAtMs.delete(key);
    this.#reportedAtMs.set(key, nowMs);
    const [oldest = ''] = this.#reportedAtMs.keys();
    if (this.#reportedAtMs.size > REPORTS_MAX) this.#reportedAtMs.delete(oldest);
    return false;
  }

  #sendKept(gateway: NodeId, topics: ReadonlySet<Topic>): void {
    for (const push of this.#kept.of(topics, this.#o.clock.monotonicMs())) {
      if (!this.#gatewaysOf(push.group).has(gateway) || this.#isExcepted(gateway, push)) continue;
      this.#o.sender.send(gateway, push.frame, EVEN_IF_SILENT);
      // The player may log in at yet another gateway.
      push.isTaken = push.topic > 0;
    }
  }
}

/** Returns 0 for a push to all gateways. */
function topicOf({ player, region }: Push): Topic {
  return player > 0 ? player : 0 - region;
}

function topicsIn({ players, regions }: Topics): readonly Topic[] {
  return [...players, ...regions.map((region) => -region)];
}
