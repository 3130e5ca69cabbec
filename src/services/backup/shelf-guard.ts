// Keeps a node whose folder was copied or rolled back from writing to its original's shelf.
//
// `shelf-writer.ts` asks it. Each process signs the index with a random name. It notes that name and each bundle's
// number on its own disk, before the bucket gets them.
// Invariant: a shelf is ahead of this receipt only if a node with another disk has written to it.
import { MOMENT_EVERY_MS } from '../../base/moment.ts';
import type { Clock } from '../../runtime/ports.ts';
import { BackupError, ignoreDamage, valueOf } from './backup-error.ts';
import { findEither, FOLDER_BUNDLES, INDEX_FOLDER, indexKey, nodeIndex, type Shelf } from './format.ts';
import { endOfShelf } from './node-index.ts';
import { ANSWER_MS, ringBell } from './rest-note.ts';
import { findHorizon, ShelfLoader } from './shelf-loader.ts';
import type { Receipt, ReceiptFile } from '../core/backup-receipt.ts';

/** A running original stores another bundle within this time, unless it rests. */
const WATCH_MS = MOMENT_EVERY_MS;
/** A bucket that refuses every removal must still get the backup. */
const RINGS_MAX = 2;
export const NEW_TIMELINE_HELP = 'Run `bluemarble backup --stop`, and then `backup --to`.';
const OVERTAKEN =
  "This node's disk was copied or rolled back. It ships again once most members of `world` vouch for it.";

export interface ShelfGuardOptions {
  readonly shelf: Shelf;
  readonly clock: Clock;
  /** This process signs the index with this random name. */
  readonly name: string;
  readonly file: ReceiptFile | undefined;
}

export class ShelfGuard {
  readonly name: string;
  /** The shelf has more than this disk knows of. All checks fail until `takeShelf`. */
  isOvertaken = false;
  readonly #o: ShelfGuardOptions;
  /** It's `undefined` until the first check has passed. */
  #receipt: Receipt | undefined;
  #trustedFromMs = Infinity;
  #isTrusted = false;
  #ringsLeft = 0;
  #isFileOutdated = false;

  constructor(options: ShelfGuardOptions) {
    this.#o = options;
    this.name = options.name;
  }

  get hasPassed(): boolean {
    return this.#receipt !== undefined;
  }

  /** After a restart, two checks must pass. A copy that is only a second old fails just the later one. */
  get isTrusted(): boolean {
    return this.#isTrusted && !this.isOvertaken;
  }

  /** Throws `BackupError` if the bucket fails, or if the shelf has anything that this node hasn't written. */
  async check(): Promise<void> {
    if (this.isOvertaken) this.#refuse();
    const { shelf, clock, file } = this.#o;
    const beganMs = clock.monotonicMs();
    const known = this.#receipt ?? (this.#isFileOutdated ? undefined : await file?.read());
    const own = known?.timeline === shelf.timeline ? known : undefined;
    if (known !== undefined && own === undefined) {
      // A copy must not get around the check by an accepted loss, which begins a timeline.
      const former = await writerOf({ ...shelf, timeline: known.timeline }, this.name).catch(ignoreDamage);
      if (former !== undefined && !covers(known, former) && !isOlder(former, known)) this.#refuse();
    }
    const found = await writerOf(shelf, this.name);
    if (own !== undefined && found !== undefined && !covers(own, found)) this.#refuse(isOlder(found, own));
    if (this.#receipt === undefined) {
      // Either a world with a later timeline has swept this one away, or the bucket has lost it.
      if (own?.hasIndex === true && found === undefined) this.#refuse(await isLastTimeline(shelf));
      // The last process's index may still be on its way. An emptied disk has no receipt, and continues the shelf.
      const writers = own?.writers.filter(({ name }, at) => at === 0 || name === found?.name) ?? (found ? [found] : []);
      this.#receipt = { timeline: shelf.timeline, hasIndex: found !== undefined, writers };
      this.#trustedFromMs = own === undefined ? beganMs : beganMs + WATCH_MS;
      this.#ringsLeft = own === undefined ? 0 : RINGS_MAX;
    }
    const rung = this.#ringsLeft > 0 && !this.#isTrusted ? await ringBell(shelf.bucket, shelf.timeline) : undefined;
    if (rung !== undefined) {
      this.#ringsLeft = rung.kind === 'done' ? 0 : this.#ringsLeft - 1;
      this.#trustedFromMs = clock.monotonicMs() + ANSWER_MS;
    }
    this.#isTrusted = beganMs >= this.#trustedFromMs;
  }

  /** The node belongs to the real world after all. It continues the shelf, as it would with an emptied disk. */
  takeShelf(): void {
    [this.isOvertaken, this.#isTrusted, this.#isFileOutdated, this.#receipt] = [false, false, true, undefined];
  }

  /** Notes that this process may store the bundles before `next`, and an index of them. */
  async announce(next: number, hasIndex: boolean): Promise<void> {
    const { name } = this;
    const known = this.#receipt ?? this.#refuse();
    const writers = [{ name, next }, ...known.writers.filter((each) => each.name !== name)];
    if (covers(known, { name, next })) return;
    const later = { ...known, hasIndex: known.hasIndex || hasIndex, writers };
    await this.#o.file?.write(later);
    this.#receipt = later;
  }

  /** A fault of the bucket must never fence a world. */
  #refuse(isBucketsFault: boolean = false): never {
    if (isBucketsFault) throw new BackupError('away', `The bucket has lost uploads. ${NEW_TIMELINE_HELP}`);
    this.isOvertaken = true;
    throw new BackupError('away', OVERTAKEN);
  }
}

type Writer = Receipt['writers'][number];

async function writerOf(shelf: Shelf, ownName: string): Promise<Writer | undefined> {
  const index = await findEither(shelf.bucket, indexKey(shelf), nodeIndex);
  if (index === undefined) return undefined;
  const name = index.writer;
  // A rival signs the index before it rides, so this process needn't look for its own parcels.
  if (index.carrier === null || name === ownName) return { name, next: await endOfShelf(shelf, index.next) };
  return { name, next: await new ShelfLoader(await findHorizon(shelf)).end(shelf) };
}

function covers({ writers }: Receipt, found: Writer): boolean {
  return writers.some(({ name, next }) => name === found.name && next >= found.next);
}

/** Each writer begins a new folder of bundles, so a rival is never in an earlier one. */
function isOlder(found: Writer, { writers }: Receipt): boolean {
  const folderOf = ({ next }: Writer): number => Math.floor(next / FOLDER_BUNDLES);
  return writers.length > 0 && writers.every((writer) => folderOf(found) < folderOf(writer));
}

async function isLastTimeline({ bucket, timeline }: Shelf): Promise<boolean> {
  return valueOf(await bucket.list(INDEX_FOLDER)).every(({ key }) => (key.split('/')[1] ?? '') <= timeline);
}
