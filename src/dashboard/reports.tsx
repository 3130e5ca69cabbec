// What waits for the staff: what players have reported, and banned players who have appealed.
//
// `support.tsx` shows it while nobody is looked for. Texts of players stay text, whatever is in them.
import type { JSX, TargetedSubmitEvent } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ListedAppeal, ListedCase, SupportAnswer, SupportQuestion } from '../wire/staff/support-questions.ts';
import { wordsOf } from './support-words.ts';

export interface ReportsProps {
  /** `undefined` where the world doesn't answer. */
  ask(question: SupportQuestion): Promise<SupportAnswer | undefined>;
  onFind(whom: string): void;
}

type Waiting = Extract<SupportAnswer, { kind: 'reports' }>;
type Looked = Extract<SupportAnswer, { kind: 'case' }>;

export function Reports({ ask, onFind }: ReportsProps): JSX.Element {
  const [waiting, setWaiting] = useState<Waiting | undefined>(undefined);
  /** Counts decisions: after each the lists are read anew. */
  const [turn, setTurn] = useState(0);
  useEffect(() => {
    let isLatest = true;
    void ask({ kind: 'reports' }).then(
      (answer) =>
        isLatest &&
        setWaiting(
          answer?.kind === 'reports'
            ? answer
            : { kind: 'reports', hasReports: false, open: 0, cases: [], appeals: [], isAway: true },
        ),
    );
    return () => void (isLatest = false);
  }, [turn, ask]);
  const { hasReports = false, open = 0, cases = [], appeals = [], isAway = false } = waiting ?? {};
  const deciding = { ask, onFind, onDone: () => setTurn(turn + 1) };
  return (
    <>
      <p class="soft">Find a player above: by the name in the game, the log-in name, or the number.</p>
      {isAway && (
        <p class="bad" role="status">
          The world doesn't answer, so these lists may be incomplete.
        </p>
      )}
      {(hasReports || open > 0) && (
        <section class="feature support" aria-label="Reports">
          <h2>
            <b>Reports</b> {open === 0 ? 'none open' : `${open} open, the most urgent first`}
          </h2>
          {cases.map((each) => (
            <Case key={each.case} about={each} {...deciding} />
          ))}
        </section>
      )}
      <section class="feature support" aria-label="Appeals">
        <h2>
          <b>Appeals</b> {waiting === undefined ? 'reading …' : appeals.length === 0 ? 'none open' : 'the oldest first'}
        </h2>
        {appeals.map((each) => (
          <Appeal key={each.appeal} about={each} {...deciding} />
        ))}
      </section>
    </>
  );
}

interface Deciding extends ReportsProps {
  onDone(): void;
}

function Case({ about, ask, onFind, onDone }: Deciding & { readonly about: ListedCase }): JSX.Element {
  const { case: number, why, reports, player, name, message } = about;
  const [looked, setLooked] = useState<Looked | undefined>(undefined);
  const look = (isOpen: boolean): void => {
    if (isOpen && looked === undefined)
      void ask({ kind: 'case', case: number }).then((answer) => answer?.kind === 'case' && setLooked(answer));
  };
  return (
    <details onToggle={(event) => look(event.currentTarget.open)}>
      <summary>
        <b>{name}</b>{' '}
        <span>
          {message === '' ? '' : `“${message}” `}
          <span class="soft">
            {why}, {reports === 1 ? '1 report' : `${reports} reports`}
          </span>
        </span>
      </summary>
      {looked?.chat === undefined && (
        <p class="soft">{looked === undefined ? 'Reading …' : "The chat is in a region that doesn't answer now."}</p>
      )}
      <ol class="chat">
        {looked?.chat?.map((said) => (
          <li key={`${said.player} ${said.timeMs}`} class={said.isMeant ? 'meant' : ''}>
            <time>{clockOf(said.timeMs)}</time> <b>{said.name}</b> {said.text}
          </li>
        ))}
      </ol>
      {looked?.reports.map((each) => (
        <p key={each}>Reported by {each}</p>
      ))}
      {looked !== undefined && looked.earlier.length > 0 && (
        <p class="soft">Also reported: {looked.earlier.join('; ')}</p>
      )}
      <Decision
        label="What you found"
        choices={[
          ['No rule broken', false],
          ['I have acted', true],
        ]}
        onDecide={(note, isActedOn, id) =>
          ask({
            kind: 'staff-call',
            call: 'cases.close',
            args: { case: number, player, isActedOn, note },
            why: note,
            id,
          })
        }
        onDone={onDone}
      >
        <button type="button" onClick={() => onFind(`#${player}`)}>
          Show {name}
        </button>
      </Decision>
    </details>
  );
}

function Appeal({ about, ask, onFind, onDone }: Deciding & { readonly about: ListedAppeal }): JSX.Element {
  const { appeal, kind, player, name, reason, by, untilMs, text } = about;
  return (
    <details>
      <summary>
        <b>{name}</b> <span>“{text}”</span>
      </summary>
      <p>
        {kind === 'ban' ? 'Banned' : 'Muted'} by {by}{' '}
        {untilMs === null ? 'for good' : `until ${new Date(untilMs).toISOString().slice(0, 16).replace('T', ' ')}`}:{' '}
        {reason}
      </p>
      <Decision
        label="Answer to the player"
        choices={[
          [`End the ${kind}`, true],
          ['Reject', false],
        ]}
        onDecide={(answer, isAccepted, id) =>
          ask({
            kind: 'staff-call',
            call: 'moderation.decideAppeal',
            args: { appeal, player, isAccepted, answer },
            why: answer,
            id,
          })
        }
        onDone={onDone}
      >
        <button type="button" onClick={() => onFind(`#${player}`)}>
          Show {name}
        </button>
      </Decision>
    </details>
  );
}

interface DecisionProps {
  readonly label: string;
  readonly choices: readonly (readonly [string, boolean])[];
  readonly children: JSX.Element;
  /** `id`: the same for a repeat, so that nothing is done twice. */
  onDecide(text: string, choice: boolean, id: string): Promise<SupportAnswer | undefined>;
  onDone(): void;
}

/** A text, and one of two buttons. */
function Decision({ label, choices, children, onDecide, onDone }: DecisionProps): JSX.Element {
  const [id, setId] = useState(() => crypto.randomUUID());
  const [answer, setAnswer] = useState('');
  const decide = async (event: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const text = String(new FormData(event.currentTarget).get('text') ?? '');
    const said = await onDecide(text, event.submitter?.getAttribute('value') === 'true', id);
    if (said?.kind !== 'staff-call')
      return setAnswer('The world does not answer: decide again, and nothing is done twice.');
    setAnswer(wordsOf(said));
    // A fresh list would take the form away, and with it the names of the logs that lack the decision.
    if (said.outcome.kind === 'done' && said.outcome.incomplete === undefined) onDone();
    // What was refused is refused for ever under its id.
    else if (said.outcome.kind === 'rejected') setId(crypto.randomUUID());
  };
  return (
    <form class="confirm" onSubmit={(event) => void decide(event)}>
      <label>
        {label} <input name="text" required maxlength={400} autocomplete="off" />
      </label>
      {choices.map(([word, choice]) => (
        <button key={word} type="submit" value={String(choice)}>
          {word}
        </button>
      ))}
      {children}
      <p role="status" class="soft">
        {answer}
      </p>
    </form>
  );
}

function clockOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(11, 19);
}
