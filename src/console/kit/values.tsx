// Shows any answer of a call: a list of rows as a table, and an object as names with their values.
import type { ComponentChildren, JSX } from 'preact';
import { isObject } from '../../wire/json-checks.ts';
import type { CsvValue } from './csv.ts';
import { DownloadCsv, Facts, Table } from './parts.tsx';
import { PlayerLink } from './players.tsx';
import { count, isDate, labelOf, valueText } from './words.ts';

type Row = Readonly<Record<string, unknown>>;

/** The download has all rows. */
const ROWS_SHOWN_MAX = 200;

/** `name` labels a table, and names its download. */
export function Value({ value, name }: { readonly value: unknown; readonly name: string }): JSX.Element {
  if (areRows(value)) return <Rows rows={value} name={name} />;
  if (!isObject(value)) return <p>{valueText(value)}</p>;
  const fields = Object.entries(value);
  return (
    <>
      <Facts rows={fields.map(([field, each]) => !areRows(each) && [labelOf(field), cellOf(each, field)])} />
      {fields.map(([field, each]) => areRows(each) && <Rows rows={each} name={field} />)}
    </>
  );
}

function Rows({ rows, name }: { readonly rows: readonly Row[]; readonly name: string }): JSX.Element {
  const columns = columnsOf(rows);
  return (
    <>
      <div class="heading">
        <small>{`${labelOf(name)}: ${count(rows.length, 'row')}${rows.length > ROWS_SHOWN_MAX ? `, the first ${ROWS_SHOWN_MAX} shown` : ''}`}</small>
        <DownloadCsv
          name={name}
          rows={() => [columns, ...rows.map((row) => columns.map((column) => csvValue(row[column], column)))]}
        />
      </div>
      <Table
        label={`Rows of ${name}`}
        rows={rows.slice(0, ROWS_SHOWN_MAX)}
        empty=""
        columns={columns.map((column) => ({ title: labelOf(column), cell: (row: Row) => cellOf(row[column], column) }))}
      />
    </>
  );
}

export function columnsOf(rows: readonly Row[]): readonly string[] {
  return [...new Set(rows.flatMap((row) => Object.keys(row)))];
}

export function cellOf(value: unknown, name: string): ComponentChildren {
  return name === 'player' && typeof value === 'number' && value > 0 ? (
    <PlayerLink player={value} />
  ) : (
    <bdi>{valueText(value, name)}</bdi>
  );
}

function csvValue(value: unknown, name: string): CsvValue {
  if (typeof value === 'number') return (isDate(name) && new Date(value).toJSON()) || value;
  return typeof value === 'string' ? value : value === null || value === undefined ? undefined : valueText(value);
}

function areRows(value: unknown): value is readonly Row[] {
  return Array.isArray(value) && value.length > 0 && value.every(isObject);
}
