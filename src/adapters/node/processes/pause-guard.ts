// Wakes paused processes if the process that paused them dies.
//
// `children.ts` starts a guard before it sends SIGSTOP. A paused node can't notice that its
// supervisor is gone, so it would keep its ports and its folder forever.
import { spawn } from 'node:child_process';

/** The shell gets a line when it's dismissed. If its input ends without one, this process has died. */
const GUARD = 'read -r dismissed || kill -CONT "$@"';

/** Returns a function that dismisses the guard. A dismissed guard wakes nobody, so it can't end a later pause. */
export function guardPaused(pids: readonly number[]): () => void {
  if (pids.length === 0) return () => {};
  try {
    const words = ['-c', GUARD, 'sh', ...pids.map(String)];
    const guard = spawn('sh', words, { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
    // Without a guard, the next start or `bluemarble down` wakes the paused processes.
    guard.on('error', () => undefined);
    guard.stdin.on('error', () => undefined);
    return () => {
      if (!guard.stdin.writableEnded) guard.stdin.end('\n');
    };
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause)) throw cause;
    return () => {};
  }
}
