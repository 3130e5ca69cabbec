// Area of interest: which players see which others, when they get updates, and in which frame.
//
// `region` adds, moves and removes, and turns the phases of each tick. All viewers of one cell get the
// very same frame: once a second of everybody in sight, in between of those whose way is not as it was
// told. Filtering by exact distance would cost a frame per viewer and show less. Cells take their turn
// in phases spread over the tick, so that no burst of sending holds anybody up; neighbours share one.
// Invariants: (1) a viewer is told of everyone within sight, and of some beyond; (2) who reads every
// frame knows each place to `REGION_STRAY_MM` of the last update, while `news-allowance.ts` has room;
// (3) a frame holds at most `TICK_AVATARS_MAX`, the nearest cells first; what found no room comes with the next ones.
import { ByteWriter } from '../../base/bytes.ts';
import { isMoving, placeOnTrack, PREDICTED_METRES_PER_SECOND_MAX, type Track } from '../../base/dead-reckoning.ts';
import { mayBeWithin } from '../../base/earth.ts';
import { invariant } from '../../base/errors.ts';
import { hasHeight, isSamePlace, straightMm } from '../../base/height.ts';
import type { PlayerId } from '../../base/id.ts';
import { firstWithin, noteLimit } from '../../base/reached-limits.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { hiddenAmong, type HiddenPlayers, isSameAudience, type PlayerAudience } from '../../wire/space/audiences.ts';
import {
  HEARTBEAT_MS,
  REGION_STRAY_MM,
  SILENT_MS,
  TICK_AVATARS_MAX,
  writeAvatar,
  writeTickHead,
} from '../../wire/space/motion.ts';
import type { View } from '../../wire/space/shown-past.ts';
import { type NearPlayer, nearPlayerAt } from '../../wire/space/turns.ts';
import { Cells } from './cells.ts';
import { framesOf, HiddenAvatars, type TickFrame } from './hidden-avatars.ts';
import { NewsAllowance } from './news-allowance.ts';
import { PlayersPast } from './players-past.ts';

/** A tick is turned in so many steps. */
export const PHASES = 10;
/** Hundreds of creatures look around one after the other, and mostly at the same players: nobody gets 30 cm farther meanwhile. */
const SEEN_MS = 20;
/** Shown to another region in one go; more of them are shown in the next one. */
const GHOSTS_MAX = 2_000;

export type { TickFrame };

/** A primary hides its players with these methods, and finds the listeners of a push. */
export type Audiences = Pick<Interest, 'arrived' | 'setAudience' | 'setGroups' | 'audienceOf' | 'playersAround'>;

/** A primary looks back with these methods. */
export type Screens = Pick<Interest, 'keepPast' | 'shownTo'>;

/** Somebody's way as the viewers were told it: what all of them predict him by. */
interface Tracked extends Track {
  readonly player: PlayerId;
  /** Of another region, which shows him to this one: he is seen and sees nothing here. */
  isGhost: boolean;
  lat: number;
  lon: number;
  north: number;
  east: number;
  /** Both are 0 unless the player is on a level. */
  up: number;
  rise: number;
  riseCm: number | undefined;
  atMs: number;
  /** When the last update of his came, told or not. */
  heardAtMs: number;
  cell: Cell;
  /** Its place in `cell.avatars`. */
  indexInCell: number;
  /** The round in which this way began. */
  changedIn: number;
  /** The serial of the last frame that held this avatar. */
  packedIn: number;
  /** Where rules saw him last, and when they looked. */
  seen: Place | undefined;
  lookedAtMs: number;
  shownTo: PlayerAudience;
  /** Viewers got this avatar last while it stood in this cell. */
  shownIn: Cell | undefined;
}

/** What is asked of `nearest`. */
export interface Look {
  readonly metres: number;
  /** Rules see players up to so far from where others do. */
  readonly spareMetres: number;
  readonly max: number;
  readonly nowMs: number;
  /** Where rules see a player by now; `undefined`: nowhere. */
  seenAt(player: PlayerId): Place | undefined;
}

interface Cell {
  readonly key: number;
  readonly phase: number;
  /** Keys of the cells seen from here, the nearest first, and how far each of them was told. */
  readonly around: readonly number[];
  readonly reported: (CellFeed | undefined)[];
  readonly avatars: Tracked[];
  /** How many of the avatars are no ghosts. */
  people: number;
  /** The regions that look in from beyond an edge, and what each of them was told. */
  lookers: readonly { readonly region: number; readonly reported: CellFeed }[];
  /** The latest of its avatars' rounds: nothing newer is in it. */
  changedIn: number;
  /** When everybody in sight was told of last. */
  wholeAtMs: number;
  readonly allowance: NewsAllowance;
}

/** A frame that is being filled. */
interface Packing {
  readonly serial: number;
  readonly frame: ByteWriter;
  readonly nowMs: number;
  readonly isOnLevel: boolean;
  readonly withGhosts: boolean;
  /** Only a frame for another region holds hidden avatars, and lists them here. */
  readonly hidden?: Tracked[];
  /** How many more avatars it may hold. */
  room: number;
  last: PlayerId | undefined;
}

/** What the viewers of a cell were told of a cell that they see. */
interface CellFeed {
  /** Whatever changed before this round. */
  before: number;
  readonly news: Sweep;
  readonly whole: Sweep;
}

/** A walk over a cell's avatars; one that finds no room goes on in the next frames. */
interface Sweep {
  /** The round in which it began. */
  begunIn: number;
  /** So many avatars are left, from the index `next` on. */
  left: number;
  next: number;
}

export class Interest {
  readonly #grid: Cells;
  readonly #tracked = new Map<PlayerId, Tracked>();
  /** Occupied cells only; the same ones by phase. */
  readonly #cells = new Map<number, Cell>();
  readonly #phases: readonly Set<Cell>[] = Array.from({ length: PHASES }, () => new Set<Cell>());
  readonly #frame = new ByteWriter(4_096);
  readonly #lookersInto: (key: number, cells: Cells) => readonly number[];
  /** What the turns since the last `takeGhosts` have to show to other regions. */
  readonly #showing = new Map<number, Packing>();
  /** By cell, the players who have left it for another map since the last turn. One frame's worth is kept. */
  readonly #departed = new Map<number, Tracked[]>();
  /** It's absent until a player has an audience or a group. */
  #hidden: HiddenAvatars | undefined;
  #past: PlayersPast | undefined;
  /** Turns of phases so far. */
  #round = 0;
  #packings = 0;

  /** `lookersInto` tells which other regions look into a cell: see `region.ts`. */
  constructor(sightMetres: number, lookersInto: (key: number, cells: Cells) => readonly number[] = () => []) {
    this.#grid = new Cells(sightMetres);
    this.#lookersInto = lookersInto;
  }

  get count(): number {
    return this.#tracked.size;
  }

  /**
   * Puts the player there, whether he is new or was elsewhere. The viewers are told when they could not
   * have predicted it, or could not for a heartbeat from now.
   */
  place(player: PlayerId, track: Track, nowMs: number, isGhost: boolean = false): void {
    const key = this.#grid.at(track);
    const known = this.#tracked.get(player);
    if (known !== undefined && known.isGhost !== isGhost) {
      known.isGhost = isGhost;
      known.cell.people += isGhost ? -1 : 1;
    }
    if (known === undefined) {
      const cell = this.#cellFor(key);
      const indexInCell = cell.avatars.length;
      const tracked = {
        player,
        isGhost,
        ...fieldsOf(track),
        heardAtMs: nowMs,
        cell,
        indexInCell,
        changedIn: 0,
        packedIn: 0,
        seen: undefined,
        lookedAtMs: Number.NEGATIVE_INFINITY,
        shownTo: undefined,
        shownIn: undefined,
      };
      cell.avatars.push(tracked);
      if (!isGhost) cell.people += 1;
      this.#tracked.set(player, tracked);
      this.#changed(tracked);
      return;
    }
    known.heardAtMs = nowMs;
    known.lookedAtMs = Number.NEGATIVE_INFINITY;
    const isElsewhere = known.cell.key !== key;
    if (isElsewhere) {
      this.#takeOut(known);
      known.cell = this.#cellFor(key);
      known.indexInCell = known.cell.avatars.length;
      known.cell.avatars.push(known);
      if (!isGhost) known.cell.people += 1;
    }
    const strays = strayMm(known, track, nowMs) > REGION_STRAY_MM;
    if (strays || strayMm(known, track, nowMs + HEARTBEAT_MS) > REGION_STRAY_MM) this.#rebase(known, track);
    else if (!isElsewhere) return;
    this.#changed(known);
  }

  /** Only a world with `rewinds` pays for the past. */
  keepPast(isWanted: boolean): void {
    this.#past = isWanted ? (this.#past ?? new PlayersPast()) : undefined;
  }

  /** Returns where the viewer's screen showed a player at that time, or `undefined` if that is unknown. */
  shownTo(viewer: PlayerId, player: PlayerId, view: View): Place | undefined {
    const [cell, avatar] = [this.#tracked.get(viewer)?.cell, this.#tracked.get(player)];
    return cell && avatar && this.#past?.shownAt(avatar, cell.phase, view);
  }

  audienceOf(player: PlayerId): PlayerAudience {
    return this.#tracked.get(player)?.shownTo;
  }

  /** The player has begun a stay, so neither their audience nor their groups are known. */
  arrived(player: PlayerId): void {
    this.setAudience(player, 'unknown');
    this.#hidden?.forgetGroups(player);
  }

  setAudience(player: PlayerId, shownTo: PlayerAudience): void {
    const known = this.#tracked.get(player);
    if (known === undefined || isSameAudience(known.shownTo, shownTo)) return;
    const viewers = typeof shownTo === 'object' ? this.#viewersIn(known.shownIn?.around ?? []) : [];
    (this.#hidden ??= new HiddenAvatars()).setAudience(player, shownTo, viewers);
    known.shownTo = shownTo;
    this.#changed(known);
  }

  /** `groups` is `undefined` while they are unknown. */
  setGroups(viewer: PlayerId, groups: readonly string[] | undefined): void {
    const cell = this.#tracked.get(viewer)?.cell;
    if (cell === undefined) return;
    const inSight = groups === undefined ? [] : this.#hiddenAround(cell, 0);
    for (const avatar of (this.#hidden ??= new HiddenAvatars()).setGroups(viewer, groups, inSight))
      this.#changed(avatar);
  }

  /** Viewers get exactly this track, however little it differs from the last one. The player keeps their cell. */
  redirect(player: PlayerId, track: Track): void {
    const known = this.#tracked.get(player);
    if (known === undefined) return;
    if (!isMoving(known) && !isMoving(track) && isSamePlace(known, track)) return;
    this.#rebase(known, track);
    this.#changed(known);
  }

  /** Call it before `place` puts the player on another map. Former viewers then get the new place once, and drop them. */
  depart(player: PlayerId): void {
    const known = this.#tracked.get(player);
    if (known === undefined) return;
    const departed = this.#departed.get(known.cell.key) ?? [];
    if (departed.length < TICK_AVATARS_MAX) departed.push(known);
    else noteLimit('departed-players');
    this.#departed.set(known.cell.key, departed);
  }

  /** Tiles have other owners, so other logs may look over the region's border now. */
  renewLookers(): void {
    for (const cell of this.#cells.values()) if (cell.lookers.length > 0) cell.lookers = this.#lookersOf(cell.key);
  }

  /** Lists everybody but ghosts and hidden players, by the way that the viewers were told. */
  *people(): Iterable<Track & { readonly player: PlayerId }> {
    for (const tracked of this.#tracked.values()) if (!tracked.isGhost && isPublic(tracked)) yield tracked;
  }

  /** A tick frame for somebody who looks at a place and stands nowhere: of the nearest cells first. */
  lookAt(place: Place, nowMs: number): Uint8Array {
    const frame = new ByteWriter(1_024);
    const seen = this.#grid.around(this.#grid.at(place)).flatMap((key) => this.#cells.get(key)?.avatars ?? []);
    const isOnLevel = seen.some(hasHeight);
    writeTickHead(frame, nowMs, isOnLevel);
    for (const avatar of firstWithin(seen.filter(isPublic), TICK_AVATARS_MAX, 'listed-rows', 'the dashboard'))
      writeAvatar(frame, avatar, nowMs, isOnLevel);
    return frame.finish();
  }

  /** Whom rules see within so many metres, ghosts included: the nearest first. */
  nearest(place: Place, look: Look): readonly NearPlayer[] {
    const { spareMetres, max, nowMs } = look;
    const nearest: MeasuredPlayer[] = [];
    // In a crowd only those are looked at who are nearer than others were.
    let withinMm = look.metres * 1_000;
    for (const key of this.#grid.within(place, look.metres + spareMetres)) {
      for (const avatar of this.#cells.get(key)?.avatars ?? []) {
        if (!(nowMs - avatar.lookedAtMs < SEEN_MS))
          [avatar.seen, avatar.lookedAtMs] = [look.seenAt(avatar.player), nowMs];
        const { player, seen } = avatar;
        if (seen === undefined || !mayBeWithin(place, seen, withinMm)) continue;
        const mm = straightMm(place, seen);
        if (mm > withinMm) continue;
        insertByDistance(nearest, { player, seen, mm });
        if (nearest.length <= max) continue;
        nearest.pop();
        withinMm = nearest.at(-1)?.mm ?? withinMm;
      }
    }
    return nearest.map(({ player, seen }) => nearPlayerAt(player, seen));
  }

  /** Returns all players within so many metres, as viewers see them. Newcomers and ghosts count too. */
  playersAround(middle: Place | PlayerId, metres: number, nowMs: number): readonly PlayerId[] {
    const track = typeof middle === 'number' ? this.#tracked.get(middle) : { ...middle, north: 0, east: 0, atMs: 0 };
    if (track === undefined) return [];
    const place = placeOnTrack(track, nowMs);
    // A walker has the cell of their last update, which is a heartbeat old at most.
    const players: PlayerId[] = [];
    for (const key of this.#grid.within(place, metres + PREDICTED_METRES_PER_SECOND_MAX))
      for (const avatar of this.#cells.get(key)?.avatars ?? [])
        if (straightMm(place, placeOnTrack(avatar, nowMs)) <= metres * 1_000) players.push(avatar.player);
    return players;
  }

  remove(player: PlayerId): void {
    const known = this.#tracked.get(player);
    if (known === undefined) return;
    this.#tracked.delete(player);
    this.#hidden?.remove(player);
    this.#past?.forget(player);
    this.#takeOut(known);
  }

  /**
   * Gives every viewer in the cells of that phase at most one frame, and none that would show him
   * nobody but himself. A viewer's own avatar is among the others. `send` may remove players.
   * Each cell from which players have departed adds one frame.
   */
  turn(time: { readonly nowMs: number; readonly phase: number }, send: (frame: TickFrame) => void): void {
    this.#round += 1;
    this.#past?.turned({ ...time, round: this.#round });
    const hidden = this.#hidden?.isIdle === false ? this.#hidden : undefined;
    hidden?.takeVanished(time.nowMs).forEach((frame) => send(frame));
    if (this.#departed.size > 0) this.#sendDepartures(time.nowMs, send);
    for (const cell of this.#phases[time.phase] ?? []) {
      if (cell.people === 0) continue;
      if (time.nowMs - cell.wholeAtMs >= HEARTBEAT_MS) this.#beginWhole(cell, time.nowMs);
      for (const looker of cell.lookers) this.#showGhosts(cell, looker, time.nowMs);
      const frame = this.#pack(cell, time.nowMs);
      if (frame !== undefined) send(frame);
      if (hidden !== undefined) for (const each of this.#packHidden(cell, hidden, time.nowMs)) send(each);
    }
  }

  /** What the turns since the last call have to show to each of the regions beyond the edges. */
  takeGhosts(): readonly { readonly to: number; readonly bytes: Uint8Array; readonly hidden?: HiddenPlayers }[] {
    if (this.#showing.size === 0) return [];
    const ghosts = [...this.#showing].map(([to, { frame, hidden = [] }]) => ({
      to,
      bytes: frame.finish(),
      ...hiddenAmong(hidden),
    }));
    this.#showing.clear();
    return ghosts;
  }

  #sendDepartures(nowMs: number, send: (frame: TickFrame) => void): void {
    for (const [key, avatars] of this.#departed) {
      const to = { viewers: this.#viewersIn(this.#grid.around(key)), isWhole: false };
      if (to.viewers.length === 0) continue;
      for (const frame of framesOf(avatars.filter(isPublic), to, nowMs)) send(frame);
      for (const frame of this.#hidden?.frames(avatars, to, nowMs) ?? []) send(frame);
    }
    this.#departed.clear();
  }

  #viewersIn(keys: readonly number[]): readonly PlayerId[] {
    return keys.flatMap((key) => this.#cells.get(key) ?? []).flatMap((cell) => viewersOf(cell, undefined));
  }

  #packHidden(cell: Cell, hidden: HiddenAvatars, nowMs: number): Iterable<TickFrame> {
    const isWhole = cell.wholeAtMs === nowMs;
    const due = this.#hiddenAround(cell, isWhole ? 0 : this.#round - PHASES);
    for (const avatar of due) if (avatar.shownTo !== 'unknown') avatar.shownIn = avatar.cell;
    return due.length === 0 ? [] : hidden.frames(due, { viewers: viewersOf(cell, undefined), isWhole }, nowMs);
  }

  /** Returns the hidden avatars in sight that have changed in this round or later. */
  #hiddenAround({ around }: Cell, round: number): readonly Tracked[] {
    const found: Tracked[] = [];
    for (const key of around) {
      const near = this.#cells.get(key);
      if (near === undefined || near.changedIn < round) continue;
      for (const avatar of near.avatars)
        if (avatar.shownTo !== undefined && avatar.changedIn >= round) found.push(avatar);
    }
    return found;
  }

  #showGhosts(cell: Cell, { region, reported }: Cell['lookers'][number], nowMs: number): void {
    if (reported.whole.left === 0 && !hasNews(reported, cell)) return;
    let packing = this.#showing.get(region);
    if (packing === undefined) {
      const frame = new ByteWriter(1_024);
      writeTickHead(frame, nowMs);
      packing = {
        serial: ++this.#packings,
        frame,
        nowMs,
        isOnLevel: false,
        withGhosts: false,
        hidden: [],
        room: GHOSTS_MAX,
        last: undefined,
      };
      this.#showing.set(region, packing);
    }
    sendNews(reported, cell, packing, this.#round);
    sendWhole(reported, cell, packing);
  }

  /** From now on everybody in sight is told of; and of whom nothing is heard any more, he stands. */
  #beginWhole(cell: Cell, nowMs: number): void {
    cell.wholeAtMs = nowMs;
    for (const { reported } of cell.lookers) begin(reported.whole, cell, this.#round);
    let inSight = 0;
    for (let i = 0; i < cell.around.length; i++) {
      const near = this.#near(cell, i);
      if (near === undefined) continue;
      // A first heartbeat leaves no news to catch up on.
      begin((cell.reported[i] ??= unreported(this.#round)).whole, near, this.#round);
      inSight += near.avatars.length;
    }
    cell.allowance.reserve(this.#hidden === undefined ? inSight : inSight - this.#hiddenAround(cell, 0).length);
    for (const avatar of cell.avatars) {
      if (!isMoving(avatar) || nowMs - avatar.heardAtMs < SILENT_MS) continue;
      this.#rebase(avatar, { ...placeOnTrack(avatar, nowMs), north: 0, east: 0, atMs: nowMs });
      this.#changed(avatar);
    }
  }

  /** News first, then what only repeats: who turns shall not wait for those who stand. */
  #pack(cell: Cell, nowMs: number): TickFrame | undefined {
    const frame = this.#frame.reset();
    // Nobody sees another map, so one avatar speaks for all.
    const isOnLevel = cell.avatars[0] !== undefined && hasHeight(cell.avatars[0]);
    writeTickHead(frame, nowMs, isOnLevel);
    const room = TICK_AVATARS_MAX;
    const packing: Packing = {
      serial: ++this.#packings,
      frame,
      nowMs,
      isOnLevel,
      withGhosts: true,
      room,
      last: undefined,
    };
    this.#packNews(cell, packing);
    let isWhole = false;
    for (let i = 0; i < cell.around.length && packing.room > 0; i++) {
      const near = this.#near(cell, i);
      const reported = cell.reported[i];
      if (near === undefined || reported === undefined || reported.whole.left === 0) continue;
      isWhole = true;
      sendWhole(reported, near, packing);
    }
    const { last } = packing;
    if (last === undefined) return undefined;
    const isOne = packing.room === TICK_AVATARS_MAX - 1;
    const viewers = viewersOf(cell, isOne ? last : undefined);
    return viewers.length === 0 ? undefined : { bytes: frame.finish(), viewers, isWhole };
  }

  /** Each cell in sight gets an equal share first, so no crowd silences another. The nearest cells get the rest. */
  #packNews(cell: Cell, packing: Packing): void {
    const allowed = cell.allowance.refill();
    const share = Math.ceil(allowed / cell.around.length);
    let packed = 0;
    for (let pass = 0; pass < 2; pass++) {
      for (let i = 0; i < cell.around.length && packed < allowed; i++) {
        const near = pass === 0 || cell.reported[i]?.news.left ? this.#near(cell, i) : undefined;
        if (near === undefined) continue;
        const room = Math.min(pass === 0 ? share : allowed, allowed - packed);
        packing.room = room;
        sendNews(reportedOf(cell, i), near, packing, this.#round);
        packed += room - packing.room;
      }
    }
    cell.allowance.spend(packed);
    packing.room = TICK_AVATARS_MAX - packed;
  }

  #near(cell: Cell, index: number): Cell | undefined {
    return this.#cells.get(cell.around[index] ?? -1);
  }

  #rebase(avatar: Tracked, track: Track): void {
    this.#past?.changes(avatar, track, this.#round);
    // Each step comes here, and `Object.assign` would take a tenth of its time.
    const { lat, lon, north, east, up, rise, riseCm, atMs } = fieldsOf(track);
    avatar.lat = lat;
    avatar.lon = lon;
    avatar.north = north;
    avatar.east = east;
    avatar.up = up;
    avatar.rise = rise;
    avatar.riseCm = riseCm;
    avatar.atMs = atMs;
  }

  #changed(avatar: Tracked): void {
    avatar.changedIn = this.#round;
    avatar.cell.changedIn = this.#round;
  }

  #cellFor(key: number): Cell {
    const known = this.#cells.get(key);
    if (known !== undefined) return known;
    const phase = this.#grid.phase(key, PHASES);
    const around = this.#grid.around(key);
    const cell: Cell = {
      key,
      phase,
      around,
      reported: new Array<CellFeed | undefined>(around.length),
      avatars: [],
      people: 0,
      lookers: this.#lookersOf(key),
      changedIn: this.#round,
      wholeAtMs: -HEARTBEAT_MS,
      allowance: new NewsAllowance(),
    };
    this.#cells.set(key, cell);
    this.#phases[phase]?.add(cell);
    return cell;
  }

  #lookersOf(key: number): Cell['lookers'] {
    return this.#lookersInto(key, this.#grid).map((region) => ({ region, reported: unreported() }));
  }

  /** The last avatar of the cell moves into the gap; an empty cell is dropped. */
  #takeOut(known: Tracked): void {
    const { cell, indexInCell } = known;
    const last = cell.avatars.pop();
    invariant(last !== undefined, 'a tracked avatar stands in its cell');
    if (!known.isGhost) cell.people -= 1;
    if (last !== known) {
      last.indexInCell = indexInCell;
      cell.avatars[indexInCell] = last;
    }
    if (cell.avatars.length > 0) return;
    this.#cells.delete(cell.key);
    this.#phases[cell.phase]?.delete(cell);
  }
}

function fieldsOf(track: Track): Pick<Tracked, keyof Track> {
  const { lat, lon, north, east, up = 0, rise = 0, riseCm, atMs } = track;
  const isOnLevel = hasHeight(track);
  return { lat, lon, north, east, up: isOnLevel ? up : 0, rise: isOnLevel ? rise : 0, riseCm, atMs };
}

function reportedOf(cell: Cell, index: number): CellFeed {
  const known = cell.reported[index];
  if (known !== undefined) return known;
  const reported = unreported();
  cell.reported[index] = reported;
  return reported;
}

function unreported(before: number = 0): CellFeed {
  const sweep = { begunIn: 0, left: 0, next: 0 };
  return { before, news: sweep, whole: { ...sweep } };
}

function hasNews(reported: CellFeed, near: Cell): boolean {
  return reported.news.left > 0 || near.changedIn >= reported.before;
}

function sendNews(reported: CellFeed, near: Cell, packing: Packing, round: number): void {
  const { before, news } = reported;
  if (!hasNews(reported, near)) return;
  if (news.left === 0) begin(news, near, round);
  sweep(news, near, packing, (avatar) => avatar.changedIn >= before);
  if (news.left === 0) reported.before = Math.max(before, news.begunIn);
}

/** A heartbeat also carries the news that found no room, which then needn't follow. */
function sendWhole(reported: CellFeed, near: Cell, packing: Packing): void {
  const { before, whole } = reported;
  sweep(whole, near, packing, (avatar) => avatar.packedIn !== packing.serial);
  if (whole.left === 0) reported.before = Math.max(before, whole.begunIn);
}

function begin(sweep: Sweep, near: Cell, round: number): void {
  sweep.left = near.avatars.length;
  sweep.begunIn = round;
}

/** Goes on over a cell while there is room, and packs those who are due. */
function sweep(sweep: Sweep, { avatars }: Cell, packing: Packing, isDue: (avatar: Tracked) => boolean): void {
  sweep.left = Math.min(sweep.left, avatars.length);
  while (sweep.left > 0 && packing.room > 0) {
    if (sweep.next >= avatars.length) sweep.next = 0;
    const avatar = avatars[sweep.next];
    sweep.next += 1;
    sweep.left -= 1;
    if (avatar === undefined || !isDue(avatar)) continue;
    if (avatar.isGhost && !packing.withGhosts) continue;
    if (avatar.shownTo !== undefined) {
      if (packing.hidden === undefined) continue;
      packing.hidden.push(avatar);
    } else avatar.shownIn = avatar.cell;
    writeAvatar(packing.frame, avatar, packing.nowMs, packing.isOnLevel);
    avatar.packedIn = packing.serial;
    packing.room -= 1;
    packing.last = avatar.player;
  }
}

function isPublic({ shownTo }: Tracked): boolean {
  return shownTo === undefined;
}

function viewersOf(cell: Cell, but: PlayerId | undefined): readonly PlayerId[] {
  const viewers: PlayerId[] = [];
  for (const { player, isGhost } of cell.avatars) {
    if (player !== but && !isGhost) viewers.push(player);
  }
  return viewers;
}

/** How far from what was told a player will be at that time if he goes on as he now says. */
function strayMm(reported: Track, way: Track, atMs: number): number {
  return straightMm(placeOnTrack(reported, atMs), placeOnTrack(way, atMs));
}

interface MeasuredPlayer {
  readonly player: PlayerId;
  readonly seen: Place;
  readonly mm: number;
}

/** Keeps the list sorted by distance, and then by number. Each creature's turn calls it often, so it avoids `splice`. */
function insertByDistance(sorted: MeasuredPlayer[], added: MeasuredPlayer): void {
  let at = sorted.length;
  for (; at > 0; at--) {
    const before = sorted[at - 1];
    if (before === undefined || before.mm < added.mm || (before.mm === added.mm && before.player < added.player)) break;
    sorted[at] = before;
  }
  sorted[at] = added;
}
