// Describes the result of a twin test, adds up those of several seeds, and writes them for people.

/** Says how a rule behaves differently in a divided world. */
export interface TwinDifference {
  /** The rule's name, such as `shop.buy`. If only the final state differs, it's the table's name. */
  readonly rule: string;
  /** With `random`, two tries drew different numbers. With `count`, a rule ran too often or never. */
  readonly kind: 'answer' | 'rows' | 'goods' | 'pushes' | 'events' | 'random' | 'order' | 'count';
  /** Names the arguments, the player and the log, as far as the rule has them. */
  readonly where: string;
  /** The behaviour of the world with shards and zones. */
  readonly divided: string;
  /** The behaviour of the world without them. */
  readonly whole: string;
}

export type Contrast = Pick<TwinDifference, 'kind' | 'divided' | 'whole'>;

/** Counts the runs of one rule in the divided world. */
export interface TwinRule {
  /** The rule's name. */
  readonly rule: string;
  /** Counts its decided runs. */
  readonly runs: number;
  /** Counts the runs that were neither rejected nor threw. The test says little about a rule without any. */
  readonly succeeded: number;
  /** Counts the runs in the hub. It's `null` for a rule outside the economy. */
  readonly inHub: number | null;
  /** Counts the runs in zones, apart from the region's own log. */
  readonly inZones: number;
  /** Names what keeps the rule in the hub, which is mostly a shared table. */
  readonly keptBy: readonly string[];
}

/** The result of a twin test. */
export interface TwinReport {
  /** The first difference that nobody has accepted, or `null`. */
  readonly difference: TwinDifference | null;
  /** The first difference of each accepted rule. */
  readonly accepted: readonly TwinDifference[];
  /** It's false if the comparison ended early, because the two worlds had different goods or rows from there on. */
  readonly isComplete: boolean;
  /** Lists your rules, and the stock rules that ran in the economy. */
  readonly rules: readonly TwinRule[];
}

/** The `where` of a difference ends like this if it showed only after the last rule. */
export const AT_THE_END = 'at the end';

const SUBJECTS: Readonly<Record<TwinDifference['kind'], string>> = {
  answer: 'gives another answer',
  rows: 'has other rows',
  goods: 'leaves other goods',
  pushes: 'sends other pushes',
  events: 'sends other events',
  random: 'draws other random numbers',
  order: 'runs in another order',
  count: "doesn't run exactly once",
};

export function describeDifference({ rule, kind, where, divided, whole }: TwinDifference): string {
  return `${rule} ${SUBJECTS[kind]} in a divided world, ${where}.\n  divided: ${divided}\n  whole:   ${whole}`;
}

/** Adds up the counts of equally named rules, and sorts them by name. */
export function summedRules(rules: readonly TwinRule[]): readonly TwinRule[] {
  const summed = [...Map.groupBy(rules, ({ rule }) => rule)].map(([rule, all]): TwinRule => {
    const sum = (count: 'runs' | 'succeeded' | 'inHub' | 'inZones'): number =>
      all.reduce((total, each) => total + (each[count] ?? 0), 0);
    const inHub = all.every((each) => each.inHub === null) ? null : sum('inHub');
    const keptBy = [...new Set(all.flatMap((each) => each.keptBy))].sort();
    return { rule, runs: sum('runs'), succeeded: sum('succeeded'), inHub, inZones: sum('inZones'), keptBy };
  });
  return summed.sort((one, other) => (one.rule < other.rule ? -1 : 1));
}

export function neverSucceeded(rules: readonly TwinRule[]): readonly string[] {
  return rules.filter(({ succeeded }) => succeeded === 0).map(({ rule }) => rule);
}

/** Returns a table of the rules that ran, line by line. */
export function describeRules(rules: readonly TwinRule[]): readonly string[] {
  const rows = rules
    .filter(({ runs }) => runs > 0)
    .map(({ rule, runs, succeeded, inHub, inZones, keptBy }) => {
      const share = (count: number | null): string => (count === null ? '' : `${Math.round((100 * count) / runs)} %`);
      return [rule, String(runs), String(succeeded), share(inZones || null), share(inHub), keptBy.join(', ')];
    });
  const all = [['Rule', 'Runs', 'Succeeded', 'In zones', 'In the hub', 'Kept there by'], ...rows];
  const widthOf = (column: number): number => Math.max(...all.map((row) => row[column]?.length ?? 0));
  return all.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join('  ')
      .trimEnd(),
  );
}
