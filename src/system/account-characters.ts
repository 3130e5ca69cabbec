// Tells the features in the log of accounts which players belong to one account.
//
// Sanctions, erasures, proofs and staff calls ask here. In a log without `characters.ts`, each player is their own
// account, so those features decide as they always have.
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { reject } from '../authoring/index.ts';
import { CHARACTERS } from '../wire/accounts/character-calls.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import type { Surroundings } from '../world/core/feature.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';

/** The context of a stock command or query. */
export interface InLog {
  readonly here?: Surroundings;
}

interface Member {
  readonly player: number;
  readonly account: number;
}

interface Members {
  get(player: number): Member | undefined;
  by(column: 'account', account: number): readonly Member[];
}

/** Returns the account's own player, which is its first character. */
export function accountOf(context: InLog, player: number): number {
  return membersIn(context)?.get(player)?.account ?? player;
}

/** Returns all characters of this player's account, also deleted ones, oldest first. */
export function charactersOf(context: InLog, player: number): readonly number[] {
  const account = accountOf(context, player);
  const later = membersIn(context)?.by('account', account) ?? [];
  return [account, ...later.map((each) => each.player).sort((a, b) => a - b)];
}

/** Returns the account's characters except this player. */
export function otherCharacters(context: InLog, player: number): readonly number[] {
  return charactersOf(context, player).filter((each) => each !== player);
}

/** Rejects unless the player is an account. A later character must never get a way to log in by itself. */
export function refusalUnlessAccount(
  context: InLog & { readonly accounts: { of(player: number): unknown } },
  player: number,
): Rejection<'no-such-account'> | undefined {
  if (context.accounts.of(player) === undefined) return reject('no-such-account');
  const account = accountOf(context, player);
  return account === player ? undefined : reject('no-such-account', `this is a character of account ${account}`);
}

/**
 * Rejects a later character's command about the whole account. Calls don't list this reason, so that worlds without
 * characters keep their description.
 */
export function refusalOfCharacter(context: InLog & { readonly player: number }): Rejection<never> | undefined {
  if (accountOf(context, context.player) === context.player) return undefined;
  const detail = "only the account's own player can make this call, so use the player from enter()";
  return reject('not-the-account', detail) as Rejection<never>;
}

function membersIn(context: InLog): Members | undefined {
  const part = runningFeaturesOf(context).find(({ feature }) => feature.name === CHARACTERS);
  return (part?.state as FeatureState | undefined)?.reading['members'] as Members | undefined;
}
