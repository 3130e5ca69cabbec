// Cuts kept code into pieces for a remote `publish`, and joins them on a machine of the world.
//
// The sender offers a list of hashes, and the machine answers with the pieces that it lacks. Pieces wait on its disk, so
// an interrupted transfer goes on where it stopped. The code is kept whole or not at all.
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeWithParents, namesIn, removeFolder } from '../files/process-files.ts';
import { StartError } from '../start-error.ts';
import { sha256 } from './code-digest.ts';
import { CODE_BYTES_MAX, TOO_LARGE } from './code-size.ts';
import { DESCRIPTION, keepReceived, keptModules, recentFiles } from './kept-module.ts';
import { filesByHash } from './shared-files.ts';

export const PIECE_BYTES: number = 1024 * 1024;
/** This leaves room for a second operator. */
const WAITING_BYTES_MAX: number = 2 * CODE_BYTES_MAX;
/** Backups and the list of kept code pass over a folder with this ending. */
const WAITING = 'sent.pieces.draft';

export interface CodeOffer {
  readonly digest: string;
  /** Each file has the SHA-256 of its whole content, and that of each piece. */
  readonly files: readonly { readonly name: string; readonly hash: string; readonly pieces: readonly string[] }[];
}

/** Returns the offer, and its pieces by hash. Throws `StartError` for code that is too large. */
export function cutKept(folder: string, digest: string): { offer: CodeOffer; pieces: ReadonlyMap<string, Buffer> } {
  const pieces = new Map<string, Buffer>();
  const read = limitedReader();
  const files = readdirSync(join(folder, digest)).map((name) => {
    const bytes = read(join(folder, digest, name));
    const hashes = Array.from({ length: Math.ceil(bytes.length / PIECE_BYTES) }, (_, at) => {
      const piece = bytes.subarray(at * PIECE_BYTES, (at + 1) * PIECE_BYTES);
      const hash = sha256(piece);
      pieces.set(hash, piece);
      return hash;
    });
    return { name, hash: sha256(bytes), pieces: hashes };
  });
  return { offer: { digest, files }, pieces };
}

/** Returns the hashes of the missing pieces. If there are none, the code is kept durably. Throws `StartError`. */
export function takeOffer(folder: string, { digest, files }: CodeOffer): readonly string[] {
  const waiting = join(folder, WAITING);
  const wanted = keptModules(folder).includes(digest) ? files.filter(({ name }) => name === DESCRIPTION) : files;
  const known = new Map([...recentFiles(folder), ...filesByHash(existsSync(waiting) ? [waiting] : [])]);
  const partsOf = ({ hash, pieces }: CodeOffer['files'][number]): readonly string[] =>
    known.has(hash) ? [hash] : pieces;
  const needed = new Set(wanted.flatMap(partsOf));
  const missing = [...needed].filter((hash) => !known.has(hash));
  if (missing.length > 0) {
    const abandoned = bytesIn(waiting) > CODE_BYTES_MAX ? namesIn(waiting).filter((name) => !needed.has(name)) : [];
    for (const name of abandoned) rmSync(join(waiting, name));
    return missing;
  }
  const read = limitedReader();
  const contents = wanted.map((file) => {
    const bytes = Buffer.concat(partsOf(file).map((hash) => read(known.get(hash) ?? '')));
    if (sha256(bytes) === file.hash) return [file.name, bytes] as const;
    throw new StartError(`The pieces of ${JSON.stringify(file.name)} don't fit together. Publish again.`);
  });
  keepReceived(folder, digest, contents);
  removeFolder(waiting);
  return [];
}

/** The pieces need no sync, because `takeOffer` asks again for a torn one. Throws `StartError` if too many wait. */
export function takePieces(folder: string, pieces: readonly Uint8Array[]): void {
  const waiting = join(folder, WAITING);
  if (pieces.reduce((sum, { length }) => sum + length, bytesIn(waiting)) > WAITING_BYTES_MAX)
    throw new StartError('Other operators are sending code to this world. Publish again when they are done.');
  makeWithParents(waiting);
  for (const piece of pieces) writeFileSync(join(waiting, sha256(piece)), piece, { mode: 0o600 });
}

function bytesIn(folder: string): number {
  return namesIn(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
}

function limitedReader(): (path: string) => Buffer {
  let bytes = 0;
  return (path) => {
    bytes += statSync(path).size;
    if (bytes <= CODE_BYTES_MAX) return readFileSync(path);
    throw new StartError(TOO_LARGE);
  };
}
