// Refuses a restore while any site of the backup's own world still runs.
//
// `from-bucket.ts` and `old-world.ts` call it. It can't notice a world that doesn't reach the bucket at all.
// `services/backup/rival-watch.ts` closes such a world once it does.
import { StartError } from '../../adapters/node/start-error.ts';
import { listed } from '../../base/listed.ts';
import { MOMENT_EVERY_MS, timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { BackupError } from '../../services/backup/backup-error.ts';
import { knock, KNOCK_CHECK_MS, type KnockedSite } from '../../services/backup/knock.ts';
import { REST_MS_MAX } from '../../services/backup/pace.ts';
import { findCut, listBackup } from '../../services/backup/reader.ts';
import { ringBell } from '../../services/backup/rest-note.ts';
import { LOSS_MS_MAX } from '../../services/topology/backup-plan.ts';
import { placementGroups } from '../../services/topology/sites.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { CommandPorts } from '../core/commands.ts';
import { timeText } from '../core/past-time.ts';
import { waitFor } from '../core/waits.ts';

/** An idle world uploads more often. A lost site may hold the moments back, so a world with sites always gets its time. */
const RECENT_MS = 3_600_000;
/** A running world answers within this time, also over a slow network. */
const ANSWER_MS_MAX = KNOCK_CHECK_MS + 2 * MOMENT_EVERY_MS;
/** A world that nobody can ask for a sign of life still stores a moment within this time. */
const SILENT_MS_MAX = REST_MS_MAX + LOSS_MS_MAX + ANSWER_MS_MAX;
const STILL_RUNS =
  'A world still writes to this backup, so nothing was restored. For a copy beside it, use --trial. ' +
  'To replace that world, first stop it with `bluemarble down` on each of its machines.';

const RESTORE_REALM = 'To bring only a lost realm back, run `bluemarble realm restore REALM` in a living one.';
const HUB: KnockedSite = { number: 0 };

/** The old world has given a sign of life. */
export class StillRunning extends StartError {}

/**
 * Throws `StartError` if the world runs. The returned function throws it if the world has come back since. `atMs` is the
 * time to restore.
 */
export async function refuseRunning(
  bucket: Bucket,
  { clock, terminal }: CommandPorts,
  atMs?: number,
): Promise<() => Promise<void>> {
  const first = await newestMoment(bucket);
  // The restore reports a bucket without a backup, and must leave nothing in it.
  if (first === 0) return async () => {};
  const topology = (await topologyAt(bucket, undefined)) ?? (await topologyAt(bucket, atMs));
  const sites = topology === undefined ? [HUB] : placementGroups(topology);
  const knocked = await knock(bucket, sites);
  const refuseAnswered = async (): Promise<void> => {
    if ((await knocked.answered()).length > 0) throw new StillRunning(STILL_RUNS);
  };
  if (sites.length === 1 && timeOfMoment(first) < clock.wallMs() - RECENT_MS) return refuseAnswered;
  terminal.note('Checking that the old world has stopped …\n');
  // A full bucket refuses the knock. The bell then still makes a resting world upload, if it can.
  const last = (await listBackup(bucket)).findLast(({ spans }) => spans.at(-1)?.to === first);
  const rung = last && (await ringBell(bucket, last.id));
  for (let leftMs = ANSWER_MS_MAX - MOMENT_EVERY_MS; leftMs >= 0; leftMs -= MOMENT_EVERY_MS) {
    await waitFor(clock, MOMENT_EVERY_MS).over;
    const answered = await knocked.answered();
    // A full bucket takes no knock, so a new moment also counts as a sign of life.
    if (answered.length === 0 && (await newestMoment(bucket)) <= first) continue;
    const silent = silentRealms(topology, answered);
    if (silent.length === 0 || leftMs === 0)
      throw new StillRunning(silent.length > 0 && answered.length > 0 ? partlyRuns(silent) : STILL_RUNS);
  }
  // A world can't answer a knock either if the bucket refuses removals.
  if (rung !== undefined && rung.kind !== 'done')
    refuseUnasked(rung.why, timeOfMoment(first) + SILENT_MS_MAX, clock.wallMs());
  return refuseAnswered;
}

/** Returns `undefined` if that moment is damaged. */
async function topologyAt(bucket: Bucket, atMs: number | undefined): Promise<Topology | undefined> {
  try {
    return (await findCut(bucket, { atMs })).topology;
  } catch (cause) {
    if (cause instanceof BackupError && cause.kind !== 'away') return undefined;
    throw cause;
  }
}

function silentRealms(topology: Topology | undefined, answered: readonly KnockedSite[]): readonly string[] {
  const realms = topology?.realms?.filter(({ state }) => state !== 'merged') ?? [];
  return realms.filter(({ site }) => answered.every((each) => (each.site ?? null) !== site)).map(({ name }) => name);
}

function partlyRuns(silent: readonly string[]): string {
  return (
    `A part of the world still serves players, so nothing was restored. No answer came from ${listed(silent)}. ` +
    `${RESTORE_REALM} ` +
    'To replace the whole world, first stop it with `bluemarble down` on each of its machines.'
  );
}

/** The world may be resting, and a key that only reads can't wake it. */
function refuseUnasked(why: string, silentUntilMs: number, nowMs: number): void {
  if (nowMs >= silentUntilMs) return;
  throw new StartError(
    `The old world may still run, so nothing was restored. To ask it, the restore must remove an object, but ${why}. ` +
      `For a copy, use --trial. Otherwise use a key that may put and delete, or try again after ${timeText(silentUntilMs)}.`,
  );
}

/** Returns 0 for a bucket without a moment. */
export async function newestMoment(bucket: Bucket): Promise<number> {
  return Math.max(0, ...(await listBackup(bucket)).map(({ spans }) => spans.at(-1)?.to ?? 0));
}
