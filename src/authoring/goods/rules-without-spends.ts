// Finds the rules of a feature that may read or take players' goods without bringing them from other shards.
//
// From API level 3 it reads only declarations. Below, it reads each rule's source, and leaves out harmless rules.
// The result only warns an operator. `absent-goods.ts` catches the rules that really lack goods.
import { supports } from '../../base/api-level.ts';
import type { FeaturePlan, Run } from '../core/plan.ts';
import { isCapability } from '../core/capability.ts';

/** These methods work although the player's goods are in another shard. */
const WORKS_WITHOUT_GOODS = new Set(
  'has kindsOf kind restriction free pass room fits earn make give catalogue'.split(' '),
);
/** Matches up to the end of the first parameter, which is a flat pattern or a name. */
const FIRST_PARAMETER = /^(?:[\w$\s]*\(\s*(?:\{(?<pattern>[^{}]*)\}|(?<name>[\w$]+)|(?=\)))|(?<bare>[\w$]+)\s*=>)/;
/** Matches each name, and finds the member that follows it. */
const NAME = /([\w$]+)(?=(?:\s*\??\.\s*([\w$]+))?)/g;
const COMMENT_LINE = /^\s*\/\/.*$/gm;
/** The loader passes a rest parameter to a counter (`counted-source.ts`). That's no use of it by the rule. */
const COUNTED_REST = /\$bluemarble_\w+\([\w$]+\)&&0/g;

export function rulesWithoutSpends(feature: string, plan: FeaturePlan): readonly string[] {
  const rules = undeclaredRules(feature, plan);
  if (!supports(plan, 'declared-spends')) return suspectsBySource(rules, plan).map(({ name }) => name);
  return rules.filter(({ canDeclare }) => canDeclare === true).map(({ name }) => name);
}

/** Names the rules that can't declare `spends`. Below API level 3, `rulesWithoutSpends` judges them too. */
export function uncheckedRules(feature: string, plan: FeaturePlan): readonly string[] {
  if (!supports(plan, 'declared-spends')) return [];
  return undeclaredRules(feature, plan).flatMap(({ name, canDeclare }) => (canDeclare === true ? [] : name));
}

interface NamedRule {
  readonly name: string;
  readonly run: object;
  /** Whether this kind of rule has the option `spends`. */
  readonly canDeclare?: boolean;
  /** The event, if the rule handles one. */
  readonly event?: string;
}

function undeclaredRules(feature: string, plan: FeaturePlan): readonly NamedRule[] {
  const calls = Object.entries({ ...plan.commands, ...plan.requests }).filter(([, { spends }]) => spends === undefined);
  const handlers = plan.taken.filter(({ spends }) => spends === undefined || !supports(plan, 'spending-events'));
  return [
    ...calls.map(([call, run]) => ({ name: `${feature}.${call}`, run, canDeclare: true })),
    ...Object.entries(plan.queries).map(([call, run]) => ({ name: `the query ${feature}.${call}`, run })),
    ...plan.due.map(({ at, run }) => ({ name: `${feature} at ${at}`, run })),
    ...handlers.map(({ event, run }) => ({ name: `${feature} on ${event}`, run, event, canDeclare: true })),
    ...plan.joined.map((run) => ({ name: `${feature} joined`, run })),
    ...plan.left.map((run) => ({ name: `${feature} left`, run })),
    ...(plan.changed ?? []).map(({ part, run }) => ({ name: `${feature} changed ${part}`, run })),
  ];
}

/** Errs towards keeping a rule. A rule that hands its context or `holdings` to a helper stays. */
function suspectsBySource(rules: readonly NamedRule[], plan: FeaturePlan): readonly NamedRule[] {
  const parts = Object.entries(plan.parts).flatMap(([name, part]) =>
    isCapability(part) && part.of === 'holdings' ? [name] : [],
  );
  const calls = Object.values({ ...plan.commands, ...plan.requests });
  const sources = [...calls, ...[...plan.due, ...plan.taken].map(({ run }) => run)].map(sourceOf);
  const bringing = sources.filter((source) => /\.bring\s*\(/.test(source));
  const isBrought = (event: string): boolean => bringing.some((source) => source.split(/['"`]/).includes(event));
  return rules
    .filter(({ event }) => event === undefined || !isBrought(event))
    .filter(({ run }) => !bringing.includes(sourceOf(run)) && mayNeedGoods(sourceOf(run), parts));
}

function sourceOf(run: object & Pick<Run, 'written'>): string {
  return String(run.written ?? run)
    .replaceAll(COMMENT_LINE, '')
    .replaceAll(COUNTED_REST, '');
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
