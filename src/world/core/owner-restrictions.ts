// Why an owner's goods have to stay, whichever command, event or timer takes them.
//
// `entry-work.ts` has one for its log. Rules ask it through their context. `taken-goods.ts` judges a command by its own session.
// A log without the feature `restrictions` restricts nobody here, so its entries replay as they were decided.
import { isBoundSession, sessionPlace, withoutTwin } from '../../wire/calls/command.ts';
import {
  type BoundOwners,
  type Restriction,
  RESTRICTIONS,
  type SessionNote,
} from '../../wire/economy/restriction-calls.ts';
import { isOwnFeature } from './stock-mark.ts';
import type { CommandContext } from './feature.ts';
import { isRevised } from './revision.ts';
import type { RunningFeature } from './running-features.ts';
import { inForce, type SanctionList } from './sanctions.ts';

export class OwnerRestrictions {
  readonly #sanctions: () => SanctionList | undefined;
  /** The feature among the features of each rollback scope, or `null`. Each scope is searched once. */
  readonly #found = new WeakMap<readonly RunningFeature[], RunningFeature | null>();

  constructor(sanctions: () => SanctionList | undefined) {
    this.#sanctions = sanctions;
  }

  of(parts: readonly RunningFeature[], owner: number, nowMs: number): Restriction | undefined {
    const part = this.#partIn(parts);
    if (part === null) return undefined;
    if (this.holdOn(owner, nowMs) !== undefined) return 'goods-held';
    return isBoundSession((part.state as BoundOwners).sessionOf(owner) ?? 0) ? 'may-not-give' : undefined;
  }

  /** Every log learns of holds, also one without goods. */
  holdOn(owner: number, nowMs: number): 'goods-held' | undefined {
    return inForce(this.#sanctions()?.of(owner) ?? [], 'hold', nowMs) && 'goods-held';
  }

  /** Notes the session of a player's command, if it changes whether they are bound. */
  note(parts: readonly RunningFeature[], given: number, context: CommandContext): void {
    const part = this.#partIn(parts);
    if (part === null) return;
    const { player } = context;
    const known = (part.state as BoundOwners).sessionOf(player) ?? 0;
    if (isBoundSession(given) === isBoundSession(known)) return;
    const session = isRevised(context.here, 'twin-sessions') ? withoutTwin(given) : given;
    if (sessionPlace(session) <= sessionPlace(known)) return;
    part.feature.commands['note']?.apply(
      part.state,
      { player, session, mayBeGuest: true } satisfies SessionNote,
      context,
    );
  }

  #partIn(parts: readonly RunningFeature[]): RunningFeature | null {
    const known = this.#found.get(parts);
    if (known !== undefined) return known;
    const part = parts.find(isRestrictions) ?? null;
    this.#found.set(parts, part);
    return part;
  }
}

function isRestrictions({ feature }: RunningFeature): boolean {
  return feature.name === RESTRICTIONS && !isOwnFeature(feature);
}
