// Reports a release check, as JSON or as text. Each result names the commit at which its step ran.
import type { Check } from './check.ts';
import type { Result, Results } from './results.ts';
import { commandLine, type Step } from './steps.ts';

/** A step that hasn't run has no result. */
export type Row = { readonly name: string; readonly command: string } & Partial<Result>;

/** What `--json` prints. */
export interface Report extends Omit<Check, 'commits'> {
  readonly ok: boolean;
  /** The time in which any step ran. Steps that ran side by side count once, and pauses don't count. */
  readonly minutes: number;
  readonly steps: readonly Row[];
}

export function reportOf({ commit, since, seed }: Check, steps: readonly Step[], results: Results): Report {
  const rows = steps.map((step): Row => ({ name: step.name, command: commandLine(step), ...results.of(step.name) }));
  return { ok: rows.every(({ hasPassed }) => hasPassed), minutes: minutesOf(rows), commit, since, seed, steps: rows };
}

function minutesOf(rows: readonly Row[]): number {
  let [ms, endMs] = [0, 0];
  for (const { startMs = 0, seconds = 0 } of rows.toSorted((a, b) => (a.startMs ?? 0) - (b.startMs ?? 0))) {
    const fromMs = Math.max(endMs, startMs);
    endMs = Math.max(endMs, startMs + seconds * 1_000);
    ms += endMs - fromMs;
  }
  return Math.round(ms / 60_000);
}

export function textOf({ commit, minutes, steps }: Report): string {
  const passed = steps.filter(({ hasPassed }) => hasPassed);
  const earlier = passed.filter((row) => row.commit !== commit).length;
  const where = earlier === 0 ? ` at ${commit}` : ` (${passed.length - earlier} at ${commit}, ${earlier} before it)`;
  return [...steps.map(lineOf), `${passed.length} of ${steps.length} steps passed${where}, in ${minutes} min.`].join(
    '\n',
  );
}

function lineOf(row: Row): string {
  const { name, hasPassed, seconds, commit } = row;
  if (hasPassed === undefined) return `${name.padEnd(20)}not run`;
  return `${name.padEnd(20)}${hasPassed ? 'passed' : 'FAILED'}${String(seconds).padStart(7)} s  at ${commit}${noteOf(row)}`;
}

function noteOf({ hasPassed, failures = 0, commit, failedAt }: Row): string {
  if (!hasPassed || failures === 0) return '';
  return (failedAt ?? commit) === commit
    ? `  FLAKY: it passed only at try ${failures + 1}`
    : `  after a failure at ${failedAt}`;
}
