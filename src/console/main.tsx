// Starts the staff console: it learns who is signed in, and shows either the sign-in or the pages.
import { type JSX, render } from 'preact';
import { KEY_FRAGMENT } from '../wire/console/session.ts';
import { notice, recallAttempts } from './kit/attempts.ts';
import { useCell } from './kit/cell.ts';
import { checkSession, session, signIn } from './kit/server.ts';
import { guardTexts } from './kit/text-guard.ts';
import { Shell } from './shell.tsx';
import { failure, returnFromProvider, SignIn } from './sign-in.tsx';

/** A revoked person's screen is empty after this time, even if they touch nothing. */
const CHECK_MS = 2_000;
/** Every so many checks, the page also learns the calls of a new publish. */
const THOROUGH_EVERY = 30;

function Console(): JSX.Element {
  const now = useCell(session);
  return now?.kind === 'signed-in' ? <Shell key={now.person.name} /> : <SignIn state={now} />;
}

/**
 * `dev` prints an address with a key. It leaves the address bar and the browser's history at once.
 * Other consoles ignore such a key, because a link would sign its reader in as its sender.
 */
async function takeKeyFromAddress(): Promise<void> {
  if (!location.hash.startsWith(KEY_FRAGMENT)) return;
  const key = location.hash.slice(KEY_FRAGMENT.length);
  history.replaceState(null, '', location.pathname);
  await checkSession();
  const known = session.value;
  const stage = known?.kind === 'signed-in' ? known.world.stage : known?.stage;
  if (stage === 'dev') failure.set(await signIn(key));
  else if (known?.kind === 'signed-out') failure.set("A link can't sign you in here. Sign in as yourself.");
}

/** Nothing of one person's work stays on the screen for the next. */
function followPerson(): void {
  let name: string | undefined;
  session.watch(() => {
    const now = session.value?.kind === 'signed-in' ? session.value.person.name : undefined;
    if (now === name) return;
    name = now;
    notice.set(undefined);
    if (now === undefined) return;
    failure.set(undefined);
    recallAttempts();
  });
}

async function keepChecking(): Promise<void> {
  for (let turn = 1; ; turn++) {
    if (!document.hidden || session.value === undefined) await checkSession(turn % THOROUGH_EVERY === 0);
    await new Promise((resolve) => setTimeout(resolve, CHECK_MS));
  }
}

guardTexts();
followPerson();
returnFromProvider();
addEventListener('hashchange', () => void takeKeyFromAddress());
// A colleague may have signed in or out while this tab was hidden.
document.addEventListener('visibilitychange', () => void (document.hidden || checkSession()));
render(<Console />, document.getElementById('console') ?? document.body);
void takeKeyFromAddress().then(keepChecking);
