// Notes whether a rule with `{ perRealm: true }` reaches beyond its realm, and decides what follows from that.
//
// `rule-reach.ts` has one while such a rule runs, in one log as in many. Only the first step beyond the realm counts,
// because the rule goes on with whatever its log happens to have.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { FIRST_BAG, isBagNumber } from '../../wire/economy/bags.ts';
import type { Residents } from '../partitions/slot-part.ts';

/** A call with `{ perRealm: true }` is rejected with this reason if it uses a player who lives elsewhere. */
export const OTHER_REALM = 'other-realm';

export class RealmBounds {
  readonly residents: Residents;
  /** Names a player of another realm, or something that all realms share. */
  #beyond: number | string | undefined;

  constructor(residents: Residents) {
    this.residents = residents;
  }

  get isExceeded(): boolean {
    return this.#beyond !== undefined;
  }

  /** Arguments may hold any value, and no log has rows of an invalid player. */
  touches(player: number): void {
    if (this.isExceeded || !Number.isSafeInteger(player) || player < 0) return;
    if (player >= FIRST_BAG || isBagNumber(player)) this.needsHub('a bag');
    else if (player === 0 || !this.residents.has(player)) this.#beyond = player;
  }

  needsHub(cause: string): void {
    this.#beyond ??= cause;
  }

  /** Returns the refusal that replaces the rule's outcome. Throws for an author's mistake, or if nobody would get it. */
  refusalOf(rule: string, hasCaller: boolean): Decision<never> | undefined {
    const beyond = this.#beyond;
    if (beyond === undefined) return undefined;
    if (typeof beyond === 'string') {
      throw new InvalidInputError(
        `${rule} has perRealm, so it can't use ${beyond}, which all realms share. ` +
          'Send an event to a rule without perRealm, or keep the rows in a table with .ownedBy',
      );
    }
    if (hasCaller) return rejected(OTHER_REALM, `player ${beyond} doesn't live in this realm`);
    throw new InvalidInputError(
      `${rule} has perRealm, but uses player ${beyond}, who doesn't live in this realm. ` +
        'Add the part `realms: playerRealms`, and ask realms.isLocal(player) first',
    );
  }
}
