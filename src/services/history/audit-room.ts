// Warns an operator in time of a disk that a node's audit log will fill: only operators trim the history of groups.
//
// `node.ts` has one. It looks now and then, and goes by how much the disk was filled in the last day: several nodes may
// share it.
import type { Clock, DiskRoom } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';

const ABOUT = 'audit log';
const LOOK_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS: number = 24 * HOUR_MS;
/** Time to order a disk, or to set up an archive. */
const WARN_DAYS = 14;
/** A node needs some for its journal and checkpoints. */
const FREE_BYTES_MIN = 2e9;
/** A smaller audit log is not what fills the disk. */
const AUDIT_BYTES_MIN = 100e6;

interface Sample {
  readonly atMs: number;
  readonly freeBytes: number;
}

export interface AuditRoomOptions {
  readonly clock: Clock;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  /** `undefined` where the disk does not say. */
  readonly look: () => DiskRoom | undefined;
}

export class AuditRoom {
  readonly #o: AuditRoomOptions;
  /** One an hour, of a day. */
  #samples: readonly Sample[] = [];
  #room: DiskRoom | undefined;
  #cancel = (): void => {};

  constructor(options: AuditRoomOptions) {
    this.#o = options;
  }

  /** As it was when it looked last. */
  get room(): DiskRoom | undefined {
    return this.#room;
  }

  start(): void {
    const { clock, look, troubles } = this.#o;
    this.#room = look();
    const text = this.#room && this.#warning(this.#room);
    if (text === undefined) troubles.end(ABOUT);
    else troubles.report(ABOUT, text);
    this.#cancel = clock.wakeAt(clock.monotonicMs() + LOOK_MS, () => this.start());
  }

  stop(): void {
    this.#cancel();
  }

  #warning({ auditLogBytes, freeBytes }: DiskRoom): string | undefined {
    const bytesADay = this.#filledInADay(freeBytes);
    if (auditLogBytes < AUDIT_BYTES_MIN) return undefined;
    const days = bytesADay > 0 ? freeBytes / bytesADay : Infinity;
    if (days >= WARN_DAYS && freeBytes >= FREE_BYTES_MIN) return undefined;
    const soon = days === Infinity ? '' : `: it is full in about ${Math.floor(days)} days`;
    return (
      `the audit log takes ${gigabytes(auditLogBytes)}, and the disk has ${gigabytes(freeBytes)} left${soon}. ` +
      'Make room with bluemarble world archive --trim, or give this node a larger disk'
    );
  }

  /** As in the last one, or what there was of it; 0 in the first hour. */
  #filledInADay(freeBytes: number): number {
    const atMs = this.#o.clock.monotonicMs();
    const last = this.#samples.at(-1);
    if (last === undefined || atMs - last.atMs >= HOUR_MS) {
      this.#samples = [...this.#samples.filter((sample) => atMs - sample.atMs < DAY_MS), { atMs, freeBytes }];
    }
    const [first] = this.#samples;
    if (first === undefined || atMs - first.atMs < HOUR_MS) return 0;
    return ((first.freeBytes - freeBytes) * DAY_MS) / (atMs - first.atMs);
  }
}

function gigabytes(bytes: number): string {
  return `${(bytes / 1e9).toFixed(1)} GB`;
}
