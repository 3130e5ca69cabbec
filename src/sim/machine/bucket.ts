// Keeps a bucket's objects in memory, for simulated worlds.
import type { Bucket, BucketObject, EngineAnswer } from '../../runtime/ports.ts';

export class MemoryBucket implements Bucket {
  readonly objects: Map<string, Uint8Array> = new Map();
  /** While it is set, every call fails with this text. */
  trouble: string | undefined = undefined;

  async put(key: string, bytes: Uint8Array): Promise<EngineAnswer<null>> {
    return this.#answer(() => {
      this.objects.set(key, new Uint8Array(bytes));
      return null;
    });
  }

  async get(key: string): Promise<EngineAnswer<Uint8Array | undefined>> {
    return this.#answer(() => this.objects.get(key)?.slice());
  }

  async list(
    prefix: string,
    { after = '', countMax = Infinity }: Parameters<Bucket['list']>[1] = {},
  ): Promise<EngineAnswer<readonly BucketObject[]>> {
    return this.#answer(() =>
      [...this.objects.keys()]
        .filter((key) => key.startsWith(prefix) && key > after)
        .toSorted()
        .slice(0, countMax)
        .map((key) => ({ key, bytes: this.objects.get(key)?.length ?? 0 })),
    );
  }

  async remove(keys: readonly string[]): Promise<EngineAnswer<null>> {
    return this.#answer(() => {
      for (const key of keys) this.objects.delete(key);
      return null;
    });
  }

  /** All nodes of a world share one instance, so it stays open. */
  async close(): Promise<void> {}

  #answer<Value>(work: () => Value): EngineAnswer<Value> {
    return this.trouble === undefined ? { kind: 'done', value: work() } : { kind: 'unavailable', why: this.trouble };
  }
}
