// Shows a call whose outcome is unknown, with the button that repeats it.
//
// Its form shows it while that is open. Otherwise it stands at the top of every page, until somebody settles it.
import type { JSX } from 'preact';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { type Attempt, attempt, attempts, giveUp, notice } from './attempts.ts';
import { Cell, useCell } from './cell.ts';
import { Note } from './parts.tsx';
import { refusalText } from './trouble.ts';

const STATES: Readonly<Record<Attempt['state'], string>> = {
  sending: 'Sending …',
  uncertain: 'No answer came, so this may have happened. Repeat it to find out. It acts once at most.',
  unavailable: "The world can't decide this now, and nothing has changed. You can repeat it safely.",
  lost: 'This was done, but a restore may have undone it. Check the result, and do it again if it is missing.',
};

/** The names of the forms that are open. */
export const openForms: Cell<readonly string[]> = new Cell<readonly string[]>([]);

interface UnsettledProps {
  readonly about: Attempt;
  /** `answer` is absent if the person gave up. */
  onSettled(answer?: StaffAnswer): void;
}

export function Unsettled({ about, onSettled }: UnsettledProps): JSX.Element {
  const { deed, state, hindrance } = about;
  const repeat = async (): Promise<void> => {
    const answer = await attempt(about);
    if (answer !== undefined) onSettled(answer);
  };
  return (
    <Note tone="warn">
      <p class="question">{deed}</p>
      <p role="status">
        {STATES[state]} {state !== 'sending' && hindrance}
      </p>
      <div class="row">
        {state !== 'lost' && (
          <button type="button" class="primary" aria-disabled={state === 'sending'} onClick={() => void repeat()}>
            Repeat the same call
          </button>
        )}
        <button type="button" disabled={state === 'sending'} onClick={() => (giveUp(about), onSettled())}>
          {state === 'unavailable' ? 'Give up' : "I'll check it myself"}
        </button>
      </div>
    </Note>
  );
}

/** Shows the undecided calls whose forms are closed. */
export function LeftUnsettled(): JSX.Element {
  const open = useCell(openForms);
  const left = useCell(attempts).filter(({ form }) => !open.includes(form));
  return (
    <>
      {left.map((each) => (
        <Unsettled key={each.id} about={each} onSettled={(answer) => noteRefusal(each, answer)} />
      ))}
    </>
  );
}

function noteRefusal({ deed }: Attempt, answer: StaffAnswer | undefined): void {
  if (answer?.kind === 'rejected') notice.set({ tone: 'bad', lines: ['Not done.', `${deed}.`, refusalText(answer)] });
}
