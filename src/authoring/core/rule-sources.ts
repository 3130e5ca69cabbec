// Gives the checks of a new file the source text of its rules.
//
// Such a check may only refuse or warn. It never changes a world, because a bundler can change the text.
import { rulesIn } from './declared-steps.ts';
import type { FeaturePlan } from './plan.ts';

export const COMMENT_OR_TEXT: RegExp = /\/\/.*|\/\*[^]*?\*\/|(['"`])(?:\\[^]|(?!\1)[^\\])*\1/g;
export const QUOTED_ALL: RegExp = /(['"`])all\1/;
export const ALL = "'all'";

export function sourcesOf(plan: FeaturePlan): readonly string[] {
  return rulesIn(plan).map((rule) => String(rule.written ?? rule));
}

/** Blanks comments, and every text but `'all'`. */
export function codeIn(source: string): string {
  return source.replaceAll(COMMENT_OR_TEXT, (found) =>
    found.length === ALL.length && QUOTED_ALL.test(found) ? ALL : ' ',
  );
}
