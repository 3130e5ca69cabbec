// One log's view of its region: its number, its zoned features, its tiles, and the entry under way.
//
// `zone-log.ts` makes one for each set of rules. All files of the protocol work on it. It stores nothing itself.
import { invariant } from '../../base/errors.ts';
import type { LatLon } from '../../base/earth.ts';
import { outputMark, undoOutput } from '../../base/rule-output.ts';
import { type TileOwner, TileOwners } from '../../base/zone-tiles.ts';
import type { EventState } from '../core/events.ts';
import type { Surroundings } from '../core/feature.ts';
import type { RunningFeature, RunningFeatures } from '../core/running-features.ts';
import { type Peer, peerIn, type ZoneHead, type ZoneState } from './zone-state.ts';
import { zonedFeatures } from './zoned-features.ts';
import type { EntryMeans } from '../core/division.ts';

/** Work that found no room, or failed, is tried again after this time. */
export const AGAIN_MS = 250;

/** A log has at most this many open claims. Further rules claim when they run again. */
const ASKED_MAX = 8_192;
/** Letters are never lost, unless an operator accepts that a log loses writes. So a log asks again after this time. */
const ASK_AGAIN_MS = 10_000;

export class Zone {
  readonly here: Surroundings;
  readonly number: number;
  /** The number of the region's own log, which is the directory of players. */
  readonly region: number;
  readonly parts: RunningFeatures;
  /** The part of `$zones` itself. */
  readonly own: RunningFeature;
  /** In the log's order. */
  readonly zoned: readonly RunningFeature[];
  readonly means: EntryMeans;
  /** Of the entry under way. */
  index = 0;
  nowMs = 0;
  /** This is the log's own secret. Rules draw from that of `shared-secret.ts`. */
  secret: Uint8Array | undefined;
  #owners: TileOwners;

  constructor(here: Surroundings, parts: RunningFeatures, own: RunningFeature, means: EntryMeans) {
    this.here = here;
    this.number = here.number;
    this.region = here.zoneOf ?? here.number;
    this.parts = parts;
    this.own = own;
    this.means = means;
    const { zoned } = zonedFeatures(parts.all.map(({ feature }) => feature));
    this.zoned = parts.all.filter(({ feature }) => zoned.includes(feature));
    this.#owners = new TileOwners(this.region);
  }

  /** A rollback may replace the states of the features, so nobody keeps them. */
  get state(): ZoneState {
    return this.own.state as ZoneState;
  }

  get events(): EventState {
    return this.parts.events;
  }

  get head(): ZoneHead {
    return this.state.head.get();
  }

  get isRegion(): boolean {
    return this.number === this.region;
  }

  get owners(): TileOwners {
    const { owners } = this.head;
    if (this.#owners.all !== owners) this.#owners = new TileOwners(this.region, owners);
    return this.#owners;
  }

  set(changes: Partial<ZoneHead>): void {
    this.state.head.update(changes);
  }

  /** Marks the start of a rule's try. The result takes back what the try has changed and printed. */
  markTry(): () => void {
    const takeBack = this.means.mark();
    const changed = this.means.changed();
    const printed = outputMark;
    return () => {
      takeBack();
      invariant(this.means.changed() <= changed, 'an undone rule leaves no row, letter or pointer');
      undoOutput(printed);
    };
  }

  /** Makes this work due by that time at the latest. */
  wake(work: 'lettersMs' | 'claimsMs' | 'eventsMs', atMs: number = this.nowMs): void {
    if ((this.head[work] ?? Infinity) > atMs) this.set({ [work]: atMs });
  }

  /** Returns whether this work is due, and then counts it as done. */
  takeDue(work: 'lettersMs' | 'claimsMs' | 'eventsMs'): boolean {
    if ((this.head[work] ?? Infinity) > this.nowMs) return false;
    this.set({ [work]: null });
    return true;
  }

  nextId(): number {
    this.set({ serial: this.head.serial + 1 });
    return this.head.serial;
  }

  /** Notes that the log asks its region's log for something. Returns `false` if it has asked a moment ago. */
  asks(key: string, players: readonly number[]): boolean {
    const { asked } = this.state;
    const atMs = asked.get(key)?.atMs;
    if (atMs === undefined ? asked.size >= ASKED_MAX : this.nowMs < atMs + ASK_AGAIN_MS) return false;
    asked.put({ key, players, atMs: this.nowMs });
    return true;
  }

  learn(news: TileOwner): void {
    const next = this.owners.with(news);
    if (next === this.#owners) return;
    this.set({ owners: next.all, ownersAt: this.index });
    this.#owners = next;
  }

  serves(place: LatLon): boolean {
    return this.owners.logAt(place) === this.number;
  }

  peer(log: number): Peer {
    return peerIn(this.state, log);
  }

  setPeer(log: number, changes: Partial<Peer>): void {
    this.state.peers.put({ ...this.peer(log), ...changes });
  }

  /** Whether this log has the player's partition, with all their rows in its tables. */
  has(player: number): boolean {
    const { away, held, kept } = this.state;
    if (kept.count('player', player) > 0) return false;
    return this.isRegion ? !away.has(player) : held.has(player);
  }
}
