// Collects what a log must show the other logs of its region: the players near their tiles, and those who have gone.
//
// `zone-edges.ts` has one. Each step is shown once, and each player at least once a second, because messages may be lost.
// Invariant: a player is shown to every log that owns a place within `metres` of them.
import type { PlayerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { HEARTBEAT_MS } from '../../wire/space/motion.ts';
import { NAMED_MAX, type Sighting, type ZoneMessageOf } from '../../wire/zones/zone-space.ts';
import { hiddenAmong } from '../../wire/space/audiences.ts';
import { Cells, widened } from './cells.ts';
import type { TileIndex } from './tile-index.ts';

/** The lookers of this many cells are remembered. Then all are forgotten. */
const CELLS_KNOWN_MAX = 65_536;

type Sightings = ZoneMessageOf<'sightings'>;

export interface SightingFeedOptions {
  readonly log: number;
  readonly sightMetres: number;
  /** Returns `undefined` for a player who isn't here any more. */
  sightingOf(player: PlayerId, nowMs: number): Sighting | undefined;
  /** Returns where rules still see a player who has quit. */
  quitAt(player: PlayerId): Place | undefined;
  /** A log that was shown the player won't be any more. */
  lostSight(player: PlayerId): void;
}

export class SightingFeed {
  readonly #o: SightingFeedOptions;
  readonly #grid: Cells;
  readonly #lookers = new Map<number, readonly number[]>();
  /** The player who was shown longest ago comes first. */
  readonly #shown = new Map<
    PlayerId,
    { readonly to: readonly number[]; readonly epoch: number; readonly atMs: number }
  >();
  readonly #changed = new Set<PlayerId>();
  #tiles: TileIndex;
  #metres: number;

  constructor(options: SightingFeedOptions, tiles: TileIndex, metres: number) {
    this.#o = options;
    this.#grid = new Cells(options.sightMetres);
    this.#tiles = tiles;
    this.#metres = metres;
  }

  /** Returns true if other logs may look now. The caller must then pass all its players to `stands`. */
  adopt(tiles: TileIndex, metres: number): boolean {
    if (tiles === this.#tiles && metres === this.#metres) return false;
    [this.#tiles, this.#metres] = [tiles, metres];
    this.#lookers.clear();
    return true;
  }

  isShown(player: PlayerId): boolean {
    return this.#shown.has(player);
  }

  stands(player: PlayerId, place: Place): void {
    if (this.#lookersAt(place).length > 0 || this.#shown.has(player)) this.#changed.add(player);
  }

  /** Nobody hears that a player has gone who was handed over, because the next log shows them. */
  left(player: PlayerId, isHandedOver: boolean): void {
    if (isHandedOver) this.#shown.delete(player);
    else if (this.#shown.has(player)) this.#changed.add(player);
  }

  /** Returns the messages since the last call. */
  take(nowMs: number): readonly { readonly to: number; readonly message: Sightings }[] {
    for (const [player, { atMs }] of this.#shown) {
      if (nowMs - atMs < HEARTBEAT_MS) break;
      this.#changed.add(player);
    }
    if (this.#changed.size === 0) return [];
    const lists = new Map<number, { here: Sighting[]; gone: Sightings['gone'][number][] }>();
    const full: { readonly to: number; readonly message: Sightings }[] = [];
    const listFor = (to: number): NonNullable<ReturnType<typeof lists.get>> => {
      const known = lists.get(to);
      if (known !== undefined && known.here.length + known.gone.length < NAMED_MAX) return known;
      const list = { here: [], gone: [] };
      lists.set(to, list);
      full.push({ to, message: { kind: 'sightings', from: this.#o.log, timeMs: Math.floor(nowMs), ...list } });
      return list;
    };
    for (const player of this.#changed) {
      const before = this.#shown.get(player);
      const sighting = this.#o.sightingOf(player, nowMs);
      this.#shown.delete(player);
      if (sighting !== undefined) {
        const to = this.#lookersAt(sighting);
        if (to.length > 0) this.#shown.set(player, { to, epoch: sighting.epoch, atMs: nowMs });
        // Former lookers hear once more, or their rules would see a player who has leapt at the old place.
        const all = before === undefined || before.to === to ? to : new Set([...to, ...before.to]);
        for (const log of all) listFor(log).here.push(sighting);
        if (all instanceof Set && all.size > to.length) this.#o.lostSight(player);
      } else if (before !== undefined) {
        const gone = { player, epoch: before.epoch, quitAt: this.#o.quitAt(player) ?? null };
        for (const log of before.to) listFor(log).gone.push(gone);
      }
    }
    this.#changed.clear();
    return full.map(({ to, message }) => ({ to, message: { ...message, ...hiddenAmong(message.here) } }));
  }

  #lookersAt(place: Place): readonly number[] {
    const key = this.#grid.at(place);
    const known = this.#lookers.get(key);
    if (known !== undefined) return known;
    if (this.#lookers.size >= CELLS_KNOWN_MAX) this.#lookers.clear();
    const near = this.#tiles.logsIn(widened(this.#grid.box(key), this.#metres));
    const lookers = near.filter((log) => log !== this.#o.log);
    this.#lookers.set(key, lookers);
    return lookers;
  }
}
