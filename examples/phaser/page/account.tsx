// Signs players up, in and out, and recovers a forgotten password. A guest who signs up keeps their gold.
import { useSession } from 'bluemarble/react';
import { type SubmitEvent, useState } from 'react';
import { entrance } from './entrance.ts';
import { type Me, play } from './net.ts';
import { whyNot, whyOut } from './why-not.ts';

const WAYS = { signUp: 'Sign up', logIn: 'Log in', resetPassword: 'Reset password' };
type Way = keyof typeof WAYS;

export function Account() {
  const { me, state, error, enter } = useSession<Me>();
  const [way, setWay] = useState<Way>();
  if (way) return <AccountForm way={way} close={() => setWay(undefined)} />;
  const playAsGuest = () => enter(() => play(entrance.enter({ replaceLostGuest: true })));
  const isWaiting = state === 'entering' || state === 'connecting';
  const problem = whyOut(state, error);
  return (
    <section className="panel account">
      {me && <b>Player {me.session.player}</b>}
      {problem && <p role="alert">{problem}</p>}
      {isWaiting && <p>Connecting…</p>}
      {!isWaiting && !me && <button onClick={playAsGuest}>Play</button>}
      {me && !me.account.isGuest ? (
        <button onClick={() => me.session.logOut()}>Log out</button>
      ) : (
        (Object.keys(WAYS) as Way[]).map((each) => (
          <button key={each} disabled={isWaiting} onClick={() => setWay(each)}>
            {WAYS[each]}
          </button>
        ))
      )}
    </section>
  );
}

function AccountForm({ way, close }: { way: Way; close: () => void }) {
  const { enter } = useSession<Me>();
  const [email, setEmail] = useState('');
  const [note, setNote] = useState('');
  const [isBusy, setBusy] = useState(false);

  async function sendCode() {
    const outcome = await entrance.sendCode({ email, purpose: way === 'signUp' ? 'verify' : 'reset' });
    setNote(whyNot(outcome) || 'Check your mail for a code.');
  }

  async function submit(event: SubmitEvent<HTMLFormElement>) {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const who = { email, password: String(form.get('password')) };
    const [code, remember] = [String(form.get('code')), { remember: true }];
    setBusy(true);
    const entering = way === 'logIn' ? entrance.logIn(who, remember) : entrance[way]({ ...who, code }, remember);
    const problem = whyNot(await entering.outcome());
    setBusy(false);
    if (problem) return setNote(problem);
    void enter(() => play(entering));
    close();
  }

  return (
    <form className="panel account" onSubmit={submit}>
      <label>
        E-mail <input type="email" value={email} onChange={({ target }) => setEmail(target.value)} required />
      </label>
      {way !== 'logIn' && (
        <>
          <button type="button" onClick={sendCode}>
            Send a code
          </button>
          <label>
            Code <input name="code" autoComplete="one-time-code" required />
          </label>
        </>
      )}
      <label>
        {way === 'resetPassword' ? 'New password' : 'Password'}
        <input name="password" type="password" minLength={8} maxLength={128} required />
      </label>
      {note && <p role="status">{note}</p>}
      <button disabled={isBusy}>{WAYS[way]}</button>
      <button type="button" onClick={close}>
        Cancel
      </button>
    </form>
  );
}
