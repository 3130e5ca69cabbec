// The frame around every page: the navigation, the person, the mark of a real world, and the latest outcome.
import type { JSX } from 'preact';
import { useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Address, addressIn, addressOf } from './kit/address.ts';
import { notice } from './kit/attempts.ts';
import { useCell } from './kit/cell.ts';
import { Heading, Note } from './kit/parts.tsx';
import { may, me, signOut, world } from './kit/server.ts';
import { LeftUnsettled } from './kit/unsettled.tsx';
import { type ConsolePage, pages } from './pages.ts';

const STAGES = {
  real: ['Real world.', 'What you do here reaches players.'],
  staging: ['Staging world.', 'No real player is here.'],
  dev: ['Development world.', 'Try anything here.'],
} as const;

const DONE_SHOWN_MS = 10_000;
/** Some forms lead to another page when they are done, and their notice belongs there. */
const ARRIVAL_MS = 1_000;

export function Shell(): JSX.Element {
  const { parts, query } = addressIn(useHash());
  const allowed = pages.filter(({ needs }) => (typeof needs === 'string' ? may(needs) : needs()));
  const path = parts[0] ?? allowed[0]?.path;
  const main = useRef<HTMLElement>(null);
  const subject = useRef(parts.slice(0, 2).join('/'));
  useLayoutEffect(() => {
    const former = subject.current;
    subject.current = parts.slice(0, 2).join('/');
    if (former === subject.current) return;
    // Screen readers and keyboards start at a new page's top, as after any link.
    if (main.current?.contains(document.activeElement) !== true) main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  });
  return (
    <div class="shell">
      <Side
        listed={allowed.filter(({ isUnlisted }) => isUnlisted !== true)}
        path={path}
        onSkip={() => main.current?.focus()}
      />
      <div>
        <Mark />
        <main ref={main} class="stack" tabIndex={-1}>
          <LeftUnsettled />
          <Page
            key={path}
            page={allowed.find((each) => each.path === path)}
            address={{ parts: parts.slice(1), query }}
          />
          <Notices />
        </main>
      </div>
    </div>
  );
}

function useHash(): string {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = (): void => setHash(location.hash);
    follow();
    addEventListener('hashchange', follow);
    return () => removeEventListener('hashchange', follow);
  }, []);
  return hash;
}

interface SideProps {
  readonly listed: readonly ConsolePage[];
  readonly path: string | undefined;
  onSkip(): void;
}

function Side({ listed, path, onSkip }: SideProps): JSX.Element {
  const { name, role } = me();
  const leave = async (): Promise<void> => {
    if (!(await signOut()))
      notice.set({ tone: 'bad', lines: ["You're still signed in.", "The server doesn't answer. Try again."] });
  };
  return (
    <header class="side">
      <button type="button" class="skip" onClick={onSkip}>
        Skip to the page
      </button>
      <div class="brand">
        <p>
          <b>Staff console</b> <small>{world().name}</small>
        </p>
      </div>
      <nav aria-label="Pages">
        <ul class="plain">
          {listed.map((page) => (
            <li key={page.path}>
              <a href={addressOf([page.path])} aria-current={page.path === path ? 'page' : undefined}>
                {page.title}
              </a>
            </li>
          ))}
        </ul>
      </nav>
      <div class="person">
        <p>
          <b>{name}</b> <small>{role}</small>
          <small class="zone">Times are in {Intl.DateTimeFormat().resolvedOptions().timeZone}</small>
        </p>
        <button type="button" class="small" onClick={() => void leave()}>
          Sign out
        </button>
      </div>
    </header>
  );
}

function Mark(): JSX.Element {
  const { stage } = world();
  const [title, sentence] = STAGES[stage];
  return (
    <aside class={`mark ${stage}`} aria-label="World">
      <b>{title}</b> {sentence}
    </aside>
  );
}

/** A fault in one page leaves the navigation working. */
function Page({ page, address }: { readonly page: ConsolePage | undefined; readonly address: Address }): JSX.Element {
  const [fault] = useErrorBoundary(reportError);
  if (fault !== undefined)
    return (
      <>
        <Heading title="This page has failed" />
        <Note tone="bad">Reload it. If it fails again, send its address to an engineer.</Note>
      </>
    );
  if (page !== undefined) return <page.View {...address} />;
  return (
    <Heading title="No such page">The address is wrong, or the role {me().role} doesn't include this page.</Heading>
  );
}

/** A plain "Done" goes by itself. Any other notice stays until somebody closes it, opens a form or leaves the page. */
function Notices(): JSX.Element {
  const shown = useCell(notice);
  const [first, ...others] = shown?.lines ?? [];
  useEffect(() => {
    const leave = ({ target }: MouseEvent): void =>
      void (target instanceof Element && target.closest('a') && notice.set(undefined));
    addEventListener('click', leave);
    return () => removeEventListener('click', leave);
  }, []);
  useEffect(() => {
    if (shown === undefined) return undefined;
    const close = (): void => void (notice.value === shown && notice.set(undefined));
    const timers = [setTimeout(() => addEventListener('hashchange', close), ARRIVAL_MS)];
    if (shown.tone === 'good') timers.push(setTimeout(close, DONE_SHOWN_MS));
    return () => {
      for (const timer of timers) clearTimeout(timer);
      removeEventListener('hashchange', close);
    };
  }, [shown]);
  return (
    <div class="notices" role="status">
      {shown !== undefined && (
        <div class={`note is-${shown.tone}`}>
          <p>
            <b>{first}</b> {others.join(' ')}{' '}
            {shown.waiting !== undefined && (
              <a href={addressOf(['approvals', shown.waiting])}>Request {shown.waiting}</a>
            )}
          </p>
          <button type="button" class="small" onClick={() => notice.set(undefined)}>
            Close
          </button>
        </div>
      )}
    </div>
  );
}
