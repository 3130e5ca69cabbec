// Recognises nodes and machines that are too old to run beside this release, and says what to do.
//
// The handshake between nodes and each supervisor's poll call it. Only 0.2.0 may run beside this release.
// No check reads the name of a release, because a program passes any name to `startWorldNode`.

/** Follows the name of a node or a machine. */
export const TOO_OLD: string =
  "runs a release before 0.2.0, which can't run beside this one. " +
  'Stop all machines and upgrade them together, or upgrade each to 0.2.0 first';

/** Every node has announced this rule since 0.2.0. It's longer than the name of a studio's feature may be. */
const RULE_OF_0_2_0 = 'removals of stock features are checked';

/** Takes the rules of a `release` message. */
export function areRulesTooOld(rules: string): boolean {
  return !rules.includes(RULE_OF_0_2_0);
}

/** Takes any answer of a supervisor. Reports have had an API level since 0.2.0. */
export function isReportTooOld(answer: unknown): boolean {
  const { kind, apiLevel } = (answer ?? {}) as Readonly<Record<string, unknown>>;
  return kind === 'machine' && apiLevel === undefined;
}

/** Takes a node's status, which has counted stale log-ins since 0.2.0. */
export function isStatusTooOld({ staleLogIns }: { readonly staleLogIns?: number | undefined }): boolean {
  return staleLogIns === undefined;
}
