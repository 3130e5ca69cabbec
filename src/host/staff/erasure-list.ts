// Reads the list that `bluemarble player erasures --json` printed, for `player erasures --repeat`.
//
// `erasures.ts` calls it. A shell or an editor may have saved the list in another encoding.
import { readGivenJson } from '../../adapters/node/files/process-files.ts';

/** This holds about a million erasures in UTF-16. */
const LIST_BYTES_MAX: number = 256 * 1024 * 1024;
const CURE = 'Name a file that holds the output of `bluemarble player erasures --json`.';

interface Listed {
  readonly player?: number;
  readonly state?: string;
}

/** Returns the players whose erasure had begun, or a sentence that says why the file is no such list. */
export function erasedIn(file: string): readonly number[] | string {
  const found = readGivenJson(file, LIST_BYTES_MAX);
  if (found.kind === 'absent') return `There is no file ${file}. ${CURE}`;
  if (found.kind === 'unreadable') return `${file} can't be read as JSON (${found.cause}). ${CURE}`;
  if (!Array.isArray(found.value)) return `${file} is no list of erasures. ${CURE}`;
  const erased: number[] = [];
  for (const [place, entry] of (found.value as readonly (Listed | null)[]).entries()) {
    const { player = 0, state } = entry ?? {};
    if (!Number.isSafeInteger(player) || player < 1)
      return `Entry ${place + 1} of ${file} has no player's number. ${CURE}`;
    if (state !== 'waiting') erased.push(player);
  }
  return erased;
}
