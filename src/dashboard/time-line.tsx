// Ten minutes of elections, promotions, kills and cuts, and the way through them: signs on a line that one can draw along.
//
// The sentence above opens the whole list, for who does not see signs, with the stories that can be saved and opened.
import type { JSX, TargetedEvent } from 'preact';
import type { Happening, HappeningKind } from '../wire/page/watch.ts';
import { clock, faultOf, span } from './words.ts';

const SIGNS: Readonly<Record<HappeningKind, string>> = {
  election: '▲',
  promotion: '◆',
  killed: '✕',
  stopped: '❙❙',
  back: '●',
  failed: '✕',
  cut: '╱',
  healed: '○',
  broken: '!',
  other: '·',
};
const BAD: ReadonlySet<HappeningKind> = new Set(['killed', 'stopped', 'failed', 'cut', 'broken']);

export interface TimeProps {
  readonly happenings: readonly Happening[];
  /** The stretch that the line stands for. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The moment that is shown; the end of the line while the world is shown as it is. */
  readonly atMs: number;
  readonly title: string | undefined;
  onSeek(atMs: number): void;
  onSave(): void;
  onOpen(file: File): void;
}

export function TimeLine(props: TimeProps): JSX.Element {
  const { happenings, fromMs, toMs, atMs, title } = props;
  const length = Math.max(1, toMs - fromMs);
  const shown = happenings.filter((each) => each.atMs >= fromMs && each.atMs <= toMs);
  return (
    <section class="time" aria-label="What happened">
      <HappeningList {...props} />
      <div class="track">
        <ol class="marks" aria-hidden="true">
          {shown.map((each) => (
            <li
              key={`${each.atMs} ${each.number}`}
              class={BAD.has(each.kind) ? 'bad' : ''}
              style={{ left: `${((each.atMs - fromMs) / length) * 100}%` }}
              title={each.text}
            >
              {SIGNS[each.kind]}
            </li>
          ))}
        </ol>
        <input
          type="range"
          aria-label="Go through time"
          aria-valuetext={atMs >= toMs ? 'now' : clock(atMs)}
          min={fromMs}
          max={toMs}
          step={10}
          value={atMs}
          onInput={(event) => props.onSeek(Number(event.currentTarget.value))}
        />
      </div>
      <p class="scale" aria-hidden="true">
        <span>{title === undefined ? `${span(length)} ago` : clock(fromMs)}</span>
        <span>{title}</span>
        <span>{title === undefined ? 'now' : clock(toMs)}</span>
      </p>
    </section>
  );
}

function textOf({ text }: Happening): string {
  return faultOf(text) ?? text;
}

function HappeningList(props: TimeProps): JSX.Element {
  const { happenings, atMs } = props;
  const latest = happenings.findLast((each) => each.atMs <= atMs);
  const open = (event: TargetedEvent<HTMLInputElement>): void => {
    const [file] = event.currentTarget.files ?? [];
    if (file !== undefined) props.onOpen(file);
    event.currentTarget.value = '';
  };
  return (
    <details>
      <summary>
        {latest === undefined ? (
          'Nothing has happened yet'
        ) : (
          <>
            <time>{clock(latest.atMs)}</time> {textOf(latest)}
          </>
        )}
      </summary>
      <div class="all">
        <ol>
          {happenings.toReversed().map((each) => (
            <li key={`${each.atMs} ${each.number}`}>
              <time>{clock(each.atMs)}</time> {textOf(each)}
            </li>
          ))}
        </ol>
        <p>
          <button type="button" onClick={props.onSave}>
            Save these minutes
          </button>{' '}
          <label class="button">
            Open a story
            <input type="file" accept=".jsonl" class="hidden" onChange={open} />
          </label>
        </p>
      </div>
    </details>
  );
}
