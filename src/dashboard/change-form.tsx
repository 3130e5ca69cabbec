// The form that confirms a change of nodes or zones, and then shows its progress or its refusal.
//
// `page.tsx` shows it above the footer, because the row that opened it may leave the page.
import type { JSX, TargetedEvent } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { WorldView } from '../wire/status/world-view.ts';
import type { Changes, Proposal } from './changes.ts';

interface ChangeFormProps {
  readonly changes: Changes;
  readonly proposal: Proposal;
  readonly view: WorldView | undefined;
}

const WORDS = {
  add: {
    verb: 'Add',
    effect: 'A gateway serves players. A region node can also run a zone, and a global node a group.',
  },
  drain: { verb: 'Drain', effect: 'Its logs move to other nodes, its players reconnect, and it leaves the world.' },
  split: { verb: 'Split', effect: 'A zone on a free region node takes the cells of half of its players.' },
  merge: { verb: 'Merge', effect: 'Its cells and players go back to its region.' },
} as const satisfies Record<Proposal['kind'], object>;

export function ChangeForm({ changes, proposal, view }: ChangeFormProps): JSX.Element {
  const { verb, effect } = WORDS[proposal.kind];
  const title = proposal.kind === 'add' ? 'Add a node' : `${verb} ${proposal.name}`;
  const { state, text } = changes.progress ?? {};
  const isTaken = state === 'unfinished' || state === 'finished';
  const form = useRef<HTMLFormElement>(null);
  // Without a field, the focus goes to Cancel, so that a second Enter drains nothing.
  useEffect(() => form.current?.querySelector<HTMLElement>('input, select, [type=button]')?.focus(), [proposal]);
  const send = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const fields = [...new FormData(event.currentTarget)].map(([name, value]) => [name, String(value).trim()]);
    void changes.send(Object.fromEntries(fields));
  };
  return (
    <div class="change" role="dialog" aria-label={title}>
      <form ref={form} onSubmit={send}>
        <b>{title}</b>
        <p class="soft">{effect}</p>
        <fieldset disabled={isTaken}>
          {proposal.kind === 'add' && <NewNodeFields />}
          {proposal.kind === 'split' && <ZoneNodeField view={view} />}
        </fieldset>
        <output class={isTaken ? '' : 'bad'}>{text}</output>
        <span class="acts">
          {!isTaken && <button type="submit">{verb}</button>}
          <button type="button" onClick={() => changes.propose(undefined)}>
            {state === undefined ? 'Cancel' : 'Close'}
          </button>
          {state === 'unfinished' && <small>The change goes on if you close this.</small>}
        </span>
      </form>
    </div>
  );
}

function NewNodeFields(): JSX.Element {
  return (
    <>
      <label>
        Name
        <input name="node" autocomplete="off" required />
      </label>
      <label>
        Kind
        <select name="role">
          <option>gateway</option>
          <option>region</option>
          <option>global</option>
          <option>combined</option>
        </select>
      </label>
      <label>
        Host, if there are several
        <input name="host" autocomplete="off" />
      </label>
    </>
  );
}

function ZoneNodeField({ view }: Pick<ChangeFormProps, 'view'>): JSX.Element {
  const nodes = (view?.nodes ?? []).filter(
    ({ kind, isGateway, isDraining }) => kind === 'region' && isGateway !== true && isDraining !== true,
  );
  return (
    <label>
      Node
      <select name="node">
        <option value="">any free node</option>
        {nodes.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </select>
    </label>
  );
}
