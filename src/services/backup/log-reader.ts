// Fetches one log from a backup: its newest base that fits, and the entries after it.
//
// `reader.ts` asks for states, and retention asks which bundles they need. Each bundle names its stretches' newest
// bases, so a binary search finds a base without listing anything.
import { ByteReader, joined } from '../../base/bytes.ts';
import { momentOfEntry } from '../../base/moment.ts';
import { readStoredEntry, readMark } from '../../protocols/raft/entry-codec.ts';
import type { Entry, Snapshot } from '../../protocols/raft/messages.ts';
import { endOfState, type StoredState } from '../../runtime/stored-log.ts';
import { parseTopology, type Topology } from '../topology/topology.ts';
import { BackupError, isDamage } from './backup-error.ts';
import {
  type Base,
  baseKey,
  bundleKey,
  bytes,
  type Chunk,
  decoded,
  type Layout,
  readObject,
  type Run,
  type Shelf,
} from './format.ts';
import { fetchRange, isSameStretch } from './node-index.ts';
import { BundleCache } from './read-bundle.ts';
import type { Era, LinkedStretch } from './stretch-links.ts';

/** A search passes over this many damaged bundles in a row. The wanted state may not need them. */
const SKIPPED_MAX = 8;

/** A path leads through stretches, each from one of its bundles on. The base belongs to the first stretch. */
export interface LogPath {
  readonly base: Base | undefined;
  readonly steps: readonly { readonly stretch: LinkedStretch; readonly bundle: number }[];
}

export interface ReadLog {
  readonly state: StoredState;
  /** The entry that follows the state, unless the stretch ended first. */
  readonly next: Entry | undefined;
  /** The highest marker in the state, if `next` exists. */
  readonly moment: number;
  readonly layout: Layout | undefined;
}

/** All methods throw `BackupError`. */
export class LogReader {
  readonly #bundles = new BundleCache();

  /** Returns the shortest path into `last` from a base that fits, or `undefined` if the bucket has none. */
  async pathTo(last: LinkedStretch, fits: (base: Base) => boolean): Promise<LogPath | undefined> {
    const steps: LogPath['steps'][number][] = [];
    for (let stretch: LinkedStretch | undefined = last; stretch !== undefined; stretch = stretch.former) {
      const base = await this.#newestBase(stretch, fits);
      const bundle = base?.bundle ?? stretch.firstBundle;
      if (bundle < stretch.firstKept) return undefined;
      steps.unshift({ stretch, bundle });
      if (base !== undefined || stretch.isFromStart) return { base, steps };
    }
    return undefined;
  }

  /** Reads a path up to just before the first entry that `isNext` picks. */
  async read({ base, steps }: LogPath, isNext: (entry: Entry) => boolean): Promise<ReadLog> {
    const snapshot = base && steps[0] && (await readBase(steps[0].stretch.shelf, base));
    const entries: Entry[] = [];
    const state = { snapshot, entries };
    let layout: Layout | undefined;
    for (const { stretch, bundle } of steps) {
      for await (const { key, chunk } of this.#chunks(stretch, bundle)) {
        layout = chunk.layout ?? layout;
        for (const entry of entriesAfter(state, key, chunk)) {
          if (isNext(entry)) return { state, next: entry, moment: chunk.after.moment, layout };
          entries.push(entry);
        }
      }
    }
    return { state, next: undefined, moment: 0, layout };
  }

  /** Returns a topology of an era, from a few bundles. They have one where it changes, and one after each base. */
  async topologyIn({ stretch, began, to, logs }: Era): Promise<Topology> {
    const base = await this.#newestBase(stretch, ({ moment }) => moment < to);
    const first = base !== undefined && base.moment >= began ? base.bundle : await this.#bundleBefore(stretch, began);
    let found: Topology | undefined;
    for await (const { chunk } of this.#chunks(stretch, first)) {
      if (chunk.layout?.logs.join() === logs.join()) found = topologyOf(chunk.layout);
      // A stretch may begin with entries from before its timeline was named.
      if (found?.timeline?.id === stretch.shelf.timeline || (found && chunk.last.moment >= to)) break;
    }
    if (found !== undefined) return found;
    throw new BackupError('damaged', `The bundles from ${bundleKey(stretch.shelf, first)} on lack the topology.`);
  }

  /** No earlier bundle of the stretch has a marker of this moment or a higher one. */
  async #bundleBefore(stretch: LinkedStretch, moment: number): Promise<number> {
    let [low, high] = [Math.max(stretch.firstBundle, stretch.firstKept), stretch.lastBundle];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      let last: Chunk | undefined;
      for (let number = middle; last === undefined && number < high; number++)
        last = (await this.#run(stretch, number)).chunks.at(-1);
      if (last !== undefined && last.last.moment < moment) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  async #newestBase(stretch: LinkedStretch, fits: (base: Base) => boolean): Promise<Base | undefined> {
    const { base, firstBase, firstKept } = stretch;
    if (base === null || firstBase === null || !fits(firstBase)) return undefined;
    if (fits(base)) return base;
    let [best, low, high] = [firstBase, Math.max(firstBase.bundle, firstKept), stretch.lastBundle];
    while (low <= high) {
      const middle = Math.floor((low + high) / 2);
      const named = await this.#baseNear(stretch, middle);
      if (named !== null && !fits(named)) high = middle - 1;
      else [best, low] = [named ?? best, middle + 1];
    }
    return best;
  }

  async #baseNear(stretch: LinkedStretch, first: number): Promise<Base | null> {
    for (let number = first; number < stretch.lastBundle; number++) {
      try {
        return (await this.#run(stretch, number)).base;
      } catch (cause) {
        if (!isDamage(cause)) throw cause;
        // A sweep may just have removed these. The search goes on after them.
        if (number - first >= SKIPPED_MAX) return null;
      }
    }
    return stretch.base;
  }

  async *#chunks(stretch: LinkedStretch, first: number): AsyncGenerator<{ key: string; chunk: Chunk }> {
    let number = first;
    for await (const { chunks } of fetchRange(first, stretch.lastBundle + 1, (each) => this.#run(stretch, each))) {
      const key = bundleKey(stretch.shelf, number++);
      for (const chunk of chunks) yield { key, chunk };
    }
  }

  async #run(stretch: LinkedStretch, number: number): Promise<Run> {
    const bundle = await this.#bundles.read(stretch.shelf, number);
    const run = bundle.runs.find((each) => isSameStretch(stretch, each));
    if (run === undefined) throw misfit(bundleKey(stretch.shelf, number));
    return run;
  }
}

export function topologyOf({ topology }: Layout): Topology {
  return decoded('with the topology', () => parseTopology(JSON.parse(topology)));
}

async function readBase(shelf: Shelf, base: Base): Promise<Snapshot | undefined> {
  if (base.parts === 0) return undefined;
  const parts: Uint8Array[] = [];
  const fetch = (part: number): Promise<Uint8Array> => readObject(shelf.bucket, baseKey(shelf, base, part), bytes);
  for await (const part of fetchRange(0, base.parts, fetch)) parts.push(part);
  const [reader, key] = [new ByteReader(joined(parts)), baseKey(shelf, base, 0)];
  const mark = decoded(key, () => readMark(reader));
  if (mark.index !== base.index) throw misfit(key);
  return { ...mark, state: reader.rawView(reader.remaining) };
}

/** Returns the chunk's entries that the state lacks. The two must agree on the state's last entry. */
function entriesAfter(state: StoredState, key: string, chunk: Chunk): readonly Entry[] {
  const end = endOfState(state);
  if (chunk.last.index <= end.index) return [];
  const reader = new ByteReader(chunk.entries);
  const entries: Entry[] = [];
  decoded(key, () => {
    while (reader.remaining > 0) entries.push(readStoredEntry(reader, 'view'));
    entries.forEach(momentOfEntry);
  });
  if (entries.some(({ index }, at) => index !== chunk.after.index + 1 + at)) throw misfit(key);
  const known = end.index - chunk.after.index;
  const joint = known === 0 ? chunk.after : entries[known - 1];
  if (joint?.term !== end.term || (end.index > 0 && joint.timeMs !== end.timeMs)) throw misfit(key);
  return entries.slice(known);
}

function misfit(key: string): BackupError {
  return new BackupError('damaged', `The object ${key} doesn't continue the log before it.`);
}
