// Notes in a region's first mark that the region is older than its audit log.
//
// `region-copies.ts` calls it while a copy opens its own checkpoint. An audit log that has lines drops the note.
import { ByteReader } from '../../base/bytes.ts';
import { type AuditLine, RESUMED, UNRECORDED } from '../../wire/staff/audit-log.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { loadRevision } from '../../world/core/revision.ts';
import type { RegionPlan } from '../topology/topology.ts';

/** A checkpoint of the first release has the founding features, and no revision. One of a new world has a revision. */
export function firstMark(line: AuditLine, { began }: RegionPlan, opened: VersionedMachine): AuditLine {
  if (line.call !== RESUMED || began === undefined) return line;
  if (!opened.featureVersions().every(({ name }) => began.some((each) => each.name === name))) return line;
  const state = opened.machine.snapshot();
  return loadRevision(new ByteReader(state), state) === 0 ? { ...line, commandId: UNRECORDED } : line;
}
