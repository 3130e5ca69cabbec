// The parts that all charts share: a row of totals, a table with its download, and a command to copy.
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { cellText, type ChartTable } from '../../wire/staff/chart-tables.ts';
import type { ChartName } from '../../wire/staff/charts.ts';
import { type Address, addressOf } from '../kit/address.ts';
import { DownloadCsv, Table } from '../kit/parts.tsx';

export interface ChartProps<Shown> {
  readonly chart: Shown;
  readonly query: Address['query'];
}

/** Returns the address of a chart. It keeps the chosen span of days. */
export function chartAddress(
  chart: ChartName,
  { days }: Address['query'],
  more: Readonly<Record<string, string | number | undefined>> = {},
): string {
  return addressOf(['charts', chart], { days, ...more });
}

export function Totals({ of }: { readonly of: readonly (readonly [title: string, text: string])[] }): JSX.Element {
  return (
    <dl class="totals">
      {of.map(([title, text]) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

interface FiguresProps {
  readonly table: ChartTable;
  readonly empty?: string;
  /** Replaces the cells of the columns with these titles. Each gets its row's place in the table. */
  readonly cells?: Readonly<Record<string, (at: number) => ComponentChildren>>;
  /** Only the download has the columns with these titles. */
  readonly without?: readonly string[];
}

export function Figures({
  table,
  empty = 'Nothing on these days.',
  cells = {},
  without = [],
}: FiguresProps): JSX.Element {
  const columns = table.columns.map((column, place) => ({
    title: column.title,
    isNumber: column.decimals !== undefined,
    cell: cells[column.title] ?? ((at: number) => <bdi>{cellText(table.rows[at]?.[place] ?? null, column)}</bdi>),
  }));
  const shown = columns.filter(({ title }) => !without.includes(title));
  return <Table label={`Table: ${table.title}`} rows={[...table.rows.keys()]} columns={shown} empty={empty} />;
}

/** Stands below a plot, and has the same figures. The latest day comes first. */
export function FiguresBehind({ table }: { readonly table: ChartTable }): JSX.Element {
  return (
    <details>
      <summary>
        Show as a table<span class="unseen">: {table.title}</span>
      </summary>
      <Figures table={{ ...table, rows: table.rows.toReversed() }} />
    </details>
  );
}

export function Download({ table: { title, columns, rows } }: { readonly table: ChartTable }): JSX.Element {
  const name = title.toLowerCase().replaceAll(/[^a-z\d]+/g, '-');
  const all = [columns.map((column) => column.title), ...rows.map((row) => row.map((cell) => cell ?? undefined))];
  return <DownloadCsv name={name} rows={() => all} />;
}

/** A browser offers its clipboard only over HTTPS and on loopback. A click on the text selects it everywhere. */
export function CommandLine({ text }: { readonly text: string }): JSX.Element {
  const [said, setSaid] = useState('Copy');
  const copy = (): void =>
    void navigator.clipboard.writeText(text).then(
      () => setSaid('Copied'),
      () => setSaid('Not copied'),
    );
  return (
    <span class="command">
      <code>{text}</code>
      {'clipboard' in navigator && (
        <button type="button" class="small" aria-live="polite" onClick={copy} onBlur={() => setSaid('Copy')}>
          {said}
          <span class="unseen"> {text}</span>
        </button>
      )}
    </span>
  );
}
