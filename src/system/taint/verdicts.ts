// Who has to return what an exploit has made, and how much: the findings of `taint.ts`, player by player.
//
// `host/staff/undo` saves them as a plan, in which a person judges possible helpers. Pure.
import { type TaintedItem, type Taint, type Trail } from './taint.ts';
import { isBagNumber } from '../../wire/economy/bags.ts';

/** Nobody uses a fault so often by chance. */
const GUILTY_USES = 3;
/** A helper got at least this part of what an average use makes: less may be the gift of a stranger. */
const HELPED_PART = 0.3;

/**
 * `used`: a few times, perhaps without knowing better. `perhaps`: may have helped; a person judges that. `cleared`: a person
 * found no guilt.
 */
export const verdicts = ['guilty', 'used', 'perhaps', 'cleared'] as const;
export type Verdict = (typeof verdicts)[number];

/** What a player has that came from the exploit. */
export interface Suspect {
  readonly player: number;
  readonly verdict: Verdict;
  /** What a guilty player loses. */
  readonly gold: number;
  readonly items: readonly number[];
  /** What they get back, since they paid for things that are taken. */
  readonly refund: number;
  readonly trail: Readonly<Trail>;
  /** Of a possible helper: it happened more than once. */
  readonly isLikely: boolean;
}

export interface Findings {
  /** The worth of all that was made beyond the rightful. */
  readonly made: number;
  readonly suspects: readonly Suspect[];
  /** Tainted gold that lies in treasuries. */
  readonly guilds: readonly { readonly guild: number; readonly gold: number }[];
  /** Tainted gold and things that others keep, since they got little, or gave something for it. */
  readonly kept: number;
  /** Spent on what is gone. */
  readonly lost: number;
  /** Above 0, the audit log lacks its beginning, and some balances are guessed. */
  readonly unknownGold: number;
}

export function findingsOf(taint: Taint): Findings {
  const owned = Map.groupBy(taint.items, ([, { owner }]) => owner);
  const guilds = [...taint.trails.keys()].flatMap((player) =>
    player < 0 && taint.of(player).tainted > 0 ? [{ guild: -player, gold: taint.of(player).tainted }] : [],
  );
  const trails = [...taint.trails]
    .filter(([player]) => player > 0)
    .sort(([one], [other]) => one - other)
    .map(([player, trail]) => [player, priced(taint, trail)] as const);
  const [made, uses] = trails.reduce(([gold, times], [, trail]) => [gold + trail.made, times + trail.uses], [0, 0]);
  const small = (HELPED_PART * made) / Math.max(1, uses);
  const suspects = trails.flatMap(([player, trail]) => {
    const verdict = isBagNumber(player) ? bagVerdictOf(taint, trail) : verdictOf(trail, small);
    return verdict === undefined ? [] : [suspectOf(taint, { player, verdict, trail }, owned.get(player) ?? [])];
  });
  const named = new Set(suspects.map(({ player }) => player));
  const kept = trails.reduce(
    (sum, [player]) => (named.has(player) ? sum : sum + taint.of(player).tainted + worthOf(owned.get(player) ?? [])),
    0,
  );
  return { made, suspects, guilds, kept, lost: taint.lost, unknownGold: taint.unknownGold };
}

/** By now there may be a usual price for things that had none when they were sold. */
function priced(taint: Taint, trail: Trail): Trail {
  const fair = trail.unpriced.reduce(
    (sum, { kind, gold, units = 1 }) => sum + Math.min(gold, Math.ceil(units * (taint.priceOf(kind) ?? 0))),
    0,
  );
  return { ...trail, surplus: trail.surplus - fair };
}

function verdictOf({ uses, made, given, surplus }: Trail, small: number): Verdict | undefined {
  if (uses >= GUILTY_USES) return 'guilty';
  if (given + surplus > small && given + surplus > made) return 'perhaps';
  return made > 0 ? 'used' : undefined;
}

/** No amount is too small, because one player can fill any number of bags. A bag shares the verdict of its fillers. */
function bagVerdictOf({ trails }: Taint, { givers, hasMoreGivers, surplus }: Trail): Verdict {
  const uses = Array.from(givers, (giver) => trails.get(giver)?.uses ?? 0);
  if (surplus > 0 || hasMoreGivers === true || uses.includes(0)) return 'perhaps';
  return uses.every((count) => count >= GUILTY_USES) ? 'guilty' : 'used';
}

function suspectOf(
  taint: Taint,
  { player, verdict, trail }: Pick<Suspect, 'player' | 'verdict' | 'trail'>,
  owned: readonly (readonly [number, TaintedItem])[],
): Suspect {
  const { tainted, doubtful } = taint.of(player);
  // What somebody bought with a gift in good faith stays theirs; what the exploit itself has made doesn't.
  const taken = verdict === 'used' ? owned.filter(([, { paid }]) => paid !== undefined) : owned;
  const gold = tainted + (verdict === 'perhaps' ? Math.min(doubtful, trail.surplus) : 0);
  const paid = taken.reduce((sum, [, item]) => sum + (item.paid ?? 0), 0);
  const isLikely = trail.gifts + trail.sales > 1;
  return {
    player,
    verdict,
    gold: Math.max(0, gold - paid),
    refund: Math.max(0, paid - gold),
    items: taken.map(([item]) => item),
    trail,
    isLikely,
  };
}

function worthOf(owned: readonly (readonly [number, TaintedItem])[]): number {
  return owned.reduce((sum, [, { gold }]) => sum + gold, 0);
}
