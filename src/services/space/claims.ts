// Keeps a player in one place, even with connections to several gateways that enter different regions.
//
// `connections.ts` has one. When a region admits a player, their gateway sends a claim to all other gateways, and repeats
// it until each has heard it. Like a region, a gateway lets the higher epoch win, so the two never close both connections.
// In a sparse world it sends the claim only to the gateways that have the player too, which relays name.
// 1. Once two gateways reach each other, at most one of them has the player in the world.
// 2. A connection yields only to a higher epoch, or to the same epoch at a gateway with a higher ID.
// 3. A connection that enters after its gateway heard a claim begins above that claim, whatever the clocks say.
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock } from '../../runtime/ports.ts';
import { PRESENT_MAX, type StayMark } from '../../wire/space/space.ts';
import type { GatewaySearch } from '../links/gateway-search.ts';
import type { Presences } from './presences.ts';

/** A gateway repeats unheard claims this often. */
const REPEAT_MS = 1_000;

export interface ClaimsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly presences: Pick<Presences, 'admittedEpoch' | 'beginAbove' | 'supersede'>;
  /** Returns the world's gateways, with this one. */
  gateways(): readonly NodeId[];
  readonly search?: Pick<GatewaySearch, 'seek' | 'onFound'> | undefined;
  send(to: NodeId, kind: 'claim' | 'heard', stays: readonly StayMark[]): void;
}

export class Claims {
  readonly #o: ClaimsOptions;
  /** Holds the epochs that each gateway has yet to hear, by player. Only players of this gateway have one. */
  readonly #unheard = new Map<NodeId, Map<PlayerId, number>>();
  #cancelRepeat: (() => void) | undefined;

  constructor(options: ClaimsOptions) {
    this.#o = options;
    if (options.search !== undefined) options.search.onFound = (player, found) => this.#claimAmong(found, player);
  }

  /** Tells the other gateways that the player is in the world through this one. */
  claim(player: PlayerId): void {
    const { presences, search } = this.#o;
    if (presences.admittedEpoch(player) === undefined || search?.seek(player) === true) return;
    this.#claimAmong(this.#o.gateways(), player);
  }

  /** The player has left the world through this gateway. */
  withdraw(player: PlayerId): void {
    for (const epochs of this.#unheard.values()) epochs.delete(player);
  }

  /** Another gateway has these players in the world. */
  claimed(from: NodeId, stays: readonly StayMark[]): void {
    const { presences, self } = this.#o;
    for (const stay of stays) {
      const player = playerId(stay.player);
      presences.beginAbove(stay.epoch);
      const own = presences.admittedEpoch(player);
      if (own === undefined) continue;
      const isLater = stay.epoch > own || (stay.epoch === own && from > self);
      if (isLater) presences.supersede(player);
      // The other gateway may have heard this claim before its own player entered.
      else this.#claimAt(from, player, own);
    }
    this.#o.send(from, 'heard', stays);
  }

  heard(from: NodeId, stays: readonly StayMark[]): void {
    const epochs = this.#unheard.get(from);
    for (const { player, epoch } of stays) {
      if (epochs?.get(playerId(player)) === epoch) epochs.delete(playerId(player));
    }
  }

  stop(): void {
    this.#cancelRepeat?.();
  }

  #claimAmong(gateways: readonly NodeId[], player: PlayerId): void {
    const epoch = this.#o.presences.admittedEpoch(player);
    if (epoch === undefined) return;
    for (const gateway of gateways) if (gateway !== this.#o.self) this.#claimAt(gateway, player, epoch);
  }

  #claimAt(gateway: NodeId, player: PlayerId, epoch: number): void {
    const epochs = this.#unheard.get(gateway) ?? new Map<PlayerId, number>();
    this.#unheard.set(gateway, epochs.set(player, epoch));
    this.#o.send(gateway, 'claim', [{ player, epoch }]);
    this.#repeatLater();
  }

  #repeatLater(): void {
    const { clock } = this.#o;
    this.#cancelRepeat ??= clock.wakeAt(nextTickMs(clock.monotonicMs(), REPEAT_MS), () => {
      this.#cancelRepeat = undefined;
      this.#repeat();
    });
  }

  #repeat(): void {
    const gateways = new Set(this.#o.gateways());
    for (const [gateway, epochs] of this.#unheard) {
      // A gateway that was replaced never answers.
      if (epochs.size === 0 || !gateways.has(gateway)) {
        this.#unheard.delete(gateway);
        continue;
      }
      const stays = Array.from(epochs, ([player, epoch]) => ({ player, epoch }));
      for (let at = 0; at < stays.length; at += PRESENT_MAX) {
        this.#o.send(gateway, 'claim', stays.slice(at, at + PRESENT_MAX));
      }
    }
    if (this.#unheard.size > 0) this.#repeatLater();
  }
}
