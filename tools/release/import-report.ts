// Takes results from the report of another machine, so that machines can share a check or continue one.
//
// `release.ts` calls it for `--import`. An import never hides a failure, whichever machine had it.
import { InvalidInputError } from '../../src/base/errors.ts';
import { boolean, integer, object } from '../../src/wire/schema.ts';
import type { Result, Results } from './results.ts';
import { commandLine, type Step } from './steps.ts';

/** Results count only for the check that has these values. */
export interface Check {
  readonly commit: string;
  readonly seed: number;
}

/** A step as `--json` prints it. A step that hasn't run has no result. */
export type Row = { readonly name: string; readonly command: string } & Partial<Result>;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const RESULT = object({ hasPassed: boolean(), seconds: count, failures: count });

/** `json` is the output of `--json`. A wrong report throws before it changes any result. */
export function importReport(json: string, check: Check, steps: readonly Step[], results: Results): void {
  const report: (Check & { readonly steps: readonly Row[] }) | null = JSON.parse(json.trim());
  if (!Array.isArray(report?.steps)) throw new InvalidInputError('it lists no steps');
  if (report.commit !== check.commit) throw new InvalidInputError(`it's for the commit ${report.commit}`);
  if (report.seed !== check.seed) throw new InvalidInputError('it has other seeds');
  const finished = report.steps.flatMap(({ name, command, ...result }: Row) => {
    if (!steps.some((step) => step.name === name && commandLine(step) === command))
      throw new InvalidInputError(`its step ${name} runs another command, or doesn't exist here`);
    return result.hasPassed === undefined ? [] : [{ name, result: RESULT.parse(result, name) }];
  });
  for (const { name, result } of finished) results.merge(name, result);
}
