// Reports a release check, as JSON or as text. Each result names the commit at which its step ran.
import type { Check } from './check.ts';
import type { Result, Results } from './results.ts';
import { commandLine, type Step } from './steps.ts';

/** A step that hasn't run has no result. */
export type Row = { readonly name: string; readonly command: string } & Partial<Result>;

/** What `--json` prints. */
export interface Report extends Omit<Check, 'commits'> {
  readonly ok: boolean;
  readonly steps: readonly Row[];
}

export function reportOf({ commit, since, seed }: Check, steps: readonly Step[], results: Results): Report {
  const rows = steps.map((step): Row => ({ name: step.name, command: commandLine(step), ...results.of(step.name) }));
  return { ok: rows.every(({ hasPassed }) => hasPassed), commit, since, seed, steps: rows };
}

export function textOf({ commit, steps }: Report): string {
  const passed = steps.filter(({ hasPassed }) => hasPassed);
  const earlier = passed.filter((row) => row.commit !== commit).length;
  const where = earlier === 0 ? ` at ${commit}` : ` (${passed.length - earlier} at ${commit}, ${earlier} before it)`;
  const minutes = Math.round(steps.reduce((sum, { seconds = 0 }) => sum + seconds, 0) / 60);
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
