// Notes in a region's first mark that the region is older than its audit log.
//
// `region-copies.ts` calls it while a copy opens its own checkpoint. An audit log that has lines drops the note.
import { type AuditLine, RESUMED, UNRECORDED } from '../../wire/staff/audit-log.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import type { RegionPlan } from '../topology/topology.ts';

/** A checkpoint of the first release has the founding features, and no revision. One of a new world has a revision. */
export function firstMark(line: AuditLine, { began }: RegionPlan, opened: VersionedMachine): AuditLine {
  if (line.call !== RESUMED || began === undefined || opened.revision() > 0) return line;
  const isFounded = opened.featureVersions().every(({ name }) => began.some((each) => each.name === name));
  return isFounded ? { ...line, commandId: UNRECORDED } : line;
}
