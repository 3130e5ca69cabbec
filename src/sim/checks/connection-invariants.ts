// Checks the claims that keep a player at one gateway, and how long rules see a player who has quit.
//
// `space-invariants.ts` has one for each process. It reports the news that arrives, and the end of each step.
// 1. A gateway closes a player's connection when it hears of a later one.
// 2. A primary that hears of a quitter goes on showing them to its rules, and stops after `QUIT_MS`.
import { type PlayerId, playerId } from '../../base/id.ts';
import type { Spaces } from '../../services/space/spaces.ts';
import { connectionNews } from '../../wire/peers/connections.ts';
import { decodeWith } from '../../wire/schema.ts';
import type { Presence } from '../../world/space/presence.ts';
import type { EventQueue } from '../machine/queue.ts';
import type { Verdicts } from './violation.ts';

/** The manual promises ten seconds. `strainLease` makes clocks up to 25 % fast or slow. */
const QUIT_US_MIN = 7_950_000;
const QUIT_US_MAX = 13_400_000;
/** A gateway takes the player out of the world in a later step. A stalled process takes no steps, so time says nothing. */
const CLOSING_STEPS_MAX = 8;

interface Quit {
  readonly region: number;
  readonly atUs: number;
}

export class ConnectionInvariants {
  readonly #node: number;
  readonly #spaces: Spaces;
  readonly #queue: Pick<EventQueue, 'nowUs'>;
  readonly #verdicts: Verdicts;
  /** The connections that must close, with the moments of this process's steps since then. */
  readonly #superseded = new Map<PlayerId, { readonly presence: Presence; readonly stepsUs: Set<number> }>();
  readonly #quits = new Map<PlayerId, Quit>();

  constructor(node: number, spaces: Spaces, queue: Pick<EventQueue, 'nowUs'>, verdicts: Verdicts) {
    this.#node = node;
    this.#spaces = spaces;
    this.#queue = queue;
    this.#verdicts = verdicts;
  }

  /** Call it before the node handles the news. */
  heard(from: number, body: Uint8Array): void {
    const { kind, region, stays } = decodeWith(connectionNews, body);
    for (const { player, epoch } of stays) {
      if (kind === 'claim') this.#heardClaim(playerId(player), epoch);
      else if (kind === 'quit') this.#heardQuit(from, playerId(player), region);
    }
  }

  stepped(): void {
    for (const [player, { presence, stepsUs }] of this.#superseded) {
      if (this.#spaces.presences.presenceOf(player) !== presence) this.#superseded.delete(player);
      else if (stepsUs.add(this.#queue.nowUs).size > CLOSING_STEPS_MAX) {
        this.#verdicts.broken('STAY', `gateway ${this.#node} keeps ${player}, who has a later connection elsewhere`);
      }
    }
    for (const [player, quit] of this.#quits) this.#checkQuitter(player, quit);
  }

  #heardClaim(player: PlayerId, epoch: number): void {
    const { presences } = this.#spaces;
    const [own, presence] = [presences.admittedEpoch(player), presences.presenceOf(player)];
    if (own === undefined || own >= epoch || presence === undefined || this.#superseded.has(player)) return;
    this.#superseded.set(player, { presence, stepsUs: new Set() });
  }

  #heardQuit(from: number, player: PlayerId, region: number): void {
    const isTheirs = this.#spaces.residentsOf(region)?.gatewayOf(player) === from;
    if (isTheirs && this.#isSeen(region, player)) this.#quits.set(player, { region, atUs: this.#queue.nowUs });
  }

  #checkQuitter(player: PlayerId, { region, atUs }: Quit): void {
    const passedUs = this.#queue.nowUs - atUs;
    const isRemembered = this.#spaces.connections.quitAt(region, player) !== undefined;
    const isBack = passedUs > 0 && this.#isSeen(region, player);
    if (isBack || (!isRemembered && passedUs >= QUIT_US_MIN)) return void this.#quits.delete(player);
    if (isRemembered && passedUs <= QUIT_US_MAX) return;
    const what = `rules at ${this.#node} ${isRemembered ? 'still' : "don't"} see ${player}`;
    this.#verdicts.broken('LOOK', `${what}, who quit ${Math.round(passedUs / 1_000)} ms ago`);
  }

  #isSeen(region: number, player: PlayerId): boolean {
    const seen = this.#spaces.seenAt(region, player);
    return seen !== undefined && !('inMs' in seen);
  }
}
