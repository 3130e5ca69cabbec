// Stores the topology in the log of the group `world`, as parts of JSON that it never reads.
//
// The feature joins that log at a world's first start (`joined-features.ts`). `services/changes` asks it.
// 1. A write counts only if nobody has changed the topology since its author read it. So two operators never overwrite
//    each other.
// 2. A reader gets no part of a whole topology before the last page of that topology is written.
import { readList } from '../../base/bytes.ts';
import { done, rejected } from '../../base/errors.ts';
import { integer } from '../../wire/schema.ts';
import {
  AUTHOR_PART,
  TOPOLOGY_CHANGES,
  firstPage,
  TOPOLOGY_FEATURE,
  type TopologyPage,
  type TopologyPart,
  topologyPart,
  topologySince,
  type TopologyWrite,
  writeTopology,
  SALTS_PART,
} from '../../wire/topology/topology-calls.ts';
import { command, type Feature, query } from '../core/feature.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';

interface StoredPart extends TopologyPart {
  /** The revision that wrote the part. */
  readonly revision: number;
}

interface TopologyState {
  revision: number;
  /** Removed parts stay, so that a node which returns after a month learns of them. */
  readonly parts: Map<string, StoredPart>;
  /** The revision of the last whole topology. */
  wholeAt: number;
  /** These parts wait for their topology's last page. Several nodes may write different revisions at once. */
  readonly staged: Map<string, StoredPart>;
  /** The current entry's rows for the audit log. They aren't saved. */
  readonly noted: Fact[];
}

const count = integer(0, Number.MAX_SAFE_INTEGER);

export const topologyFeature: Feature<TopologyState> = {
  name: TOPOLOGY_FEATURE,
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: {
    write: command('service', writeTopology, (state: TopologyState, write, { nowMs }) => {
      if (write.from !== state.revision || write.to <= write.from) return rejected('outdated');
      state.noted.push(factOf(state, write, nowMs));
      applyWrite(state, write);
      return done(null);
    }),
  },
  queries: {
    since: query('service', topologySince, (state: TopologyState, { revision, after }) =>
      done(pageOf(state, revision, after)),
    ),
  },
  create: () => ({ revision: 0, wholeAt: 0, parts: new Map(), staged: new Map(), noted: [] }),
  facts: ({ noted }) => noted.splice(0),
  advance() {},
  due: () => undefined,
  save({ revision, wholeAt, parts, staged }, writer) {
    count.encode(writer, revision);
    count.encode(writer, wholeAt);
    for (const all of [parts, staged]) {
      count.encode(writer, all.size);
      for (const part of all.values()) topologyPart.encode(writer.varint(part.revision), part);
    }
  },
  *load(reader) {
    const readPart = (): StoredPart => ({ revision: reader.varint(), ...topologyPart.decode(reader) });
    const readParts = (): StoredPart[] => readList(reader, readPart);
    const [revision, wholeAt] = [count.decode(reader), count.decode(reader)];
    const parts = new Map(readParts().map((part) => [part.key, part]));
    return { revision, wholeAt, parts, noted: [], staged: new Map(readParts().map((part) => [stagedKey(part), part])) };
  },
};

/** Lists each part as `[key, before, after]`. */
function factOf(state: TopologyState, { to, isWhole, parts }: TopologyWrite, atMs: number): Fact {
  const author = parts.find(({ key }) => key === AUTHOR_PART)?.json ?? '';
  const changed = parts
    .filter(({ key }) => key !== AUTHOR_PART)
    .map(({ key, json }) =>
      key === SALTS_PART ? [key, null, '{"isRenewed":true}'] : [key, state.parts.get(key)?.json ?? null, json],
    );
  // A whole topology may have several pages.
  const key = isWhole ? `${to} ${parts[0]?.key}` : String(to);
  return { of: TOPOLOGY_CHANGES, key, row: { atMs, author, parts: JSON.stringify(changed) } };
}

function stagedKey({ revision, key }: StoredPart): string {
  return `${revision} ${key}`;
}

function applyWrite(state: TopologyState, { to: revision, isWhole, isLast, parts }: TopologyWrite): void {
  const written = parts.map((part) => ({ ...part, revision }));
  if (!isLast) {
    for (const part of written) state.staged.set(stagedKey(part), part);
    return;
  }
  const earlier = isWhole ? [...state.staged.values()].filter((part) => part.revision === revision) : [];
  state.staged.clear();
  if (isWhole) {
    state.parts.clear();
    state.wholeAt = revision;
  }
  for (const part of [...earlier, ...written]) state.parts.set(part.key, part);
  state.revision = revision;
}

function pageOf({ revision: latest, wholeAt, parts }: TopologyState, known: number, after: string): TopologyPage {
  if (known >= latest) return { latest, parts: [], isWhole: false, isLast: true };
  const changed = [...parts.values()]
    .filter(({ key, revision }) => revision > known && key > after)
    .toSorted((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ key, json }) => ({ key, json }));
  const page = firstPage(changed);
  return { latest, parts: page, isWhole: known < wholeAt, isLast: page.length === changed.length };
}
