// Refuses a new file in which a feature's holds would save goods from a player's `'all'`.
//
// `world()` calls it. Only the studio knows whether a death ends an order or spares it. This reads source text, so it
// misses a `hold` in a helper function. `studio-holds.ts` catches that when a death meets the goods.
import { refuseNewCode } from '../../base/former-code.ts';
import { loadingSources } from '../../base/loading-sources.ts';
import { isCapability } from '../core/capability.ts';
import { rulesIn } from '../core/declared-steps.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { isTable } from '../core/table.ts';
import { bagColumnsOf } from './row-bags.ts';

export const COMMENT_OR_TEXT: RegExp = /\/\/.*|\/\*[^]*?\*\/|(['"`])(?:\\[^]|(?!\1)[^\\])*\1/g;
const HOLD = /([\w$]+)\s*(?:\.try\s*)?\.hold\(/g;
const TAKING = /\.(?:move|take)\(/g;
const QUOTED_ALL = /(['"`])all\1/;
const ALL = "'all'";

/** Throws `InvalidInputError` with the line to write. */
export function refuseUnendedHolds(features: Readonly<Record<string, { readonly '~plan': FeaturePlan }>>): void {
  const plans = Object.entries(features).map(([name, { '~plan': plan }]) => ({ name, plan }));
  const holder = plans.find(({ plan }) => plan.isStock !== true && plan.endOffers === undefined && holdsGoods(plan));
  if (holder === undefined) return;
  const tables = plans.flatMap(({ plan }) => Object.values(plan.parts).filter(isTable));
  const bags = ['bag', ...tables.flatMap(({ columns }) => bagColumnsOf(columns))];
  const sources = [...plans.flatMap(({ plan }) => sourcesOf(plan)), ...loadingSources()];
  if (!sources.some((source) => QUOTED_ALL.test(source) && takesAll(codeIn(source), bags))) return;
  refuseNewCode(
    `a rule takes 'all' of a player's goods, who would keep those that "${holder.name}" holds. Give "${holder.name}" ` +
      'a rule that frees them: .endOffers(({ goods, player }) => …). To let them stay, write .endOffers(() => {})',
  );
}

function holdsGoods(plan: FeaturePlan): boolean {
  const isHoldings = ([, name = '']: RegExpExecArray): boolean => {
    const part = plan.parts[name];
    return isCapability(part) && part.of === 'holdings';
  };
  return sourcesOf(plan).some((source) => source.includes('.hold(') && codeIn(source).matchAll(HOLD).some(isHoldings));
}

function sourcesOf(plan: FeaturePlan): readonly string[] {
  return rulesIn(plan).map((rule) => String(rule.written ?? rule));
}

/** Blanks comments, and every text but `'all'`. */
function codeIn(source: string): string {
  return source.replaceAll(COMMENT_OR_TEXT, (found) =>
    found.length === ALL.length && QUOTED_ALL.test(found) ? ALL : ' ',
  );
}

/** A giver counts as a player, unless it's named after a bag. */
function takesAll(code: string, bags: readonly string[]): boolean {
  return code.matchAll(TAKING).some(({ 0: call, index }) => {
    const [giver = '', ...rest] = argumentsAt(code, index + call.length);
    const isBag = bags.includes(/[\w$]+$/.exec(giver)?.[0] ?? '');
    return !isBag && rest.includes(ALL) && !/endOffers:\s*false/.test(rest.join());
  });
}

/** `start` is the first character after a call's opening bracket. */
function argumentsAt(code: string, start: number): readonly string[] {
  const found: string[] = [];
  for (let [at, from, depth] = [start, start, 1]; depth > 0 && at < code.length; at++) {
    const character = code.charAt(at);
    if ('([{'.includes(character)) depth++;
    else if (')]}'.includes(character)) depth--;
    if (depth > 1 || (depth === 1 && character !== ',')) continue;
    found.push(code.slice(from, at).trim());
    from = at + 1;
  }
  return found;
}
