// Runs a studio's bots beside its world, for `up --bots`.
//
// `run.ts` starts them once the world is ready. They're a process of their own, so their faults don't reach the world.
import { startChild } from '../../adapters/node/processes/children.ts';

export interface BotsOptions {
  /** A studio's program that plays in the world while it runs. */
  readonly bots?: string | undefined;
}

interface BotsHost {
  /** The world's data folder. */
  readonly folder: string;
  /** The CLI's own script. */
  readonly script: string;
  readonly show: { event(text: string): void };
}

/** Returns the function that stops the bots. Bots that end earlier are reported, and not started again. */
export function startBots({ bots: file }: BotsOptions, { folder, script, show }: BotsHost): () => void {
  if (file === undefined) return () => {};
  let isStopped = false;
  const child = startChild(
    { script, args: ['run', '--data', folder, '--end-with-parent', file], stderrFile: `${folder}/bots.stderr` },
    {
      message: () => {},
      ended({ code, signal, tail }) {
        if (isStopped) return;
        const how = code === 0 ? 'have finished' : `failed with ${signal ?? `exit code ${code ?? 'none'}`}`;
        show.event(`the bots ${how}. The world continues without them${tail === '' ? '' : `: ${tail}`}`);
      },
    },
  );
  show.event('the bots are logging in');
  return () => {
    isStopped = true;
    child.signal('SIGKILL');
  };
}
