// Lists the world's nodes under Health, with the buttons that add and drain them.
//
// A large world gets a search field, and shows the nodes that need attention first.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { WorldView } from '../wire/status/world-view.ts';
import type { Proposal } from './changes.ts';
import { nodeCounts, nodeRows } from './growth-words.ts';

const LISTED_MAX = 12;

interface NodeListProps {
  readonly view: WorldView;
  /** It's `undefined` where the world can't be changed. */
  readonly onPropose: ((proposal: Proposal) => void) | undefined;
}

export function NodeList({ view, onPropose }: NodeListProps): JSX.Element {
  const [search, setSearch] = useState('');
  const rows = nodeRows(view, search);
  return (
    <section class="nodes">
      <h2>
        <span>Nodes: {nodeCounts(view)}</span>
        {onPropose && (
          <button type="button" onClick={() => onPropose({ kind: 'add' })}>
            Add a node
          </button>
        )}
      </h2>
      {(view.nodes.length > LISTED_MAX || search !== '') && (
        <input
          type="search"
          aria-label="Find a node"
          placeholder="⌕ Find a node"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
      )}
      <ul>
        {rows.slice(0, LISTED_MAX).map(({ name, text, isWell, isDraining }) => (
          <li key={name}>
            <b title={name}>{name}</b>
            <span class={isWell ? 'soft' : 'bad'} title={text}>
              {text}
            </span>
            {onPropose && !isDraining && (
              <button type="button" onClick={() => onPropose({ kind: 'drain', name })} aria-label={`Drain ${name}`}>
                Drain
              </button>
            )}
          </li>
        ))}
      </ul>
      {rows.length > LISTED_MAX && <p class="soft">and {(rows.length - LISTED_MAX).toLocaleString('en')} more</p>}
    </section>
  );
}
