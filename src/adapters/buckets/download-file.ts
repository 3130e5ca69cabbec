// Stores a restore's downloads in one file, each under the hash of its name.
//
// `downloads.ts` uses it. A file for each small object would cost about as much time as its request. Nothing is synced,
// and a disk that fails only costs downloads. A checksum ties the bytes to their name.
import { hash } from 'node:crypto';
import { closeSync, constants, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { OBJECT_BYTES_MAX } from './object-store.ts';

const HASH_BYTES = 32;
const CHECKSUM_AT = HASH_BYTES + 4;
/** Each record begins with the hash, the length and the checksum. */
const HEAD_BYTES = CHECKSUM_AT + 4;

export class DownloadFile {
  #fd: number | undefined;
  #end = 0;
  readonly #records = new Map<string, { readonly at: number; readonly length: number }>();

  constructor(file: string) {
    this.#fd = tryDisk(() => openSync(file, constants.O_RDWR | constants.O_CREAT, 0o600));
    this.#withFile((fd) => this.#findRecords(fd));
  }

  /** Returns `undefined` for a damaged record too. */
  read(name: string): Uint8Array | undefined {
    const record = this.#records.get(hash('sha256', name));
    const stored = record && this.#withFile((fd) => readAt(fd, record.at, HEAD_BYTES + record.length));
    const bytes = stored?.subarray(HEAD_BYTES);
    return bytes && stored?.readUInt32LE(CHECKSUM_AT) === checksumOf(name, bytes) ? bytes : undefined;
  }

  /** It replaces an earlier record of that name. Returns false if the disk has refused. */
  write(name: string, bytes: Uint8Array): boolean {
    const [id, head] = [hash('sha256', name), Buffer.alloc(HEAD_BYTES)];
    head.writeUInt32LE(bytes.length, head.write(id, 'hex'));
    head.writeUInt32LE(checksumOf(name, bytes), CHECKSUM_AT);
    const record = Buffer.concat([head, bytes]);
    const written = this.#withFile((fd) => writeSync(fd, record, 0, record.length, this.#end));
    if (written !== record.length) return false;
    this.#add(id, bytes.length);
    return true;
  }

  close(): void {
    this.#withFile(closeSync);
    this.#fd = undefined;
  }

  /** A crash may leave half a record at the end, or zeros. */
  #findRecords(fd: number): void {
    for (const { size } = fstatSync(fd); this.#end + HEAD_BYTES <= size;) {
      const head = readAt(fd, this.#end, HEAD_BYTES);
      const length = head.readUInt32LE(HASH_BYTES);
      if (length === 0 || length > OBJECT_BYTES_MAX || this.#end + HEAD_BYTES + length > size) break;
      this.#add(head.toString('hex', 0, HASH_BYTES), length);
    }
    ftruncateSync(fd, this.#end);
  }

  #add(id: string, length: number): void {
    this.#records.set(id, { at: this.#end, length });
    this.#end += HEAD_BYTES + length;
  }

  #withFile<Value>(work: (fd: number) => Value): Value | undefined {
    const fd = this.#fd;
    return fd === undefined ? undefined : tryDisk(() => work(fd));
  }
}

function checksumOf(name: string, bytes: Uint8Array): number {
  return crc32(bytes, crc32(name));
}

function readAt(fd: number, at: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  readSync(fd, bytes, 0, length, at);
  return bytes;
}

function tryDisk<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause) return undefined;
    throw cause;
  }
}
