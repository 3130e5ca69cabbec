// Keeps the objects that a restore has fetched, so that its next try needn't fetch them again.
//
// `open.ts` asks here before each download. Invariant: it returns only bytes that the bucket has now under that key.
// So it keeps only objects that are written once, and compares an earlier try's objects with the bucket's list.
import { DownloadFile } from './download-file.ts';
import type { ObjectStore } from './object-store.ts';

export interface DownloadOptions {
  /** Its folder must exist. */
  readonly file: string;
  isWrittenOnce(key: string): boolean;
}

export class Downloads {
  readonly #options: DownloadOptions;
  readonly #file: DownloadFile;
  /** It's part of each record's name, so another backup finds none of them. */
  readonly #address: string;
  readonly #store: ObjectStore;
  /** This process has fetched these keys, or has found them in the bucket's list. */
  readonly #current = new Set<string>();
  /** Has the sizes of the objects in each listed folder of the bucket. */
  readonly #sizes = new Map<string, Promise<ReadonlyMap<string, number>>>();

  constructor(options: DownloadOptions, address: string, store: ObjectStore) {
    this.#options = options;
    this.#file = new DownloadFile(options.file);
    this.#address = address;
    this.#store = store;
  }

  /** Returns a packed object. Throws if the list fails. */
  async find(key: string, signal: AbortSignal): Promise<{ packed: Uint8Array; isResumed: boolean } | undefined> {
    const packed = this.#file.read(`${this.#address}\n${key}`);
    if (packed === undefined) return undefined;
    if (this.#current.has(key)) return { packed, isResumed: false };
    const sizes = await this.#sizesIn(key.slice(0, key.lastIndexOf('/') + 1), signal);
    if (sizes.get(key) !== packed.length) return undefined;
    this.#current.add(key);
    return { packed, isResumed: true };
  }

  keep(key: string, packed: Uint8Array): void {
    if (!this.#options.isWrittenOnce(key)) return;
    if (this.#file.write(`${this.#address}\n${key}`, packed)) this.#current.add(key);
  }

  close(): void {
    this.#file.close();
  }

  #sizesIn(prefix: string, signal: AbortSignal): Promise<ReadonlyMap<string, number>> {
    const sizes =
      this.#sizes.get(prefix) ??
      this.#store
        .list({ prefix, after: '', countMax: Infinity }, signal)
        .then((objects) => new Map(objects.map(({ key, bytes }) => [key, bytes])));
    this.#sizes.set(prefix, sizes);
    return sizes;
  }
}
