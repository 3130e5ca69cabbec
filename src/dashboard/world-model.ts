// What the page knows of the world: the latest look, what led to it, and whether anybody still tells.
//
// `main.tsx` hands in what the stream brings, the panels and the stage read it. Nothing is made up here: what was not
// told is shown as not known. Pure: time comes in, by the page's own clock.
import type { FromWorld, Happening, Land, LookBody, PlayerNameList, WorldFacts } from '../wire/page/watch.ts';
import type { RegionView } from '../wire/status/world-view.ts';
import { CrowdMap } from './crowd-map.ts';

/** Looks of which lines are drawn: a minute and a half. */
export const LOOKS_MAX = 90;
/** How something went in the latest looks, oldest first; `undefined` where nobody knew. */
export type Series = readonly (number | undefined)[];
const HAPPENINGS_MAX = 200;
const NAMES_MAX = 5_000;
/** A world that says nothing for so long is away. */
export const SILENT_MS = 3_000;

export class WorldModel {
  readonly crowd = new CrowdMap();
  #facts: WorldFacts | undefined;
  #look: LookBody | undefined;
  #happenings: readonly Happening[] = [];
  /** Of each copy's lag, by log and node. */
  readonly #lags = new Map<string, Series>();
  #answers: Series = [];
  readonly #names = new Map<number, string | null>();
  #land: Land | undefined;
  #heardAtMs: number | undefined;

  get facts(): WorldFacts | undefined {
    return this.#facts;
  }

  get look(): LookBody | undefined {
    return this.#look;
  }

  get land(): Land | undefined {
    return this.#land;
  }

  /** `null` for who has none; `undefined` where it is not known. */
  nameOf(player: number): string | null | undefined {
    return this.#names.get(player);
  }

  /** Oldest first. */
  get happenings(): readonly Happening[] {
    return this.#happenings;
  }

  /** When the world was heard last, by the page's clock; `undefined` before it was. */
  get heardAtMs(): number | undefined {
    return this.#heardAtMs;
  }

  isAway(nowMs: number): boolean {
    return this.#heardAtMs === undefined || nowMs - this.#heardAtMs >= SILENT_MS;
  }

  heard(frame: FromWorld, nowMs: number): void {
    this.#heardAtMs = nowMs;
    if (frame.kind === 'world') {
      if (frame.world !== this.#facts?.world) this.#forget();
      this.#facts = frame;
    } else if (frame.kind === 'look') {
      this.#look = frame.body;
      // A world that was started anew counts from the beginning, and tells of everything it knows.
      const [first] = frame.happenings;
      const isAnew = first !== undefined && first.number <= (this.#happenings.at(-1)?.number ?? 0);
      const before = isAnew ? this.#happenings.filter(({ atMs }) => atMs < first.atMs) : this.#happenings;
      this.#happenings = [...before, ...frame.happenings].slice(-HAPPENINGS_MAX);
      this.#noteLags(frame.body);
    } else if (frame.kind === 'land') {
      this.#land = frame;
    } else if (frame.kind === 'named') {
      this.#noteNames(frame);
    }
  }

  /** Of a story: between two moments of it nobody was away. */
  seen(nowMs: number): void {
    this.#heardAtMs = nowMs;
  }

  /** Instead of what the looks so far have told. */
  remember(happenings: readonly Happening[]): void {
    this.#happenings = happenings.slice(-HAPPENINGS_MAX);
  }

  /** How many entries a node's copy of a log was behind. */
  lagsOf(log: string, node: string): Series {
    return this.#lags.get(`${log} ${node}`) ?? [];
  }

  /** Within how many milliseconds 99 of 100 calls were answered. */
  get answers(): Series {
    return this.#answers;
  }

  /** Whether what is seen of the region is as it is now. */
  isLive(region: number, nowMs: number): boolean {
    const view = this.#look?.view.regions[region];
    return view !== undefined && !this.isAway(nowMs) && isServed(view);
  }

  /** How old the places of a region's players are, in milliseconds; `undefined` where none was ever told. */
  ageOf(region: number, nowMs: number): number | undefined {
    const look = this.#look;
    const reportedAtMs = look?.crowdAtMs[region] ?? 0;
    if (look === undefined || reportedAtMs === 0) return undefined;
    return Math.max(0, look.atMs - reportedAtMs) + (nowMs - (this.#heardAtMs ?? nowMs));
  }

  #forget(): void {
    this.#look = undefined;
    this.#happenings = [];
    this.#lags.clear();
    this.#answers = [];
    this.#names.clear();
    this.#land = undefined;
    this.crowd.clear();
  }

  #noteNames({ names }: PlayerNameList): void {
    for (const [player, name] of names) {
      // The latest last, so that those who were asked for long ago are forgotten first.
      this.#names.delete(player);
      this.#names.set(player, name);
    }
    for (const player of this.#names.keys()) {
      if (this.#names.size <= NAMES_MAX) break;
      this.#names.delete(player);
    }
  }

  #noteLags({ view }: LookBody): void {
    const known = new Set<string>();
    const note = (log: string, node: string, lag: number | undefined): void => {
      const copy = `${log} ${node}`;
      known.add(copy);
      this.#lags.set(copy, longer(this.#lags.get(copy) ?? [], lag));
    };
    for (const { group, members } of view.groups) for (const { name, lag } of members) note(group, name, lag);
    for (const { region, copies } of view.regions)
      for (const { name, lagEntries } of copies) note(region, name, lagEntries);
    for (const copy of this.#lags.keys()) if (!known.has(copy)) this.#lags.delete(copy);
    this.#answers = longer(this.#answers, view.answers?.p99Ms);
  }
}

function longer(series: Series, value: number | undefined): Series {
  return [...series, value].slice(-LOOKS_MAX);
}

/** Somebody has it, and answers. */
export function isServed({ isAnswering, primary, isSought }: RegionView): boolean {
  return isAnswering && primary !== undefined && !isSought;
}
