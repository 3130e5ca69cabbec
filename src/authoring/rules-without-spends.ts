// Finds the rules of a feature that may read or take players' goods without bringing them from other shards.
//
// It reads each rule's source, and errs towards naming a rule. One that hands its context or `holdings` to a helper counts.
// The result only warns an operator. `absent-goods.ts` catches the rules that really lack goods.
import { supports } from '../base/api-level.ts';
import type { FeaturePlan, Run } from './plan.ts';

/** These methods work although the player's goods are in another shard. */
const WORKS_WITHOUT_GOODS = new Set(
  'has kindsOf kind restriction free pass room fits earn make give catalogue'.split(' '),
);
/** Matches up to the end of the first parameter, which is a flat pattern or a name. */
const FIRST_PARAMETER = /^(?:[\w$\s]*\(\s*(?:\{(?<pattern>[^{}]*)\}|(?<name>[\w$]+)|(?=\)))|(?<bare>[\w$]+)\s*=>)/;
/** Matches each name, and finds the member that follows it. */
const NAME = /([\w$]+)(?=(?:\s*\??\.\s*([\w$]+))?)/g;
const COMMENT_LINE = /^\s*\/\/.*$/gm;

export function rulesWithoutSpends(feature: string, plan: FeaturePlan): readonly string[] {
  const parts = Object.entries(plan.parts).flatMap(([name, part]) =>
    part.kind === 'capability' && part.of === 'holdings' ? [name] : [],
  );
  const calls = Object.entries({ ...plan.commands, ...plan.requests });
  const sources = [...calls.map(([, run]) => run), ...[...plan.due, ...plan.taken].map(({ run }) => run)].map(sourceOf);
  const bringing = sources.filter((source) => /\.bring\s*\(/.test(source));
  const isBrought = (event: string): boolean => bringing.some((source) => source.split(/['"`]/).includes(event));
  const handlers = plan.taken.filter(
    ({ event, spends }) => (spends === undefined || !supports(plan, 'spending-events')) && !isBrought(event),
  );
  const rules: readonly (readonly [string, object])[] = [
    ...calls
      .filter(([, { spends }]) => spends === undefined)
      .map(([call, run]) => [`${feature}.${call}`, run] as const),
    ...Object.entries(plan.queries).map(([call, run]) => [`the query ${feature}.${call}`, run] as const),
    ...plan.due.map(({ at, run }) => [`${feature} at ${at}`, run] as const),
    ...handlers.map(({ event, run }) => [`${feature} on ${event}`, run] as const),
    ...plan.joined.map((run) => [`${feature} joined`, run] as const),
    ...plan.left.map((run) => [`${feature} left`, run] as const),
  ];
  return rules
    .filter(([, run]) => !bringing.includes(sourceOf(run)) && mayNeedGoods(sourceOf(run), parts))
    .map(([name]) => name);
}

function sourceOf(run: object & Pick<Run, 'written'>): string {
  return String(run.written ?? run).replaceAll(COMMENT_LINE, '');
}

/** `parts` has the names that `holdings` has in the rule's context. */
function mayNeedGoods(source: string, parts: readonly string[]): boolean {
  const head = FIRST_PARAMETER.exec(source);
  if (head === null || source.includes('[native code]')) return true;
  const { pattern = '', name, bare } = head.groups ?? {};
  const context = name ?? bare ?? /\.\.\.\s*([\w$]+)/.exec(pattern)?.[1];
  const renamed = Array.from(pattern.matchAll(/([\w$]+)\s*:\s*([\w$]+)/g)).filter(([, part = '']) =>
    parts.includes(part),
  );
  const holdings = new Set([...parts, ...renamed.map((match) => match[2])]);
  return Array.from(source.slice(head[0].length).matchAll(NAME)).some(([, word, member]) =>
    word === context ? member === undefined : holdings.has(word) && !WORKS_WITHOUT_GOODS.has(member ?? ''),
  );
}
