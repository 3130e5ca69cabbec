// The history of a player or of an item, the newest first, with a button beside each loss that returns it.
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { isDeparture, type Move } from '../../wire/staff/audit-log.ts';
import { causeWords, isTaking, orderIn } from '../../wire/staff/move-causes.ts';
import type { HistoryLine } from '../../wire/console/player-questions.ts';
import { type Address, numberIn } from '../kit/address.ts';
import { callTitle, type NameOf, thingOf } from '../kit/call-words.ts';
import { Badge, Card, DownloadCsv, Facts, Heading, Note, Time } from '../kit/parts.tsx';
import { namesOf, PlayerLink } from '../kit/players.tsx';
import { may } from '../kit/server.ts';
import { authorsOf, deedOf, stateOf } from '../kit/staff-words.ts';
import { Loaded, type Reading, refresh, useAnswer } from '../kit/use-answer.tsx';
import { valueText } from '../kit/words.ts';
import { ItemLink } from './goods.tsx';
import { holderAfter, itemMark, lastMoves, lastProps, lossIn, returnsIn } from './losses.ts';
import { PAGES_MAX, readHistory } from './read-history.ts';
import { ReturnButton } from './return-button.tsx';
import type { Who } from './sanctions.tsx';

interface Story {
  readonly lines: readonly HistoryLine[];
  readonly notes: readonly string[];
  readonly nameOf: NameOf;
  /** It's absent once all lines are read. */
  readonly readOlder: (() => void) | undefined;
}

const PAGE_LINES = 50;
/** A history shows such a move only while it lacks the arrival, such as when a realm is cut off. */
const ON_ITS_WAY = 'moves to another server, and keeps its owner';

function useStory(of: 'player' | 'item', id: number): Reading<Story> {
  const wanted = useRef(1);
  return useAnswer(async () => {
    const { lines, notes, nextMs } = await readHistory(of, id, (_, pages) => pages >= wanted.current);
    const players = lines.flatMap(({ player, moves, staff }) => [
      player,
      staff?.player ?? 0,
      ...moves.flatMap(({ from, to }) => [from, to]),
    ]);
    const readOlder = (): void => {
      wanted.current += 1;
      refresh();
    };
    const isAtLimit = nextMs !== undefined && wanted.current >= PAGES_MAX;
    return {
      lines,
      notes: isAtLimit ? [...notes, 'This history is longer. An operator can read all of it in a terminal.'] : notes,
      nameOf: await namesOf(players),
      readOlder: nextMs === undefined || isAtLimit ? undefined : readOlder,
    };
  }, [of, id]);
}

export function PlayerHistory({ who: { player } }: { readonly who: Who }): JSX.Element {
  const reading = useStory('player', player);
  return <Loaded from={reading}>{(story) => <Lines story={story} player={player} file={`player-${player}`} />}</Loaded>;
}

export function ItemPage({ parts: [first] }: Address): JSX.Element {
  const item = numberIn(first);
  return item === undefined ? (
    <Heading title="No such item">An item's address ends with its number.</Heading>
  ) : (
    <Item key={item} item={item} />
  );
}

function Item({ item }: { readonly item: number }): JSX.Element {
  const reading = useStory('item', item);
  const last = lastMoves(reading.value?.lines ?? []).get(item);
  return (
    <>
      <Heading title={last === undefined ? `Item #${item}` : thingOf(last)}>
        Everybody who has had this item, and each change to it.
      </Heading>
      <Loaded from={reading}>
        {(story) => (
          <>
            {last !== undefined && <ItemNow last={last} story={story} />}
            <Lines story={story} file={`item-${item}`} />
          </>
        )}
      </Loaded>
    </>
  );
}

function ItemNow({ last, story: { lines, nameOf } }: { readonly last: Move; readonly story: Story }): JSX.Element {
  const props = lastProps(lines);
  const { atMs = 0, call = '' } = lines.find(({ moves }) => moves.includes(last)) ?? {};
  const { from, to } = last;
  const isGone = holderAfter(last) === 0 && 'item' in last;
  const mayReturn = isGone && !isTaking({ call }) && may('holdings.give');
  return (
    <Card
      title="Now"
      actions={
        mayReturn && (
          <ReturnButton loss={{ player: from, move: last, atMs, mark: itemMark(last.item) }} name={nameOf(from)} />
        )
      }
    >
      <Facts
        rows={[
          isGone && ['State', <Badge tone="bad">destroyed</Badge>],
          [isGone ? 'Last owner' : 'Owner', <PlayerLink player={to || from} name={nameOf(to || from)} />],
          props !== undefined && ['Properties', <bdi>{valueText(props)}</bdi>],
        ]}
      />
    </Card>
  );
}

interface LinesProps {
  readonly story: Story;
  /** It's absent in an item's history. */
  readonly player?: number;
  readonly file: string;
}

function Lines({ story: { lines, notes, nameOf, readOlder }, player, file }: LinesProps): JSX.Element {
  const [sought, setSought] = useState('');
  const [pages, setPages] = useState(1);
  const words = sought.toLowerCase().split(/\s+/);
  const found =
    sought === ''
      ? lines
      : lines.filter((line) => words.every((word) => textsOf(line, nameOf).join(' ').toLowerCase().includes(word)));
  const offer = offersIn(lines, player, nameOf);
  const rows = () => [
    ['Time', 'Cause', 'Changes'],
    ...found.map((line) => [new Date(line.atMs).toJSON(), ...textsOf(line, nameOf)]),
  ];
  return (
    <Card title="History" actions={<DownloadCsv name={file} rows={rows} />}>
      {notes.map((note) => (
        <Note tone="warn">{note}</Note>
      ))}
      <input
        type="search"
        aria-label="Filter the history"
        placeholder="Filter by an item, a player or a cause"
        onInput={(event) => setSought(event.currentTarget.value)}
      />
      {found.length === 0 && (
        <p class="empty">{lines.length === 0 ? 'Nothing has happened yet.' : 'No line has these words.'}</p>
      )}
      <ol class="plain history">
        {found.slice(0, pages * PAGE_LINES).map((line) => (
          <Line
            key={`${line.log} ${line.order} ${line.call} ${line.player} ${line.staff?.staffCall} ${line.facts.length}`}
            line={line}
            player={player}
            nameOf={nameOf}
            offer={(place) => offer(line, place)}
          />
        ))}
      </ol>
      {found.length > pages * PAGE_LINES && (
        <button type="button" onClick={() => setPages(pages + 1)}>
          Show older lines
        </button>
      )}
      {found.length <= pages * PAGE_LINES && readOlder !== undefined && (
        <button type="button" onClick={() => (setPages(pages + 1), readOlder())}>
          Read further back
        </button>
      )}
    </Card>
  );
}

/** Returns what stands beside a move: the button that returns it, or who has done so. */
function offersIn(
  lines: readonly HistoryLine[],
  player: number | undefined,
  nameOf: NameOf,
): (line: HistoryLine, place: number) => JSX.Element | false {
  const [returns, last] = [returnsIn(lines), lastMoves(lines)];
  return (line, place) => {
    const loss = player === undefined ? undefined : lossIn(line, place, player);
    if (loss === undefined || ('item' in loss.move && last.get(loss.move.item) !== loss.move)) return false;
    const earlier = returns.get(loss.mark);
    if (earlier === undefined) return may('holdings.give') && <ReturnButton loss={loss} name={nameOf(loss.player)} />;
    return earlier.state === 'done' ? (
      <Badge tone="good">returned by {earlier.by}</Badge>
    ) : (
      <Badge tone="warn">a return waits</Badge>
    );
  };
}

interface LineProps {
  readonly line: HistoryLine;
  readonly player: number | undefined;
  readonly nameOf: NameOf;
  offer(place: number): JSX.Element | false;
}

function Line({ line, player, nameOf, offer }: LineProps): JSX.Element {
  const { atMs, moves, facts, staff } = line;
  return (
    <li>
      <Time atMs={atMs} />
      <div>
        {moves.map((move, place) => (
          <div class="heading">
            <MoveText move={move} isTaken={isTaking(line)} player={player} nameOf={nameOf} />
            {offer(place)}
          </div>
        ))}
        {facts.length > 0 && <p>{propsText(line)}</p>}
        {staff !== undefined && moves.length === 0 && (
          <p>
            {deedOf(staff, nameOf)} {stateOf(staff) !== '' && <Badge tone="warn">{stateOf(staff)}</Badge>}
          </p>
        )}
        <small>{causeOf(line, nameOf, player)}</small>
      </div>
    </li>
  );
}

function MoveText({
  move,
  isTaken,
  player,
  nameOf,
}: { readonly move: Move; readonly isTaken: boolean } & Pick<LineProps, 'player' | 'nameOf'>): JSX.Element {
  const { from, to, isLocked } = move;
  const thing =
    'item' in move && player !== undefined ? <ItemLink item={move.item} kind={move.kind} /> : <b>{thingOf(move)}</b>;
  const link = (owner: number): JSX.Element => <PlayerLink player={owner} name={nameOf(owner)} />;
  if (isDeparture(move))
    return (
      <p class="soft">
        {thing} {ON_ITS_WAY}
      </p>
    );
  if (from === to)
    return (
      <p class="soft">
        {thing} {isLocked ? 'is set aside' : 'is free again'}
      </p>
    );
  if (to === player)
    return (
      <p>
        <span class="sign good" aria-hidden="true">
          +
        </span>
        Got {thing}
        {from !== 0 && <> from {link(from)}</>}
      </p>
    );
  if (from === player)
    return (
      <p>
        <span class="sign bad" aria-hidden="true">
          −
        </span>
        {to === 0 ? (
          <>
            {isTaken ? 'Taken away:' : 'Spent or lost'} {thing}
          </>
        ) : (
          <>
            Gave {thing} to {link(to)}
          </>
        )}
      </p>
    );
  if (from === 0) return <p>{link(to)} was its first owner</p>;
  return to === 0 ? (
    <p>{isTaken ? <>It was taken from {link(from)}</> : <>{link(from)} spent or lost it</>}</p>
  ) : (
    <p>
      {link(from)} gave it to {link(to)}
    </p>
  );
}

function propsText(line: HistoryLine): string {
  return `Its properties changed (${valueText(lastProps([line]) ?? 'back to the defaults')})`;
}

/** `known` is the player whose page this is. */
function causeOf({ call, player, commandId, staff }: HistoryLine, nameOf: NameOf, known?: number): string {
  if (staff !== undefined) return `By ${authorsOf(staff)} of the staff: ${staff.why}`;
  if (call === 'holdings.open') return 'What every new player gets';
  if (call === 'time' || call === '') return call === '' ? 'By an event in the game' : 'By a timer';
  const [words, order] = [causeWords(call), orderIn({ commandId })];
  if (words !== undefined) return `By ${words}${order === undefined ? '' : `, order ${order}`}`;
  if (call.split('.').length > 2) return `By the timer ${call}`;
  return player === 0 || player === known ? callTitle(call) : `${callTitle(call)}, by ${nameOf(player)}`;
}

/** Returns a line's cause and its changes, for the filter and the download. */
function textsOf(line: HistoryLine, nameOf: NameOf): readonly [string, string] {
  const { moves, facts, staff } = line;
  const gone = isTaking(line) ? 'taken away' : 'spent or lost';
  const changes = moves.map((move) => {
    const { from, to, isLocked } = move;
    if (isDeparture(move)) return `${thingOf(move)} ${ON_ITS_WAY}`;
    if (from === to) return `${thingOf(move)} ${isLocked ? 'set aside' : 'free again'}`;
    return `${thingOf(move)} ${from === 0 ? 'made' : `from ${nameOf(from)}`} ${to === 0 ? gone : `to ${nameOf(to)}`}`;
  });
  const others =
    facts.length > 0 ? propsText(line) : staff === undefined ? '' : `${deedOf(staff, nameOf)} ${stateOf(staff)}`.trim();
  return [causeOf(line, nameOf), changes.join(', ') || others];
}
