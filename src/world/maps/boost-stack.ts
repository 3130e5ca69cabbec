// Says how a player's boosts combine.
//
// `impulses.ts` keeps the lists. Among the boosts of one name, the strongest slow and the strongest haste count.
// Different names multiply. So no boost ends a stun, and a repeated one doesn't grow.
import type { StoredBoost } from '../../wire/space/boosts.ts';

/** The factor that changes nothing. */
export const NEUTRAL_PERMILLE = 1_000;
/** Many names could otherwise multiply beyond a safe integer. */
const PERMILLE_MAX = 1_000_000;

/** Adds a boost, and drops those that another one covers. A neutral boost ends all boosts of its name. */
export function stacked(boosts: readonly StoredBoost[], added: StoredBoost): readonly StoredBoost[] {
  if (added.permille === NEUTRAL_PERMILLE) return boosts.filter(({ name }) => name !== added.name);
  if (boosts.some((each) => covers(each, added))) return boosts;
  return [...boosts.filter((each) => !covers(added, each)), added];
}

/** Returns the factor of all these boosts together. It's 0 only with a stun. */
export function permilleOf(boosts: readonly StoredBoost[]): number {
  if (boosts.some(({ permille }) => permille === 0)) return 0;
  let product = NEUTRAL_PERMILLE;
  for (const named of Map.groupBy(boosts, ({ name }) => name).values()) {
    const factors = [NEUTRAL_PERMILLE, ...named.map(({ permille }) => permille)];
    product *= (Math.min(...factors) * Math.max(...factors)) / NEUTRAL_PERMILLE ** 2;
  }
  return Math.min(PERMILLE_MAX, Math.max(1, Math.round(product)));
}

function covers(one: StoredBoost, other: StoredBoost): boolean {
  const isAsStrong =
    other.permille < NEUTRAL_PERMILLE ? one.permille <= other.permille : one.permille >= other.permille;
  return one.name === other.name && one.untilMs >= other.untilMs && isAsStrong;
}
