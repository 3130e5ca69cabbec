// Recognises nodes and machines that are too old to run beside this release, and says what to do.
//
// The handshake between nodes and each supervisor's poll call it. Only 0.4.0 may run beside this release.
// No check reads the name of a release, because a program passes any name to `startWorldNode`.

/** Follows the name of a node or a machine. */
export const TOO_OLD: string =
  "runs a release before 0.4.0, which can't run beside this one. " +
  'Stop all machines and upgrade them together, or upgrade each to 0.4.0 first';

/** A machine's report has this as `apiLevel`. Release 0.4.0 reads it, and older releases report less. */
export const REPORTED_API_LEVEL = 4;

/** The revision of the engine in 0.4.0. */
const OLDEST_REVISION = 2;
/** A node appends its own revision and the common one to the name of its release. */
const REVISIONS = /\+r(\d+)\.\d+$/;

/** Takes any answer of a supervisor. */
export function isReportTooOld(answer: unknown): boolean {
  const { kind, apiLevel } = (answer ?? {}) as Readonly<Record<string, unknown>>;
  return kind === 'machine' && (typeof apiLevel !== 'number' || apiLevel < REPORTED_API_LEVEL);
}

/** Takes a node's status, which has had `engineRevision` since 0.4.0. */
export function isStatusTooOld({ engineRevision }: { readonly engineRevision?: number | undefined }): boolean {
  return engineRevision === undefined;
}

/** Takes the message `release`, which a node sends over each new link. */
export function isAnnouncementTooOld({ release }: { readonly release: string }): boolean {
  return Number(REVISIONS.exec(release)?.[1] ?? 0) < OLDEST_REVISION;
}
