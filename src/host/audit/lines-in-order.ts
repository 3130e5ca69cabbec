// Merges the lines of all audit logs that move gold and items, in time order and page by page.
//
// `follow.ts` traces an exploit through them. Goods that travel between the economy's shards keep their owner, so
// departures and their arrivals are left out. Each log has its own clock, so an arrival may seem earlier than its
// departure. The lines that led to the departure still come first. It's pure.
import { type AuditLine, isDeparture, linesByCause, type Move } from '../../wire/staff/audit-log.ts';
import type { LoggedMoves } from '../../system/taint/taint.ts';
import { travellingIn } from './audit-lines.ts';

/** The largest expected skew between the clocks of two logs. */
const CLOCKS_MS_MAX = 100;

/** This table has a row for each member of a guild. */
const MEMBERS = 'guild_members';

/** Returns the next lines of a log, or nothing at its end. */
export type ReadMore = () => Promise<readonly AuditLine[] | undefined>;

interface Shard {
  readonly log: string;
  readonly more: ReadMore;
  /** The lines read so far. Those from `at` on haven't been yielded yet. */
  lines: LoggedMoves[];
  at: number;
  isOver: boolean;
}

export async function* linesInOrder(logs: ReadonlyMap<string, ReadMore>): AsyncGenerator<readonly LoggedMoves[]> {
  const [only] = logs;
  if (only !== undefined && logs.size === 1) {
    for (let page = await only[1](); page !== undefined; page = await only[1]())
      yield page.flatMap((line) => movesIn(only[0], line));
    return;
  }
  const shards = [...logs].map(([log, more]): Shard => ({ log, more, lines: [], at: 0, isOver: false }));
  const journeys = new ShardTransfers();
  for (;;) {
    const open = shards.filter(({ isOver }) => !isOver);
    const [behind] = open.toSorted((a, b) => endOf(a) - endOf(b));
    if (behind !== undefined) await readMore(behind, journeys);
    const untilMs = Math.min(...shards.map((shard) => (shard.isOver ? Infinity : endOf(shard) - CLOCKS_MS_MAX)));
    yield linesUntil(shards, untilMs, journeys);
    if (shards.every(({ isOver, lines, at }) => isOver && at === lines.length)) return;
  }
}

/** Splits an entry into one line for each command that moved something. */
function movesIn(log: string, entry: AuditLine): readonly LoggedMoves[] {
  const members = (entry.facts ?? []).flatMap(({ of, key, row }) => {
    return of === MEMBERS && typeof key === 'number' ? [{ player: key, guild: Number(row?.['guild'] ?? 0) }] : [];
  });
  const { order, atMs, call } = entry;
  if (entry.moves.length === 0) return members.length === 0 ? [] : [{ log, order, atMs, call, moves: [], members }];
  const lines = entry.shares === undefined ? [entry] : linesByCause(entry);
  return lines.map((line) => ({ log, order, atMs, call: line.call, moves: line.moves }));
}

async function readMore(shard: Shard, journeys: ShardTransfers): Promise<void> {
  const page = await shard.more();
  shard.isOver = page === undefined;
  const lines = (page ?? []).flatMap((entry) => movesIn(shard.log, entry));
  for (const line of lines) journeys.note(shard, line);
  shard.lines = [...shard.lines.slice(shard.at), ...lines];
  shard.at = 0;
}

/** Returns the time of the last line read. */
function endOf({ lines }: Shard): number {
  return lines.at(-1)?.atMs ?? -Infinity;
}

function linesUntil(shards: readonly Shard[], untilMs: number, journeys: ShardTransfers): readonly LoggedMoves[] {
  const lines: LoggedMoves[] = [];
  for (;;) {
    let next: Shard | undefined;
    let nextMs = Infinity;
    for (const shard of shards) {
      const atMs = shard.lines[shard.at]?.atMs;
      if (atMs !== undefined && atMs <= untilMs && atMs < nextMs) [next, nextMs] = [shard, atMs];
    }
    if (next === undefined) return lines;
    step(next, journeys, lines);
  }
}

/** Appends a shard's next line, after all the lines that brought its goods there. */
function step(shard: Shard, journeys: ShardTransfers, lines: LoggedMoves[]): void {
  const line = shard.lines[shard.at];
  if (line === undefined) return;
  shard.at += 1;
  // If the economy is one log, nothing ever travels.
  if (journeys.areNone) return void lines.push(line);
  const moves: Move[] = [];
  for (const move of line.moves) {
    if (isDeparture(move)) continue;
    const departure = move.from === 0 ? journeys.endIn(move, line) : undefined;
    if (departure === undefined) moves.push(move);
    else
      while ((departure.shard.lines[departure.shard.at]?.order ?? Infinity) <= departure.order)
        step(departure.shard, journeys, lines);
  }
  if (moves.length > 0 || line.members !== undefined)
    lines.push(moves.length === line.moves.length ? line : { ...line, moves });
}

interface Departure {
  readonly shard: Shard;
  readonly order: number;
  readonly atMs: number;
}

/** Tracks the goods in transit between shards of the economy. */
class ShardTransfers {
  /** The key is the player plus the item or the amount. */
  readonly #departures = new Map<string, Departure[]>();

  /** True until the first departure from any shard is read. */
  areNone = true;

  note(shard: Shard, { order, atMs, moves }: LoggedMoves): void {
    for (const move of moves) {
      if (!isDeparture(move)) continue;
      this.areNone = false;
      const thing = travellingIn(move);
      const known = this.#departures.get(thing);
      if (known === undefined) this.#departures.set(thing, [{ shard, order, atMs }]);
      else known.push({ shard, order, atMs });
    }
  }

  /** Removes and returns the departure that matches this arrival. Returns `undefined` for newly created goods. */
  endIn(move: Move, { log, atMs }: LoggedMoves): Departure | undefined {
    const thing = travellingIn(move);
    const known = this.#departures.get(thing) ?? [];
    const place = known.findIndex(({ shard, atMs: leftMs }) => shard.log !== log && leftMs <= atMs + CLOCKS_MS_MAX);
    if (place < 0) return undefined;
    const [departure] = known.splice(place, 1);
    if (known.length === 0) this.#departures.delete(thing);
    return departure;
  }
}
