// Refuses a restore while the backup's own world still runs.
//
// `from-bucket.ts` calls it before and after it fetches. It can't notice a world that doesn't reach the bucket at all.
// `services/backup/rival-watch.ts` keeps such a world open.
import { StartError } from '../../adapters/node/start-error.ts';
import { MOMENT_EVERY_MS, timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { knock, KNOCK_CHECK_MS } from '../../services/backup/knock.ts';
import { REST_MS_MAX } from '../../services/backup/pace.ts';
import { listBackup } from '../../services/backup/reader.ts';
import { ringBell } from '../../services/backup/rest-note.ts';
import { LOSS_MS_MAX } from '../../services/topology/backup-plan.ts';
import type { CommandPorts } from '../core/commands.ts';
import { timeText } from '../core/past-time.ts';
import { waitFor } from '../core/waits.ts';

/** A restore waits for an answer only if the newest moment is younger. An idle world uploads more often. */
const RECENT_MS = 3_600_000;
/** A running world answers within this time, also over a slow network. */
const ANSWER_MS_MAX = KNOCK_CHECK_MS + 2 * MOMENT_EVERY_MS;
/** A world that nobody can ask for a sign of life still stores a moment within this time. */
const SILENT_MS_MAX = REST_MS_MAX + LOSS_MS_MAX + ANSWER_MS_MAX;
const STILL_RUNS =
  'A world still writes to this backup, so nothing was restored. For a copy beside it, add --trial. ' +
  'To replace that world, first stop it with `bluemarble down` on each of its machines.';

/** The old world has given a sign of life. */
export class StillRunning extends StartError {}

/** Throws `StartError` if the world runs. The returned function throws it if the world has come back since. */
export async function refuseRunning(bucket: Bucket, { clock, terminal }: CommandPorts): Promise<() => Promise<void>> {
  const first = await newestMoment(bucket);
  // The restore reports a bucket without a backup, and must leave nothing in it.
  const knocked = first === 0 ? undefined : await knock(bucket);
  const refuseAnswered = async (): Promise<void> => {
    if (await knocked?.isAnswered()) throw new StillRunning(STILL_RUNS);
  };
  if (timeOfMoment(first) < clock.wallMs() - RECENT_MS) return refuseAnswered;
  terminal.note('Checking that the old world has stopped …\n');
  // A full bucket refuses the knock. The bell then still makes a resting world upload, if it can.
  const last = (await listBackup(bucket)).findLast(({ spans }) => spans.at(-1)?.to === first);
  const rung = last && (await ringBell(bucket, last.id));
  for (let waitedMs = 0; waitedMs < ANSWER_MS_MAX; waitedMs += MOMENT_EVERY_MS) {
    await waitFor(clock, MOMENT_EVERY_MS).over;
    await refuseAnswered();
    // A full bucket takes no knock, so a new moment also counts as a sign of life.
    if ((await newestMoment(bucket)) > first) throw new StillRunning(STILL_RUNS);
  }
  // A world can't answer a knock either if the bucket refuses removals.
  if (rung !== undefined && rung.kind !== 'done')
    refuseUnasked(rung.why, timeOfMoment(first) + SILENT_MS_MAX, clock.wallMs());
  return refuseAnswered;
}

/** The world may be resting, and a key that only reads can't wake it. */
function refuseUnasked(why: string, silentUntilMs: number, nowMs: number): void {
  if (nowMs >= silentUntilMs) return;
  throw new StartError(
    `The old world may still run, so nothing was restored. To ask it, the restore must remove an object, but ${why}. ` +
      `For a copy, add --trial. Otherwise use a key that may put and delete, or try again after ${timeText(silentUntilMs)}.`,
  );
}

/** Returns 0 for a bucket without a moment. */
export async function newestMoment(bucket: Bucket): Promise<number> {
  return Math.max(0, ...(await listBackup(bucket)).map(({ spans }) => spans.at(-1)?.to ?? 0));
}
