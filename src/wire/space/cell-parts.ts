// Splits the news of full cells into messages that a link can carry, and joins the parts again.
//
// `services/space/things-outbox.ts` splits on a region's primary, and `world/space/scenes.ts` joins on a gateway.
// Invariant: a gateway takes all parts of a cell's news, or none.
// A gateway of release 0.2 takes each part as a change. So the parts form a chain of versions, and only the last has
// the cell's true version. Each part's label travels as the ID of a thing that is gone, which that release ignores.
import type { SpaceMessage } from './space.ts';
import { type CellNews, PART_THINGS_MAX, type Thing, WATCHED_CELLS_MAX } from './things.ts';

/** A message ends at about this size, far below the longest frame of a link. */
const MESSAGE_BYTES: number = 256 * 1024;
/** Each cell counts as this much, so that no message has too many cells. */
const CELL_BYTES: number = MESSAGE_BYTES / WATCHED_CELLS_MAX;
/** Holds the versions of the whole news, the part's number from 0, and the number of parts. */
const LABEL = /^\+(\d*-\d+):(\d+)\/(\d+)$/;

interface Part {
  readonly put: Thing[];
  readonly gone: string[];
  bytes: number;
}

/** Returns the news in as many messages as it needs. No message has two parts of one cell. */
export function thingsMessages(cells: readonly CellNews[]): readonly SpaceMessage[] {
  const messages: CellNews[][] = [];
  let bytes = Infinity;
  for (const news of cells) {
    const parts = split(news);
    for (const [at, part] of parts.entries()) {
      if (at > 0 || bytes + part.bytes > MESSAGE_BYTES) {
        messages.push([]);
        bytes = 0;
      }
      bytes += part.bytes;
      messages.at(-1)?.push(parts.length === 1 ? news : labelled(news, part, at, parts.length));
    }
  }
  return messages.map((some) => ({ kind: 'things', cells: some }));
}

function split({ put, gone }: CellNews): readonly Part[] {
  let last: Part = { put: [], gone: [], bytes: CELL_BYTES };
  const parts = [last];
  const partFor = (characters: number): Part => {
    if (last.bytes >= MESSAGE_BYTES || last.put.length === PART_THINGS_MAX) {
      last = { put: [], gone: [], bytes: CELL_BYTES };
      parts.push(last);
    }
    // A character takes up to three bytes.
    last.bytes += 64 + 3 * characters;
    return last;
  };
  for (const thing of put) {
    const { of, key, row, shownTo } = thing;
    partFor(of.length + key.length + row.length + (shownTo?.join().length ?? 0)).put.push(thing);
  }
  for (const id of gone) partFor(id.length).gone.push(id);
  return parts;
}

function labelled({ cell, from, version }: CellNews, { put, gone }: Part, at: number, count: number): CellNews {
  return {
    cell,
    from: at === 0 ? from : version - at,
    version: at === count - 1 ? version : version - at - 1,
    put,
    gone: [`+${from ?? ''}-${version}:${at}/${count}`, ...gone],
  };
}

/** Collects the parts of one cell's news. If a part is lost, the gateway keeps its version and asks again. */
export class CellParts {
  #versions = '';
  #parts: CellNews[] = [];

  /** Returns the whole news, or `undefined` while parts are missing. */
  join(news: CellNews): CellNews | undefined {
    const [, versions, at, count] = LABEL.exec(news.gone[0] ?? '') ?? [];
    if (versions === undefined) return news;
    if (at === '0') [this.#versions, this.#parts] = [versions, []];
    const parts = this.#parts;
    if (versions !== this.#versions || Number(at) !== parts.length) return undefined;
    if (parts.push(news) < Number(count)) return undefined;
    this.#parts = [];
    const [put, gone] = [parts.flatMap((part) => part.put), parts.flatMap((part) => part.gone.slice(1))];
    return { ...news, from: parts[0]?.from, put, gone };
  }
}
