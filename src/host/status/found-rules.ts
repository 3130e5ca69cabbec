// Gathers the nodes' findings for `status`, and judges by them whether a world may be divided.
//
// `view.ts` and `growth/change-desk.ts` call it. It's pure.
import type { Finding } from '../../wire/status/findings.ts';
import type { NodeStatus } from '../../wire/status/status.ts';

/** Each copy of a log counts the same runs, so a finding gets the highest count of any node. */
export function foundRules(statuses: Iterable<Pick<NodeStatus, 'findings'>>): readonly Finding[] {
  const all = [...statuses].flatMap(({ findings = [] }) => findings).toSorted((a, b) => a.times - b.times);
  return [...new Map(all.map((each) => [each.text, each])).values()].toSorted((a, b) => (a.text < b.text ? -1 : 1));
}

/** Returns why dividing needs the operator's consent. A finding that isn't strict needs none. */
export function findingsRefusal(findings: readonly Finding[]): string | undefined {
  const strict = findings.filter(({ isStrict }) => isStrict).map(({ text }) => `${text}.`);
  if (strict.length === 0) return undefined;
  const advice = 'Correct them, and publish. To go on without that, pass --accept-findings.';
  return ['Nothing was changed, because a divided world may reject these rules.', ...strict, advice].join('\n');
}
