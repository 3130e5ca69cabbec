// Copies whole states and uploads them in parts, beside the bundles.
//
// `shipment.ts` calls it at each tick. A node holds only one such copy at a time, also while the bucket is away.
import { ByteWriter, joined } from '../../base/bytes.ts';
import { momentOfState } from '../../base/moment.ts';
import { writeMark } from '../../protocols/raft/entry-codec.ts';
import { cut } from '../../runtime/checkpoint-walk.ts';
import { STORE } from '../../wire/calls/levels.ts';
import type { Base } from './format.ts';
import type { OpenStretch, Progress } from './open-stretch.ts';
import type { ShelfWriter } from './shelf-writer.ts';

/** Joining a part takes about a millisecond, and a bundle never waits long behind one. */
const PART_BYTES: number = 2 * 1024 * 1024;

export interface BaseUploadsOptions {
  readonly writer: ShelfWriter;
  /** Returns the stretches that need a base, the most urgent first. */
  due(): readonly OpenStretch[];
  progress(): Progress;
  /** A walk has ended, so `work` has something to do. */
  wake(): void;
  readonly keepHistory: ((log: string, upTo: number) => Promise<void>) | undefined;
}

interface Upload {
  readonly stretch: OpenStretch;
  base: Base;
  bytes: number;
  /** The bucket still lacks these. It's `undefined` during the walk. */
  pieces: Uint8Array[] | undefined;
  /** A studio's `save` has failed, so the walk has ended without pieces. */
  hasFailed?: true;
}

export class BaseUploads {
  readonly #o: BaseUploadsOptions;
  #upload: Upload | undefined;
  /** These are stored, and wait for their last entry's commit. */
  readonly #uncommitted = new Set<Upload>();
  #serial = 0;

  constructor(options: BaseUploadsOptions) {
    this.#o = options;
  }

  /** Does all that can be done now. Throws `BackupError`, and the next call goes on. Only one call may run at a time. */
  async work(): Promise<void> {
    for (;;) {
      this.#finishCommitted();
      if (this.#upload?.hasFailed) this.#upload.stretch.baseFailed();
      if (this.#upload?.stretch.isOpen !== true || this.#upload.hasFailed) this.#upload = this.#begin();
      const upload = this.#upload;
      if (upload?.pieces === undefined) return;
      const { base, pieces } = upload;
      let bytes = 0;
      const count = pieces.findIndex(({ length }) => (bytes += length) >= PART_BYTES) + 1 || pieces.length;
      await this.#o.writer.putPart(base, base.parts, joined(pieces.slice(0, count)));
      pieces.splice(0, count);
      upload.base = { ...base, parts: base.parts + 1 };
      upload.bytes += bytes;
      if (pieces.length > 0) continue;
      this.#uncommitted.add(upload);
      this.#upload = undefined;
    }
  }

  #begin(): Upload | undefined {
    for (const stretch of this.#o.due()) {
      const { state } = stretch.tail.log;
      const { mark } = state;
      const names = { bundle: this.#o.writer.next, serial: this.#serial++ };
      const base = { index: mark.index, moment: momentOfState(mark), ...names, parts: 0 };
      const upload: Upload = { stretch, base, bytes: 0, pieces: undefined };
      const copied = (parts: readonly Uint8Array[]): void => {
        const head = new ByteWriter();
        writeMark(head, mark);
        upload.pieces = [head.finish(), ...parts.flatMap((part) => [...cut(part)])];
        this.#o.wake();
      };
      if (!state.copyInPieces(copied, () => (upload.hasFailed = true))) continue;
      stretch.baseBegun(this.#o.progress());
      return upload;
    }
    return undefined;
  }

  #finishCommitted(): void {
    for (const upload of this.#uncommitted) {
      const { stretch, base, bytes } = upload;
      const { log } = stretch.tail;
      // The store has no audit log, so nothing waits for its commit.
      const keepHistory = log.number === STORE ? undefined : this.#o.keepHistory;
      if (stretch.isOpen && keepHistory !== undefined && (log.audited?.() ?? log.committed()) < base.index) continue;
      this.#uncommitted.delete(upload);
      if (keepHistory === undefined) stretch.baseStored(base, bytes);
      else if (stretch.isOpen) void keepHistory(log.name, base.index).then(() => stretch.baseStored(base, bytes));
    }
  }
}
