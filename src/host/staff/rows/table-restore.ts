// Previews the restore of one table in a running world, and carries a preview out.
//
// `restore-command.ts` gives it the table's past. Each method throws `StartError` if the world can't answer in full.
import { StartError } from '../../../adapters/node/start-error.ts';
import { shortened } from '../../../base/shortened.ts';
import { logsOfTable } from '../../../services/outside/table-search.ts';
import type { RowValues } from '../../../wire/personal.ts';
import {
  FIND_ROWS,
  FOUND_MAX,
  type FoundRow,
  RESTORE,
  type RestoredRow,
  type RowResult,
  type RowSearch,
  type SortKey,
  unpackedResults,
} from '../../../wire/staff/row-search.ts';
import { RowKey } from '../../../world/tables/compound-key.ts';
import { keysOf } from '../../../world/tables/plan.ts';
import { type CommandPorts, EXIT_NOT_DONE } from '../../core/commands.ts';
import { count, plainText, printResult } from '../../core/lines.ts';
import { waitFor } from '../../core/waits.ts';
import type { World } from '../../core/world-folder.ts';
import { callWorld, sentenceOf } from '../calls.ts';
import type { AnswerOf, ArgsOf, CallName } from '../operator-calls.ts';
import type { PastTable } from './past-table.ts';
import { sendChanges } from './restore-calls.ts';
import { absentLogs, changesText } from './row-commands.ts';
import { type Difference, differencesOf, type RestoredTable } from './row-differences.ts';
import { type RestoreScope, SavedPreview } from './saved-preview.ts';

/** The text lists this many rows of each kind. `--json` has all. */
const LISTED_MAX = 10;
const LINE_MAX = 200;
/** A row may have to wait for another row's unique value, or for a zone that checks a pointer. */
const ROUNDS_MAX = 5;
const PAUSE_MS = 300;
const GO_ON = 'Run the same command again to go on. No row is restored twice.';
const LEFT_BECAUSE = {
  changed: 'it has changed since the preview',
  sent: 'an earlier run may have restored it. Look at a new preview',
  elsewhere: 'it keeps moving, or the row that it belongs to is gone or in another zone',
} as const;

export interface TableRestoreOptions extends RestoredTable, CommandPorts {
  readonly world: Pick<World, 'folder' | 'topology'>;
  readonly scope: RestoreScope & { readonly atMs: number };
  readonly past: PastTable;
  readonly isJson: boolean;
}

export class TableRestore {
  readonly #o: TableRestoreOptions;
  readonly #at: string;
  #isMoving = false;

  constructor(options: TableRestoreOptions) {
    this.#o = options;
    this.#at = new Date(options.scope.atMs).toISOString();
  }

  async preview(): Promise<number> {
    const { world, scope, past, terminal, isJson } = this.#o;
    const { rows, erased } = await this.#compare();
    const groups = Object.groupBy(rows, ({ kind, fault }) => (fault === undefined ? kind : 'refused'));
    const { added = [], changed = [], removed = [], refused = [] } = groups;
    const open = [...added, ...changed, ...removed];
    const preview = open.length === 0 ? null : SavedPreview.save(world.folder, scope, open);
    const lists = Object.entries({ added, changed, removed, refused });
    const [newColumns, lostColumns] = [[...past.newColumns], [...past.lostColumns]];
    const shown = Object.fromEntries(lists.map(([kind, some]) => [kind, some.map((row) => this.#shown(row))]));
    const counts = lists.map(([kind, { length }]) => `${length.toLocaleString('en')} ${kind}`);
    printResult(
      terminal,
      isJson,
      { preview, atMs: scope.atMs, ...shown, erased, isMoving: this.#isMoving, newColumns, lostColumns },
      [
        `${scope.table} as of ${this.#at}: ${counts.join(', ')}.`,
        ...lists.flatMap(([kind, some]) => this.#lines(kind, some)),
        ...this.#notes(erased),
        ...newColumns.map(
          (name) => `The column ${name} is newer. Rows keep its value, and added rows get its default.`,
        ),
        ...lostColumns.map((name) => `The column ${name} no longer exists, so its values don't come back.`),
        preview === null
          ? 'There is nothing to restore.'
          : `Nothing is done yet. To do it, run: bluemarble rows restore ${scope.table} --do ${preview} --why "…"`,
      ],
    );
    return 0;
  }

  async carryOut(saved: SavedPreview, why: string): Promise<number> {
    const { world, feature, table, scope, terminal, isJson, clock } = this.#o;
    const logs = logsOfTable(world.topology, feature, scope.table);
    const call = (log: string, rows: readonly RestoredRow[]) => this.#restore(log, rows, why);
    const earlier = saved.doneCount;
    for (let round = 1; ; round++) {
      const { rows, erased } = await this.#compare();
      const open = rows.filter((row) => row.fault === undefined && saved.stateOf(row) === 'open');
      const results = await sendChanges(open, { feature, table, logs, call, begin: (some) => saved.begin(some) });
      if (typeof results === 'string') throw new StartError(`${results} ${GO_ON}`);
      if (round < ROUNDS_MAX && isWorthRepeating([...results.values()])) {
        await waitFor(clock, PAUSE_MS).over;
        continue;
      }
      const left = rows.flatMap((row) => leftRow(row, saved, results.get(row.name)) ?? []);
      const [restored, previewed] = [saved.doneCount - earlier, saved.size];
      printResult(
        terminal,
        isJson,
        { previewed, restored, earlier, erased, isMoving: this.#isMoving, left: left.map((row) => this.#shown(row)) },
        [
          `Restored ${restored.toLocaleString('en')} of ${count(previewed, 'row')} of ${scope.table}.`,
          ...(earlier === 0 ? [] : [`An earlier run had restored ${count(earlier, 'row')}.`]),
          ...this.#lines('left', left),
          ...this.#notes(erased),
        ],
      );
      const mayHaveMissed = this.#isMoving && saved.doneCount < previewed;
      return left.length === 0 && !mayHaveMissed ? 0 : EXIT_NOT_DONE;
    }
  }

  /** It only counts the rows of erased players, because even a key may be their text. */
  async #compare(): Promise<{ readonly rows: readonly Difference[]; readonly erased: number }> {
    const { scope, clock } = this.#o;
    const [erased, read] = [await this.#erasedPlayers(), (where: RowValues) => this.#read(where)];
    const all = await differencesOf({ ...this.#o, where: scope.where, erased, nowMs: clock.wallMs(), read });
    const rows = all.filter(({ isErased }) => !isErased);
    return { rows, erased: all.length - rows.length };
  }

  async #erasedPlayers(): Promise<ReadonlySet<number>> {
    const players = new Set<number>();
    for (let before: number | undefined = Number.MAX_SAFE_INTEGER; before !== undefined;) {
      const { erasures }: AnswerOf<'erasures.list'> = await this.#ask('erasures.list', { before });
      for (const { player } of erasures) players.add(player);
      before = erasures.at(-1)?.number;
    }
    return players;
  }

  async #read(where: RowValues): Promise<readonly FoundRow[]> {
    const rows: FoundRow[] = [];
    let after: SortKey = null;
    do {
      const search: RowSearch = { of: this.#o.scope.table, where, after, max: FOUND_MAX, hidden: true };
      const page = await this.#ask(FIND_ROWS, search);
      if (page.absent.length > 0) throw new StartError(`The restore can't see the whole table. ${absentLogs(page)}`);
      rows.push(...page.rows);
      after = page.next;
      this.#isMoving ||= page.isMoving;
    } while (after !== null);
    return rows;
  }

  async #ask<Name extends CallName>(call: Name, args: ArgsOf<Name>): Promise<AnswerOf<Name>> {
    const { world, scope, clock } = this.#o;
    const outcome = await callWorld(world, { call, args, region: scope.region }, clock);
    if (outcome.kind === 'done') return outcome.value;
    throw new StartError(
      sentenceOf(call, '', outcome.kind === 'rejected' ? outcome : { kind: 'unavailable', retryAfterMs: 0 }),
    );
  }

  async #restore(region: string, rows: readonly RestoredRow[], why: string): Promise<readonly RowResult[] | string> {
    const { world, feature, table, clock } = this.#o;
    const [call, args] = [`${feature.name}.${RESTORE}`, { table, at: this.#at, rows }] as const;
    const outcome = await callWorld(world, { call, args, region, why }, clock);
    if (outcome.kind === 'done' && outcome.value !== null) return unpackedResults(outcome.value);
    if (outcome.kind === 'rejected' || outcome.kind === 'unavailable') return sentenceOf(call, '', outcome);
    throw new StartError(`The answer for ${count(rows.length, 'row')} didn't come in time. ${GO_ON}`);
  }

  #notes(erased: number): readonly string[] {
    return [
      ...(erased === 0 ? [] : [`This leaves out ${count(erased, 'row')} with erased players.`]),
      ...(this.#isMoving
        ? ['Rows were moving between logs. After the restore, a new preview shows any that it missed.']
        : []),
    ];
  }

  #shown({ region, key, edit: { was, set }, fault }: Difference) {
    return { region, key: new RowKey(keysOf(this.#o.plan)).shown(key), was, set, why: fault };
  }

  #lines(kind: string, rows: readonly Difference[]): readonly string[] {
    const lines = rows.slice(0, LISTED_MAX).map((row) => {
      const { region, key, was, set, why } = this.#shown(row);
      const what = why ?? (was && set ? changesText(was, set) : JSON.stringify(was ?? set));
      return plainText(shortened(`  ${kind} row ${key}${region === null ? '' : ` in ${region}`}: ${what}`, LINE_MAX));
    });
    const more = rows.length - lines.length;
    return more === 0 ? lines : [...lines, `  ${kind}: ${more.toLocaleString('en')} more, which --json lists`];
  }
}

function isWorthRepeating(results: readonly RowResult[]): boolean {
  return (
    results.includes('elsewhere') || (results.includes('done') && results.some((each) => typeof each === 'object'))
  );
}

/** Returns a previewed row that still differs, with the reason as its fault. */
function leftRow(row: Difference, saved: SavedPreview, result: RowResult | undefined): Difference | undefined {
  const end = result ?? saved.stateOf(row);
  if (end === 'done' || end === 'other') return undefined;
  return end === 'open' ? row : { ...row, fault: typeof end === 'object' ? end.refused : LEFT_BECAUSE[end] };
}
