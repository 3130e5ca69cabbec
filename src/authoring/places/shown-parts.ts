// Which rows of a feature players in sight are shown, and which of their columns: `.seen` behind a column.
//
// `logged-feature.ts` reports each change of such a row, and all of them where a copy becomes primary.
import { InvalidInputError } from '../../base/errors.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import type { Spot } from '../../wire/spot.ts';
import { SEEN_ROW_MAX } from '../../wire/space/things.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import type { Changed } from '../../world/tables/undo-log.ts';
import type { Table as Stored } from '../../world/tables/table.ts';
import type { Audience } from '../../wire/space/audiences.ts';
import { asksForPlayers } from './looks.ts';
import { atlasesIn } from '../maps/world-maps.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { declaresPositions } from '../core/positions.ts';
import type { Row } from '../core/rows.ts';
import type { Reach } from '../core/sight.ts';
import { type Table, having, isTable } from '../core/table.ts';
import { kindOf } from '../core/part-kind.ts';
import type { SomeParts } from '../core/some-part.ts';

interface ShownTable {
  /** `feature.table`. */
  readonly of: string;
  readonly place: string;
  readonly isOfPlayers: boolean;
  readonly columns: readonly string[];
  /** This column says who sees a row. */
  readonly audience: string | undefined;
  /** These players see a row without an audience. `null` means everybody. */
  readonly ifNull: Audience | null;
}

export class ShownParts {
  readonly #tables: ReadonlyMap<string, ShownTable>;

  /** Throws `InvalidInputError` with a sentence for the author. */
  constructor(feature: string, parts: SomeParts) {
    const tables = Object.entries(parts).flatMap(([name, part]) =>
      isTable(part) ? (shownTable(`${feature}.${name}`, part) ?? []) : [],
    );
    this.#tables = new Map(tables.map((table) => [table.of, table]));
  }

  get isEmpty(): boolean {
    return this.#tables.size === 0;
  }

  /** The rows of these tables are wherever their players are. */
  get playerTables(): readonly string[] {
    return [...this.#tables.values()].filter(({ isOfPlayers }) => isOfPlayers).map(({ of }) => of);
  }

  /** The columns that players see of the table `feature.table`; `undefined` if they don't see its rows. */
  columnsOf(table: string): readonly string[] | undefined {
    return this.#tables.get(table)?.columns;
  }

  all(stored: readonly Stored[]): readonly ShownRow[] {
    return stored.flatMap((table) => {
      const shown = this.#tables.get(table.name);
      return shown === undefined
        ? []
        : Array.from(table as unknown as Stored<Row>, (row) => shownRow(shown, keyIn(table, table.keyOf(row)), row));
    });
  }

  /** Of these changes. */
  changed(changes: readonly Changed[], stored: readonly Stored[]): readonly ShownRow[] {
    return changes.flatMap(({ table: of, key, row }) => {
      const [shown, table] = [this.#tables.get(of), stored.find(({ name }) => name === of)];
      return shown === undefined || table === undefined
        ? []
        : [shownRow(shown, keyIn(table, key), row as Row | undefined)];
    });
  }
}

/** The column with this trait in the table that a rule names. Throws `InvalidInputError` where there is none. */
export function partWith(parts: SomeParts, at: string, trait: 'place'): string {
  const [name = ''] = at.split('.');
  const part = parts[name];
  const [column] = isTable(part) ? having(part, trait) : [];
  if (column !== undefined) return column;
  throw new InvalidInputError(
    `${at} has a rule that looks around, but rows of ${name} stand nowhere: add a column t.place`,
  );
}

/** Things are known by what people read of a key, and rows with several keys aren't found by that. */
export function mustHaveOneKey(parts: SomeParts, at: string): void {
  const [name = ''] = at.split('.');
  const part = parts[name];
  if (!isTable(part) || having(part, 'key').length <= 1) return;
  throw new InvalidInputError(
    `${at} has a rule for players who come near, but rows of ${name} have several keys: give them an id: t.id`,
  );
}

/** Returns what a feature's rules can ask about places. */
export function reachOf(plan: FeaturePlan): Reach {
  const { parts, commands, guarantee } = plan;
  if (atlasesIn(parts).length > 0 || Object.values(parts).some((part) => kindOf(plan, part).seesPlaces?.(part)))
    return 'all';
  if (guarantee !== 'regional') return 'none';
  return plan.needsPositions === true || declaresPositions(parts) || Object.values(commands).some(asksForPlayers)
    ? 'caller'
    : 'undeclared';
}

function keyIn(table: Stored, key: Parameters<Stored['factOf']>[0]): unknown {
  return table.factOf(key, undefined).key;
}

function shownRow({ of, place, columns, audience, ifNull }: ShownTable, key: unknown, row: Row | undefined): ShownRow {
  const at = row?.[place] as Spot | number | null | undefined;
  const shown = {
    of,
    key,
    place: at ?? null,
    row: Object.fromEntries(columns.map((name) => [name, row?.[name] ?? null])),
  };
  if (audience === undefined) return shown;
  const to = (row === undefined ? null : (row[audience] ?? ifNull)) as Audience | Audience[number] | null;
  return { ...shown, shownTo: typeof to === 'object' ? to : [to] };
}

function shownTable(of: string, table: Table): ShownTable | undefined {
  const seen = having(table, 'seen');
  if (seen.length === 0) return undefined;
  const [place = ofPlayer(table), other] = having(table, 'place');
  if (place === undefined)
    throw new InvalidInputError(
      `players see rows of ${of} where these stand: add a column t.place, or make a player the key`,
    );
  if (other !== undefined)
    throw new InvalidInputError(`a row of ${of} stands in one place: only one column can be t.place`);
  const columns = seen.filter((name) => name !== place);
  const characters = [...new Set([...having(table, 'key'), ...columns])].reduce(
    (sum, name) => sum + name.length + 4 + longest(formOf(schemaIn(table, name))),
    2,
  );
  if (characters > SEEN_ROW_MAX) {
    throw new InvalidInputError(
      `what players see of a row has at most ${SEEN_ROW_MAX} characters, and one of ${of} can have ${characters}: make texts shorter, or show fewer columns`,
    );
  }
  const [isOfPlayers, ifNull] = [having(table, 'place').length === 0, table.isPublicIfNull === true ? null : []];
  return { of, place, isOfPlayers, columns, audience: table.audience, ifNull };
}

/** A row with a player for its key is where the player is. */
export function ofPlayer(table: Table): string | undefined {
  const keys = having(table, 'key');
  return keys.length === 1 && keys[0] === 'player' ? keys[0] : undefined;
}

function schemaIn({ columns }: Table, name: string) {
  return columns[name]?.['~column'].schema ?? {};
}

/** Characters of a value as JSON, at most. */
export function longest(form: Form): number {
  switch (form.kind) {
    case 'decimal':
    case 'integer':
      return 17;
    case 'text':
      // A quotation mark needs another character before it.
      return 2 * form.max + 2;
    case 'word':
      return Math.max(...form.words.map((word) => word.length + 2));
    case 'list':
      return 2 + form.max * (longest(form.of) + 1);
    case 'optional':
      return Math.max(4, longest(form.of));
    case 'object':
      return Object.entries(form.fields).reduce((sum, [name, field]) => sum + name.length + 4 + longest(field), 2);
    case 'any':
      return form.looks === undefined ? Infinity : longest(form.looks);
    case 'flag':
    case 'nothing':
      return 5;
  }
}
