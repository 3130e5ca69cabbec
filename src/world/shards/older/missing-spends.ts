// Lists a studio's rules that may fail for players outside the hub, because they don't say which goods they need.
//
// `shard add` and `up --shards` ask before they add a shard. The list decides no entry.
import type { Feature } from '../../core/feature.ts';
import { studioFeatures } from '../../core/stock-mark.ts';

/** A message names this many rules, and counts the others. */
const NAMED_MAX = 30;

/** A feature of tables names such rules itself (`authoring/goods/rules-without-spends.ts`). */
export interface KnowsItsSpending {
  rulesWithoutSpends?(): readonly string[];
  uncheckedRules?(): readonly string[];
}

export function missingSpends(features: readonly Feature[]): readonly string[] {
  return featuresWithHoldings(features).flatMap(
    (feature) => feature.rulesWithoutSpends?.() ?? commandsWithoutSpends(feature),
  );
}

/** Returns why a further shard needs the operator's consent, or `undefined` if it needs none. */
export function missingSpendsRefusal(features: readonly Feature[]): string | undefined {
  const rules = missingSpends(features);
  if (rules.length === 0) return undefined;
  return (
    `These rules may use players' goods without \`spends\`: ${listOf(rules)}. ` +
    "Those that read or take goods would fail for the players of a new shard, and a shard can't be removed. " +
    'Test them with simulate(world, { shards: 2 }). ' +
    'Declare their goods as docs/reference/older-shards.md shows, and publish. ' +
    'If none fails, pass --accept-missing-spends.'
  );
}

/** Warns of the rules that can't declare `spends`. No edit could clear them, so they need no consent. */
export function uncheckedRuleWarnings(features: readonly Feature[]): readonly string[] {
  const rules = featuresWithHoldings(features).flatMap((feature) => feature.uncheckedRules?.() ?? []);
  if (rules.length === 0) return [];
  return [
    `These rules can't declare \`spends\`, so they weren't checked: ${listOf(rules)}. ` +
      'Such a rule fails only if it reads or takes goods that are in another shard. ' +
      'Test them with simulate(world, { shards: 2 }), and see docs/reference/older-shards.md.',
  ];
}

function featuresWithHoldings(features: readonly Feature[]): readonly (Feature & KnowsItsSpending)[] {
  return studioFeatures(features).filter(({ needs }) => needs.includes('holdings'));
}

function listOf(rules: readonly string[]): string {
  const more = rules.length > NAMED_MAX ? `, and ${rules.length - NAMED_MAX} more` : '';
  return rules.slice(0, NAMED_MAX).join(', ') + more;
}

/** Any command of a feature that writes its own bytes may use the ledger. */
function commandsWithoutSpends({ name, commands }: Feature): readonly string[] {
  return Object.entries(commands).flatMap(([call, { travels }]) => (travels === undefined ? [`${name}.${call}`] : []));
}
