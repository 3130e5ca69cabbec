// All rows that say something of a player, whatever feature has them. Those of the studio's own features can be corrected by hand.
//
// `support.tsx` shows it. Rows are read when somebody opens the list: every log is asked. A row that has changed since it was read stays as it is.
import type { JSX, TargetedEvent } from 'preact';
import { useState } from 'preact/hooks';
import { OPEN_REQUESTS } from '../wire/events/requests.ts';
import type { ShownRow, SupportAnswer } from '../wire/staff/support-questions.ts';
import { typedIn } from './ask.tsx';
import { Rows } from './features.tsx';
import type { Typed } from './forms.ts';
import { Ranks, WaitingRequests } from './support-standing.tsx';
import { type Correcting, wordsOf } from './support-words.ts';

type Found = Extract<SupportAnswer, { kind: 'rows-about' }>;

export function OtherRows({ player, ask, onDone }: Correcting): JSX.Element {
  const [found, setFound] = useState<Found | undefined>(undefined);
  const read = async (): Promise<void> => {
    const answer = await ask({ kind: 'rows-about', player });
    setFound(answer?.kind === 'rows-about' ? answer : { kind: 'rows-about', rows: [], isWhole: false });
  };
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
          {some[0]?.isCorrectable === true ? (
            some.map((row) => (
              <RowForm key={JSON.stringify(row.key)} shown={row} ask={ask} onDone={() => (void read(), onDone())} />
            ))
          ) : (
            <Plain rows={some} />
          )}
        </figure>
      ))}
    </details>
  );
}

function Plain({ rows }: { readonly rows: readonly ShownRow[] }): JSX.Element {
  const columns = [...new Set(rows.flatMap(({ row }) => Object.keys(row)))];
  return <Rows rows={rows.map(({ row }) => row)} fresh={undefined} columns={columns} keys={columns} none="" />;
}

/** Each column can be typed over. What would change is shown before the reason is asked. */
function RowForm({ shown, ask, onDone }: Omit<Correcting, 'player'> & { readonly shown: ShownRow }): JSX.Element {
  const { row } = shown;
  const [set, setSet] = useState<ShownRow['row']>({});
  const [answer, setAnswer] = useState('');
  const [id, setId] = useState('');
  const type = (event: TargetedEvent<HTMLFormElement>): void => {
    setSet(changedColumns(row, typedIn(event.currentTarget)));
    setId(crypto.randomUUID());
  };
  const correct = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const said = await ask({
      kind: 'correct-row',
      row: shown,
      set,
      why: typedIn(event.currentTarget)['$why'] ?? '',
      id,
    });
    setAnswer(
      said?.kind === 'staff-call' ? wordsOf(said) : 'The world does not answer: try again, and nothing is done twice.',
    );
    // What was refused is refused for ever under its id.
    if (said?.kind === 'staff-call' && said.outcome.kind === 'rejected') setId(crypto.randomUUID());
    if (said?.kind !== 'staff-call' || said.outcome.kind !== 'done') return;
    setSet({});
    onDone();
  };
  const changes = Object.entries(set);
  return (
    <form class="confirm" onInput={type} onSubmit={(event) => void correct(event)}>
      <div class="fields">
        {Object.entries(row).map(([name, value]) => (
          <label key={`${name} ${textOf(value)}`}>
            {name} <input name={name} defaultValue={textOf(value)} autocomplete="off" />
          </label>
        ))}
      </div>
      {changes.length > 0 && (
        <ul>
          {changes.map(([name, value]) => (
            <li key={name}>
              {name}: {textOf(row[name])} becomes {textOf(value)}
            </li>
          ))}
        </ul>
      )}
      {changes.length > 0 && (
        <label>
          Reason <input name="$why" required maxlength={400} autocomplete="off" placeholder="ticket 812" />
        </label>
      )}
      {changes.length > 0 && <button type="submit">Do it</button>}
      <p role="status" class="soft">
        {answer}
      </p>
    </form>
  );
}

function changedColumns(row: ShownRow['row'], typed: Typed): ShownRow['row'] {
  const changed = Object.entries(row).flatMap(([name, value]) =>
    typed[name] === undefined || typed[name] === textOf(value) ? [] : [[name, valueIn(typed[name], value)] as const],
  );
  return Object.fromEntries(changed);
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value ?? null);
}

/** As the column had it: a text stays one, though it may look like a number. */
function valueIn(text: string, before: unknown): unknown {
  if (typeof before === 'string') return text;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
