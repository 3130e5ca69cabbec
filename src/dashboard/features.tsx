// The studio's own features: their tables with the rows as they are now, and each call as a form with its answer.
//
// `page.tsx` shows it to whoever has the operator's key. What players wrote into rows is text here, whatever is in it.
import type { JSX, TargetedEvent } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { type Outcome, rejected } from '../base/errors.ts';
import type { ShownCall, ShownFeature, ShownTable } from '../wire/calls/world-description.ts';
import { Input, typedIn } from './ask.tsx';
import { fieldsOf, orSentence, valueOf } from '../forms/fields.ts';
import {
  type DataTables,
  countText,
  fullestRegion,
  IN_LOG,
  keyOf,
  noRowsText,
  type Row,
  type RowsPlace,
  type Tables,
  timeIn,
} from './tables.ts';
import type { FoundRow } from '../wire/staff/row-search.ts';
import { RowFinder } from './row-finder.tsx';
import { PickedRow } from './row-form.tsx';
import type { Asking } from './row-answers.ts';

const CELL_CHARACTERS_MAX = 80;
/** Shorter ones need no room of their own. */
const TEXT_CHARACTERS = 16;
const LINE_CHARACTERS_MAX = 56;

export interface FeaturesProps {
  readonly tables: Tables;
  readonly mayLook: boolean;
  readonly regions: readonly string[];
  /** By `feature.table`. */
  readonly counts: ReadonlyMap<string, number>;
  /** Who makes the calls; empty before the first. */
  readonly caller: string;
  readonly ask: Asking;
  onCall(call: string, args: unknown): Promise<Outcome<unknown>>;
}

export function Features(props: FeaturesProps): JSX.Element {
  const { tables, mayLook, caller } = props;
  useEffect(() => {
    tables.show(true);
    return () => tables.show(false);
  }, [tables]);
  if (!mayLook) {
    return (
      <p class="soft">
        Rows are shown to operators. Open the address that <code>bluemarble dev</code> or{' '}
        <code>bluemarble world dashboard</code> prints.
      </p>
    );
  }
  if (!tables.areExpected) return <p class="soft">This world has no features of your own.</p>;
  if (tables.features.size === 0) return <p class="soft">Waiting for a gateway to describe your features</p>;
  return (
    <>
      {tables.data !== undefined && <DataView {...tables.data} />}
      {[...tables.features].map(([name, feature]) => (
        <FeatureView key={name} name={name} feature={feature} {...props} />
      ))}
      <p class="soft">
        {caller === ''
          ? 'Your first call makes a test player, who then makes them all.'
          : `${caller} makes your calls. The tab Play has more of that player.`}
      </p>
    </>
  );
}

function DataView({ tables, trouble }: DataTables): JSX.Element | null {
  if (trouble !== undefined) return <p class="bad">The designers' data can't be listed: {trouble}</p>;
  if (tables.length === 0) return null;
  const rows = tables.map((table, place) => ({ ...table, place, file: table.file ?? 'a list in the code' }));
  return (
    <section class="feature" aria-label="Data in force">
      <h2>
        <b>Data</b> in force
      </h2>
      <Rows rows={rows} fresh={undefined} columns={['file', 'rows', 'digest']} keys={['file', 'place']} none="" />
    </section>
  );
}

interface OfFeature extends FeaturesProps {
  readonly name: string;
  readonly feature: ShownFeature;
}

function FeatureView(props: OfFeature): JSX.Element {
  const {
    name,
    feature: { guarantee, tables = {}, calls },
  } = props;
  return (
    <section class="feature">
      <h2>
        <b>{name}</b> {guarantee}
      </h2>
      {Object.entries(tables).map(([table, shown]) => (
        <TableView key={table} table={table} shown={shown} {...props} />
      ))}
      {Object.entries(calls).map(([call, shown]) => (
        <CallForm key={call} name={`${name}.${call}`} call={shown} onCall={props.onCall} />
      ))}
    </section>
  );
}

interface TableProps extends OfFeature {
  readonly table: string;
  readonly shown: ShownTable;
}

function TableView({ name, feature, table, shown, tables, regions, counts, ask }: TableProps): JSX.Element {
  const isRegional = feature.guarantee === 'regional';
  /** It's `undefined` until somebody chooses, or a region has rows. */
  const [place, setPlace] = useState<RowsPlace | undefined>(undefined);
  const [picked, setPicked] = useState<FoundRow | undefined>(undefined);
  /** Says that the last correction is done. */
  const [answer, setAnswer] = useState('');
  const pick = (row: FoundRow | undefined, sentence = ''): void => {
    setPicked(row);
    setAnswer(sentence);
  };
  const full = `${name}.${table}`;
  useEffect(() => {
    tables.watch(full, place ?? {});
    return () => tables.watch(full, undefined);
  }, [tables, full, place]);
  const read = tables.rowsOf(full);
  const { rows = [], fresh, trouble, found } = read ?? {};
  useEffect(() => {
    const region = place === undefined ? fullestRegion(found) : undefined;
    if (region !== undefined) setPlace({ region });
  }, [place, found]);
  const logs = isRegional ? [IN_LOG] : [];
  return (
    <figure class="table">
      <figcaption>
        <b>{table}</b> <span class="soft">{countText(read, place, counts.get(full))}</span>
        <RowFinder
          table={shown}
          regions={isRegional ? regions : []}
          place={place ?? {}}
          next={found?.next}
          onPlace={(next) => {
            pick(undefined);
            setPlace(next);
          }}
        />
      </figcaption>
      <Rows
        rows={rows}
        fresh={fresh}
        columns={[...Object.keys(shown.columns), ...logs]}
        keys={[...shown.key, ...logs]}
        none={noRowsText(read, place)}
        onPick={(at) => pick(found?.rows[at])}
      />
      {trouble !== undefined && <p class="bad">{trouble}</p>}
      {answer !== '' && <p role="status">{answer}</p>}
      {picked !== undefined && (
        <PickedRow
          shown={{ ...picked, of: full, isCorrectable: true }}
          ask={ask}
          onClose={(sentence) => pick(undefined, sentence)}
        />
      )}
    </figure>
  );
}

interface RowsProps {
  readonly rows: readonly Row[];
  readonly fresh: ReadonlySet<string> | undefined;
  readonly columns: readonly string[];
  /** Those that tell rows apart. */
  readonly keys: readonly string[];
  /** What stands in place of rows. */
  readonly none: string;
  /** With it, each row has a button to correct it. */
  readonly onPick?: (at: number) => void;
}

export function Rows({ rows, fresh, columns, keys, none, onPick }: RowsProps): JSX.Element {
  return (
    <div class="rows" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column} scope="col" class={keys.includes(column) ? 'key' : ''}>
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, at) => {
            const key = keyOf(row, { key: keys });
            return (
              <tr key={key} class={fresh?.has(key) === true ? 'fresh' : ''}>
                {columns.map((column) => (
                  <Cell key={column} name={column} value={row[column]} />
                ))}
                {onPick !== undefined && (
                  <td class="number">
                    <button type="button" onClick={() => onPick(at)}>
                      Correct
                    </button>
                  </td>
                )}
              </tr>
            );
          })}
          {rows.length === 0 && (
            <tr>
              <td class="soft" colSpan={columns.length}>
                {none}
              </td>
            </tr>
          )}
        </tbody>
      </table>
    </div>
  );
}

function Cell({ name, value }: { readonly name: string; readonly value: unknown }): JSX.Element {
  const time = timeIn(name, value);
  if (time !== undefined)
    return (
      <td class="number" title={String(value)}>
        {time}
      </td>
    );
  const text = typeof value === 'string' ? value : value === undefined || value === null ? '' : JSON.stringify(value);
  const isLong = text.length > CELL_CHARACTERS_MAX;
  return (
    <td
      class={typeof value === 'number' ? 'number' : text.length > TEXT_CHARACTERS ? 'text' : ''}
      title={isLong ? text : undefined}
    >
      {isLong ? `${text.slice(0, CELL_CHARACTERS_MAX)}…` : text}
    </td>
  );
}

function CallForm({
  name,
  call,
  onCall,
}: { readonly name: string; readonly call: ShownCall } & Pick<FeaturesProps, 'onCall'>): JSX.Element {
  const [outcome, setOutcome] = useState<Outcome<unknown> | undefined>(undefined);
  const [isAsking, setAsking] = useState(false);
  const ask = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const args = orSentence(() => valueOf(call.args, typedIn(event.currentTarget)));
    if ('sentence' in args) return setOutcome(rejected('bad-arguments', args.sentence));
    setAsking(true);
    void onCall(name, args.value).then((answer) => {
      setOutcome(answer);
      setAsking(false);
    });
  };
  const fields = fieldsOf(call.args);
  return (
    <form class="call" onSubmit={ask}>
      <button
        type="submit"
        disabled={isAsking}
        title={call.kind === 'query' ? 'Reads, and changes nothing' : 'Changes rows'}
      >
        {name.slice(name.lastIndexOf('.') + 1)}
      </button>
      {fields.length > 0 && (
        <div class="fields">
          {fields.map((field) => (
            <Input key={field.path} field={field} />
          ))}
        </div>
      )}
      {outcome !== undefined && <Answer outcome={outcome} />}
    </form>
  );
}

function Answer({ outcome }: { readonly outcome: Outcome<unknown> }): JSX.Element {
  if (outcome.kind === 'done')
    return (
      <output>
        <pre>{textOf(outcome.value)}</pre>
      </output>
    );
  if (outcome.kind === 'rejected')
    return (
      <output class="bad">
        Refused: <b>{outcome.reason}</b>
        {outcome.detail === undefined ? '' : `. ${outcome.detail}`}
      </output>
    );
  return (
    <output class="bad">
      {outcome.kind === 'unavailable'
        ? 'It did not happen: nobody can decide it now.'
        : 'It may have happened: the answer was lost.'}
    </output>
  );
}

function textOf(value: unknown): string {
  if (value === null) return 'done';
  const line = JSON.stringify(value);
  return line.length <= LINE_CHARACTERS_MAX ? line : JSON.stringify(value, null, 2);
}
