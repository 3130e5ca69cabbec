// Calls that every log answers by itself: which rows say something of a player, corrections of rows by staff,
// the release of goods that a removed feature holds, and the commands for skipped events.
//
// `outside-calls.ts` finds them here. Their caller names the log, a group or a region. Staff correct only rows of the studio's own features,
// and only if these are still as they were seen.
import type { Clock } from '../../runtime/ports.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import { RELEASE_GOODS, releaseGoods } from '../../wire/economy/held-goods.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { areEdits, EDIT_ROWS, editRows, FIND_PERSONAL, findPersonal, STORE_AS_LOG } from '../../wire/personal.ts';
import { FIND_PLAYED, findPlayed } from '../../wire/accounts/played.ts';
import { DROP_EVENTS, dropEvents, RETRY_EVENTS, retryEvents } from '../../wire/events/skipped-events.ts';
import { isOwnFeature, studioFeatures } from '../../world/core/stock-mark.ts';
import type { Correctable, Correction } from '../../world/rows/corrections.ts';
import type { Feature } from '../../world/core/feature.ts';
import { type GroupCall, isOfStore } from '../calls/group-calls.ts';
import type { Topology } from '../topology/topology.ts';
import type { Outcome } from '../../base/errors.ts';
import { serviceQuery } from '../../wire/calls/command.ts';
import {
  CORRECT,
  FIND_ROWS,
  findRows,
  isSameValue,
  type LogRows,
  RESTORE,
  type RestoredRow,
  type RowCorrection,
  type RowSearch,
  type RowsRestore,
} from '../../wire/staff/row-search.ts';
import { searchTable } from './table-search.ts';
import { hidesValues, lacksPlayers, playersNamedIn, readableBy } from '../../wire/personal-marks.ts';
import { NOBODY, visibleRow } from '../../world/rows/row-filter.ts';

export interface RowCallsOptions {
  readonly topology: Pick<Topology, 'groups' | 'regions'>;
  readonly features: () => readonly Feature[];
  readonly clock: Clock;
}

type TablePlan = Parameters<typeof visibleRow>[0];

const common = { feature: { name: '$rows', promise: 'linearizable' }, by: 'operator', ack: 'quorum' } as const;
const CALLS: ReadonlyMap<string, Omit<GroupCall, 'group'>> = new Map([
  [FIND_PERSONAL, { ...common, ...findPersonal, name: FIND_PERSONAL, mode: 'query' }],
  [FIND_PLAYED, { ...common, ...findPlayed, name: FIND_PLAYED, mode: 'query' }],
  [FIND_ROWS, { ...common, ...findRows, name: FIND_ROWS, mode: 'query' }],
  [EDIT_ROWS, { ...common, ...editRows, name: EDIT_ROWS, mode: 'command' }],
  [RELEASE_GOODS, { ...common, ...releaseGoods, name: RELEASE_GOODS, mode: 'command' }],
  [RETRY_EVENTS, { ...common, ...retryEvents, name: RETRY_EVENTS, mode: 'command' }],
  [DROP_EVENTS, { ...common, ...dropEvents, name: DROP_EVENTS, mode: 'command' }],
] as [string, Omit<GroupCall, 'group'>][]);

/** Without its log. */
export function rowCallNamed(name: string): Omit<GroupCall, 'group'> | undefined {
  return CALLS.get(name);
}

export class RowCalls {
  readonly #o: RowCallsOptions;

  constructor(options: RowCallsOptions) {
    this.#o = options;
  }

  /** `log`: the name of a group or a region, or `STORE_AS_LOG`. */
  find(name: string, log: string | undefined): GroupCall | undefined {
    const call = CALLS.get(name);
    if (call?.mode === 'query' && log === STORE_AS_LOG)
      return { ...call, feature: { ...call.feature, promise: 'tunable' }, group: STORE };
    return call && { ...call, group: this.#o.topology.groups.find((group) => group.name === log)?.number };
  }

  /** Returns whether a search shows as much as `rows-of` does, which only operators may ask. */
  isWide({ of, where, hidden }: RowSearch): boolean {
    const feature = this.#featureOf(of);
    const isBuiltIn = feature !== undefined && studioFeatures([feature]).length === 0;
    return hidden === true || Object.keys(where ?? {}).length === 0 || isBuiltIn;
  }

  /** `send` asks one log. */
  search(
    search: RowSearch,
    region: string | undefined,
    send: (call: GroupCall, log: number, body: Uint8Array) => Promise<Outcome<unknown>>,
  ): ReturnType<typeof searchTable> {
    const { topology, clock } = this.#o;
    const feature = this.#featureOf(search.of);
    const ask = (log: number) => {
      const name = log === STORE ? `${feature?.name}.${FIND_ROWS}` : FIND_ROWS;
      const logName = log === STORE ? STORE_AS_LOG : topology.groups.find(({ number }) => number === log)?.name;
      const body = serviceQuery({ name, shape: findRows }, search);
      return send(this.find(FIND_ROWS, logName) as GroupCall, log, body) as Promise<Outcome<LogRows>>;
    };
    return searchTable(search, { topology, feature, region, clock, ask });
  }

  #featureOf(of: string): Feature | undefined {
    return this.#o.features().find(({ name }) => name === of.split('.', 1)[0]);
  }

  /** Why staff can't make such a correction; `undefined` for all other calls. */
  faultIn(name: string, args: unknown): string | undefined {
    if (name !== EDIT_ROWS) return undefined;
    const nowMs = this.#o.clock.wallMs();
    const features = this.#o.features();
    if (!areEdits(args)) return 'args must be a list of { of, key, was, set }';
    return args
      .map(({ of, was, set }) => faultOf(features, of, { before: was, set, nowMs }))
      .find((fault) => fault !== undefined);
  }

  /** Returns whether a corrected row may name players whom its call leaves out. One could be the caller's own. */
  omitsPlayers({ name, feature }: GroupCall, args: unknown): boolean {
    const omits = (of: string, was: unknown): boolean =>
      lacksPlayers({ kind: 'fields', of: this.#planOf(of)?.personal ?? {} }, was);
    if (name === EDIT_ROWS) return areEdits(args) && args.some(({ of, was }) => omits(of, was));
    const given = args as RowCorrection;
    return name.endsWith(`.${CORRECT}`) && omits(`${feature.name}.${given.table}`, given.was);
  }

  /** Returns whether a correction's answer would tell of hidden values. A wrong guess in `was` gets another answer. */
  revealsHidden({ name, feature }: GroupCall, args: unknown): boolean {
    if (name === EDIT_ROWS) return areEdits(args) && args.some(({ of, was }) => !isExported(this.#planOf(of), was));
    if (!name.endsWith(`.${CORRECT}`)) return false;
    const { table, was } = args as RowCorrection;
    const plan = this.#planOf(`${feature.name}.${table}`);
    return plan !== undefined && !isSameValue(visibleRow(plan, was), was);
  }

  /** Leaves each column that has hidden values out of a preview's rows. */
  visibleIn(preview: Preview): Preview {
    const plans = this.#o.features().flatMap((each) => [...((each as Partial<Correctable>).plans?.values() ?? [])]);
    const marks = new Map(plans.map(({ name, personal }) => [name, personal]));
    const rows = preview.rows.map((fact) => {
      const shown = Object.entries(fact.row ?? {}).filter(([column]) => {
        const mark = marks.get(fact.of)?.[column];
        return mark === undefined || !hidesValues(mark);
      });
      return { ...fact, row: fact.row && Object.fromEntries(shown) };
    });
    return { ...preview, rows };
  }

  #planOf(of: string): TablePlan | undefined {
    return (this.#featureOf(of) as Partial<Correctable> | undefined)?.plans?.get(of.split('.')[1] ?? '');
  }

  /** Whom corrected rows are about; `undefined` for all other calls. */
  playersIn({ name, feature: called }: GroupCall, args: unknown): readonly number[] | undefined {
    if (changesRows(name)) {
      const given = args as RowCorrection | RowsRestore;
      const rows = ('rows' in given ? given.rows : [given]).flatMap(({ was, set }) => [was ?? {}, set ?? {}]);
      const feature = called as Partial<Correctable>;
      return [...new Set(rows.flatMap((row) => feature.playersIn?.(given.table, row) ?? []))];
    }
    if (name !== EDIT_ROWS || !areEdits(args)) return undefined;
    const features = this.#o.features();
    return [
      ...new Set(
        args.flatMap(({ of, was }) => {
          const { feature, table } = located(features, of);
          return feature?.playersIn(table, was) ?? [];
        }),
      ),
    ];
  }
}

/** Returns a call's arguments for its record. Players can export that record, so it has no hidden column. */
export function withoutHiddenColumns({ name, feature }: GroupCall, args: unknown): unknown {
  if (!changesRows(name)) return args;
  const given = args as RowCorrection | RowsRestore;
  const marks = (feature as Partial<Correctable>).plans?.get(given.table)?.personal ?? {};
  // A long record is cut, so the new values come first.
  const shown = ({ was, set }: Pick<RestoredRow, 'was' | 'set'>) => ({
    set: set && readableBy(marks, set, NOBODY),
    was: was && readableBy(marks, was, NOBODY),
  });
  if (!name.endsWith(RESTORE)) return { table: given.table, ...shown(given as RowCorrection) };
  return { ...given, rows: (given as RowsRestore).rows.map(shown) };
}

/** `$edit-rows` takes rows from a player's export, which has that player's own withheld values. */
function isExported(plan: TablePlan | undefined, was: RowCorrection['was']): boolean {
  const marks = plan?.personal ?? {};
  return [NOBODY, ...playersNamedIn(marks, was)].some((player) => isSameValue(readableBy(marks, was, player), was));
}

function changesRows(call: string): boolean {
  return call.endsWith(`.${CORRECT}`) || call.endsWith(`.${RESTORE}`);
}

function faultOf(features: readonly Feature[], of: string, correction: Omit<Correction, 'table'>): string | undefined {
  const { feature, table } = located(features, of);
  return feature === undefined
    ? `rows of ${of} are corrected by calls, such as holdings.give, and not by hand`
    : feature.editFault({ table, ...correction });
}

/** `of`: as `feature.table`. */
function located(
  features: readonly Feature[],
  of: string,
): { readonly feature: Correctable | undefined; readonly table: string } {
  const [name = '', table = ''] = of.split('.', 2);
  const feature = features.find((each) => each.name === name);
  // A stock feature throws at rows that it could not have written.
  const isCorrectable =
    feature !== undefined && isOwnFeature(feature) && !isOfStore({ feature }) && 'editFault' in feature;
  return { feature: isCorrectable ? (feature as Feature & Correctable) : undefined, table };
}
