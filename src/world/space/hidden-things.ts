// Keeps the hidden things that one player has been sent, and works out what the player must get next.
//
// `scenes.ts` has one for each player with hidden things nearby. Each counts its own numbers and bytes. So neither a gap
// in the numbers nor a delay tells a player of things that only others see.
import type { PlayerId } from '../../base/id.ts';
import { isAmong, NO_GROUPS } from '../../wire/space/audiences.ts';
import type { NumberedThing, Thing, ThingsShown } from '../../wire/space/things.ts';
import { isSameSpot } from '../../wire/spot.ts';
import { WaitingChanges } from './waiting-changes.ts';

/** Things that everybody sees have numbers up to this one. Hidden things have as many above it. */
export const PUBLIC_NUMBER_MAX = 0x7fff_ffff;

/** Says which groups a player of a gateway belongs to. */
export interface Membership {
  readonly groups: readonly string[];
  /** While it's `false`, the player keeps the things of these groups, but gets no news of them. */
  readonly isConfirmed: boolean;
}

export const NO_MEMBERSHIP: Membership = { groups: NO_GROUPS, isConfirmed: true };

/** Describes the hidden things around a player, by the gateway's own numbers. */
export interface HiddenScene {
  /** These things have come, changed or gone since the last `take`. */
  readonly changed: Iterable<number>;
  all(): Iterable<number>;
  get(number: number): NumberedThing | undefined;
}

export class HiddenThings {
  readonly #player: PlayerId;
  readonly #sent = new Map<number, NumberedThing & { thing: Thing }>();
  readonly #waiting = new WaitingChanges();
  #membership: Membership | undefined;
  #count = 0;

  constructor(player: PlayerId) {
    this.#player = player;
  }

  /** Returns whether `take` has work, even if no thing has changed. */
  isBehind(membership: Membership): boolean {
    return membership !== this.#membership || !this.#waiting.isEmpty;
  }

  /** The player has other cells in sight, so the next `take` looks at all things. */
  lookAgain(): void {
    this.#membership = undefined;
  }

  /** Returns all things that the player has, as of the last `take`. */
  all(): readonly NumberedThing[] {
    return [...this.#sent.values()];
  }

  take(scene: HiddenScene, membership: Membership, nowMs: number): Pick<ThingsShown, 'put' | 'gone'> {
    const numbers = membership === this.#membership ? scene.changed : new Set([...this.#sent.keys(), ...scene.all()]);
    this.#membership = membership;
    const put: NumberedThing[] = [];
    const gone: number[] = [];
    for (const number of numbers) {
      const [shown, sent] = [scene.get(number), this.#sent.get(number)];
      if (shown !== undefined && isAmong(shown.thing.shownTo, this.#player, membership.groups)) {
        if (membership.isConfirmed || isAmong(shown.thing.shownTo, this.#player, NO_GROUPS)) this.#show(shown, put);
      } else if (sent !== undefined) {
        this.#sent.delete(number);
        this.#waiting.delete(sent);
        gone.push(sent.number);
      }
    }
    return { put: [...put, ...this.#waiting.take(nowMs)], gone };
  }

  #show({ number, region = '', thing }: NumberedThing, put: NumberedThing[]): void {
    const sent = this.#sent.get(number);
    if (sent === undefined) {
      this.#count = (this.#count % PUBLIC_NUMBER_MAX) + 1;
      const numbered = { number: PUBLIC_NUMBER_MAX + this.#count, region, thing };
      this.#sent.set(number, numbered);
      return void put.push(numbered);
    }
    const isWhole = sent.thing.row !== thing.row;
    if (isWhole || !isSameSpot(sent.thing.place, thing.place)) this.#waiting.add(sent, isWhole);
    sent.thing = thing;
  }
}
