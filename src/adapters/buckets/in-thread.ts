// Runs the client for S3 in a thread of its own. Nodes open their bucket this way.
//
// Loading that client takes about 0.2 s in one piece, and each request takes milliseconds. Players would wait for both.
// The thread starts with the first call. If it ends, its calls fail, and the next call starts another.
import type { EngineAnswer } from '../../runtime/ports.ts';
import { type StartedThread, startThread, workInThread } from '../node/processes/thread.ts';
import { s3Address } from './address.ts';
import { forThread, type KeyRing } from './key-ring.ts';
import { openBucket, type OpenedBucket } from './open.ts';

interface Call {
  readonly id: number;
  readonly method: Exclude<keyof OpenedBucket, 'close'>;
  readonly args: readonly unknown[];
}

interface Reply {
  readonly id: number;
  readonly answer: EngineAnswer<never>;
}

/** It works like `openBucket`. A folder needs no thread. */
export function openBucketInThread(address: string, ring: KeyRing = {}): OpenedBucket {
  if (s3Address(address) === undefined) return openBucket(address, ring);
  const waiting = new Map<number, (answer: Reply['answer']) => void>();
  let thread: StartedThread | undefined;
  let [lastId, isClosed] = [0, false];

  function said(message: unknown): void {
    const { id, answer } = message as Reply;
    waiting.get(id)?.(answer);
    waiting.delete(id);
  }

  function ended(cause: unknown): void {
    thread = undefined;
    const why = `the bucket's client has stopped${cause instanceof Error ? ` (${cause.name})` : ''}`;
    for (const id of waiting.keys()) said({ id, answer: { kind: 'uncertain', why } });
  }

  function call(method: Call['method'], args: Call['args']): Promise<Reply['answer']> {
    return new Promise((resolve) => {
      if (isClosed) return resolve({ kind: 'unavailable', why: 'the bucket is closed' });
      waiting.set(++lastId, resolve);
      try {
        thread ??= startThread(import.meta.url, { address, ring: forThread(ring) }, { said, ended });
      } catch (cause) {
        return ended(cause);
      }
      thread.notify({ id: lastId, method, args });
    });
  }

  return {
    put: (...args) => call('put', args),
    get: (...args) => call('get', args),
    list: (...args) => call('list', args),
    remove: (...args) => call('remove', args),
    hasShownVersions: () => call('hasShownVersions', []),
    keyId: () => call('keyId', []),
    clearUnused: () => call('clearUnused', []),
    async close() {
      isClosed = true;
      await thread?.end();
    },
  };
}

workInThread(import.meta.url, async (task, say, hear) => {
  const { address, ring } = task as { readonly address: string; readonly ring: KeyRing };
  const bucket = openBucket(address, ring);
  hear(async (message) => {
    const { id, method, args } = message as Call;
    say({ id, answer: await Reflect.apply(bucket[method], bucket, args) });
  });
});
