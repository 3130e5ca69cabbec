// Reads single logs at one fixed moment of one timeline.
//
// The new nodes of a restored realm call it. Unlike a cut, it needs no other log, and later uploads never change what
// it reads. Every function throws `BackupError`.
import type { NodeId } from '../../base/id.ts';
import { timeOfMoment } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import type { StoredState } from '../../runtime/stored-log.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { readCatalogs } from './catalog.ts';
import { LogReader } from './log-reader.ts';
import { hasMoment } from './moment-spans.ts';
import { readAt } from './reader.ts';
import { erasOf, type LinkedStretch, logKey, spanOf } from './stretch-links.ts';

export interface LogsAtMoment {
  has(log: number): boolean;
  /** Whether the log was added after the moment, and has never reached the bucket. */
  isUnborn(log: number): boolean;
  read(log: number): Promise<StoredState>;
  /** Returns the copy of the CRDT store of the last of these nodes that has one. */
  readStoreOf(nodes: readonly NodeId[]): Promise<StoredState | undefined>;
}

export async function findLogsAt(
  bucket: Bucket,
  { timeline, atMs }: { readonly timeline: string; readonly atMs: number },
): Promise<LogsAtMoment> {
  const catalog = (await readCatalogs(bucket)).find(({ id }) => id === timeline);
  const [reader, moment] = [new LogReader(), atMs / timeOfMoment(1)];
  const serving = (log: number, node?: NodeId): LinkedStretch | undefined =>
    catalog?.logs.get(logKey(log, node))?.find((stretch) => hasMoment([spanOf(stretch)], moment));
  return {
    has: (log) => serving(log) !== undefined,
    isUnborn: (log) =>
      catalog?.faults.length === 0 &&
      !catalog.logs.has(logKey(log)) &&
      erasOf(catalog.logs).every(({ logs, began }) => began > moment || !logs.includes(log)),
    read: async (log) => (await readAt(reader, serving(log), moment)).state,
    async readStoreOf(nodes) {
      const stretch = nodes.flatMap((node) => serving(STORE, node) ?? []).at(-1);
      return stretch && (await readAt(reader, stretch, moment)).state;
    },
  };
}
