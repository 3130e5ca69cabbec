// All rows that name a player, in any feature, with their ranks and waiting requests.
//
// Leads can correct rows of the studio's own features. A row that has changed since it was read stays as it is.
import type { JSX } from 'preact';
import { parseJson } from '../../base/typed-amounts.ts';
import { columnText } from '../../forms/fields.ts';
import { OPEN_REQUESTS } from '../../wire/events/requests.ts';
import { CORRECT } from '../../wire/staff/row-search.ts';
import type { EditableColumns, ShownRow } from '../../wire/staff/support-questions.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { dateInputText, type Field, takesDate, takesSpan, type Values } from '../kit/field-values.ts';
import { Card, Note, Table } from '../kit/parts.tsx';
import { ask, type Call, may } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { cellOf, columnsOf } from '../kit/values.tsx';
import { labelOf, spanText, valueText } from '../kit/words.ts';
import type { Who } from './sanctions.tsx';

export function PlayerRows({ who: { player } }: { readonly who: Who }): JSX.Element {
  const reading = useAnswer(async () => {
    const [found, editable] = await Promise.all([
      ask({ kind: 'rows-about', player }),
      may(`*.${CORRECT}`) ? ask({ kind: 'editable-columns' }) : undefined,
    ]);
    return { ...found, editable: editable?.tables ?? {} };
  }, [player]);
  return (
    <Loaded from={reading}>
      {({ rows, isWhole, editable }) => {
        const tablesOf = (isOwn: boolean): readonly JSX.Element[] => {
          const found = rows.filter(({ of, isCorrectable }) => of !== OPEN_REQUESTS && isCorrectable === isOwn);
          return [...Map.groupBy(found, ({ of, log }) => `${of} in ${log}`)].map(([title, some]) => (
            <TableRows
              key={title}
              title={title}
              rows={some}
              editable={isOwn ? editable[some[0]?.of ?? ''] : undefined}
            />
          ));
        };
        return (
          <>
            {!isWhole && <Note tone="warn">Some rows are missing. A log didn't answer, or there are too many.</Note>}
            <Requests rows={rows.filter(({ of }) => of === OPEN_REQUESTS)} />
            <Ranks rows={rows} />
            {tablesOf(true)}
            <details>
              <summary>Rows of accounts, goods and stock features</summary>
              <div class="stack">{tablesOf(false)}</div>
            </details>
          </>
        );
      }}
    </Loaded>
  );
}

function Requests({ rows }: { readonly rows: readonly ShownRow[] }): JSX.Element | null {
  if (rows.length === 0) return null;
  return (
    <Card title="Requests that wait for a reply">
      {rows.map(({ log, row: { feature, command, call, args } }) => (
        <p>{`${feature}.${command} in ${log} has asked ${call} (${valueText(typeof args === 'string' ? (parseJson(args) ?? args) : args)}).`}</p>
      ))}
    </Card>
  );
}

function Ranks({ rows }: { readonly rows: readonly ShownRow[] }): JSX.Element | null {
  const ranks = rows.flatMap(({ log, of, row, ranks: all = [] }) => all.map((rank) => ({ log, of, row, ...rank })));
  if (ranks.length === 0) return null;
  return (
    <Card title="Ranks">
      {ranks.map(({ log, of, row, index, columns, descending, ascending, among }) => (
        <div>
          <p>{`${descending} of ${among} from the highest, ${ascending} from the lowest`}</p>
          <small>{`${of}.${index} in ${log}: ${valueText(Object.fromEntries(columns.map((name) => [name, row[name]])))}`}</small>
        </div>
      ))}
    </Card>
  );
}

interface TableRowsProps {
  readonly title: string;
  readonly rows: readonly ShownRow[];
  /** A text says why these rows can't be corrected. */
  readonly editable: EditableColumns | undefined;
}

function TableRows({ title, rows, editable }: TableRowsProps): JSX.Element {
  const columns = columnsOf(rows.map(({ row }) => row)).map((name) => ({
    title: labelOf(name),
    cell: ({ row }: ShownRow) => cellOf(row[name], name),
  }));
  const buttons =
    typeof editable === 'object'
      ? [
          {
            title: 'Actions',
            isActions: true,
            cell: (shown: ShownRow) => <CorrectButton shown={shown} columns={editable} />,
          },
        ]
      : [];
  return (
    <Card title={title}>
      <Table
        label={`Rows of ${title}`}
        rows={rows}
        keyOf={({ key }) => JSON.stringify(key)}
        empty=""
        columns={[...columns, ...buttons]}
      />
      {typeof editable === 'string' && <small>{editable}</small>}
    </Card>
  );
}

function CorrectButton({
  shown,
  columns,
}: {
  readonly shown: ShownRow;
  readonly columns: Exclude<EditableColumns, string>;
}): JSX.Element {
  const { log, of, key, row } = shown;
  const fields = Object.entries(columns).map(([name, form]): Field => {
    const value = row[name];
    const textOf = takesDate(name, form) ? dateInputText : takesSpan(name, form) ? spanText : columnText;
    const initial = typeof value === 'number' ? textOf(value) : columnText(value);
    return { name, label: labelOf(name), form, initial, isOnlyIfChanged: true };
  });
  const toCall = (set: Values): Call => {
    if (Object.keys(set).length === 0) throw new Trouble('You have changed nothing.');
    const [feature, table] = of.split('.');
    return { call: `${feature}.${CORRECT}`, args: { table, was: row, set }, region: log };
  };
  return (
    <ActionButton
      name={`correct ${log} ${of} ${JSON.stringify(key)}`}
      title={`Correct the row ${valueText(key)} of ${of}`}
      verb="Correct"
      look="small"
      fields={fields}
      toCall={toCall}
    />
  );
}
