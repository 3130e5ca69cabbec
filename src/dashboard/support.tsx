// A player as support sees them: what there is, section by section, and the calls that correct it.
//
// `page.tsx` shows it to whoever has the operator's key. Each correction is tried first: the page says what would change, and only then takes the
// reason. What people wrote is text here, whatever is in it.
import type { ComponentChildren, JSX, TargetedEvent } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type AccountCharacters, CHARACTERS } from '../wire/accounts/character-calls.ts';
import type { Form } from '../wire/schema.ts';
import { presenceText } from '../wire/staff/presence-text.ts';
import type {
  FoundPlayer,
  ShownPlayer,
  ShownSection,
  ShownStaffCall,
  SupportAnswer,
} from '../wire/staff/support-questions.ts';
import { Input, typedIn } from './ask.tsx';
import { Rows } from './features.tsx';
import { fieldsOf, orSentence, valueOf } from '../forms/fields.ts';
import { Reports } from './reports.tsx';
import { Characters } from './support-characters.tsx';
import { Goods, isItemsView } from './support-goods.tsx';
import { PlayerHistory } from './support-history.tsx';
import { OtherRows } from './support-rows.tsx';
import { type Asking, type Correcting, type Tried, wordsOf } from './support-words.ts';
import type { Row } from './tables.ts';

export interface SupportProps {
  readonly mayLook: boolean;
  /** Any name of a player; empty before somebody was looked for. */
  readonly whom: string;
  /** Counts the searches, so that a repeated one asks the world again. */
  readonly searches: number;
  /** Whether the world has the stock feature `reports`. */
  readonly hasReports: boolean;
  readonly ask: Asking;
  onFind(whom: string): void;
}

type Found = Extract<SupportAnswer, { kind: 'player' }>;

export function Support({ mayLook, whom, hasReports, ask, onFind }: SupportProps): JSX.Element {
  const [found, setFound] = useState<Found | undefined>(undefined);
  const [calls, setCalls] = useState<readonly ShownStaffCall[]>([]);
  /** Counts corrections: after each the player is read anew. */
  const [turn, setTurn] = useState(0);
  /** A correction may change the player's name, so later reads go by their number. */
  const number = useRef<number | undefined>(undefined);
  number.current = found?.shown?.player ?? number.current;
  useEffect(() => {
    let isLatest = true;
    if (mayLook && whom !== '') {
      void ask({ kind: 'staff-calls' }).then(
        (answer) => isLatest && answer?.kind === 'staff-calls' && setCalls(answer.calls),
      );
      void ask({ kind: 'player', text: number.current === undefined ? whom : `#${number.current}` }).then(
        (answer) => isLatest && setFound(answer?.kind === 'player' ? answer : { kind: 'player', isAway: true }),
      );
    }
    return () => void (isLatest = false);
  }, [mayLook, whom, turn, ask]);
  if (!mayLook)
    return (
      <p class="soft">
        Players are shown to operators. Open the address that <code>bluemarble world dashboard</code> prints.
      </p>
    );
  if (whom === '') return <Reports ask={ask} onFind={onFind} />;
  const { shown, others, isAway = false } = found ?? {};
  return (
    <>
      <button type="button" onClick={() => onFind('')}>
        {hasReports ? 'Reports and appeals' : 'Appeals'}
      </button>
      {found === undefined && <p class="soft">Looking for {whom} …</p>}
      {shown !== undefined && (
        <PlayerView
          key={shown.player}
          shown={shown}
          calls={calls}
          turn={turn}
          ask={ask}
          onFind={onFind}
          onDone={() => setTurn(turn + 1)}
        />
      )}
      {others !== undefined && <Others whom={whom} others={others} onFind={onFind} />}
      {isAway && (
        <p class="bad" role="status">
          The world doesn't answer, so nobody was looked up.
        </p>
      )}
      {found !== undefined && !isAway && (shown ?? others) === undefined && (
        <p class="soft" role="status">
          Nobody is called {whom}.
        </p>
      )}
    </>
  );
}

function Others({
  whom,
  others,
  onFind,
}: Pick<SupportProps, 'whom' | 'onFind'> & { readonly others: readonly FoundPlayer[] }): JSX.Element {
  return (
    <section>
      <h2>
        {whom} fits {others.length} players
      </h2>
      <ul class="near">
        {others.map(({ player, name, logIn }) => (
          <li key={player}>
            <span>
              {name ?? 'without a name'}{' '}
              <span class="soft">
                player {player}, log-in {logIn}
              </span>
            </span>
            <button type="button" onClick={() => onFind(`#${player}`)}>
              Show
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}

interface PlayerProps extends Omit<Correcting, 'player'>, Pick<SupportProps, 'onFind'> {
  readonly shown: ShownPlayer;
  /** Counts the corrections. */
  readonly turn: number;
  readonly calls: readonly ShownStaffCall[];
}

function PlayerView({ shown, calls, turn, ask, onDone, onFind }: PlayerProps): JSX.Element {
  const { player, name, logIn, sections } = shown;
  const known = new Set(sections.map(({ of }) => of));
  const others = [
    ...Map.groupBy(
      calls.filter((call) => !known.has(featureOf(call))),
      featureOf,
    ),
  ];
  const correcting = { player, ask, onDone };
  return (
    <section class="feature support" aria-label={`Player ${player}`}>
      <h2>
        <b>{name ?? 'without a name'}</b> player {player}, log-in {logIn}, {presenceText(shown)}
      </h2>
      {sections.map((section) => (
        <SectionView
          key={section.title}
          section={section}
          calls={calls.filter((call) => featureOf(call) === section.of)}
          {...correcting}
        >
          <SectionValue section={section} player={player} ask={ask} onFind={onFind} />
        </SectionView>
      ))}
      <PlayerHistory id={player} turn={turn} ask={ask} />
      <OtherRows {...correcting} />
      {others.map(([feature, some]) => (
        <SectionView key={feature} section={{ title: feature, of: feature, words: '' }} calls={some} {...correcting} />
      ))}
    </section>
  );
}

interface SectionProps extends Correcting {
  readonly section: ShownSection;
  readonly calls: readonly ShownStaffCall[];
  readonly children?: ComponentChildren;
}

function SectionView({ section, calls, children, ...correcting }: SectionProps): JSX.Element {
  const { title, value, trouble, words } = section;
  return (
    <details>
      <summary>
        <b>{title}</b>{' '}
        {trouble === undefined ? (
          <span>{words || (value === undefined ? calls.map(({ name }) => shortName(name)).join(', ') : 'none')}</span>
        ) : (
          <span class="bad">can't be read now: {trouble}</span>
        )}
      </summary>
      {children}
      {calls.map((call) => (
        <Correction key={call.name} call={call} {...correcting} />
      ))}
    </details>
  );
}

type ValueProps = Pick<SectionProps, 'section' | 'player' | 'ask'> & Pick<SupportProps, 'onFind'>;

function SectionValue({ section: { of, value }, player, ask, onFind }: ValueProps): JSX.Element {
  if (of === 'holdings' && isItemsView(value)) return <Goods view={value} ask={ask} />;
  if (of === CHARACTERS && value !== undefined && value !== null)
    return <Characters {...(value as AccountCharacters)} shown={player} onFind={onFind} />;
  return (
    <>
      {listsIn(value).map(([name, rows]) => (
        <List key={name} rows={rows} />
      ))}
    </>
  );
}

/** Lists of rows in what a call returns. */
function listsIn(value: unknown): readonly (readonly [string, readonly Row[]])[] {
  if (typeof value !== 'object' || value === null) return [];
  const lists = Array.isArray(value)
    ? [['', value] as const]
    : Object.entries(value).filter((field): field is [string, Row[]] => Array.isArray(field[1]));
  return lists.filter(([, rows]) => typeof rows[0] === 'object' && rows[0] !== null) as readonly (readonly [
    string,
    readonly Row[],
  ])[];
}

function List({ rows }: { readonly rows: readonly Row[] }): JSX.Element {
  const columns = Object.keys(rows[0] ?? {});
  return <Rows rows={rows} fresh={undefined} columns={columns} keys={columns} none="" />;
}

interface Trial {
  readonly args: unknown;
  readonly said: Tried;
  /** Of the call itself, so that a repeat does nothing twice. */
  readonly id: string;
}

/** First what it would do, then the reason, then the call. */
function Correction({ call, player, ask, onDone }: Correcting & { readonly call: ShownStaffCall }): JSX.Element {
  const [trial, setTrial] = useState<Trial | undefined>(undefined);
  const [answer, setAnswer] = useState('');
  const [isAsking, setAsking] = useState(false);
  const make = async (args: unknown, why: string, id?: string): Promise<Tried | undefined> => {
    setAsking(true);
    const said = await ask({ kind: 'staff-call', call: call.name, args, why, ...(id === undefined ? {} : { id }) });
    setAsking(false);
    return said?.kind === 'staff-call' ? said : undefined;
  };
  const tryOut = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const typed = orSentence(() => valueOf(withoutPlayer(call.args), typedIn(event.currentTarget)));
    if ('sentence' in typed) return setAnswer(typed.sentence);
    const args = { ...(typed.value as object), player };
    const said = await make(args, '');
    setAnswer(said === undefined ? 'The world does not answer.' : '');
    setTrial(said && { args, said, id: crypto.randomUUID() });
  };
  const confirm = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (trial === undefined) return;
    const said = await make(trial.args, String(new FormData(event.currentTarget).get('why') ?? ''), trial.id);
    setAnswer(
      said === undefined ? 'The world does not answer: confirm again, and nothing is done twice.' : wordsOf(said),
    );
    const kind = said?.outcome.kind;
    // What was refused is refused for ever under its id: another try begins anew.
    if (kind === 'done' || kind === 'waiting' || kind === 'rejected') setTrial(undefined);
    if (kind === 'done' || kind === 'waiting') onDone();
  };
  return (
    <div class="correction">
      <form class="call" onSubmit={(event) => void tryOut(event)} onInput={() => setTrial(undefined)}>
        <button type="submit" disabled={isAsking} title="Shows what would change, and changes nothing">
          {shortName(call.name)} …
        </button>
        <div class="fields">
          {fieldsOf(withoutPlayer(call.args)).map((field) => (
            <Input key={field.path} field={field} />
          ))}
        </div>
      </form>
      {trial !== undefined && (
        <form class="confirm" onSubmit={(event) => void confirm(event)}>
          <Confirmation preview={trial.said} needsSecond={call.needsSecond} isAsking={isAsking} />
        </form>
      )}
      <p role="status" class="soft">
        {answer}
      </p>
    </div>
  );
}

interface ConfirmationProps {
  readonly preview: Tried;
  readonly needsSecond: boolean;
  readonly isAsking: boolean;
}

/** Shows what a call would change, and asks for the reason if the call can be made. */
function Confirmation({ preview, needsSecond, isAsking }: ConfirmationProps): JSX.Element {
  const { outcome } = preview;
  // A player of another shard is reached by the call itself alone.
  const isUnknown = outcome.kind === 'rejected' && outcome.reason === 'no-preview';
  const isPossible = outcome.kind === 'done' || isUnknown;
  return (
    <>
      {outcome.kind === 'done' ? (
        <ul>
          {preview.changes.map((change) => (
            <li key={change}>{change}</li>
          ))}
        </ul>
      ) : (
        <p class={isUnknown ? 'soft' : 'bad'}>
          {isUnknown ? `Nobody can say before what would change: ${outcome.detail}.` : wordsOf(preview)}
        </p>
      )}
      {isPossible && (
        <label>
          Reason <input name="why" required maxlength={400} autocomplete="off" placeholder="ticket 812" />
        </label>
      )}
      {isPossible && (
        <button type="submit" disabled={isAsking}>
          {needsSecond ? 'Ask a second person' : 'Do it'}
        </button>
      )}
    </>
  );
}

/** Within its feature. */
function shortName(call: string): string {
  return call.slice(call.lastIndexOf('.') + 1);
}

function featureOf({ name }: ShownStaffCall): string {
  return name.slice(0, name.lastIndexOf('.'));
}

/** Which is known. */
function withoutPlayer(args: Form): Form {
  if (args.kind !== 'object') return args;
  const { player: _player, ...fields } = args.fields;
  return { ...args, fields };
}
