// Ends the process of a node: in order, after a fault, or because it can't start.
//
// It ends in order on SIGTERM and SIGINT, and when whoever started it is gone. docs/reference/monitoring.md lists the
// exit codes.
import { type OwnedLogger, rareLogger } from '../log.ts';
import { CorruptionError, ForeignDataError } from '../../../base/errors.ts';
import { whereOf } from '../../../base/where-of.ts';
import { openParentLink, type ParentLink } from './children.ts';
import { catchStrayFaults } from './stray-faults.ts';
import { escapeControls } from '../../../base/plain-text.ts';

/** In order, within so long, or not at all: whoever waits for this process kills it after five. */
const STOP_MS_MAX = 3_000;
const EXIT_STOPPED = 0;
const EXIT_STOP_TOOK_TOO_LONG = 1;
export const EXIT_CANNOT_START = 2;
/** `EX_SOFTWARE` of sysexits: our own promise broke, and a restart replays the log. */
const EXIT_BROKEN = 70;

/** Whatever fails, here or unseen, ends the process. Work that a studio's code left running is the exception. */
export function endOnFaults(logger: OwnedLogger, parent: ParentLink | undefined): (cause: unknown) => void {
  const fail = (cause: unknown): void => {
    if (cause instanceof CorruptionError || cause instanceof ForeignDataError) endForGood(logger, parent, cause);
    else endBroken(logger, cause);
  };
  const rarely = rareLogger(logger);
  catchStrayFaults({
    ofStudio: (cause) => rarely.log('error', 'async-code-threw', { stack: whereOf(cause) }),
    ofEngine: fail,
  });
  return fail;
}

/** Whatever asks the process to end, it ends once; what hangs does not keep it. */
export function endInOrder(logger: OwnedLogger, parent: ParentLink | undefined, stop: () => Promise<void>): void {
  let isEnding = false;
  const end = (cause: string): void => {
    if (isEnding) return;
    isEnding = true;
    logger.log('info', 'leaving', { cause });
    const exit = (code: number): void => {
      void logger.close();
      process.exit(code);
    };
    setTimeout(() => exit(EXIT_STOP_TOOK_TOO_LONG), STOP_MS_MAX);
    stop().then(
      () => exit(EXIT_STOPPED),
      (failure: unknown) => endBroken(logger, failure),
    );
  };
  process.on('SIGTERM', () => end('SIGTERM'));
  process.on('SIGINT', () => end('SIGINT'));
  parent?.listen({ message: () => undefined, closed: () => end('parent-gone') });
}

/** Ends the process in order, as an operator's signal would. */
export function askToEnd(): void {
  process.kill(process.pid, 'SIGTERM');
}

/** This copy must not go on, and starting it again would not mend it: its data is left as it is. */
function endForGood(
  logger: OwnedLogger,
  parent: ParentLink | undefined,
  cause: CorruptionError | ForeignDataError,
): void {
  logger.log('error', 'must-not-go-on', { cause: cause.message });
  void logger.close();
  process.stderr.write(`${cause.message}\n`);
  const exit = (): never => process.exit(EXIT_CANNOT_START);
  if (parent === undefined) exit();
  else void parent.deliver({ kind: 'failed', sentence: cause.message }).then(exit);
}

export function endBroken(logger: OwnedLogger, cause: unknown): never {
  logger.log('error', 'broken', { cause });
  void logger.close();
  process.stderr.write(`${escapeControls(String(cause instanceof Error ? cause.stack : cause))}\n`);
  // Where the disk is full, nothing is left of the lines above.
  openParentLink()?.report({ kind: 'failed', sentence: String(cause) });
  process.exit(EXIT_BROKEN);
}
