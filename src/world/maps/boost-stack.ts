// Says how a player's boosts combine.
//
// `impulses.ts` keeps the lists. Among the boosts of one name, the strongest slow and the strongest haste count.
// Different names multiply. So no boost ends a stun, and a repeated one doesn't grow.
import { BOOSTS_MAX, type StoredBoost } from '../../wire/space/boosts.ts';

/** The factor that changes nothing. */
export const NEUTRAL_PERMILLE = 1_000;
/** Many names could otherwise multiply beyond a safe integer. */
const PERMILLE_MAX = 1_000_000;

/** Adds a boost, and drops those that another one covers. A neutral boost ends all boosts of its name. */
export function stacked(boosts: readonly StoredBoost[], added: StoredBoost): readonly StoredBoost[] {
  if (added.permille === NEUTRAL_PERMILLE) return boosts.filter(({ name }) => name !== added.name);
  if (boosts.some((each) => covers(each, added))) return boosts;
  const others = boosts.filter((each) => !covers(added, each));
  // A rule may weaken one boost at each turn. In a full list, it replaces its last one, unless that is a stun.
  const isSameKind = ({ name, permille }: StoredBoost): boolean =>
    name === added.name && permille > 0 && permille < NEUTRAL_PERMILLE === added.permille < NEUTRAL_PERMILLE;
  const replaced = others.length < BOOSTS_MAX ? undefined : others.findLast(isSameKind);
  return [...others.filter((each) => each !== replaced), added];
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
