// Sends the calls that change something, and remembers each one until the world has decided it.
//
// A call is kept before it's sent. So after a lost answer or a reload, staff repeat it with the same idempotency key,
// and it acts once. `action-form.tsx` sends, and `unsettled.tsx` shows what is still open.
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { Cell } from './cell.ts';
import { keep, readKept } from './kept.ts';
import { type Call, me, send } from './server.ts';
import { refusalText } from './trouble.ts';
import { refresh } from './use-answer.tsx';

export interface Attempt {
  /** The name of its form. */
  readonly form: string;
  /** The idempotency key. */
  readonly id: string;
  readonly call: Call;
  readonly why: string;
  /** What the person has agreed to, such as `Mute Bao Lin until 6 January, 10:00`. */
  readonly deed: string;
  /** `lost`: it was done, but a restore may have undone it. */
  readonly state: 'sending' | 'uncertain' | 'unavailable' | 'lost';
  /** Why the latest repeat told nothing. */
  readonly hindrance?: string | undefined;
}

export interface Notice {
  readonly tone: 'good' | 'warn' | 'bad';
  readonly lines: readonly string[];
  /** The number of a call that waits for a second person. */
  readonly waiting?: number | undefined;
}

const KEPT = 'attempts';

export const attempts: Cell<readonly Attempt[]> = new Cell<readonly Attempt[]>([]);
/** The outcome of the latest action. */
export const notice: Cell<Notice | undefined> = new Cell<Notice | undefined>(undefined);

/** Call it after each sign-in. A call that was on its way during a reload may have arrived. */
export function recallAttempts(): void {
  const kept = readKept<readonly Attempt[]>(KEPT) ?? [];
  attempts.set(kept.map((each) => (each.state === 'sending' ? { ...each, state: 'uncertain' } : each)));
}

/** Sends or repeats a call. Returns `undefined` if it's still undecided, or is already on its way. */
export async function attempt(wanted: Omit<Attempt, 'state'>): Promise<StaffAnswer | undefined> {
  const former = attempts.value.find(({ id }) => id === wanted.id)?.state;
  if (former === 'sending') return undefined;
  const save = saver(wanted.id);
  save({ ...wanted, state: 'sending' });
  const { name } = me();
  const answer = await send(wanted.call, wanted);
  // A colleague has signed in meanwhile. The sender finds the call again at their next sign-in.
  if (me().name !== name) return undefined;
  // A refusal without a record, such as for an ended sign-in, says nothing about the earlier try.
  const isBlind = former === 'uncertain' && answer.kind === 'rejected' && answer.staffCall === undefined;
  if (isBlind || answer.kind === 'uncertain' || answer.kind === 'unavailable') {
    const state = answer.mayBeLost
      ? 'lost'
      : answer.kind === 'unavailable' && former !== 'uncertain'
        ? 'unavailable'
        : 'uncertain';
    save({ ...wanted, state, hindrance: isBlind ? refusalText(answer) : undefined });
    return undefined;
  }
  save(undefined);
  if (answer.kind !== 'rejected') notice.set(noticeOf(wanted.deed, answer));
  refresh();
  return answer;
}

/** Stops asking about a call. It may still have happened. */
export function giveUp({ id }: Attempt): void {
  saver(id)(undefined);
  refresh();
}

function saver(id: string): (now: Attempt | undefined) => void {
  return (now) => {
    const known = attempts.value.find((each) => each.id === id);
    // The form's key is used up, whatever became of the call.
    if (now === undefined && known !== undefined) keep(draftName(known.form), undefined);
    attempts.set([...attempts.value.filter((each) => each !== known), ...(now === undefined ? [] : [now])]);
    keep(KEPT, attempts.value);
  };
}

/** Returns the name under which an open form keeps its key and its texts. */
export function draftName(form: string): string {
  return `form ${form}`;
}

function noticeOf(deed: string, { kind, staffCall, incomplete }: StaffAnswer): Notice {
  if (kind === 'waiting')
    return {
      tone: 'warn',
      lines: ['This waits for a second person. Nothing is done yet.', `${deed}.`],
      waiting: staffCall,
    };
  // The server's last sentence may name a command, which staff can't run here.
  const lacking = incomplete?.replace(/ `bluemarble .*$/, '').replace('the command', 'it');
  return lacking === undefined
    ? { tone: 'good', lines: ['Done.', `${deed}.`] }
    : { tone: 'warn', lines: ['Done.', `${deed}.`, lacking] };
}
