// Lists the calendar's entries: the open ones on a time line, and the past ones in a table.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { END_ENTRY, type EntriesPage, LIST_ENTRIES, type ListedEntry } from '../../wire/settings/calendar-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { addressOf } from '../kit/address.ts';
import { Badge, Card, Table, Time, type Tone } from '../kit/parts.tsx';
import { may, query } from '../kit/server.ts';
import { Loaded, type Reading, useAnswer } from '../kit/use-answer.tsx';
import { capitalized, count, valueText } from '../kit/words.ts';
import { endingEntry } from './plan-action.ts';
import { barsOf, type Scale, scaleOf } from './time-scale.ts';

const RANGES = [7, 30, 90];
/** "Show more" reads this many further pages. */
const PAGES_AT_ONCE = 4;
/** An entry lists this many of its values, and folds the others. */
const VALUES_SHOWN_MAX = 4;
const TONES: Readonly<Record<ListedEntry['state'], Tone>> = {
  planned: 'plain',
  running: 'good',
  over: 'plain',
  ended: 'warn',
  cancelled: 'warn',
};

export function PlannedEntries({
  nowMs,
  days,
}: {
  readonly nowMs: number;
  readonly days: string | undefined;
}): JSX.Element {
  const [read, more] = useEntries(false);
  const startOf = ({ spans }: ListedEntry): number => Math.min(...spans.map(({ fromMs }) => fromMs));
  const range = RANGES.find((each) => String(each) === days) ?? 30;
  const scale = scaleOf(nowMs, range);
  const ranges = RANGES.map((each) => (
    <button
      key={each}
      type="button"
      class="small"
      aria-pressed={each === range}
      onClick={() => (location.hash = addressOf(['calendar'], { days: each }))}
    >
      {each} days
    </button>
  ));
  return (
    <Card title="Time line" actions={ranges}>
      <Loaded from={read}>
        {({ entries }) =>
          entries.length === 0 ? (
            <p class="empty">Nothing is planned, and all settings have their defaults.</p>
          ) : (
            <div class="time-line">
              <Axis scale={scale} />
              <ol class="plain">
                {entries
                  .toSorted((one, other) => startOf(one) - startOf(other))
                  .map((entry) => (
                    <OpenEntry key={entry.entry} entry={entry} scale={scale} />
                  ))}
              </ol>
            </div>
          )
        }
      </Loaded>
      {more}
    </Card>
  );
}

/** The entries' sentences say the same, so screen readers skip the drawing. */
function Axis({ scale }: { readonly scale: Scale }): JSX.Element {
  return (
    <div class="axis" aria-hidden="true">
      {scale.ticks.map(({ share, label }) => (
        <span key={label} style={{ left: percent(share) }}>
          {label}
        </span>
      ))}
    </div>
  );
}

function OpenEntry({ entry, scale }: { readonly entry: ListedEntry; readonly scale: Scale }): JSX.Element {
  const bars = barsOf(entry.spans, scale);
  return (
    <li>
      <div class="about">
        <div class="heading">
          <h3>
            <bdi>{titleOf(entry)}</bdi> <Badge tone={TONES[entry.state]}>{entry.state}</Badge>
          </h3>
          {may(END_ENTRY) && (
            <ActionButton {...endingEntry(entry)} label={entry.state === 'running' ? 'End' : 'Cancel'} look="small" />
          )}
        </div>
        <Changes values={entry.values} />
        <small>
          {capitalized(entry.when).replace(/\.$/, '')}. Planned by {entry.by}.
        </small>
      </div>
      <div class={`track is-${entry.state}`} aria-hidden="true">
        {scale.ticks.map(({ share, label }) => (
          <i key={label} style={{ left: percent(share) }} />
        ))}
        <i class="now" style={{ left: percent(scale.now) }} />
        {bars.map(({ from, to, label }) => (
          <div key={label} class="lane">
            <b style={{ marginLeft: percent(from), width: percent(to - from) }} />
            <small
              style={from > 0.5 ? { marginRight: percent(1 - to), textAlign: 'right' } : { marginLeft: percent(from) }}
            >
              {label}
            </small>
          </div>
        ))}
        {bars.length === 0 && <small class="later">later →</small>}
      </div>
    </li>
  );
}

export function PastEntries(): JSX.Element {
  const [read, more] = useEntries(true);
  return (
    <Card title="Past entries">
      <Loaded from={read}>
        {({ entries }) => (
          <Table
            label="Entries that no longer count"
            rows={entries}
            empty="No entry has ended yet."
            columns={[
              { title: 'Entry', cell: (entry) => <bdi>{titleOf(entry)}</bdi> },
              { title: 'Values', cell: ({ values }) => <Changes values={values} /> },
              {
                title: 'When',
                cell: ({ when }) => <div class="when">{capitalized(when.replace(/^It applies /, ''))}</div>,
              },
              { title: 'Planned by', cell: ({ by }) => by },
              { title: 'Outcome', cell: (entry) => <Ending entry={entry} /> },
            ]}
          />
        )}
      </Loaded>
      {more}
    </Card>
  );
}

function Ending({ entry: { state, endedBy, endedAtMs } }: { readonly entry: ListedEntry }): JSX.Element {
  return (
    <>
      <Badge tone={TONES[state]}>{state}</Badge>{' '}
      {endedBy !== null && endedAtMs !== null && (
        <small>
          by {endedBy}, <Time atMs={endedAtMs} />
        </small>
      )}
    </>
  );
}

function Changes({ values }: Pick<ListedEntry, 'values'>): JSX.Element {
  const lines = Object.entries(values).map(([name, value]) => (
    <p key={name}>
      <bdi>{name}</bdi> = <bdi>{valueText(value)}</bdi>
    </p>
  ));
  if (lines.length <= VALUES_SHOWN_MAX) return <div>{lines}</div>;
  return (
    <details>
      <summary>{count(lines.length, 'value')}</summary>
      {lines}
    </details>
  );
}

/** Returns the entries, and a button that reads more if there are any. */
function useEntries(past: boolean): readonly [Reading<EntriesPage>, JSX.Element | false] {
  const [pages, setPages] = useState(PAGES_AT_ONCE);
  const read = useAnswer(async () => {
    let all = await query<EntriesPage>(LIST_ENTRIES, { past });
    for (let page = 1; page < pages && all.next !== null; page++) {
      const { entries, next } = await query<EntriesPage>(LIST_ENTRIES, { past, before: all.next });
      all = { entries: [...all.entries, ...entries], next };
    }
    return all;
  }, [past, pages]);
  const more = typeof read.value?.next === 'number' && (
    <div>
      <button type="button" onClick={() => setPages(pages + PAGES_AT_ONCE)}>
        Show entries that were planned earlier
      </button>
    </div>
  );
  return [read, more];
}

function titleOf({ title, entry }: ListedEntry): string {
  return title || `Entry ${entry}`;
}

function percent(share: number): string {
  return `${(share * 100).toFixed(2)}%`;
}
