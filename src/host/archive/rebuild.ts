// Prepares an archive for `world archive --rebuild`, and keeps the rows whose lines were trimmed.
//
// `command.ts` calls it. A region's lines only replace or remove rows, so the archive can take them a second time.
// A group's lines add to balances, so its rows must go first. That needs the group's whole audit log.
import { AuditLogReader, trimmedLogsIn } from '../../adapters/node/audit/audit-log-file.ts';
import type { Archive, ArchivedLog, ArchiveGap, EngineAnswer } from '../../runtime/ports.ts';
import { isRegionOrZone } from '../../services/topology/growth.ts';
import { auditFoldersIn, type World } from '../core/world-folder.ts';
import { LostHistory } from './lost-history.ts';
import { BEGINNING, linesAfter } from './projector.ts';
import { hasHomes, shardsOf } from '../../services/topology/homes.ts';

export function hasTrimmedGroup(world: World): boolean {
  return trimmedLogsOf(world).some((log) => !isRegionOrZone(log, world.topology));
}

/** Changes the archive in one transaction, or not at all. Don't call it for a world with a trimmed group. */
export async function clearForRebuild(archive: Archive, world: World): Promise<EngineAnswer<null>> {
  const places = await archive.places();
  if (places.kind !== 'done') return places;
  const gaps = await archive.gaps();
  if (gaps.kind !== 'done') return gaps;
  const lostHistory = new LostHistory(readersOf(world), () => world.topology.rewind);
  const kept = new Map<string, ArchivedLog | undefined>();
  const trimmed = trimmedLogsOf(world);
  const isTrimming = trimmed.length > 0 || world.regionHistoryBytes !== undefined;
  for (const [log, standing] of places.value) {
    // This machine can't see what other machines have trimmed.
    if (isTrimming && isOnlyElsewhere(log, world)) kept.set(log, undefined);
    if (!trimmed.includes(log) || !isRegionOrZone(log, world.topology)) continue;
    kept.set(log, restartOf(log, standing, gaps.value, readersOf(world)));
    if (lostHistory.faultIn(log, standing) === undefined) continue;
    const why =
      `it has entries of ${log} that this world has lost, and older ones that the nodes have trimmed. ` +
      'Keep it for those, and name an empty database with `bluemarble up --engine archive=ADDRESS`';
    return { kind: 'unavailable', why };
  }
  const shards = hasHomes(world.topology) ? shardsOf(world.topology) : [];
  if (new Set(shards.map(({ name }) => kept.has(name))).size < 2) return archive.clear(kept);
  const why =
    "its balances add up all shards, and this machine doesn't hold them all. " +
    'Name an empty database with `bluemarble up --engine archive=ADDRESS`';
  return { kind: 'unavailable', why };
}

/** Says why the archive tells another history than this world's. It can know that only of the logs on this machine. */
export function otherHistoryIn(places: ReadonlyMap<string, ArchivedLog>, world: World | undefined): string | undefined {
  if (world?.topology.rewind === undefined) return undefined;
  const lostHistory = new LostHistory(readersOf(world), () => world.topology.rewind);
  return Array.from(places, ([log, standing]) => lostHistory.faultIn(log, standing)).find((why) => why !== undefined);
}

export function readersOf(world: World): readonly AuditLogReader[] {
  return auditFoldersIn(world).map((folder) => new AuditLogReader(folder));
}

function trimmedLogsOf(world: World): readonly string[] {
  return auditFoldersIn(world).flatMap(trimmedLogsIn);
}

function isOnlyElsewhere(log: string, world: World): boolean {
  const { here, topology } = world;
  if (here === undefined || readersOf(world).some((reader) => reader.logs().includes(log))) return false;
  return isRegionOrZone(log, topology) || topology.groups.some(({ name }) => name === log);
}

/**
 * Returns the earliest position after which the readers have every line that the archive has.
 * A line from before it could replace a newer row for good.
 */
function restartOf(
  log: string,
  standing: ArchivedLog,
  gaps: readonly ArchiveGap[],
  readers: readonly AuditLogReader[],
): ArchivedLog {
  let restart = BEGINNING;
  for (let place = 0; place < standing.place;) {
    const found = linesAfter(readers, log, place);
    if (found === undefined) return standing;
    const isKnownGap = gaps.some((gap) => gap.log === log && gap.after <= place && found.upTo <= gap.upTo);
    if (found.hasGap && !isKnownGap) restart = { place: found.upTo, atMs: found.atMs };
    place = found.upTo;
  }
  return restart.place < standing.place ? restart : standing;
}
