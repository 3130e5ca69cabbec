// A table with one row for each player, as the source of a mirror.
//
// `mirror(feature, 'table')` makes it. Rows travel by column name, because two logs never change their rules together.
import { InvalidInputError } from '../../base/errors.ts';
import { type AnyColumn, type Columns, keptSchema } from '../../wire/columns.ts';
import { SENDER_PREFIX } from '../../wire/events/mirrors.ts';
import { decodeWith, encodeWith, type Schema } from '../../wire/schema.ts';
import { describedVersion } from '../../world/core/feature-versions.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { SomeFeature } from '../core/plan.ts';
import type { ReadRows, Row } from '../core/rows.ts';
import type { MirrorSource, Sender } from './mirror-source.ts';
import { isTable } from '../core/table.ts';

/** The methods by which a regional rule reads the mirror of a table. */
export interface MirroredTable<Row> {
  /** Returns the player's row, or `undefined` if the player has none or `status` isn't `ready`. */
  get(player: number): Readonly<Row> | undefined;
}

/** A feature's name has 32 characters at most, so a sender's name shows only this many of its table's. */
const SHOWN_NAME_MAX = 12;

/** Throws `InvalidInputError` unless a region can mirror the table. */
export function mirroredTable(feature: SomeFeature, table: string): MirrorSource<MirroredTable<Row>> {
  const columns = columnsToMirror(feature, table);
  return {
    senderIn(names, asker) {
      const name = names.of(feature, asker);
      const part = names.partsOf(name)?.[table];
      return { ...senderOf(name, table, columns), isOwned: isTable(part) && part.owner !== undefined };
    },
    read: (row) => byName(columns, row as Row),
    understands: (row) =>
      Object.entries(columns).every(([name, column]) => sentIn(row as Row, name, column) !== undefined),
    methods: (valueOf) => ({ get: (player) => valueOf(player) as Row | undefined }),
  };
}

function columnsToMirror({ guarantee, parts }: SomeFeature, table: string): Columns {
  if (guarantee !== 'linearizable')
    throw new InvalidInputError(
      `mirror() copies tables of linearizable features, and that of "${table}" is ${guarantee}`,
    );
  const part = Object.hasOwn(parts, table) ? parts[table] : undefined;
  if (!isTable(part))
    throw new InvalidInputError(`mirror() finds no table "${table}" in its feature: name one that it has`);
  const facts = Object.entries(part.columns).map(([name, column]) => ({ name, ...column['~column'] }));
  const keys = facts.filter(({ traits }) => traits.includes('key'));
  if (keys.length > 1 || keys[0]?.personal?.kind !== 'player')
    throw new InvalidInputError(`a mirror has one row for each player: make t.player.key the only key of "${table}"`);
  const raw = facts.find(({ schema }) => schema.form === undefined);
  if (raw === undefined) return part.columns;
  throw new InvalidInputError(
    `a mirror can't copy the raw bytes in "${table}.${raw.name}": move them to another table`,
  );
}

function senderOf(feature: string, table: string, columns: Columns): Sender {
  const fullName = `${feature}.${table}`;
  const shown = table.replaceAll(/\W/g, '').slice(0, SHOWN_NAME_MAX);
  const schema = keptSchema(columns) as Schema<unknown>;
  return {
    name: `${SENDER_PREFIX}${shown}-${describedVersion(fullName).toString(36)}`,
    needs: [feature],
    open(needed) {
      const { undoLog, reading } = needed.get(feature) as FeatureState;
      return {
        undoLog,
        changed: () => undoLog.changed().flatMap(({ table: name, key }) => (name === fullName ? [key as number] : [])),
        of(player) {
          const row = (reading[table] as ReadRows).get(player);
          // This gives a written row the same order of fields as a loaded one.
          return row && decodeWith(schema, encodeWith(schema, row));
        },
      };
    },
  };
}

/** Reads a row as `publish` would convert it: renamed columns keep their values, and new ones get their defaults. */
function byName(columns: Columns, sent: Row): Row {
  return Object.fromEntries(
    Object.entries(columns).map(([name, column]) => [name, converted(sentIn(sent, name, column), column)]),
  );
}

function sentIn(sent: Row, name: string, { '~column': { formerly = name } }: AnyColumn): unknown {
  const sentAs = [name, formerly].find((each) => Object.hasOwn(sent, each));
  return sentAs === undefined ? undefined : sent[sentAs];
}

function converted(value: unknown, column: AnyColumn): unknown {
  const { initial = null, fields } = column['~column'];
  if (value === undefined) return initial;
  if (fields === undefined || typeof value !== 'object' || value === null) return value;
  return Array.isArray(value) ? value.map((each) => converted(each, column)) : byName(fields, value as Row);
}
