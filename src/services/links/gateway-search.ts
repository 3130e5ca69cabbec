// Finds the other gateways that have a player, by asking one relay of each site.
//
// `space/claims.ts` sends its claims only to those. A question is repeated until it has an answer.
// Invariant: of two gateways with the same player, at least one finds the other. Each asks only after its relays have
// confirmed its own subscription, and a relay also names the gateways that have no subscription there.
import type { NodeId, PlayerId } from '../../base/id.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import { type NewsOf, SOUGHT_MAX } from '../../wire/peers/link-news.ts';
import { linkFrame } from '../../wire/peers/peer.ts';
import type { BatchedSender } from '../calls/batched-sender.ts';
import { Timers } from '../core/timers.ts';
import type { Neighbours } from './neighbours.ts';
import { relayFor } from './pushes.ts';
import type { Relay } from './relay.ts';
import type { Subscriptions } from './subscriptions.ts';

const REPEAT_MS = 1_000;

export interface GatewaySearchOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected'>;
  readonly sender: Pick<BatchedSender, 'send'>;
  readonly relay: Pick<Relay, 'find'>;
  readonly subscriptions: Pick<Subscriptions, 'latest' | 'isConfirmed' | 'has'>;
}

interface Question {
  readonly group: number;
  readonly players: readonly PlayerId[];
  /** Each repeat goes to the next relay. */
  turn: number;
}

export class GatewaySearch {
  /** Called with gateways that may have the player, once for each site. */
  onFound: (player: PlayerId, gateways: readonly NodeId[]) => void = () => {};
  readonly #o: GatewaySearchOptions;
  readonly #timers: Timers;
  #groups: Neighbours['groups'] | undefined;
  /** Holds the change of the subscription that each player waits for. */
  readonly #waiting = new Map<PlayerId, number>();
  /** By number. A question ends when all its players have left this gateway. */
  readonly #open = new Map<number, Question>();
  /** An answer to this node's former process must fit no question of this one. */
  #number: number;
  #isRepeatDue = false;

  constructor(options: GatewaySearchOptions) {
    this.#o = options;
    this.#timers = new Timers(options.clock);
    this.#number = Math.max(0, Math.floor(options.clock.wallMs())) * 1_000;
  }

  /** Only the gateways of a player's own realm let them in. */
  adopt({ groups, realms }: Pick<Neighbours, 'groups' | 'realms'>): void {
    this.#groups = realms === undefined ? groups : new Map([...groups].filter(([group]) => realms.own.includes(group)));
  }

  /** Returns false, and does nothing, in a world without relays. */
  seek(player: PlayerId): boolean {
    if (this.#groups === undefined) return false;
    this.#waiting.set(player, this.#o.subscriptions.latest);
    if (this.#waiting.size === 1) this.#o.clock.defer(() => this.askConfirmed());
    this.#repeatLater();
    return true;
  }

  /** Asks for the players whose subscriptions have arrived. */
  askConfirmed(): void {
    const ready = [...this.#waiting].filter(([, change]) => this.#o.subscriptions.isConfirmed(change));
    for (const [player] of ready) this.#waiting.delete(player);
    for (let at = 0; at < ready.length; at += SOUGHT_MAX) {
      const players = ready.slice(at, at + SOUGHT_MAX).map(([player]) => player);
      for (const group of this.#groups?.keys() ?? []) this.#ask(++this.#number, { group, players, turn: this.#o.self });
    }
  }

  found({ number, holders, unknown }: NewsOf<'found'>): void {
    const players = this.#open.get(number)?.players ?? [];
    this.#open.delete(number);
    for (const [at, player] of players.entries()) this.onFound(player, [...(holders[at] ?? []), ...unknown]);
  }

  stop(): void {
    this.#timers.stop();
  }

  #ask(number: number, question: Question): void {
    const { relay, self, sender } = this.#o;
    const { group, players } = question;
    this.#open.set(number, question);
    const to = relayFor(this.#groups?.get(group), question.turn++, this.#o);
    const news = { kind: 'seek', number, group, players } as const;
    if (to === self) this.found(relay.find(news));
    else sender.send(to, linkFrame(news));
  }

  #repeatLater(): void {
    if (this.#isRepeatDue) return;
    this.#isRepeatDue = true;
    this.#timers.after(REPEAT_MS, () => {
      this.#isRepeatDue = false;
      for (const [number, question] of this.#open) {
        if (question.players.some((player) => this.#o.subscriptions.has(player))) this.#ask(number, question);
        else this.#open.delete(number);
      }
      for (const player of this.#waiting.keys()) if (!this.#o.subscriptions.has(player)) this.#waiting.delete(player);
      this.askConfirmed();
      if (this.#open.size + this.#waiting.size > 0) this.#repeatLater();
    });
  }
}
