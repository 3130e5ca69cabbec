// Recognises nodes and machines that are too old to run beside this release, and says what to do.
//
// The handshake between nodes and each supervisor's poll call it. Only 0.3.0 may run beside this release.
// No check reads the name of a release, because a program passes any name to `startWorldNode`.
import { ASSURED_API_LEVEL } from '../../base/api-level.ts';

/** Follows the name of a node or a machine. */
export const TOO_OLD: string =
  "runs a release before 0.3.0, which can't run beside this one. " +
  'Stop all machines and upgrade them together, or upgrade each to 0.3.0 first';

/** Takes any answer of a supervisor. A report names the highest API level of its release. */
export function isReportTooOld(answer: unknown): boolean {
  const { kind, apiLevel } = (answer ?? {}) as Readonly<Record<string, unknown>>;
  return kind === 'machine' && (typeof apiLevel !== 'number' || apiLevel < ASSURED_API_LEVEL);
}

/** Takes a node's status, which has had `isRevised` since 0.3.0. */
export function isStatusTooOld({ isRevised }: { readonly isRevised?: boolean | undefined }): boolean {
  return isRevised === undefined;
}
