// Remembers the files that `publish` has refused in this folder, so that no start runs one of them.
//
// `publish.ts` writes the list, and `up.ts` reads it. On one machine, a start reads the world file again, and tries less
// than a publish does. A reboot would otherwise bring in a file whose tests have failed.
import { publishJson, readJson } from '../../adapters/node/files/process-files.ts';

const REFUSED_FILE = 'refused-code.json';
/** A project's folder has one version of the file at a time, so older ones are forgotten. */
const REFUSED_MAX = 100;

export function isRefusedCode(folder: string, digest: string): boolean {
  return refusedIn(folder).includes(digest);
}

/** Records the latest verdict on this code. Throws `StartError` if the write fails. */
export function noteVerdict(folder: string, digest: string, verdict: 'refused' | 'passed'): void {
  const known = refusedIn(folder);
  if (known.includes(digest) === (verdict === 'refused')) return;
  const next = verdict === 'refused' ? [...known, digest] : known.filter((each) => each !== digest);
  publishJson(folder, REFUSED_FILE, next.slice(-REFUSED_MAX));
}

function refusedIn(folder: string): readonly unknown[] {
  const found = readJson(folder, REFUSED_FILE);
  return found.kind === 'json' && Array.isArray(found.value) ? found.value : [];
}
