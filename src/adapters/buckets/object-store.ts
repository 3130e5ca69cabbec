// A folder and S3 each implement this interface. `open.ts` adds what both need, and so makes a `Bucket` of it.
import type { BucketObject } from '../../runtime/ports.ts';

/** No object is larger, packed or unpacked. So a damaged one can't fill a reader's memory. */
export const OBJECT_BYTES_MAX: number = 128 * 1024 * 1024;

export interface KeyRange {
  readonly prefix: string;
  readonly after: string;
  readonly countMax: number;
}

/** The methods mean the same as those of `Bucket`, but they throw. `signal` tells them that the caller has given up. */
export interface ObjectStore {
  put(key: string, bytes: Uint8Array, signal: AbortSignal): Promise<void>;
  get(key: string, signal: AbortSignal): Promise<Uint8Array | undefined>;
  list(range: KeyRange, signal: AbortSignal): Promise<readonly BucketObject[]>;
  remove(keys: readonly string[], signal: AbortSignal): Promise<void>;
  close(): void;
  /** A reply has shown that the store keeps replaced and removed objects. */
  readonly hasShownVersions: boolean;
  /** Explains an exception to an operator. The text has no secret. */
  explain(cause: Error): string;
}

export class DamagedObject extends Error {
  constructor(key: string, fault: string) {
    super(`the object ${key} is damaged (${fault})`);
  }
}

/** Passes on every exception but damage. */
export function ignoreDamaged(cause: unknown): undefined {
  if (!(cause instanceof DamagedObject)) throw cause;
  return undefined;
}

/** Throws for an object that is too large to be ours. */
export function checkSize(key: string, bytes: number): void {
  if (bytes > OBJECT_BYTES_MAX) throw new DamagedObject(key, `it has ${bytes} bytes`);
}
