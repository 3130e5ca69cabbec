// Refuses a new file in which a table's column doesn't allow its own default.
//
// `world()` calls it. Otherwise the file loads, and each rule that leaves the column out throws.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { isTable } from '../core/table.ts';

/** Throws `InvalidInputError` with the line to write. */
export function refuseUnfitDefaults(feature: string, { parts }: FeaturePlan): void {
  for (const [name, part] of Object.entries(parts)) {
    if (!isTable(part)) continue;
    for (const [column, { '~column': facts }] of Object.entries(part.columns)) {
      if (facts.initial === undefined || !facts.traits.includes('default')) continue;
      try {
        facts.kept.parse(facts.initial, `the default of ${feature}.${name}.${column}`);
      } catch (cause) {
        if (!(cause instanceof InvalidInputError)) throw cause;
        refuseNewCode(`${cause.message}. Choose another default, or write .optional in its place`);
      }
    }
  }
}
