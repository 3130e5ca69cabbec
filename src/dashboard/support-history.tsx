// The audit lines of a player or an item, the newest first.
//
// `support.tsx` and `support-goods.tsx` show them. Lines are read only when somebody opens them, because that reads logs.
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { SupportAnswer } from '../wire/staff/support-questions.ts';
import type { Asking } from './support-words.ts';
import { timeIn } from './tables.ts';

type Story = Extract<SupportAnswer, { kind: 'history' }>;
const UNANSWERED: Story = { kind: 'history', lines: [], count: 0, notes: ["The world doesn't answer."] };

interface HistoryProps {
  readonly of: 'player' | 'item';
  readonly id: number;
  readonly ask: Asking;
}

/** An open history is read again when `turn` changes, so that a gift shows at once. */
export function PlayerHistory({ id, turn, ask }: Omit<HistoryProps, 'of'> & { readonly turn: number }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <b>history</b> <span>of goods and staff calls</span>
      </summary>
      {isOpen && <History key={turn} of="player" id={id} ask={ask} />}
    </details>
  );
}

export function History({ of, id, ask }: HistoryProps): JSX.Element {
  const [story, setStory] = useState<Story | undefined>(undefined);
  useEffect(() => {
    let isLatest = true;
    void ask({ kind: 'history', of, id }).then(
      (answer) => isLatest && setStory(answer?.kind === 'history' ? answer : UNANSWERED),
    );
    return () => void (isLatest = false);
  }, [of, id, ask]);
  if (story === undefined) return <p class="soft">Reading the audit log …</p>;
  const { lines, count, notes } = story;
  return (
    <div class="history" role="log" aria-label={`History of ${of} ${id}`} tabIndex={0}>
      {notes.map((note) => (
        <p key={note} class="bad">
          {note}
        </p>
      ))}
      {count + notes.length === 0 && <p class="soft">The audit log has no line yet.</p>}
      {lines.map(({ atMs, cause, changes }, place) => (
        <div key={place}>
          <p class="soft">
            <time>{timeIn('lineAtMs', atMs)}</time> {cause}
          </p>
          {changes.map((change, number) => (
            <p key={number}>{change}</p>
          ))}
        </div>
      ))}
      {count > lines.length && (
        <p class="soft">
          <code>{`bluemarble world audit ${of} ${id}`}</code> shows the older lines too.
        </p>
      )}
    </div>
  );
}
