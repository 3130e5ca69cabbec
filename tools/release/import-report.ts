// Takes results from the report of another machine, so that machines can share a check or continue one.
//
// `release.ts` calls it for `--import`. An import never hides a failure, whichever machine had it.
import { InvalidInputError } from '../../src/base/errors.ts';
import { boolean, integer, nullable, object, text } from '../../src/wire/schema.ts';
import type { Check } from './check.ts';
import type { Report, Row } from './report.ts';
import type { Results } from './results.ts';
import { commandLine, type Step } from './steps.ts';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const hash = text(1, 40);
const RESULT = object({
  hasPassed: boolean(),
  startMs: count,
  seconds: count,
  failures: count,
  commit: hash,
  failedAt: nullable(hash),
});

/** `json` is the output of `--json`. A wrong report throws before it changes any result. */
export function importReport(json: string, check: Check, steps: readonly Step[], results: Results): void {
  const report: Report | null = JSON.parse(json.trim());
  if (!Array.isArray(report?.steps)) throw new InvalidInputError('it lists no steps');
  if (!check.commits.includes(report.commit)) throw new InvalidInputError(`it's for the commit ${report.commit}`);
  if (report.seed !== check.seed) throw new InvalidInputError('it has other seeds');
  const finished = report.steps.flatMap(({ name, command, ...row }: Row) => {
    if (!steps.some((step) => step.name === name && commandLine(step) === command)) {
      // A fix may change a step, which then has to run again.
      if (report.commit !== check.commit) return [];
      throw new InvalidInputError(`its step ${name} runs another command, or doesn't exist here`);
    }
    if (row.hasPassed === undefined) return [];
    const result = RESULT.parse({ commit: report.commit, ...row }, name);
    if (!check.commits.includes(result.commit))
      throw new InvalidInputError(`its step ${name} ran at the commit ${result.commit}`);
    return [{ name, result }];
  });
  for (const { name, result } of finished) results.merge(name, result);
}
