// Lets staff correct one row, with a reason.
//
// The tab Features shows it. A row that has changed since it was read stays as it is.
import type { JSX, TargetedEvent } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { EditableColumns, ShownRow } from '../wire/staff/support-questions.ts';
import { typedIn } from './ask.tsx';
import { changedColumns, columnText, orSentence } from '../forms/fields.ts';
import { type Asking, wordsOf } from './row-answers.ts';

interface RowFormProps {
  readonly shown: ShownRow;
  readonly columns: Exclude<EditableColumns, string>;
  readonly ask: Asking;
  /** The row has changed. `sentence` says so. */
  onDone(sentence: string): void;
}

/** Returns what staff can correct, by `feature.table`. It asks the world each time that `isWanted` becomes true. */
function useEditableColumns(ask: Asking, isWanted: boolean): (table: string) => EditableColumns {
  const [known, setKnown] = useState<Readonly<Record<string, EditableColumns>> | string>('Reading …');
  useEffect(() => {
    if (!isWanted) return;
    void ask({ kind: 'editable-columns' }).then((answer) =>
      setKnown(answer?.kind === 'editable-columns' ? answer.tables : "The world doesn't answer."),
    );
  }, [ask, isWanted]);
  return (table) => (typeof known === 'string' ? known : (known[table] ?? "These rows can't be corrected by hand."));
}

/** Each column can be typed over. What would change is shown before the reason is asked. */
function RowForm({ shown, columns, ask, onDone }: RowFormProps): JSX.Element {
  const { row } = shown;
  const [set, setSet] = useState<ShownRow['row']>({});
  const [answer, setAnswer] = useState('');
  const [id, setId] = useState('');
  const type = (event: TargetedEvent<HTMLFormElement>): void => {
    const typed = orSentence(() => changedColumns(row, columns, typedIn(event.currentTarget)));
    setSet('value' in typed ? typed.value : {});
    setAnswer('value' in typed ? '' : typed.sentence);
    setId(crypto.randomUUID());
  };
  const changes = Object.entries(set);
  const correct = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (changes.length === 0) return;
    const said = await ask({
      kind: 'correct-row',
      row: shown,
      set,
      why: typedIn(event.currentTarget)['$why'] ?? '',
      id,
    });
    if (said?.kind !== 'staff-call')
      return setAnswer('The world does not answer: try again, and nothing is done twice.');
    setAnswer(wordsOf(said));
    // What was refused is refused for ever under its id.
    if (said.outcome.kind === 'rejected') setId(crypto.randomUUID());
    if (said.outcome.kind !== 'done') return;
    setSet({});
    onDone(wordsOf(said));
  };
  return (
    <form class="confirm" onInput={type} onSubmit={(event) => void correct(event)}>
      <Fields row={row} columns={columns} />
      {changes.length > 0 && (
        <ul>
          {changes.map(([name, value]) => (
            <li key={name}>
              {name}: {columnText(row[name]) || 'empty'} becomes {columnText(value) || 'empty'}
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

function Fields({ row, columns }: Pick<ShownRow, 'row'> & Pick<RowFormProps, 'columns'>): JSX.Element {
  return (
    <div class="fields">
      {Object.entries(row).map(([name, value]) => (
        <label key={`${name} ${columnText(value)}`}>
          {name}{' '}
          <input
            name={name}
            defaultValue={columnText(value)}
            disabled={!Object.hasOwn(columns, name)}
            autocomplete="off"
          />
        </label>
      ))}
    </div>
  );
}

interface PickedRowProps extends Pick<RowFormProps, 'shown' | 'ask'> {
  /** `sentence` is empty unless the row was corrected. */
  onClose(sentence: string): void;
}

/** Shows the form for a row, or says why its table can't be corrected. */
export function PickedRow({ shown, ask, onClose }: PickedRowProps): JSX.Element {
  const columns = useEditableColumns(ask, true)(shown.of);
  return (
    <>
      {typeof columns === 'string' ? (
        <p class="soft" role="status">
          {columns}
        </p>
      ) : (
        <RowForm key={JSON.stringify(shown)} shown={shown} columns={columns} ask={ask} onDone={onClose} />
      )}
      <button type="button" onClick={() => onClose('')}>
        Close
      </button>
    </>
  );
}
