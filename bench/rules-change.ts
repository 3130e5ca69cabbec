// A log whose rules change while it holds a million rows: for how long none of its calls is answered.
//
// The state machine alone, as each copy has it: all of them apply the entry at about the same time, and nobody answers
// meanwhile. The commit and the journal add what they add to every command. Three kinds of work can hold up a call: the entry
// that changes the rules, a slice of what copies build before it or renew behind it, and a slice of a checkpoint. Each is
// measured by the processor time of the thread that answers: on an idle machine that is the time that passes.
import { CowMap } from '../src/base/cow-map.ts';
import { done } from '../src/base/errors.ts';
import { slicesOf } from '../src/protocols/state-machine.ts';
import { decodeWith, integer, text } from '../src/wire/schema.ts';
import { type FeatureRegistry, versionOfFeature } from '../src/world/core/feature-versions.ts';
import { command, type Feature } from '../src/world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../src/world/group-machine.ts';
import { ofTables } from '../src/world/tables/of-tables.ts';
import type { Fields, Plan } from '../src/world/tables/plan.ts';
import { Table } from '../src/world/tables/table.ts';
import { UndoLog } from '../src/world/tables/undo-log.ts';
import { hoard, putCommand, putShape } from '../test/support/hoard-feature.ts';
import { benchPublishedChanges } from './published-changes.ts';
import { benchReplacedCode } from './replaced-code.ts';
import { collectGarbage } from './heap.ts';
import { mustApply, mustEqual, prove } from './proof.ts';
import { spread, table as shown } from './spread.ts';

const ENTITIES = 1_000_000;
const SESSIONS = 20_000;
const HERE = { number: 101, name: 'eu', otherRegions: [], homeOf: () => undefined };

interface Hoard {
  readonly entities: CowMap<number, { readonly value: number; readonly label: string }>;
}

const former = hoard as Feature;
/** Each entity is made anew. */
const migrated: Feature = {
  ...former,
  version: 2,
  migrate: {
    1: ({ entities }: Hoard) => {
      const next: Hoard['entities'] = new CowMap();
      for (const [key, { value, label }] of entities) next.set(key, { value: value + 1, label });
      return { entities: next };
    },
  },
};

const number = integer(0, Number.MAX_SAFE_INTEGER);
const first = {
  name: 'entities',
  columns: { key: number, value: number, label: text(0, 64) },
  key: 'key',
} as unknown as Plan<Fields>;

/** The same feature, which keeps its entities in a table. */
function inTable(version: number, plan: Partial<Plan<Fields>>): Feature {
  const create = (): { readonly undoLog: UndoLog; readonly tables: readonly [Table] } => {
    const undoLog = new UndoLog();
    return { undoLog, tables: [new Table({ ...first, ...plan }, undoLog)] };
  };
  type State = ReturnType<typeof create>;
  const feature: Feature<State> = {
    ...ofTables(create),
    ...{ name: 'hoard', promise: 'regional', version, needs: [], queries: {} },
    tables: ({ tables }) => tables,
    advance: () => undefined,
    commands: {
      put: command('player', putShape, ({ tables: [entities] }: State, { key, value }) => {
        entities.insert({ ...plan.defaults, key, value, label: `entity ${key} of the hoard` });
        return done(entities.size);
      }),
    },
  };
  return feature as Feature;
}

const level = { columns: { ...first.columns, level: number }, defaults: { level: 7 } } as Partial<Plan<Fields>>;
const changes: readonly (readonly [what: string, from: Feature, to: Feature])[] = [
  ['own state: a migration', former, migrated],
  ['own state: a changed rule', former, { ...former }],
  ['tables: a changed rule', inTable(1, {}), inTable(1, {})],
  ['tables: a column more', inTable(1, {}), inTable(2, level)],
  ['tables: a new index', inTable(1, {}), inTable(1, { by: ['value'] as never })],
  ['tables: a new unique column', inTable(1, {}), inTable(1, { unique: ['label'] as never })],
  ['tables: a new order', inTable(1, {}), inTable(1, { ordered: ['value'] as never })],
];

/** The words `published` and `heaps` measure in a world of real processes. A number after `published` counts its rows. */
export async function benchRulesChange(rounds: number, words: readonly string[]): Promise<void> {
  const [where, size] = words;
  if (where === 'heaps') return benchReplacedCode(rounds, words.slice(1));
  if (where === 'published') return benchPublishedChanges(rounds, size === undefined ? undefined : Number(size));
  const costs = changes.map(([what]) => ({
    what,
    entry: [] as number[],
    slice: [] as number[],
    checkpoint: [] as number[],
  }));
  for (let round = 1; round <= rounds; round++) {
    for (const [place, [, from, to]] of changes.entries()) {
      const cost = costOf(from, to);
      const known = costs[place];
      known?.entry.push(cost.entryMs);
      known?.slice.push(cost.sliceMs);
      known?.checkpoint.push(cost.checkpointMs);
    }
    process.stderr.write(`round ${round} of ${rounds}\n`);
  }
  const rows = costs.map(({ what, entry, slice, checkpoint }) => ({
    'a log with 1,000,000 rows': what,
    'the entry, ms': spread(entry),
    'longest slice before and behind it, ms': spread(slice),
    'longest slice of a checkpoint, ms': spread(checkpoint),
  }));
  process.stdout.write(shown(rows));
}

interface Cost {
  readonly entryMs: number;
  readonly sliceMs: number;
  readonly checkpointMs: number;
}

function costOf(from: Feature, to: Feature): Cost {
  const rules: FeatureRegistry = {
    founding: [versionOfFeature(from, 'a1')],
    wanted: [versionOfFeature(to, 'b2')],
    find: (ruled) => (ruled.code === 'a1' ? from : to),
  };
  const ruled = createVersionedMachine(rules, HERE);
  const { machine } = ruled;
  for (let i = 0; i < ENTITIES; i++) {
    const [session, count] = [1 + (i % SESSIONS), 1 + Math.floor(i / SESSIONS)];
    mustApply(machine, {
      index: i + 1,
      timeMs: 1_000,
      command: putCommand({ key: i, value: i * 7, session, number: count }),
    });
  }
  // As after a checkpoint: what was done since the last one is kept to be done again.
  machine.restore(machine.snapshot());
  // A world that runs has none of what this and the rounds before it leave to the garbage collector.
  collectGarbage();
  const beforeMs = longestOf(ruled.chores());
  const opening = machine.opening?.();
  if (opening === undefined) throw new Error('the log has its new rules already');
  const entryMs = costMs(() => machine.apply({ index: ENTITIES + 1, timeMs: 2_000, command: opening }));
  const sliceMs = Math.max(beforeMs, longestOf(ruled.chores()));
  const checkpointMs = longestOf(slicesOf(machine));
  prove(
    ruled.featureVersions().some(({ code }) => code === 'b2'),
    'the log refused the new rules',
  );
  const oneMore = putCommand({ key: ENTITIES, value: 0, session: SESSIONS + 1 });
  const rows = mustApply(machine, { index: ENTITIES + 2, timeMs: 2_000, command: oneMore });
  mustEqual('the number of rows', decodeWith(putShape.value, rows), ENTITIES + 1);
  return { entryMs, sliceMs, checkpointMs };
}

export function longestOf(work: ReturnType<VersionedMachine['chores']> | ReturnType<typeof slicesOf>): number {
  let longestMs = 0;
  for (let isDone = work === undefined; !isDone;) {
    const sliceMs = costMs(() => void (isDone = work?.next().done !== false));
    longestMs = Math.max(longestMs, sliceMs);
  }
  return longestMs;
}

export function costMs(work: () => unknown): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1_000;
}
