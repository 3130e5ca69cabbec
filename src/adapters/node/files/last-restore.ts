// Remembers which restore wrote a copy's folder, so that an operator can repeat it.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const FILE = 'last-restore.json';

export interface LastRestore {
  /** The position and time (Unix ms) that the state first had. */
  readonly sequence: number;
  readonly timeMs: number;
  /** The operator's target, in words. */
  readonly asked: string;
  /** The position that the state has now. */
  readonly goesOnAt: number;
}

export function writeLastRestore(draft: string, restore: LastRestore): void {
  writeFileSync(`${draft}/${FILE}`, JSON.stringify(restore), { flush: true, mode: 0o600 });
}

/** A damaged file counts as missing, because it must not block a restore. */
export function readLastRestore(copy: string): LastRestore | undefined {
  if (!existsSync(`${copy}/${FILE}`)) return undefined;
  try {
    return JSON.parse(readFileSync(`${copy}/${FILE}`, 'utf8')) as LastRestore;
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}
