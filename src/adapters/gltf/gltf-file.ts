// Opens a `.glb` or `.gltf` file, and finds the bytes of its buffers.
//
// The library's own reader would load each texture, and reads past the end of a file that is cut off.
// Invariant: nothing is fetched. A link is either data or a path.
// Source: glTF 2.0, sections 2.8 (URIs) and 4 (GLB).
import type { GLTF } from '@gltf-transform/core';
import { unescape } from 'node:querystring';
import { InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import { isObject } from '../../wire/json-checks.ts';
import { decodeText } from '../node/files/text-files.ts';
import { checkFields } from './gltf-fields.ts';
import { damaged } from './level-faults.ts';

const [GLB, JSON_CHUNK, BINARY_CHUNK] = ['glTF', 'JSON', 'BIN\0'];
const [HEADER_BYTES, CHUNK_HEADER_BYTES] = [12, 8];
const LFS_POINTER = 'version https://git-lfs';
/** One letter before the colon is a drive of Windows. */
const URL_SCHEME = /^(?:[a-z][a-z\d+.-]+:|[/\\]{2})/i;

/** Returns the bytes of a file, or `undefined` if there is none. The path begins at the level's folder. */
export type ReadLinked = (path: string) => Buffer | undefined;

export interface GltfFile {
  /** Only the fields of `gltf-fields.ts` are checked. */
  readonly json: GLTF.IGLTF;
  /** By the buffer's number. A buffer that only stands in for compressed data has no bytes. */
  readonly buffers: readonly Buffer[];
}

/** The content decides between the two formats, whatever the file's ending. */
export function openGltf(bytes: Buffer, read: ReadLinked): GltfFile {
  refusePointer(bytes, 'It');
  const chunks = bytes.toString('latin1', 0, 4) === GLB ? chunksOf(bytes) : new Map([[JSON_CHUNK, bytes]]);
  const json = parsed(chunks.get(JSON_CHUNK) ?? Buffer.alloc(0));
  const buffers = (json.buffers ?? []).map(({ uri, byteLength, extensions = {} }, at) => {
    if (Object.values(extensions).some((each) => isObject(each) && each['fallback'] === true)) return Buffer.alloc(0);
    if (typeof uri !== 'string' && at > 0) return Buffer.alloc(0);
    const content = typeof uri === 'string' ? linkedBytes(uri, 'buffer', read) : chunks.get(BINARY_CHUNK);
    if (content !== undefined && content.length >= byteLength) return content;
    const name = typeof uri === 'string' && !uri.startsWith('data:') ? ` ${unescape(uri)}` : '';
    throw damaged(`its buffer${name} has ${content?.length ?? 0} of ${byteLength} bytes`);
  });
  return { json, buffers };
}

/** Reads what a URI names. Some exporters don't escape it, or write backslashes. */
export function linkedBytes(uri: string, kind: 'buffer' | 'heightmap', read: ReadLinked): Buffer {
  if (uri.startsWith('data:')) return Buffer.from(uri.slice(uri.indexOf(',') + 1), 'base64');
  if (URL_SCHEME.test(uri)) {
    throw new InvalidInputError(
      `Its ${kind} ${shortened(uri, 200)} is a URL, and imports fetch nothing. Save it beside the level, and link it by its name.`,
    );
  }
  const path = uri.replaceAll('\\', '/');
  const bytes = read(unescape(path)) ?? read(path);
  if (bytes === undefined) {
    const other = kind === 'buffer' ? ', or export the level as one .glb file' : '. Its path begins at the level';
    throw new InvalidInputError(`Its ${kind} ${unescape(path)} doesn't exist. Add that file${other}.`);
  }
  refusePointer(bytes, `Its ${kind} ${unescape(path)}`);
  return bytes;
}

function refusePointer(bytes: Buffer, subject: string): void {
  if (bytes.toString('latin1', 0, LFS_POINTER.length) !== LFS_POINTER) return;
  throw new InvalidInputError(`${subject} is a Git LFS pointer, and not the file itself. Run \`git lfs pull\`.`);
}

function chunksOf(bytes: Buffer): ReadonlyMap<string, Buffer> {
  if (bytes.length < HEADER_BYTES) throw damaged('it ends in its header');
  const [version, length] = [bytes.readUInt32LE(4), bytes.readUInt32LE(8)];
  if (version !== 2) throw otherVersion(version);
  if (bytes.length < length) throw damaged(`it has ${bytes.length} of ${length} bytes`);
  const chunks = new Map<string, Buffer>();
  for (let at = HEADER_BYTES; at + CHUNK_HEADER_BYTES <= length;) {
    const start = at + CHUNK_HEADER_BYTES;
    const end = start + bytes.readUInt32LE(at);
    if (end > length) throw damaged('a chunk is longer than the file');
    chunks.set(bytes.toString('latin1', at + 4, start), bytes.subarray(start, end));
    at = end;
  }
  return chunks;
}

function parsed(bytes: Buffer): GLTF.IGLTF {
  if (bytes.length === 0) throw damaged("it's empty");
  const json = valueIn(bytes);
  if (!isObject(json) || !isObject(json['asset'])) throw noGltf();
  const { version } = json['asset'];
  if (typeof version === 'object') throw noGltf();
  if (!/^2(?:\.|$)/.test(String(version))) throw otherVersion(version);
  checkFields(json);
  return json as object as GLTF.IGLTF;
}

function valueIn(bytes: Buffer): unknown {
  if (!bytes.subarray(0, 256).includes('{')) throw noGltf();
  try {
    // Some exporters pad a chunk with zeros.
    return JSON.parse(decodeText(bytes).replace(/(?<=\})[\s\0]+$/, ''));
  } catch (cause) {
    if (cause instanceof InvalidInputError) throw new InvalidInputError(`It can't be read: ${cause.message}.`);
    if (!(cause instanceof SyntaxError)) throw cause;
    throw damaged(`its JSON is invalid (${shortened(cause.message, 200)})`);
  }
}

function noGltf(): InvalidInputError {
  return new InvalidInputError(
    "It isn't a glTF file. Export the level as glTF 2.0, because a new ending isn't enough.",
  );
}

function otherVersion(version: unknown): InvalidInputError {
  return new InvalidInputError(`It has version ${shortened(String(version), 20)} of glTF. Export it as glTF 2.0.`);
}
