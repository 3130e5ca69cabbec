// Refuses a regional rule that uses its goods as a linearizable rule would.
//
// `take(…) ?? give(…)` compiles, but an order is never `undefined`, so the player would pay for nothing. This reads
// each rule's own source, so it refuses the file before a player meets the mistake. It doesn't follow calls into other
// functions. There, `base/untestable.ts` throws when the line runs.
import { refuseNewCode } from '../../base/former-code.ts';
import { ORDERS } from '../../wire/economy/orders.ts';
import { rulesIn } from '../core/declared-steps.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { isCapability } from '../core/capability.ts';
import { COMMENT_OR_TEXT } from '../core/rule-sources.ts';

const METHOD = /([\w$]+)\s*\.(move|take|give|earn|spend|pay|useUp|make|try\.\w+)\(/g;
const INSTEAD: Readonly<Record<string, string>> = {
  spend: 'take(player, { gold })',
  pay: 'move(from, to, { gold })',
  useUp: 'take(player, { items })',
  make: 'give(player, kind, { props })',
  try: 'the order with .alone().reportTo(name)',
};

export const NO_REFUSAL =
  'In a region, these methods return an order, and never a refusal. ' +
  'Write each order as a statement of its own: the economy does all of them, or none';

export function refuseEconomyHabits(name: string, plan: FeaturePlan): void {
  for (const rule of rulesIn(plan)) {
    const source = String(rule.written ?? rule).replaceAll(COMMENT_OR_TEXT, ' ');
    for (const { 0: call, 1: partName = '', 2: method = '', index } of source.matchAll(METHOD)) {
      const part = plan.parts[partName];
      if (!isCapability(part) || part.of !== ORDERS) continue;
      const [found, instead] = [
        `a rule of "${name}" has ${partName}.${method}(…)`,
        INSTEAD[method.replace(/\..*/, '')],
      ];
      if (instead !== undefined) refuseNewCode(`${found}, which a region lacks: write ${instead}`);
      if (afterCalls(source.slice(index + call.length)).startsWith('??'))
        refuseNewCode(`${found} ?? …, whose right side would never run. ${NO_REFUSAL}`);
    }
  }
}

/** `source` begins with the arguments of an order. Returns what follows them and the order's own methods. */
function afterCalls(source: string): string {
  let at = 0;
  for (let depth = 1; depth > 0 && at < source.length; at++) {
    if (source[at] === '(') depth++;
    else if (source[at] === ')') depth--;
  }
  const rest = source.slice(at).trimStart();
  const [chained] = /^\.\w+\(/.exec(rest) ?? [];
  return chained === undefined ? rest : afterCalls(rest.slice(chained.length));
}
