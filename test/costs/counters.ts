// Counts the function calls and the allocated bytes of this process. Node.js must run with `--expose-gc`.
//
// `counted-world.ts` and `bench/client-frames` use it.
import { Session } from 'node:inspector/promises';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { runInNewContext } from 'node:vm';

const collectGarbage = runInNewContext('gc') as () => void;

/** Returns a function that counts the calls of shipped functions since the last time. The stand-in for disks doesn't count. */
export async function countCalls(): Promise<() => Promise<number>> {
  const inspector = new Session();
  inspector.connect();
  await inspector.post('Profiler.enable');
  await inspector.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  return async () => {
    const { result } = await inspector.post('Profiler.takePreciseCoverage');
    return result
      .filter(({ url }) => /\/src\/(?!sim\/)/.test(url) && !url.includes('/node_modules/'))
      .flatMap(({ functions }) => functions)
      .reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
  };
}

/** Adds what the heap gained and what collections freed. V8's own sum counts whole pages, so it errs by 256 KB. */
export async function allocatedBy(work: () => Promise<unknown>): Promise<number> {
  collectGarbage();
  const collections = new GCProfiler();
  collections.start();
  const before = getHeapStatistics().used_heap_size;
  await work();
  let bytes = getHeapStatistics().used_heap_size - before;
  for (const { beforeGC, afterGC } of collections.stop().statistics)
    bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  return bytes;
}
