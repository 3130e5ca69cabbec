// The texts around the picture: the name's field, the bag, a hint, and the state of the connection.
import type { Outcome } from 'bluemarble/client';
import type { Me } from './net.ts';

const STATES: Record<string, string> = {
  ready: '',
  connecting: 'The connection is lost. Reconnecting…',
  replaced: 'You are playing in another window.',
};
const REFUSALS: Record<string, string> = {
  'bag-full': 'Your bag is full.',
  'name-taken': 'That name is taken.',
  gone: 'Somebody was faster.',
  'too-far': "You can't reach that.",
};
const NOTICE_MS = 3_000;
let notice = { text: '', until: 0 };

export function show(id: 'status' | 'hint' | 'bag', text: string): void {
  const element = document.getElementById(id);
  if (element && element.textContent !== text) element.textContent = text;
}

export function showHint(hint: string): void {
  show('hint', performance.now() < notice.until ? notice.text : hint);
}

/** Tells the player for a moment why a call has failed. */
export function report(outcome: Outcome<unknown>): void {
  if (outcome.kind === 'done') return;
  const text =
    outcome.kind === 'rejected'
      ? (REFUSALS[outcome.reason] ?? outcome.detail ?? `The world has refused: ${outcome.reason}.`)
      : "The world doesn't answer. Try again in a moment.";
  notice = { text, until: performance.now() + NOTICE_MS };
}

export function startHud({ session, holdings, names }: Me): void {
  show('status', '');
  session.on((state) => show('status', STATES[state] ?? 'The world has logged you out. Reload the page.'));
  holdings.mine.watch(({ items }) => {
    const kinds = Map.groupBy(items, ({ kind }) => kind);
    show('bag', Array.from(kinds, ([kind, { length }]) => `${length} × ${kind}`).join(' · '));
  });

  const [form] = document.forms;
  if (!form) return;
  names.of.watch({ player: session.player }, ({ name }) => (form.hidden = name !== null));
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    void names.claim({ name: String(new FormData(form).get('name')) }).then(report);
  });
}
