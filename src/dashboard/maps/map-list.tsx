// The list of a world's maps and open instances, with their players and things.
//
// `page.tsx` shows it below the main figures. A press on a row shows that map.
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { MapList } from '../../wire/page/map-views.ts';
import { whole } from '../words.ts';
import { type MapRow, rowsOf } from './listed-maps.ts';

/** Each part shows this many rows, and as many more for each press on "more". */
const ROWS_AT_ONCE = 25;
/** A shorter list needs no search. */
const SEARCH_FROM = 10;

export interface MapListProps {
  readonly list: MapList;
  readonly shown: number | undefined;
  onChoose(map: number): void;
}

export function Maps(props: MapListProps): JSX.Element {
  const { kinds, instancesMax } = props.list;
  const [search, setSearch] = useState('');
  const maps = useMemo(() => rowsOf(kinds, false, search), [kinds, search]);
  const instances = useMemo(() => rowsOf(kinds, true, search), [kinds, search]);
  const open = kinds.reduce((sum, kind) => sum + (kind.isInstance ? kind.open.length : 0), 0);
  return (
    <nav class="maps" aria-label="Maps and instances">
      {(search !== '' || maps.length + instances.length >= SEARCH_FROM) && (
        <input
          type="search"
          aria-label="Find a map"
          placeholder="⌕ Find a map"
          autocomplete="off"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
      )}
      <div>
        <h2>
          <span>Maps</span> <small>players</small> <small>things</small>
        </h2>
        <Rows {...props} rows={maps} />
        <h2 class={open >= instancesMax ? 'bad' : ''}>
          Instances: {whole(open)} of {whole(instancesMax)}
        </h2>
        <Rows {...props} rows={instances} />
        {maps.length + instances.length === 0 && <p class="soft">No open map has that name or number.</p>}
      </div>
    </nav>
  );
}

function Rows({ rows, shown, onChoose }: MapListProps & { readonly rows: readonly MapRow[] }): JSX.Element {
  const [limit, setLimit] = useState(ROWS_AT_ONCE);
  return (
    <ul>
      {rows.slice(0, limit).map(({ id, label, players, things }) => (
        <li key={id}>
          <button type="button" aria-current={id === shown} title={label} onClick={() => onChoose(id)}>
            <b>{label}</b> <span class={players === 0 ? 'soft' : ''}>{whole(players)}</span>{' '}
            <span class="soft">{whole(things)}</span>
          </button>
        </li>
      ))}
      {rows.length > limit && (
        <li>
          <button type="button" class="soft" onClick={() => setLimit(limit + ROWS_AT_ONCE)}>
            {whole(rows.length - limit)} more
          </button>
        </li>
      )}
    </ul>
  );
}
