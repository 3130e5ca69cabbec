// Sends a primary's players the chunks around them, and then their changes.
//
// `map-space.ts` has one. Clients ask for nothing: the accepted place alone decides what a player gets.
// 1. A batch leaves only once the entries that it shows are committed.
// 2. A player has one unconfirmed batch at most. Later changes merge meanwhile, so a slow client queues nothing.
import { type NodeId, type PlayerId, playerId } from '../../base/id.ts';
import type { Clock } from '../../runtime/ports.ts';
import { BATCHES_MAX, type ChunkMessageOf } from '../../wire/space/chunk-messages.ts';
import type { ChunkChanges } from '../../world/terrain/terrain.ts';
import { ChunkWindow } from '../../world/space/chunks/chunk-window.ts';
import { lengthOf } from '../../world/space/chunks/watched-chunk.ts';
import { WatchedChunks } from '../../world/space/chunks/watched-chunks.ts';
import type { Residents } from '../../world/space/residents/residents.ts';
import type { MapRegion } from '../../world/space/walking/map-region.ts';

const ROUND_MS = 50;
/** A generator may be slow. A round reads chunks for this share of the time since the last one, and the others wait. */
const READ_SHARE = 0.3;
const READ_MS_MAX = 30;
/** The wait for a confirmation doubles from the first to the second time. */
const REPEAT_MS_MIN = 400;
const REPEAT_MS_MAX = 3_200;
/** A round's message to a gateway ends at this length, or once its pushes add up to the second one. */
const MESSAGE_BYTES: number = 192 * 1024;
const PUSHED_BYTES: number = 2 * 1024 * 1024;

/** The indexes of a log's last applied and last committed entries. */
export interface LogProgress {
  readonly applied: number;
  readonly committed: number;
}

export interface ChunkFeedOptions {
  readonly region: MapRegion;
  readonly residents: Residents;
  readonly clock: Clock;
  progress(): LogProgress;
  toGateway(gateway: NodeId, message: ChunkMessageOf<'chunks'>): void;
}

interface Batch {
  readonly serial: number;
  readonly pieces: readonly string[];
  /** The batch shows the log up to this entry. */
  readonly applied: number;
  sendAtMs: number;
  waitMs: number;
}

interface Viewer {
  readonly player: PlayerId;
  readonly gateway: NodeId;
  readonly epoch: number;
  readonly window: ChunkWindow;
  batch: Batch | undefined;
}

export class ChunkFeed {
  readonly #o: ChunkFeedOptions;
  readonly #viewers = new Map<PlayerId, Viewer>();
  #chunks: WatchedChunks | undefined;
  /** Counts rounds. It begins at the time, so that a space that opens again goes on above it. */
  #serial: number;
  #lastRoundMs = -Infinity;

  constructor(options: ChunkFeedOptions) {
    this.#o = options;
    this.#serial = Math.floor(options.clock.wallMs());
  }

  /** `changes` is another object after a restore or a publish. All players then get their chunks again. */
  turn(changes: ChunkChanges | undefined, nowMs: number): void {
    if (changes !== this.#chunks?.changes) {
      this.#viewers.clear();
      this.#chunks = changes && new WatchedChunks(changes);
    }
    const chunks = this.#chunks;
    const passedMs = nowMs - this.#lastRoundMs;
    if (chunks === undefined || passedMs < ROUND_MS) return;
    const { clock, region, residents } = this.#o;
    this.#lastRoundMs = nowMs;
    this.#serial += 1;
    for (const player of region.standing()) this.#follow(player, chunks);
    for (const viewer of this.#viewers.values()) if (!residents.has(viewer.player)) this.#drop(viewer);
    const untilMs = clock.monotonicMs() + Math.min(READ_MS_MAX, passedMs * READ_SHARE);
    chunks.read(() => clock.monotonicMs() < untilMs);
    for (const [gateway, viewers] of Map.groupBy(this.#dueAt(nowMs), (viewer) => viewer.gateway))
      this.#o.toGateway(gateway, messageFor(viewers, nowMs));
  }

  heard({ batches }: ChunkMessageOf<'chunks-heard'>): void {
    for (const { player, epoch, serial } of batches) {
      const viewer = this.#viewers.get(playerId(player));
      if (viewer?.epoch === epoch && viewer.batch?.serial === serial) viewer.batch = undefined;
    }
  }

  #follow(player: PlayerId, chunks: WatchedChunks): void {
    const { region, residents } = this.#o;
    const [stay, known] = [residents.stayOf(player), this.#viewers.get(player)];
    const at = stay && region.whereIs(player);
    if (stay === undefined || at?.map.layers === undefined) return known && this.#drop(known);
    const { map } = at;
    const point = map.tiles.pointOf(at.place);
    if (known?.epoch === stay.epoch && known.window.map === map) return known.window.follow(point);
    const window = new ChunkWindow(map, chunks);
    window.follow(point);
    known?.window.close();
    this.#viewers.set(player, { player, gateway: stay.gateway, epoch: stay.epoch, window, batch: undefined });
  }

  #drop({ player, window }: Viewer): void {
    window.close();
    this.#viewers.delete(player);
  }

  /** Makes new batches, and returns the viewers whose batch may leave. The longest wait comes first. */
  #dueAt(nowMs: number): readonly Viewer[] {
    const { applied, committed } = this.#o.progress();
    const due: Viewer[] = [];
    for (const viewer of this.#viewers.values()) {
      if (viewer.batch === undefined && viewer.window.hasNews) {
        const pieces = viewer.window.takeBatch();
        viewer.batch = { serial: this.#serial, pieces, applied, sendAtMs: nowMs, waitMs: REPEAT_MS_MIN };
      }
      const { batch } = viewer;
      if (batch !== undefined && batch.applied <= committed && batch.sendAtMs <= nowMs) due.push(viewer);
    }
    return due.sort((one, other) => (one.batch?.sendAtMs ?? 0) - (other.batch?.sendAtMs ?? 0));
  }
}

/** Takes as many batches as fit, and plans their repeats. Players who stand together share their pieces. */
function messageFor(viewers: readonly Viewer[], nowMs: number): ChunkMessageOf<'chunks'> {
  const numbers = new Map<string, number>();
  const batches = [];
  let [bytes, pushedBytes] = [0, 0];
  const numberOf = (piece: string): number => {
    const known = numbers.get(piece);
    if (known !== undefined) return known;
    bytes += piece.length;
    return numbers.set(piece, numbers.size).size - 1;
  };
  for (const { player, epoch, batch } of viewers.slice(0, BATCHES_MAX)) {
    if (batch === undefined || bytes >= MESSAGE_BYTES || pushedBytes >= PUSHED_BYTES) break;
    batches.push({ player, epoch, serial: batch.serial, pieces: batch.pieces.map(numberOf) });
    pushedBytes += lengthOf(batch.pieces);
    batch.sendAtMs = nowMs + batch.waitMs;
    batch.waitMs = Math.min(REPEAT_MS_MAX, 2 * batch.waitMs);
  }
  return { kind: 'chunks', pieces: [...numbers.keys()], batches };
}
