// Chooses which rows of a table the page shows: by values, by region, and page by page.
//
// `features.tsx` puts it above each table. A new search looks in all regions.
import type { JSX, TargetedEvent } from 'preact';
import type { ShownTable } from '../wire/calls/world-description.ts';
import { typedIn } from './ask.tsx';
import { type RowsPlace, searchIn } from './tables.ts';

interface RowFinderProps {
  readonly table: ShownTable;
  /** It's empty unless the feature is regional. */
  readonly regions: readonly string[];
  readonly place: RowsPlace;
  /** The next page begins behind it. */
  readonly next: unknown;
  onPlace(place: RowsPlace): void;
}

export function RowFinder({ table, regions, place, next = null, onPlace }: RowFinderProps): JSX.Element {
  const { region = '', where = {}, after } = place;
  const find = (event: TargetedEvent<HTMLFormElement>): void => {
    event.preventDefault();
    onPlace({ where: searchIn(typedIn(event.currentTarget)['find'] ?? '', table) });
  };
  const choose = ({ currentTarget: { value } }: TargetedEvent<HTMLSelectElement>): void =>
    onPlace(value === '' ? { where } : { where, region: value });
  return (
    <form class="finder" onSubmit={find}>
      <input
        name="find"
        type="search"
        aria-label="Find rows"
        autocomplete="off"
        placeholder={`Find ${table.key.map((name) => `${name}=…`).join(' ')}`}
      />
      {regions.length > 0 && (
        <select aria-label="Region" value={region} onChange={choose}>
          <option value="">all regions</option>
          {regions.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      )}
      {after !== undefined && (
        <button type="button" onClick={() => onPlace({ ...place, after: undefined })}>
          First rows
        </button>
      )}
      {next !== null && (
        <button type="button" onClick={() => onPlace({ ...place, after: next })}>
          Next rows
        </button>
      )}
    </form>
  );
}
