// Connects a simulated process to its world's bucket. Answers take time, and a dead process neither asks nor hears.
//
// `shipped-node.ts` calls it. A process may die after the bucket has stored an object, and before it learns of that.
import type { Bucket } from '../../runtime/ports.ts';
import type { VirtualProcess } from '../machine/process.ts';
import type { World } from './setting.ts';

const ANSWER_US_MAX = 60_000;

export function bucketFor({ queue, random }: World, life: VirtualProcess, bucket: Bucket): Bucket {
  const delays = random.split(`bucket ${life.node} at ${queue.nowUs}`);
  const ask = <Answer>(call: () => Promise<Answer>): Promise<Answer> =>
    new Promise((resolve) => {
      if (!life.alive) return;
      const answer = call();
      queue.after(delays.integer(0, ANSWER_US_MAX), () => life.take('disk', () => resolve(answer)));
    });
  return {
    put: (key, bytes) => ask(() => bucket.put(key, bytes)),
    get: (key) => ask(() => bucket.get(key)),
    list: (prefix, range) => ask(() => bucket.list(prefix, range)),
    remove: (keys) => ask(() => bucket.remove(keys)),
    close: () => bucket.close(),
  };
}
