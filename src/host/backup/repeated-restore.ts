// Refuses to go back to a time again, once a world has played on from there.
//
// A service file may keep its `--at`, and would run it again on a new disk. So the way to insist names the newest
// timeline. Each restore begins another one, which makes a forgotten `--again` harmless too.
import { StartError } from '../../adapters/node/start-error.ts';
import { timeText } from '../past-time.ts';
import type { PlayedTimeline } from './latest-facts.ts';

interface WantedRestore {
  /** The `--at` as it was written. `14:05` and `10m ago` mean another time at each start. */
  readonly at: string;
  readonly toMs: number;
  readonly again: string | undefined;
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
