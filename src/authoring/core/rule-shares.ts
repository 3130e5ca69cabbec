// Holds a rule to its player's shares of the log's storage and of crowded queues.
//
// `entry.ts` calls it for each rule that has succeeded and taken something. Only players' commands are refused, because
// nobody repeats a timer or an event. A command that takes nothing, or frees storage, always passes.
import { InvalidInputError } from '../../base/errors.ts';
import type { Surroundings } from '../../world/core/feature.ts';
import { sharesOf } from '../../world/core/share-service.ts';
import { FOLLOWING_BYTES_MAX, ruleUse } from '../../world/tables/rule-use.ts';

/**
 * Charges what the rule has taken since `ruleUse` was `before`. Returns the share that refuses it instead.
 * Throws if a rule that isn't a player's command gives a player more rows than can follow them.
 */
export function chargeRule(
  { here, player = 0 }: { readonly here: Surroundings; readonly player?: number },
  { at, hasCaller }: { readonly at: string; readonly hasCaller?: boolean | undefined },
  before: typeof ruleUse,
): 'storage' | 'places' | undefined {
  const [bytes, places] = [ruleUse.bytes - before.bytes, ruleUse.crowdedPlaces - before.crowdedPlaces];
  const isOverfull = bytes > 0 && ruleUse.overfullWrites > before.overfullWrites;
  // An outer rule must not pay for it again.
  Object.assign(ruleUse, before);
  const shares = sharesOf(here);
  if (shares === undefined) return undefined;
  if (hasCaller === true && player > 0) {
    const spent = shares.spent();
    if (isOverfull || (bytes > 0 && spent.storage.has(player))) return 'storage';
    if (places > 0 && spent.places.has(player)) return 'places';
  } else if (isOverfull) {
    throw new InvalidInputError(
      `${at} gives a player over ${FOLLOWING_BYTES_MAX / 1e6} MB of rows in one table, which is too much to follow them to another log: delete their old rows`,
    );
  }
  shares.took({ player, bytes, places });
  return undefined;
}
