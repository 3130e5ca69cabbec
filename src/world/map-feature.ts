// Stores the world's map in the log of the group `world`, as parts of JSON that it never reads.
//
// The feature joins that log when a command first changes the world (`joined-features.ts`). `services/map` asks it.
// 1. A write counts only if nobody has changed the map since its author read it. So two operators never overwrite each other.
// 2. A reader gets no part of a whole map before the last page of that map is written.
import { done, rejected } from '../base/errors.ts';
import { integer } from '../wire/schema.ts';
import {
  firstPage,
  MAP,
  type MapPage,
  type MapPart,
  mapPart,
  mapSince,
  type MapWrite,
  writeMap,
} from '../wire/world-map.ts';
import { command, type Feature, query } from './feature.ts';

interface StoredPart extends MapPart {
  /** The revision that wrote the part. */
  readonly revision: number;
}

interface MapState {
  revision: number;
  /** Removed parts stay, so that a node which returns after a month learns of them. */
  readonly parts: Map<string, StoredPart>;
  /** The pages of a whole map that wait for the last one. */
  staged: StoredPart[];
}

const count = integer(0, Number.MAX_SAFE_INTEGER);

export const mapFeature: Feature<MapState> = {
  name: MAP,
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    write: command('service', writeMap, (state: MapState, write) => {
      if (write.from !== state.revision || write.to <= write.from) return rejected('outdated');
      applyWrite(state, write);
      return done(null);
    }),
  },
  queries: {
    since: query('service', mapSince, (state: MapState, { revision, after }) => done(pageOf(state, revision, after))),
  },
  create: () => ({ revision: 0, parts: new Map(), staged: [] }),
  advance() {},
  due: () => undefined,
  save({ revision, parts, staged }, writer) {
    count.encode(writer, revision);
    for (const all of [[...parts.values()], staged]) {
      count.encode(writer, all.length);
      for (const part of all) mapPart.encode(writer.varint(part.revision), part);
    }
  },
  *load(reader) {
    const readPart = (): StoredPart => ({ revision: reader.varint(), ...mapPart.decode(reader) });
    const readParts = (): StoredPart[] => Array.from({ length: count.decode(reader) }, readPart);
    const revision = count.decode(reader);
    return { revision, parts: new Map(readParts().map((part) => [part.key, part])), staged: readParts() };
  },
};

function applyWrite(state: MapState, { to: revision, isWhole, isLast, parts }: MapWrite): void {
  const earlier = isWhole ? state.staged.filter((part) => part.revision === revision) : [];
  const written = [...earlier, ...parts.map((part) => ({ ...part, revision }))];
  state.staged = isLast ? [] : written;
  if (!isLast) return;
  if (isWhole) for (const key of state.parts.keys()) state.parts.set(key, { key, json: null, revision });
  for (const part of written) state.parts.set(part.key, part);
  state.revision = revision;
}

function pageOf({ revision: latest, parts }: MapState, known: number, after: string): MapPage {
  if (known >= latest) return { latest, parts: [], isLast: true };
  const changed = [...parts.values()]
    .filter(({ key, revision }) => revision > known && key > after)
    .toSorted((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ key, json }) => ({ key, json }));
  const page = firstPage(changed);
  return { latest, parts: page, isLast: page.length === changed.length };
}
