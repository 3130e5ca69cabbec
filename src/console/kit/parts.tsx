// The parts that all pages are made of: headings, cards, tables, notes and tabs.
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useId } from 'preact/hooks';
import { plainText } from '../../base/plain-text.ts';
import { csvOf, type CsvValue } from './csv.ts';
import { timeText } from './words.ts';

interface Parent {
  readonly children?: ComponentChildren;
}

interface Titled extends Parent {
  readonly title: string;
  /** Buttons beside the title. */
  readonly actions?: ComponentChildren;
}

export type Tone = 'good' | 'bad' | 'warn' | 'plain';

/** Each page has one. It also names the browser's tab. `children` stand below the title. */
export function Heading({ title, actions, children }: Titled): JSX.Element {
  useEffect(() => void (document.title = `${plainText(title)} · Staff console`), [title]);
  return (
    <div class="heading">
      <div>
        <h1>
          <bdi>{title}</bdi>
        </h1>
        {children !== undefined && <div class="soft">{children}</div>}
      </div>
      {actions !== undefined && <div class="row">{actions}</div>}
    </div>
  );
}

export function Card({ title, actions, children }: Titled): JSX.Element {
  const id = useId();
  return (
    <section class="card" aria-labelledby={id}>
      <div class="heading">
        <h2 id={id}>{title}</h2>
        {actions !== undefined && <div class="row">{actions}</div>}
      </div>
      {children}
    </section>
  );
}

/** Screen readers announce a bad note at once. */
export function Note({ tone = 'plain', children }: Parent & { readonly tone?: Tone }): JSX.Element {
  return (
    <div class={`note is-${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
      {children}
    </div>
  );
}

export function Badge({ tone = 'plain', children }: Parent & { readonly tone?: Tone }): JSX.Element {
  return <span class={`badge is-${tone}`}>{children}</span>;
}

export function Time({ atMs }: { readonly atMs: number }): JSX.Element {
  const exact = new Date(atMs).toJSON() ?? undefined;
  return (
    <time dateTime={exact} title={exact}>
      {timeText(atMs)}
    </time>
  );
}

/** Shows names with their values. A row that is `false` is left out. */
export function Facts({
  rows,
}: {
  readonly rows: readonly (readonly [string, ComponentChildren] | false)[];
}): JSX.Element {
  const shown = rows.filter((row) => row !== false);
  return <dl class="facts">{shown.flatMap(([name, value]) => [<dt>{name}</dt>, <dd>{value}</dd>])}</dl>;
}

export interface Column<Row> {
  readonly title: string;
  cell(row: Row): ComponentChildren;
  /** Aligns the column to the end. */
  readonly isNumber?: boolean;
  /** The column has buttons, so only screen readers get its title. */
  readonly isActions?: boolean;
  /** A phone has no room for other columns beside it. */
  readonly isWide?: boolean;
}

/** On a phone, a table with more columns shows each row as a list. */
const NARROW_COLUMNS_MAX = 3;

interface TableProps<Row> {
  /** Names the table for screen readers. It must differ from the title of its card. */
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  /** The sentence that stands for an empty table. */
  readonly empty: string;
  /** Rows with forms need it, so that an open form stays with its row. */
  keyOf?(row: Row): string | number;
}

export function Table<Row>({ label, rows, columns, empty, keyOf }: TableProps<Row>): JSX.Element {
  if (rows.length === 0) return <p class="empty">{empty}</p>;
  const classOf = (column: Column<Row>): string | undefined =>
    column.isNumber || column.isActions ? 'number' : undefined;
  return (
    <div class="scrolls" role="group" aria-label={label} tabIndex={0}>
      <table class={columns.length > NARROW_COLUMNS_MAX || columns.some(({ isWide }) => isWide) ? 'stacks' : undefined}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th scope="col" class={classOf(column)}>
                <span class={column.isActions ? 'unseen' : undefined}>{column.title}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, place) => (
            <tr key={keyOf?.(row) ?? place}>
              {columns.map((column) => (
                <td class={classOf(column)} data-title={column.isActions ? undefined : column.title}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface TabsProps {
  readonly label: string;
  readonly tabs: readonly { readonly title: string; readonly href: string; readonly isCurrent: boolean }[];
}

/** Each tab is a link, so each has an address. */
export function Tabs({ label, tabs }: TabsProps): JSX.Element {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(({ title, href, isCurrent }) => (
        <a key={href} href={href} aria-current={isCurrent ? 'page' : undefined}>
          {title}
        </a>
      ))}
    </nav>
  );
}

interface DownloadProps {
  /** The file's name, without `.csv`. */
  readonly name: string;
  /** The first row has the titles. */
  rows(): readonly (readonly CsvValue[])[];
}

export function DownloadCsv({ name, rows }: DownloadProps): JSX.Element {
  const download = (): void => {
    const href = URL.createObjectURL(new Blob([csvOf(rows())], { type: 'text/csv' }));
    Object.assign(document.createElement('a'), { href, download: `${name}.csv` }).click();
    URL.revokeObjectURL(href);
  };
  return (
    <button type="button" class="small" onClick={download}>
      Download CSV
    </button>
  );
}
