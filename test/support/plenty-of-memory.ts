// Stands for a node's `MemoryWatch` where a test builds only a part of its setting.
import { MemoryWatch, type MemoryWatchOptions } from '../../src/services/core/memory-watch.ts';

/** It's never started, and its machine names no heap. */
export const memory = new MemoryWatch({ machine: {} } as MemoryWatchOptions);
