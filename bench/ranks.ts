// What a rank, a page and a player's neighbours cost in a large leaderboard, as a rule asks for them.
//
// It measures the table alone, without the log around it. All rows are in one season. Each case checks its ranks against
// a count of all rows.
import { type Row, WrittenRows } from '../src/authoring/core/rows.ts';
import { Random } from '../src/base/random.ts';
import { t } from '../src/wire/columns.ts';
import { Table } from '../src/world/tables/table.ts';
import { UndoLog } from '../src/world/tables/undo-log.ts';
import { mustEqual } from './proof.ts';
import { spread, table } from './spread.ts';

const ROWS = 1_000_000;
const CALLS = 10_000;
const CHECKED_RANKS = 5;
const SEASON = 7;
const DESCENDING = { descending: true };
/** The number of different scores in each case. */
const CASES = { 'few ties': 1_000_000_000, 'ten different scores': 10 };

/** Its word is the number of rows. */
export async function benchRanks(rounds: number, [rows = String(ROWS)]: readonly string[]): Promise<void> {
  const lines = Object.entries(CASES).map(([name, scores]) => {
    const board = new Board(Number(rows), scores);
    const timed = (work: (row: Row) => unknown): string => spread(board.time(rounds, work));
    const line = {
      [`${rows} rows`]: name,
      rank: timed((row) => board.rows.rank('board', row, DESCENDING)),
      'five neighbours': timed((around) => board.rows.range('board', { around, max: 5, ...DESCENDING })),
      'page of ten': timed((row) => board.page(Number(row['player']) - 1)),
      'new score': timed((row) => board.score(Number(row['player']))),
      'new score and rank': timed((row) => board.rows.rank('board', board.score(Number(row['player'])), DESCENDING)),
    };
    board.check();
    return line;
  });
  process.stdout.write(table(lines, 'µs of CPU time for a call, min / median / max of the rounds'));
}

class Board {
  readonly rows: WrittenRows;
  readonly #log = new UndoLog();
  readonly #random = new Random('ranks');
  readonly #scores: number;

  constructor(players: number, scores: number) {
    const number = t.int['~column'].kept;
    const plan = {
      name: 'scores',
      columns: { season: number, player: number, points: number },
      key: ['season', 'player'],
      compound: new Map([['board', ['season', 'points']]]),
      isOrdered: true,
      told: [],
    };
    const following = { nextId: () => 0, nowMs: () => 0, deleted: () => {} };
    this.rows = new WrittenRows(new Table<Row>(plan, this.#log), {}, following);
    this.#scores = scores;
    for (let player = 1; player <= players; player++) this.score(player);
  }

  score(player: number): Row {
    const row = this.rows.put({ season: SEASON, player, points: this.#random.integer(1, this.#scores) });
    this.#log.commit();
    return row;
  }

  page(offset: number): readonly Row[] {
    return this.rows.range('board', { where: { season: SEASON }, offset, max: 10, ...DESCENDING });
  }

  /** Returns the microseconds of a call in each round. A round before these warms the engine up. */
  time(rounds: number, work: (row: Row) => unknown): readonly number[] {
    const times = Array.from({ length: rounds + 1 }, () => {
      const rows = Array.from({ length: CALLS }, () => this.#anyRow());
      const began = process.cpuUsage();
      for (const row of rows) work(row);
      const { user, system } = process.cpuUsage(began);
      return (user + system) / CALLS;
    });
    return times.slice(1);
  }

  check(): void {
    const points = this.rows.all().map((row) => Number(row['points']));
    for (let count = 0; count < CHECKED_RANKS; count++) {
      const row = this.#anyRow();
      const rank = 1 + points.filter((other) => other > Number(row['points'])).length;
      mustEqual('a rank', this.rows.rank('board', row, DESCENDING), rank);
      mustEqual('the score at that rank', this.page(rank - 1)[0]?.['points'], Number(row['points']));
    }
  }

  #anyRow(): Row {
    return this.rows.get({ season: SEASON, player: this.#random.integer(1, this.rows.count) }) as Row;
  }
}
