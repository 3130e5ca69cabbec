// Keeps the hidden things that one player has been sent, and works out what the player must get next.
//
// `scenes.ts` has one for each player with hidden things nearby. Each counts its own numbers and bytes. So neither a gap
// in the numbers nor a delay tells a player of things that only others see.
// Invariant: a player gets a row through a sight group only as the row was while they belonged to that group.
// Groups and rows come in separate messages, and perhaps from separate logs. So two checks put them in order:
// 1. After the player has gained a group, the row's log confirms that the gateway has the current cell.
// 2. After another log has sent a row, the player's own log confirms their groups.
import type { PlayerId } from '../../base/id.ts';
import { isAmong, NO_GROUPS } from '../../wire/space/audiences.ts';
import type { NumberedThing, Thing, ThingsShown } from '../../wire/space/things.ts';
import { isSameSpot } from '../../wire/spot.ts';
import type { SightChecks } from './sight-checks.ts';
import { WaitingChanges } from './waiting-changes.ts';

/** Things that everybody sees have numbers up to this one. Hidden things have as many above it. */
export const PUBLIC_NUMBER_MAX = 0x7fff_ffff;

/** Says which groups a player of a gateway belongs to. */
export interface Membership {
  /** This log has reported the groups. */
  readonly log: number;
  readonly groups: readonly string[];
  /** While it's `false`, the player keeps the things of these groups, but gets no news of them. */
  readonly isConfirmed: boolean;
}

export const NO_MEMBERSHIP: Membership = { log: 0, groups: NO_GROUPS, isConfirmed: true };

export interface HiddenThing extends NumberedThing {
  /** The gateway has all that the log had done in this cell before the round `checkedIn`. */
  readonly cell: { readonly log: number; readonly key: number; readonly checkedIn: number };
}

/** Describes the hidden things around a player, by the gateway's own numbers. */
export interface HiddenScene {
  /** These things have come, changed or gone since the last `take`. */
  readonly changed: Iterable<number>;
  all(): Iterable<number>;
  get(number: number): HiddenThing | undefined;
  /** Returns whether the thing is on its way to another log, which may have changed it. */
  isLingering(number: number): boolean;
  readonly round: number;
  readonly checks: Pick<SightChecks, 'want'>;
}

export class HiddenThings {
  readonly #player: PlayerId;
  readonly #sent = new Map<number, NumberedThing & { thing: Thing }>();
  readonly #waiting = new WaitingChanges();
  /** These things wait for a check. */
  #unchecked: number[] = [];
  /** Other logs' things wait here as they were in that round. So a thing that always changes gets through too. */
  readonly #held = new Map<number, NumberedThing & { readonly round: number }>();
  /** The player gained each of their groups in this round, or earlier. */
  #joinedIn = new Map<string, number>();
  #checkedIn = 0;
  #membership: Membership | undefined;
  #count = 0;

  constructor(player: PlayerId) {
    this.#player = player;
  }

  /** Returns whether `take` has work, even if no thing has changed. */
  isBehind(membership: Membership): boolean {
    return membership !== this.#membership || !this.#waiting.isEmpty || this.#unchecked.length > 0;
  }

  /** The player's log has answered the check of this round with their groups. */
  checked(round: number): void {
    this.#checkedIn = Math.max(this.#checkedIn, round);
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
    const numbers =
      membership === this.#membership ? this.#withUnchecked(scene.changed) : this.#adopt(membership, scene);
    this.#unchecked = [];
    const put: NumberedThing[] = [];
    const gone: number[] = [];
    for (const number of numbers) {
      const [shown, sent] = [scene.get(number), this.#sent.get(number)];
      if (shown !== undefined && isAmong(shown.thing.shownTo, this.#player, membership.groups)) {
        const allowed = sent?.thing === shown.thing ? undefined : this.#allowed(shown, scene, membership);
        if (allowed !== undefined) this.#show(allowed, put);
        continue;
      }
      this.#held.delete(number);
      if (sent === undefined) continue;
      this.#sent.delete(number);
      this.#waiting.delete(sent);
      gone.push(sent.number);
    }
    return { put: [...put, ...this.#waiting.take(nowMs)], gone };
  }

  #withUnchecked(changed: Iterable<number>): Iterable<number> {
    return this.#unchecked.length === 0 ? changed : new Set([...this.#unchecked, ...changed]);
  }

  /** Returns all things that the player has, or may get now. */
  #adopt(membership: Membership, scene: HiddenScene): Iterable<number> {
    this.#membership = membership;
    this.#joinedIn = new Map(membership.groups.map((group) => [group, this.#joinedIn.get(group) ?? scene.round]));
    this.#held.clear();
    return new Set([...this.#sent.keys(), ...scene.all()]);
  }

  /** Returns the newest state of the thing that the player may get now. A later state waits for its check. */
  #allowed(shown: HiddenThing, scene: HiddenScene, { log, isConfirmed }: Membership): NumberedThing | undefined {
    const { number, thing, cell } = shown;
    const held = this.#held.get(number);
    this.#held.delete(number);
    if (isAmong(thing.shownTo, this.#player, NO_GROUPS)) return shown;
    if (!isConfirmed || scene.isLingering(number)) return undefined;
    if (!this.#hasJoinedBefore(cell.checkedIn, thing)) {
      this.#unchecked.push(number);
      scene.checks.want(cell.log, 'cells', cell.key);
      return undefined;
    }
    // The player's own log sends an expulsion ahead of its rows.
    if (cell.log === log) return shown;
    const isReleased = held !== undefined && held.round < this.#checkedIn;
    if (isReleased && held.thing === thing) return held;
    this.#held.set(number, held === undefined || isReleased ? { ...shown, round: scene.round } : held);
    this.#unchecked.push(number);
    scene.checks.want(log, 'players', this.#player);
    return isReleased ? held : undefined;
  }

  #hasJoinedBefore(round: number, { shownTo = [] }: Thing): boolean {
    return shownTo.some((group) => typeof group === 'string' && (this.#joinedIn.get(group) ?? round) < round);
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
