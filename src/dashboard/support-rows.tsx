// All rows that say something of a player, whatever feature has them. Those of the studio's own features can be corrected by hand.
//
// `support.tsx` shows it. Rows are read when somebody opens the list: every log is asked. A row that has changed since it was read stays as it is.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { OPEN_REQUESTS } from '../wire/events/requests.ts';
import type { EditableColumns, ShownRow, SupportAnswer } from '../wire/staff/support-questions.ts';
import { Rows } from './features.tsx';
import { RowForm, useEditableColumns } from './row-form.tsx';
import { Ranks, WaitingRequests } from './support-standing.tsx';
import type { Correcting } from './support-words.ts';

type Found = Extract<SupportAnswer, { kind: 'rows-about' }>;

export function OtherRows({ player, ask, onDone }: Correcting): JSX.Element {
  const [found, setFound] = useState<Found | undefined>(undefined);
  const read = async (): Promise<void> => {
    const answer = await ask({ kind: 'rows-about', player });
    setFound(answer?.kind === 'rows-about' ? answer : { kind: 'rows-about', rows: [], isWhole: false });
  };
  const columnsOf = useEditableColumns(ask, found !== undefined);
  const { rows = [], isWhole = true } = found ?? {};
  const tables = [
    ...Map.groupBy(
      rows.filter(({ of }) => of !== OPEN_REQUESTS),
      ({ log, of }) => `${of} in ${log}`,
    ),
  ];
  return (
    <details onToggle={({ currentTarget }) => currentTarget.open && void read()}>
      <summary>
        <b>all rows</b>{' '}
        <span>
          {found === undefined
            ? 'of every feature, with ranks and waiting requests'
            : `${rows.length} in ${tables.length} tables`}
        </span>
      </summary>
      {!isWhole && <p class="bad">Some rows are missing: a log didn't answer, or there are too many.</p>}
      <WaitingRequests rows={rows} />
      <Ranks rows={rows} />
      {tables.map(([table, some]) => (
        <figure key={table} class="table">
          <figcaption>
            <b>{table}</b>
          </figcaption>
          <TableRows
            rows={some}
            columns={some[0]?.isCorrectable === true ? columnsOf(some[0].of) : ''}
            ask={ask}
            onDone={() => (void read(), onDone())}
          />
        </figure>
      ))}
    </details>
  );
}

interface TableRowsProps extends Omit<Correcting, 'player'> {
  readonly rows: readonly ShownRow[];
  readonly columns: EditableColumns;
}

/** Shows a form for each row only if a correction can work. */
function TableRows({ rows, columns, ...correcting }: TableRowsProps): JSX.Element {
  if (typeof columns !== 'string')
    return (
      <>
        {rows.map((row) => (
          <RowForm key={JSON.stringify(row.key)} shown={row} columns={columns} {...correcting} />
        ))}
      </>
    );
  return (
    <>
      <Plain rows={rows} />
      {columns !== '' && <p class="soft">{columns}</p>}
    </>
  );
}

function Plain({ rows }: { readonly rows: readonly ShownRow[] }): JSX.Element {
  const columns = [...new Set(rows.flatMap(({ row }) => Object.keys(row)))];
  return <Rows rows={rows.map(({ row }) => row)} fresh={undefined} columns={columns} keys={columns} none="" />;
}
