// A player's ranks, and their requests that wait for a reply.
//
// `support-rows.tsx` shows both above the player's rows, which they come from.
import type { JSX } from 'preact';
import { OPEN_REQUESTS } from '../wire/events/requests.ts';
import type { ShownRow } from '../wire/staff/support-questions.ts';
import { Rows } from './features.tsx';

export function Ranks({ rows }: { readonly rows: readonly ShownRow[] }): JSX.Element | null {
  const ranks = rows.flatMap(({ log, of, row, ranks: all = [] }) => all.map((rank) => ({ log, of, row, ...rank })));
  if (ranks.length === 0) return null;
  return (
    <figure class="table ranks">
      <figcaption>
        <b>ranks</b>
      </figcaption>
      {ranks.map(({ log, of, row, index, columns, descending, ascending, among }, place) => (
        <div key={place}>
          <p class="soft">
            {of}.{index} in {log}: {columns.map((name) => `${name} ${JSON.stringify(row[name] ?? null)}`).join(', ')}
          </p>
          <p>{`${descending} of ${among} from the highest, ${ascending} from the lowest`}</p>
        </div>
      ))}
    </figure>
  );
}

export function WaitingRequests({ rows }: { readonly rows: readonly ShownRow[] }): JSX.Element | null {
  const waiting = rows
    .filter(({ of }) => of === OPEN_REQUESTS)
    .map(({ log, row: { id, feature, command, call, args } }) => {
      return { id, region: log, command: `${feature}.${command}`, request: call, arguments: args };
    });
  if (waiting.length === 0) return null;
  const columns = ['region', 'command', 'request', 'arguments'];
  return (
    <figure class="table">
      <figcaption>
        <b>requests that wait for a reply</b>
      </figcaption>
      <Rows rows={waiting} fresh={undefined} columns={columns} keys={['region', 'id']} none="" />
    </figure>
  );
}
