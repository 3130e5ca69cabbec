// `bluemarble node`: one process of a world. `host/run-node.ts` assembles it.
//
// The supervisor starts it, or an operator's own service manager on another machine.
import { openParentLink } from '../adapters/node/processes/children.ts';
import { mayPass, StartError } from '../adapters/node/start-error.ts';
import { CorruptionError, ForeignDataError } from '../base/errors.ts';
import { FOREIGN_DATA_ADVICE } from '../host/supervisor/node-process.ts';
import { version } from './version.ts';
import { EXIT_CANNOT_START } from '../adapters/node/processes/node-exit.ts';
import type { NodeOptions } from '../host/node/node-options.ts';
import { startNode } from '../host/run-node.ts';

/** Runs until the process is asked to end; ends the process itself, with its exit code. */
export async function runNode(options: NodeOptions): Promise<void> {
  const parent = openParentLink();
  parent?.report({ kind: 'begun' });
  try {
    await startNode(options, parent, version());
  } catch (cause) {
    const sentence = whyNot(options, cause);
    if (sentence === undefined) throw cause;
    process.stderr.write(`${sentence}\n`);
    await parent?.deliver({ kind: 'failed', sentence, mayPass: mayPass(cause) });
    process.exit(EXIT_CANNOT_START);
  }
}

/** What must be changed before another start makes sense; `undefined` for a fault of ours. */
function whyNot({ data }: NodeOptions, cause: unknown): string | undefined {
  if (cause instanceof StartError) return cause.message;
  if (cause instanceof ForeignDataError) {
    return `The data in ${data} is whole, but this code can't read it (${cause.message}). ${FOREIGN_DATA_ADVICE}`;
  }
  if (!(cause instanceof CorruptionError)) return undefined;
  return `The data in ${data} is damaged (${cause.message}): see "A folder is damaged" in docs/operate/runbook.md.`;
}
