// Lets staff correct one row, with a reason.
//
// The tabs Support and Features show it. A row that has changed since it was read stays as it is.
import type { JSX, TargetedEvent } from 'preact';
import { useState } from 'preact/hooks';
import { jsonOrText } from '../wire/staff/row-search.ts';
import type { ShownRow } from '../wire/staff/support-questions.ts';
import { typedIn } from './ask.tsx';
import type { Typed } from './forms.ts';
import { type Correcting, wordsOf } from './support-words.ts';

type RowFormProps = Omit<Correcting, 'player'> & { readonly shown: ShownRow };

/** Each column can be typed over. What would change is shown before the reason is asked. */
export function RowForm({ shown, ask, onDone }: RowFormProps): JSX.Element {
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
  return typeof before === 'string' ? text : jsonOrText(text);
}
