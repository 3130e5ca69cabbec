// Tells a gateway's relays which players it has, and in which regions they are.
//
// `gateway.ts` reports who comes and goes. Each relay gets everything over each new link, and then the changes. An idle
// gateway sends nothing.
import type { NodeId, PlayerId } from '../../base/id.ts';
import { type Clock, isLinked, type Peers } from '../../runtime/ports.ts';
import type { Topics } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import { type BatchedSender, EVEN_IF_SILENT } from '../calls/batched-sender.ts';
import { Timers } from '../core/timers.ts';
import type { Neighbours } from './neighbours.ts';

/** Well below the time for which relays keep a region's pushes. */
const LOOK_EVERY_MS = 200;
/** A region stays subscribed for this long after its last player, so that nobody hears a kept push twice. */
const LINGER_MS = 10_000;
/** A relay that hasn't confirmed a change after this long gets everything again. */
const CONFIRM_MS = 1_000;
/** A relay has confirmed no change over its current link. */
const UNCONFIRMED = -1;
const NOTHING: Topics = { players: [], regions: [] };

export interface SubscriptionsOptions {
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected' | 'linked'>;
  readonly sender: Pick<BatchedSender, 'send'>;
  /** Called when a relay has confirmed a change. */
  confirmed(): void;
}

export class Subscriptions {
  /** Returns the region whose pushes a player hears. The gateway sets it. */
  regionOf: (player: PlayerId) => number | undefined = () => undefined;
  /** Called when the gateway may have missed a push for all gateways. */
  onMissed: () => void = () => {};
  readonly #o: SubscriptionsOptions;
  readonly #timers: Timers;
  readonly #players = new Set<PlayerId>();
  /** When each region last had a player here. */
  readonly #regions = new Map<number, number>();
  readonly #changed = { players: new Set<PlayerId>(), regions: new Set<number>() };
  /** The last change that each relay has confirmed. It's empty while pushes go to all gateways. */
  readonly #confirmed = new Map<NodeId, number>();
  /** The relays of the directory in another site. No search asks them, so none waits for them. */
  #far: readonly NodeId[] = [];
  #held: readonly number[] = [];
  #number = 0;
  #isSendDue = false;
  #isLookDue = false;
  #isCheckDue = false;

  constructor(options: SubscriptionsOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
  }

  /** The number of the change that covers all players so far. */
  get latest(): number {
    return this.#number + Number(this.#isSendDue);
  }

  /**
   * Whether all relays have this change, apart from those whose link is gone. A relay that is only silent still has an
   * earlier subscription, and would tell other gateways that this one lacks the player.
   */
  isConfirmed(number: number): boolean {
    const { peers } = this.#o;
    return [...this.#confirmed].every(
      ([relay, known]) =>
        known >= number || this.#far.includes(relay) || (known === UNCONFIRMED && !peers.connected(relay)),
    );
  }

  /** A region's copies hear its pushes too, for the dashboard. */
  adopt({ relays: own, heldRegions, realms }: Pick<Neighbours, 'relays' | 'heldRegions' | 'realms'>): void {
    this.#far = realms?.directory.relays.filter((relay) => !own.includes(relay)) ?? [];
    const relays = [...own, ...this.#far];
    for (const relay of this.#confirmed.keys()) if (!relays.includes(relay)) this.#confirmed.delete(relay);
    const added = relays.filter((relay) => !this.#confirmed.has(relay));
    for (const relay of added) this.#confirmed.set(relay, UNCONFIRMED);
    this.#held = heldRegions;
    this.#look();
    for (const relay of added) this.#sendWhole(relay);
  }

  entered(player: PlayerId): void {
    this.#players.add(player);
    if (this.#confirmed.size === 0) return;
    this.#changed.players.add(player);
    this.#note(this.regionOf(player));
    this.#sendSoon();
    this.#lookLater();
  }

  left(player: PlayerId): void {
    if (!this.#players.delete(player) || this.#confirmed.size === 0) return;
    this.#changed.players.add(player);
    this.#sendSoon();
  }

  has(player: PlayerId): boolean {
    return this.#players.has(player);
  }

  up(node: NodeId): void {
    if (!this.#confirmed.has(node)) return;
    this.#sendWhole(node);
    this.onMissed();
  }

  lost(node: NodeId): void {
    if (!this.#confirmed.has(node)) return;
    this.#confirmed.set(node, UNCONFIRMED);
    this.onMissed();
  }

  heard(relay: NodeId, number: number): void {
    if (!this.#confirmed.has(relay)) return;
    this.#confirmed.set(relay, number);
    this.#o.confirmed();
  }

  stop(): void {
    this.#timers.stop();
  }

  #note(region: number | undefined): void {
    if (region === undefined) return;
    if (!this.#regions.has(region)) this.#changed.regions.add(region);
    this.#regions.set(region, this.#o.clock.monotonicMs());
  }

  #look(): void {
    for (const region of this.#held) this.#note(region);
    for (const player of this.#players) this.#note(this.regionOf(player));
    const nowMs = this.#o.clock.monotonicMs();
    for (const [region, seenMs] of this.#regions) {
      if (nowMs - seenMs >= LINGER_MS && this.#regions.delete(region)) this.#changed.regions.add(region);
    }
    if (this.#changed.regions.size > 0) this.#sendSoon();
    if (this.#players.size > 0 || this.#regions.size > new Set(this.#held).size) this.#lookLater();
  }

  #lookLater(): void {
    if (this.#isLookDue) return;
    this.#isLookDue = true;
    this.#timers.atNextTick(LOOK_EVERY_MS, () => {
      this.#isLookDue = false;
      this.#look();
    });
  }

  #sendSoon(): void {
    if (this.#isSendDue) return;
    this.#isSendDue = true;
    this.#o.clock.defer(() => this.#sendChanges());
  }

  #sendChanges(): void {
    this.#isSendDue = false;
    this.#number += 1;
    const { players, regions } = this.#changed;
    const those = (isHere: boolean): Topics => ({
      players: [...players].filter((player) => this.#players.has(player) === isHere),
      regions: [...regions].filter((region) => this.#regions.has(region) === isHere),
    });
    const change = { number: this.#number, isWhole: false, added: those(true), removed: those(false) };
    const frame = linkFrame({ kind: 'subscribe', ...change });
    players.clear();
    regions.clear();
    for (const relay of this.#confirmed.keys()) this.#o.sender.send(relay, frame, EVEN_IF_SILENT);
    this.#checkLater();
  }

  #sendWhole(relay: NodeId): void {
    const { peers, sender } = this.#o;
    this.#checkLater();
    if (!isLinked(peers, relay)) return;
    const added = { players: [...this.#players], regions: [...this.#regions.keys()] };
    sender.send(relay, linkFrame({ kind: 'subscribe', number: this.#number, isWhole: true, added, removed: NOTHING }));
  }

  #checkLater(): void {
    if (this.#isCheckDue) return;
    this.#isCheckDue = true;
    const number = this.#number;
    this.#timers.after(CONFIRM_MS, () => {
      this.#isCheckDue = false;
      for (const [relay, known] of this.#confirmed) {
        if (known < number) this.#sendWhole(relay);
        else if (known < this.#number) this.#checkLater();
      }
    });
  }
}
