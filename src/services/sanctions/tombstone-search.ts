// Gives a tombstone to each player who was deleted or erased before 0.3.0.
//
// `sanctions-outbox.ts` starts one search in each term. It reads a page each second, and writes only if one is missing.
import { serviceRequest, serviceValue } from '../../wire/calls/command.ts';
import type { ObjectOf } from '../../wire/columns.ts';
import { missingTombstones, type searchStart } from '../../wire/staff/sanction-calls.ts';
import type { LedLog } from '../core/dispatcher.ts';

const PAGE_EVERY_MS = 1_000;

export class TombstoneSearch {
  #start: ObjectOf<typeof searchStart> | null = { erasure: 0, account: 0 };
  #readAtMs = -Infinity;

  /** Returns players who lack a tombstone. It stays at their page until they have one. */
  next(log: Pick<LedLog, 'read'>, nowMs: number): readonly number[] | undefined {
    if (this.#start === null || nowMs - this.#readAtMs < PAGE_EVERY_MS) return undefined;
    this.#readAtMs = nowMs;
    const page = serviceValue(missingTombstones, log.read(serviceRequest('query', missingTombstones, this.#start)));
    if (page === undefined || page.players.length > 0) return page?.players;
    this.#start = page.next;
    return undefined;
  }
}
