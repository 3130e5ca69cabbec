// Refuses an `--at` that would give up more play than its operator means to.
//
// A service file may keep its `--at`, and would run it again on a new disk. So the way to insist names the newest
// timeline. Each restore begins another one, which makes a forgotten `--again` harmless too.
import { StartError } from '../../adapters/node/start-error.ts';
import { CLOCK, timeText } from '../core/past-time.ts';
import type { PlayedTimeline } from './latest-facts.ts';

interface WantedRestore {
  /** The `--at` as it was written. `14:05` and `10m ago` mean another time at each start. */
  readonly at: string;
  readonly toMs: number;
  readonly again: string | undefined;
}

/** East of Greenwich, a local time of ten minutes ago would mean yesterday in UTC. Throws `StartError`. */
export function refuseYesterday({ at, toMs }: WantedRestore, nowMs: number): void {
  const [to, now] = [timeText(toMs), timeText(nowMs)];
  if (!CLOCK.test(at) || to.split('T')[0] === now.split('T')[0]) return;
  throw new StartError(
    `Times are in UTC, where it's ${now} now. So ${at} was yesterday, and nothing was restored. If you mean that, write --at ${to}.`,
  );
}

/** `played` has the newest timeline last. Throws `StartError`. */
export function refuseRepeated(played: readonly PlayedTimeline[], { at, toMs, again }: WantedRestore): void {
  const earlier = played.findLast(
    ({ rewind }) => rewind?.branch && (rewind.branch.at === at || rewind.kept?.toMs === toMs),
  );
  const newest = played.at(-1);
  if (earlier === undefined || newest === undefined || again === newest.id) return;
  throw new StartError(
    `This world was already restored with --at ${at}, and played on until ${timeText(newest.endMs)}. So nothing was restored. ` +
      'To keep that play, leave --at out, also in your service file. ' +
      `To give it up and go back to ${timeText(toMs)}, add --again ${newest.id}.`,
  );
}
