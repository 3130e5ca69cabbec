// Keeps the failed calls that no log records, such as queries, so that `bluemarble replay` can run them again.
//
// A file has the call's whole arguments. So only the node's user can read it, and it's gone long before an erased
// player's texts must be. Nothing is synced: a power cut costs only a replay.
import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ByteReader, ByteWriter } from '../../../base/bytes.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import { type CallName, type CallPlace, nameOfPlace, type UnloggedCall } from '../../../wire/status/call-place.ts';
import { namesIn } from './process-files.ts';

const FOLDER = 'failed-calls';
export const FAILED_CALLS_MAX = 200;
export const KEPT_MS = 86_400_000;
const SWEEP_EVERY_MS = 3_600_000;

/** Returns the function that keeps a call. It never throws: `failed` hears why a file wasn't written or removed. */
export function openFailedCalls(nodeFolder: string, failed: (cause: unknown) => void): (place: CallPlace) => void {
  const folder = join(nodeFolder, FOLDER);
  const update = (place?: CallPlace): void => {
    try {
      if (place?.unlogged === undefined) return sweep(folder, FAILED_CALLS_MAX);
      const { kind, request, timeMs, code } = place.unlogged;
      const bytes = new ByteWriter().text(kind).varint(timeMs).text(code).bytes(request).finish();
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      sweep(folder, FAILED_CALLS_MAX - 1);
      writeFileSync(join(folder, fileOf(nameOfPlace(place))), bytes, { mode: 0o600 });
    } catch (cause) {
      failed(cause);
    }
  };
  update();
  setInterval(update, SWEEP_EVERY_MS).unref();
  return update;
}

/** Returns the bytes of a kept call, or `undefined` if this node has none. */
export function readFailedCall(nodeFolder: string, name: CallName): Buffer | undefined {
  const [folder, file] = [join(nodeFolder, FOLDER), fileOf(name)];
  return namesIn(folder).includes(file) ? readFileSync(join(folder, file)) : undefined;
}

/** Returns `undefined` if the bytes are damaged. A call's name has their checksum. */
export function decodeFailedCall(bytes: Uint8Array, name: CallName): UnloggedCall | undefined {
  try {
    const reader = new ByteReader(bytes);
    const kind = reader.text() === 'query' ? 'query' : 'command';
    const unlogged = { kind, timeMs: reader.varint(), code: reader.text(), request: reader.view() } as const;
    return nameOfPlace({ ...name, unlogged }).id === name.id ? unlogged : undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

function fileOf({ log, index, id }: CallName): string {
  return `${log}-${index}-${id}.bin`;
}

function sweep(folder: string, room: number): void {
  const newestFirst = namesIn(folder)
    .map((name) => ({ path: join(folder, name), atMs: statSync(join(folder, name)).mtimeMs }))
    .toSorted((one, other) => other.atMs - one.atMs);
  for (const [place, { path, atMs }] of newestFirst.entries())
    if (place >= room || Date.now() - atMs > KEPT_MS) rmSync(path, { force: true });
}
