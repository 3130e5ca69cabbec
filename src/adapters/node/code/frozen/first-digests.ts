// Computes the digest of a studio's code as releases before 0.2.0 did.
//
// `code-digest.ts` calls it. Frozen: stored logs name their code by these digests.
import { createHash } from 'node:crypto';
import { dirname, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Source {
  readonly url: string;
  readonly text: Uint8Array;
}

type HashText = (text: Uint8Array) => Uint8Array;

const hashAsItIs: HashText = hashing((text) => text);
const HASHERS = [hashAsItIs, hashing(withLineEnds('\n')), hashing(withLineEnds('\r\n'))];

/** Returns the digest of these bytes, and then those for both kinds of line ends. */
export function firstDigests(sources: readonly Source[]): readonly string[] {
  return HASHERS.map((hashText) => releasedDigest(sources, hashText));
}

/** Each load gives an unchanged map the same text, so it's hashed only once. */
function hashing(convert: (text: Uint8Array) => Uint8Array): HashText {
  const known = new WeakMap<Uint8Array, Uint8Array>();
  return (text) => {
    const hash = known.get(text) ?? createHash('sha256').update(convert(text)).digest();
    known.set(text, hash);
    return hash;
  };
}

function releasedDigest(sources: readonly Source[], hashText: HashText): string {
  const hash = createHash('sha256');
  for (const { file, name, text } of named(sources).toSorted((a, b) => (a.file < b.file ? -1 : 1))) {
    // Git converts the line ends of a project, and npm leaves those of packages alone.
    const content = file.includes(`${sep}node_modules${sep}`) ? hashAsItIs(text) : hashText(text);
    hash.update(`${name}\n`).update(content);
  }
  return hash.digest('hex');
}

function withLineEnds(end: string): (text: Uint8Array) => Uint8Array {
  return (text) => Buffer.from(Buffer.from(text).toString('latin1').replace(/\r?\n/g, end), 'latin1');
}

/** Names each source by its path from the first one. */
export function named(sources: readonly Source[]): readonly { file: string; name: string; text: Uint8Array }[] {
  const files = sources.map(({ url, text }) => ({ file: fileURLToPath(url), text }));
  const folder = dirname(files[0]?.file ?? '');
  return files.map(({ file, text }, place) => ({ file, text, name: place === 0 ? '' : relative(folder, file) }));
}
