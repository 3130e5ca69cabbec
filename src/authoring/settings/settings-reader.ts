// Gives rules the values of one part of settings, for their own time and realm.
//
// `settings-kind.ts` opens one for each state. It works the values out when the calendar changes or an entry turns,
// so a read costs a few comparisons. Copies do that at different moments, so it takes no steps from a rule.
import { InvalidInputError } from '../../base/errors.ts';
import { standIn } from '../../base/sealing/stand-in.ts';
import { DECLARED_STEPS_MAX, withinSteps } from '../../base/step-budget.ts';
import type { CopiedEntry, CopiedZone } from '../../wire/settings/copy-calls.ts';
import { unwatched } from '../../world/tables/table-reader.ts';
import { clockOf, type CopiedCalendar } from './copy-tables.ts';
import { overriddenRows, type Override } from './overridden-rows.ts';
import { realmOfRule } from './rule-realm.ts';
import { appliedSpanOf, applies, byRank, isFor, type Span } from './timeline.ts';
import { type DeclaredSettings, type Tunable, tunableNamed, valueFor } from './tunables.ts';

type Values = Readonly<Record<string, unknown>>;

interface ReadEntry extends CopiedEntry {
  /** Has only this part's values. */
  readonly sets: readonly { readonly tunable: Tunable; readonly value: unknown }[];
}

/** The calendar as it stands between two lessons. */
interface ReadCalendar {
  readonly head: ReturnType<CopiedCalendar['head']>;
  /** By stamp. */
  readonly read: ReadonlyMap<number, ReadEntry>;
  /** These set a value of the part. */
  readonly entries: readonly ReadEntry[];
  readonly zones: readonly CopiedZone[];
  readonly differsByRealm: boolean;
  /** Has the last values of each realm, with the span in which they hold. */
  readonly realms: Map<string, Span & { readonly values: Values }>;
}

export interface ReaderOptions {
  readonly name: string;
  readonly part: DeclaredSettings;
  readonly copy: CopiedCalendar;
  /** A regional rule always runs in its own realm's log. */
  readonly isRegional: boolean;
}

const readers = new WeakMap<object, SettingsReader>();

export class SettingsReader {
  /** Rules find it under the part's name. */
  readonly view: Values;
  readonly #o: ReaderOptions;
  #calendar: ReadCalendar | undefined;

  constructor(options: ReaderOptions) {
    this.#o = options;
    const { columns, sheets } = options.part;
    const view = {};
    for (const own of [...columns.keys(), ...sheets.keys()])
      Object.defineProperty(view, own, { enumerable: true, get: () => this.valuesAt(this.#nowMs(own))[own] });
    this.view = Object.freeze(view);
    readers.set(view, this);
  }

  valuesAt(nowMs: number): Values {
    const head = this.#o.copy.head();
    if (this.#calendar === undefined || this.#calendar.head !== head)
      this.#calendar = aside(() => this.#readCalendar(head));
    const calendar = this.#calendar;
    const own = head?.realm ?? '';
    const realm = calendar.differsByRealm && !this.#o.isRegional ? realmOfRule(own) : own;
    const known = calendar.realms.get(realm);
    if (known !== undefined && known.fromMs <= nowMs && nowMs < known.untilMs) return known.values;
    const found = aside(() => this.#valuesIn(calendar, realm, nowMs));
    calendar.realms.set(realm, found);
    return found.values;
  }

  #nowMs(own: string): number {
    const nowMs = standIn?.watched?.nowMs ?? standIn?.nowMs();
    if (nowMs !== undefined) return nowMs;
    const { name } = this.#o;
    throw new InvalidInputError(
      standIn === undefined
        ? `${name} can only be read while its rule runs: return the values that you need, such as ${name}.${own}`
        : `${standIn.name} has no time, so it can't read ${name}.${own}: let a rule store the value in a row`,
    );
  }

  #readCalendar(head: ReadCalendar['head']): ReadCalendar {
    const { copy } = this.#o;
    const all = copy.entries().map((entry) => {
      const known = this.#calendar?.read.get(entry.stamp);
      return { ...entry, sets: known?.values === entry.values ? known.sets : this.#setsIn(entry) };
    });
    const entries = all.filter(({ sets }) => sets.length > 0);
    return {
      head,
      read: new Map(all.map((entry) => [entry.stamp, entry])),
      entries,
      zones: copy.zones(),
      differsByRealm: entries.some(({ realms, isLocal }) => realms !== null || isLocal),
      realms: new Map(),
    };
  }

  /** During a publish, this log's code may lack a setting or refuse a value. The log then leaves that value out. */
  #setsIn({ values }: CopiedEntry): ReadEntry['sets'] {
    const own = new Map([[this.#o.name, this.#o.part]]);
    return Object.entries(JSON.parse(values) as Values).flatMap(([name, given]) => {
      const tunable = tunableNamed(own, name);
      const value = tunable && valueFor(tunable, given);
      return tunable === undefined || value instanceof InvalidInputError ? [] : [{ tunable, value }];
    });
  }

  #valuesIn({ entries, zones }: ReadCalendar, realm: string, nowMs: number): Span & { readonly values: Values } {
    const { defaults, sheets } = this.#o.part;
    const clock = clockOf(zones, realm);
    const own = entries.filter((entry) => isFor(entry, realm));
    const turns = own.map((entry) => appliedSpanOf(entry, clock)).flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
    const applying = own.filter((entry) => applies(entry, clock, nowMs)).sort(byRank(clock));
    const values: Record<string, unknown> = { ...defaults };
    const overrides = new Map<string, Override[]>(Array.from(sheets.keys(), (name) => [name, []]));
    for (const { tunable, value } of applying.flatMap(({ sets }) => sets)) {
      if (tunable.cell === undefined) values[tunable.own] = value;
      else overrides.get(tunable.own)?.push([tunable.cell.place, tunable.cell.column, value]);
    }
    for (const [name, sheet] of sheets) values[name] = overriddenRows(sheet, overrides.get(name) ?? []);
    return {
      fromMs: Math.max(...turns.filter((atMs) => atMs <= nowMs)),
      untilMs: Math.min(...turns.filter((atMs) => atMs > nowMs)),
      values: Object.freeze(values),
    };
  }
}

/** Returns the values of these parts at a time. `context` has the parts as rules get them. */
export function settingsAt(context: Values, parts: readonly string[], nowMs: number): Values {
  return Object.fromEntries(parts.map((name) => [name, readers.get(context[name] as object)?.valuesAt(nowMs)]));
}

function aside<Result>(work: () => Result): Result {
  return withinSteps('settings', DECLARED_STEPS_MAX, () => unwatched(work));
}
