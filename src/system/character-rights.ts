// Gives a character the sanctions and the kind of session that its account has.
//
// `characters.ts` includes these parts. They work on the tables of `moderation` and `proofs`, in the same entry.
import type { Capability } from '../authoring/core/capability.ts';
import type { Call } from '../authoring/core/entry.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { isInForce, MODERATION, type Sanction } from '../wire/staff/sanction-calls.ts';
import type { AccountBook } from './accounts.ts';
import { type Desk, imposeAlone, signOutAlone, THE_PLAYER, updateTombstone } from './moderation.ts';
import { sessionOf } from './proofs.ts';

export interface CharacterSanctions {
  /** Returns the player's sanctions, in force or not. */
  of(player: number): readonly Sanction[];
  /** Gives a new character the account's mute and hold. A banned account creates none. */
  copy(account: number, character: number): void;
  /** Ends the sessions of this character, and of no other. */
  signOutAlone(character: number): void;
  /** Lets all logs know that this character is deleted, or restored. */
  announce(character: number): void;
}

export const characterSanctions: Capability<CharacterSanctions, 'linearizable'> = {
  kind: 'capability',
  of: MODERATION,
  guarantee: 'linearizable',
  open(state, call) {
    const { parts, call: own } = state as FeatureState;
    const [list, accounts] = [parts['list'] as Desk['list'], parts['accounts'] as AccountBook];
    const desk = (): Desk & { readonly accounts: AccountBook } => {
      (call as Call).lendTo(own);
      return { list, accounts, now: own.nowMs, order: own.order, here: own.here, tell: () => undefined };
    };
    return {
      of: (player) => list.by('player', player),
      copy(account, player) {
        const { now } = desk();
        for (const row of list.by('player', account)) {
          const { kind, reason, by, note, report, untilMs } = row;
          if ((kind !== 'mute' && kind !== 'hold') || !isInForce(row, now)) continue;
          imposeAlone(desk(), { kind, player, reason, by, note, report, forMs: untilMs && untilMs - now });
        }
      },
      announce: (character) => updateTombstone(desk(), character),
      signOutAlone: (character) => signOutAlone(desk(), character, THE_PLAYER),
    };
  },
  look: (state) => ({ of: (player) => ((state as FeatureState).reading['list'] as Desk['list']).by('player', player) }),
};

export interface SessionOpener {
  /** Returns the session that a log-in of this account would get in this entry. */
  open(account: number): ReturnType<typeof sessionOf>;
}

export const sessionOpener: Capability<SessionOpener, 'linearizable'> = {
  kind: 'capability',
  of: 'proofs',
  guarantee: 'linearizable',
  open: (state, call) => ({
    open(account) {
      const context = { ...(state as FeatureState).parts, order: call.order, now: (call as Call).nowMs };
      return sessionOf(context as Parameters<typeof sessionOf>[0], account);
    },
  }),
  look: () => ({}),
};
