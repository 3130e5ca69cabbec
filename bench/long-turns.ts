// Measures the turns of a log that may grow with its state, by the processor time of the thread that answers players.
import { feature, t, table, world } from '../src/index.ts';
import { slicesOf } from '../src/protocols/state-machine.ts';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE } from '../src/wire/calls/command.ts';
import { atOnce } from '../src/base/slices.ts';
import { type FeatureRegistry, versionOfFeature } from '../src/world/core/feature-versions.ts';
import type { Feature } from '../src/world/core/feature.ts';
import { crafting } from '../src/demo/crafting.ts';
import { wilds } from '../src/demo/wilds.ts';
import { createVersionedMachine, type VersionedMachine } from '../src/world/group-machine.ts';
import type { TablesState } from '../src/world/tables/of-tables.ts';
import type { Table } from '../src/world/tables/table.ts';
import { collectGarbage } from './heap.ts';
import { costMs, longestOf } from './rules-change.ts';
import { mustBeDone, mustEqual, prove } from './proof.ts';
import { spread, table as shown } from './spread.ts';

const HERE = { number: 101, name: 'eu', otherRegions: [], homeOf: () => undefined };
const SIZES = [100_000, 1_000_000];

type Features = readonly Feature[];

const cases: Readonly<Record<string, (rows: number) => number>> = {
  'a publish, with t.place': (rows) =>
    publishMs(
      filled([placed(), placed()], 'herd.rows', rows, (id) => ({
        id,
        at: { lat: (id % 1_000) * 3_000, lon: Math.floor(id / 1_000) * 3_000, up: 0 },
      })),
    ),
  'a publish, with .foundBy': (rows) => publishMs(filled([worded(), worded()], 'herd.rows', rows, (id) => ({ id }))),
  'a publish, with a migration': (rows) => publishMs(filled(migrated(), 'herd.rows', rows, (id) => ({ id }))),
  'a rename beside overdue rows': (rows) =>
    publishMs(
      filled([timed(false), timed(true)], 'herd.$again', rows, (id) => ({
        at: 'rows.endsAt',
        key: String(id),
        atMs: 9e12,
        forMs: 1,
      })),
    ),
  'the first page of a stock table': (rows) => {
    const log = filled([[wilds as Feature]], 'wilds.wounds', rows, (id) => ({
      beast: (id * 7_919) % 1_000_003,
      player: 1 + (id % 1_000),
      damage: 1,
    }));
    return costMs(() =>
      mustEqual('the size of the page', tableOf(log, 'wilds.wounds').inOrder(undefined, { max: 100 }).length, 100),
    );
  },
  "a studio's query that adds up a table": (rows) => {
    const { machine } = filled([worded()], 'herd.rows', rows, (id) => ({ id }));
    const query = encodeQuery({ player: 0, call: 'herd.audit', args: new Uint8Array(0) });
    return costMs(() => mustBeDone('herd.audit', decodeReply(machine.query(query, 1, 1))));
  },
  'an exception without an undo log': (rows) => {
    const features = worded().map(({ undoLog: _, ...rest }) => rest);
    const log = filled([features], 'herd.rows', rows, (id) => ({ id }));
    atOnce(slicesOf(log.machine));
    return serveMs(log, 'herd.fail', 'faulty-call');
  },
  'crafting after a restore': (rows) => {
    const workshop = { gatherAtMs: 0, busyUntilMs: 0, materials: [], jobs: [] };
    const log = filled([[crafting as Feature]], 'workshops', rows, (player) => ({ player, ...workshop }));
    return serveMs(log, 'crafting.wentBack', 'done');
  },
};

/** Its words are parts of the names of cases, all when there are none. */
export async function benchLongTurns(rounds: number, words: readonly string[]): Promise<void> {
  const chosen = Object.entries(cases).filter(([name]) => words.length === 0 || words.some((w) => name.includes(w)));
  const rows = chosen.map(([turn, measure]) => {
    const figures = SIZES.map((size) => {
      const runs = Array.from({ length: rounds }, () => measure(size));
      return [`${size} rows, ms`, spread(runs)] as const;
    });
    return { turn, ...Object.fromEntries(figures) };
  });
  process.stdout.write(shown(rows));
}

function placed(): Features {
  return world({ herd: feature('regional', { rows: table({ id: t.id, at: t.place }) }) });
}

function worded(): Features {
  const rows = table({ id: t.id }).foundBy({ group: ({ id }) => [id % 50_000] });
  const herd = feature('linearizable', { rows })
    .queriesBy('operator', { audit: (call) => call.rows.all().reduce((sum, { id }) => sum + id, 0) })
    .commandsBy('service', {
      fail(): void {
        throw new Error('a mistake');
      },
    });
  return world({ herd });
}

function migrated(): readonly Features[] {
  const plain = world({ herd: feature('linearizable', { rows: table({ id: t.id }) }) });
  return [
    plain,
    plain.map((each) => ({ ...each, version: 2, migrate: { [each.version]: (state: unknown) => state } })),
  ];
}

function timed(isRenamed: boolean): Features {
  const other = isRenamed ? table({ id: t.id, gold: t.int.was('coins') }) : table({ id: t.id, coins: t.int });
  const parts = { rows: table({ id: t.id, endsAt: t.time }), other };
  return world({ herd: feature('linearizable', parts).at('rows.endsAt', () => {}) });
}

/** A log with the rules of the first file, which wants those of the last. `rowOf` counts from 1. */
function filled(
  files: readonly Features[],
  name: string,
  rows: number,
  rowOf: (id: number) => object,
): VersionedMachine {
  const versionsOf = (file: number) => (files[file] ?? []).map((each) => versionOfFeature(each, String(file)));
  const rules: FeatureRegistry = {
    founding: versionsOf(0),
    wanted: versionsOf(files.length - 1),
    find: (ruled) => files[Number(ruled.code)]?.find((each) => each.name === ruled.name),
  };
  const log = createVersionedMachine(rules, HERE);
  const stored = tableOf(log, name);
  const undoLogs = log.parts().flatMap(({ state }) => (state as Partial<TablesState>).undoLog ?? []);
  for (let id = 1; id <= rows; id++) {
    stored.insert(rowOf(id));
    for (const undoLog of undoLogs) {
      undoLog.commit();
      undoLog.take();
    }
  }
  collectGarbage();
  return log;
}

function tableOf(log: VersionedMachine, name: string): Table {
  const all = log.parts().flatMap(({ state }) => (state as Partial<TablesState>).tables ?? []);
  const found = all.find((each) => each.name === name);
  if (found === undefined) throw new Error(`the log has no table ${name}`);
  return found as Table;
}

/** The longest of the slices before the change, and its entry. */
function publishMs(log: VersionedMachine): number {
  const sliceMs = longestOf(log.chores());
  const command = log.machine.opening?.();
  if (command === undefined) throw new Error('the log has its new rules already');
  const entryMs = costMs(() => log.machine.apply({ index: 1, timeMs: 1, command }));
  prove(
    log.featureVersions().some(({ code }) => code === '1'),
    'the log refused the new rules',
  );
  return Math.max(sliceMs, entryMs);
}

/** `expected` is `done`, or the reason of a refusal. */
function serveMs({ machine }: VersionedMachine, call: string, expected: string): number {
  const command = encodeCommand({ ...OF_A_SERVICE, call, args: new Uint8Array(0) });
  return costMs(() => {
    const reply = decodeReply(machine.apply({ index: 1, timeMs: 1, command }).reply);
    mustEqual(`the outcome of ${call}`, reply.kind === 'done' ? reply.kind : reply.reason, expected);
  });
}
