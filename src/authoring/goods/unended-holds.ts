// Refuses a new file in which a feature's holds would save goods from a player's `'all'`.
//
// `world()` calls it. Only the studio knows whether a death ends an order or spares it. This reads source text, so it
// misses a `hold` in a library, and in a test also one in a helper function. `studio-holds.ts` catches that when a death
// meets the goods.
import { refuseNewCode } from '../../base/former-code.ts';
import { loadingSources } from '../../base/loading-sources.ts';
import { isCapability } from '../core/capability.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { ALL, codeIn, QUOTED_ALL, sourcesOf } from '../core/rule-sources.ts';
import { isTable } from '../core/table.ts';
import { bagColumnsOf } from './row-bags.ts';

const HOLD = /([\w$]+)\s*(?:\.try\s*)?\.hold\(/g;
const DECLARATION = /^(?=(?:export|function|const|let|var|class|async)\s)/m;
const DECLARED_NAME = /^(?:export\s+)?(?:function|const|let)\s+([\w$]+)/;
const WORD = /[\w$]+/g;
const TAKING = /\.(?:move|take)\(/g;

/** Throws `InvalidInputError` with the line to write. */
export function refuseUnendedHolds(features: Readonly<Record<string, { readonly '~plan': FeaturePlan }>>): void {
  const plans = Object.entries(features).map(([name, { '~plan': plan }]) => ({ name, plan }));
  const helpers = holdingHelpers();
  const holder = plans.find(
    ({ plan }) => plan.isStock !== true && plan.endOffers === undefined && holdsGoods(plan, helpers),
  );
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

function holdsGoods(plan: FeaturePlan, helpers: ReadonlySet<string>): boolean {
  const isHoldings = (name = ''): boolean => {
    const part = plan.parts[name];
    return isCapability(part) && part.of === 'holdings';
  };
  if (plan.guarantee !== 'linearizable' || !Object.keys(plan.parts).some((name) => isHoldings(name))) return false;
  const holds = (code: string): boolean => code.matchAll(HOLD).some(([, name]) => isHoldings(name));
  return sourcesOf(plan).some((source) => {
    const code = helpers.size > 0 || source.includes('.hold(') ? codeIn(source) : '';
    return holds(code) || callsAny(code, helpers);
  });
}

/** Names the top-level functions of the studio's modules that call `hold`, also through each other. */
function holdingHelpers(): ReadonlySet<string> {
  const helpers = new Set<string>();
  if (!loadingSources().some((source) => source.includes('.hold('))) return helpers;
  const declarations = loadingSources().flatMap((source) => codeIn(source).split(DECLARATION));
  for (let known = -1; known < helpers.size;) {
    known = helpers.size;
    for (const code of declarations) {
      const name = DECLARED_NAME.exec(code)?.[1];
      if (name !== undefined && (code.includes('.hold(') || callsAny(code, helpers))) helpers.add(name);
    }
  }
  return helpers;
}

function callsAny(code: string, names: ReadonlySet<string>): boolean {
  const isCall = ({ 0: word, index }: RegExpExecArray): boolean =>
    names.has(word) && code[index + word.length] === '(' && code[index - 1] !== '.';
  // A method's own name stands first.
  return names.size > 0 && code.matchAll(WORD).some((word) => word.index > 0 && isCall(word));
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
