// The page for somebody who isn't signed in: the provider's button, and the field for a staff key.
//
// The key goes to the server once, and the page keeps nothing of it. The address stays, so a ticket's link still works.
import type { JSX, TargetedEvent } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { PROVIDER_PATH, providerFailures, type SignedOut } from '../wire/console/session.ts';
import { Cell, useCell } from './kit/cell.ts';
import { Note } from './kit/parts.tsx';
import { signIn } from './kit/server.ts';

/** The address that somebody opened waits here while they are at the provider. */
const WANTED = 'wanted address';

/** Says why the latest sign-in failed. */
export const failure: Cell<string | undefined> = new Cell<string | undefined>(undefined);

/** Restores the address after a visit to the provider, and learns whether that visit failed. */
export function returnFromProvider(): void {
  const failed = new URLSearchParams(location.search).get('failed');
  failure.set(Object.entries(providerFailures).find(([name]) => name === failed)?.[1]);
  history.replaceState(null, '', `${location.pathname}${location.hash || (sessionStorage.getItem(WANTED) ?? '')}`);
  sessionStorage.removeItem(WANTED);
}

export function SignIn({ state }: { readonly state: SignedOut | undefined }): JSX.Element {
  const fault = useCell(failure);
  useEffect(() => void (document.title = 'Sign in · Staff console'), []);
  return (
    <main class="entrance">
      <div class="card">
        <div class="brand">
          <h1>Staff console</h1>
        </div>
        {state === undefined ? (
          <p class="soft" aria-busy="true">
            Waiting for the world …
          </p>
        ) : (
          <Ways state={state} />
        )}
        {fault !== undefined && <Note tone="bad">{fault}</Note>}
      </div>
    </main>
  );
}

function Ways({ state: { provider, stage } }: { readonly state: SignedOut }): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  const submit = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (isAsking) return;
    const key = String(new FormData(event.currentTarget).get('key'));
    setAsking(true);
    failure.set(undefined);
    failure.set(await signIn(key));
    setAsking(false);
  };
  return (
    <form class="stack" method="post" onSubmit={(event) => void submit(event)}>
      <p class="soft">
        Sign in to {stage === 'real' ? 'the real world' : `a ${stage === 'dev' ? 'development' : 'staging'} world`}. The
        staff log records what you do and see.
      </p>
      {provider !== undefined && (
        <a class="button primary" href={PROVIDER_PATH} onClick={() => sessionStorage.setItem(WANTED, location.hash)}>
          Sign in with {provider}
        </a>
      )}
      <div class="field">
        <label for="key">{provider === undefined ? 'Your staff key' : 'Or use your staff key'}</label>
        <input
          id="key"
          name="key"
          type="password"
          required
          autocomplete="current-password"
          aria-describedby="about-key"
        />
        <small id="about-key">An operator gives you one. It begins with bm_.</small>
      </div>
      <button type="submit" class={provider === undefined ? 'primary' : ''} aria-disabled={isAsking}>
        Sign in
      </button>
    </form>
  );
}
