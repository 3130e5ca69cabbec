// Lists a studio's rules that may fail for players outside the hub, because they don't say which goods they need.
//
// `shard add` and `up --shards` ask before they add a shard. The list decides no entry.
import type { Feature } from '../feature.ts';
import { studioFeatures } from '../stock-mark.ts';

/** A refusal names this many rules, and counts the others. */
const NAMED_MAX = 30;

/** A feature of tables names such rules itself (`authoring/rules-without-spends.ts`). */
export interface KnowsItsSpending {
  rulesWithoutSpends?(): readonly string[];
}

export function missingSpends(features: readonly Feature[]): readonly string[] {
  return studioFeatures(features)
    .filter(({ needs }) => needs.includes('holdings'))
    .flatMap((feature: Feature & KnowsItsSpending) => feature.rulesWithoutSpends?.() ?? commandsWithoutSpends(feature));
}

/** Returns why a further shard needs the operator's consent, or `undefined` if it needs none. */
export function missingSpendsRefusal(features: readonly Feature[]): string | undefined {
  const rules = missingSpends(features);
  if (rules.length === 0) return undefined;
  const more = rules.length > NAMED_MAX ? `, and ${rules.length - NAMED_MAX} more` : '';
  return (
    `These rules may use players' goods without \`spends\`: ${rules.slice(0, NAMED_MAX).join(', ')}${more}. ` +
    "Those that read or take goods would fail for the players of a new shard, and a shard can't be removed. " +
    'Test them with simulate(world, { shards: 2 }). ' +
    'Correct those that fail as docs/scale/shards.md shows, and publish. If none fails, pass --accept-missing-spends.'
  );
}

/** Any command of a feature that writes its own bytes may use the ledger. */
function commandsWithoutSpends({ name, commands }: Feature): readonly string[] {
  return Object.entries(commands).flatMap(([call, { travels }]) => (travels === undefined ? [`${name}.${call}`] : []));
}
