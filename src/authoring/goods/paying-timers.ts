// Says which of a feature's timers may move goods, so that a key's daily limits don't overlook them.
//
// `logged-feature.ts` asks, and `world/rows/moved-goods.ts` reads the answer. No entry depends on it.
import { isCapability } from '../core/capability.ts';
import type { FeaturePlan } from '../core/plan.ts';

/** Matches a function whose first parameter is a pattern without a rest. Such a rule names all the parts that it uses. */
const NAMES_ITS_PARTS = /^[^(=]*\(\s*\{[^.}]*\}/;

/** Lists the tables of those timers. Returns `undefined` for a feature that can't reach goods at all. */
export function payingTables(feature: string, { parts, due }: FeaturePlan): readonly string[] | undefined {
  const names = Object.entries(parts).flatMap(([name, part]) =>
    isCapability(part) && part.of === 'holdings' ? [name] : [],
  );
  if (names.length === 0) return undefined;
  const mayPay = (source: string): boolean =>
    !NAMES_ITS_PARTS.test(source) || names.some((name) => source.includes(name));
  return due.flatMap(({ at, run }) => {
    const { written = run } = run as { readonly written?: unknown };
    return mayPay(String(written)) ? [`${feature}.${at.split('.')[0]}`] : [];
  });
}
