// What the clients of a drill asked and were answered, as histories: written down, and kept for the checks.
//
// `trade-books.ts` records the calls of traders in three histories (gold, items, names), each with a model of its own,
// `region-book.ts` all calls of residents (regions); `run.ts` adds what of theirs a list can tell (chat), what the nodes
// reported (world), and `own-drill.ts` what a studio's own features were asked and answered (own).
// docs/reference/histories.md describes the format. An invocation is recorded before it is sent and an answer after
// it was received, so that nothing is claimed to have been quicker than it was.
import { type LinesFile, openLines } from '../adapters/node/files/drill-files.ts';
import { invariant, type Outcome } from '../base/errors.ts';
import { CHANGES } from '../verify/changes/changes.ts';
import { type History, HistoryReader } from '../verify/history.ts';
import { LOG } from '../verify/log/log.ts';
import { REGIONAL } from '../verify/regional/regional.ts';
import { NO_MODEL } from '../verify/report.ts';

export const BOOKS = ['gold', 'items', 'names', 'regions', 'world'] as const;
/** Only a world with the stock chat has this history. */
export const CHAT_BOOK = 'chat';
/** Of a drill of a studio's features there is one more. */
export const OWN_BOOK = 'own';
/** Only a drill of a studio's convergent or tunable features has this history. */
export const STORE_BOOK = 'store';
export type Book = (typeof BOOKS)[number] | typeof CHAT_BOOK | typeof OWN_BOOK | typeof STORE_BOOK;

const MODELS: Readonly<Record<Book, string>> = {
  gold: 'bank',
  items: 'ownership',
  names: 'ownership',
  regions: REGIONAL,
  chat: 'list',
  world: NO_MODEL,
  own: LOG,
  store: CHANGES,
};

/** One operation in the terms of a model. */
export interface Entry {
  readonly book: Book;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
}

/** What an outcome says in a model's terms. */
export interface Terms {
  /** An answer; by default its value. */
  read?(done: Extract<Outcome<unknown>, { kind: 'done' }>): unknown;
  /** A rejection; `undefined` for one that certainly changed nothing of what the model knows, nor says anything about it. */
  reasonOf?(rejected: Extract<Outcome<unknown>, { kind: 'rejected' }>): string | undefined;
}

/** What an observer saw: of a key, and perhaps at one place of its log. */
export interface Seen {
  readonly key?: string;
  readonly value: unknown;
  readonly order?: number;
}

export class Recorder {
  readonly #folder: string;
  readonly #name: string;
  readonly #files = new Map<Book, LinesFile>();
  readonly #readers = new Map<Book, HistoryReader>();
  /** Times count from here. */
  readonly beganMs: number = performance.now();
  #operations = 0;

  /** Begins a file for each book of every drill in the folder. Throws `StartError` when that can't be. */
  constructor(folder: string, name: string) {
    this.#folder = folder;
    this.#name = name;
    for (const book of BOOKS) this.open(book);
  }

  /** One more book; throws as the constructor does. */
  open(book: Book): void {
    this.#files.set(book, openLines(this.#folder, `${this.#name}-${book}.jsonl`));
    this.#readers.set(book, new HistoryReader());
  }

  get operations(): number {
    return this.#operations;
  }

  get paths(): readonly string[] {
    return [...this.#files.values()].map(({ path }) => path);
  }

  /** What everything begins with, or one key; before the first operation. */
  begin(book: Book, value: unknown, key?: string): void {
    this.#add(book, { type: 'init', model: MODELS[book], ...named(key), value });
  }

  /** A call that is about to be sent; returns what takes its outcome. */
  asks(
    process: string,
    entry: Entry,
    { read = ({ value }) => value, reasonOf = ({ reason }) => reason }: Terms = {},
  ): (outcome: Outcome<unknown>) => void {
    const { book, f, key, value } = entry;
    const line = { process, f, ...named(key) };
    this.#operations += 1;
    this.#add(book, { ...line, type: 'invoke', value, time: this.#nowMs() });
    return (outcome) => {
      const ended = { ...line, time: this.#nowMs() };
      const rejected = outcome.kind === 'rejected' ? reasonOf(outcome) : undefined;
      if (outcome.kind === 'uncertain') this.#add(book, { ...ended, type: 'info' });
      else if (outcome.kind === 'unavailable' || (outcome.kind === 'rejected' && rejected === undefined)) {
        this.#add(book, { ...ended, type: 'fail' });
      } else {
        const answer = outcome.kind === 'done' ? read(outcome) : { rejected };
        this.#add(book, { ...ended, type: 'ok', value: answer, order: outcome.order });
      }
    };
  }

  /** Lines of a history that were put in order by who hands them over. */
  add(book: Book, lines: readonly object[]): void {
    for (const line of lines) this.#add(book, line);
  }

  /** What somebody saw of the world, as an operation of no model. */
  observe(book: Book, f: string, seen: readonly Seen[]): void {
    for (const { key, value, order } of seen) {
      const line = { process: 'observer', f, ...named(key), time: this.#nowMs() };
      this.#add(book, { ...line, type: 'invoke', value });
      this.#add(book, { ...line, type: 'ok', order });
    }
  }

  /** Closes the files; the histories as the checks want them. */
  finish(): ReadonlyMap<Book, { readonly model: string; readonly history: History }> {
    for (const file of this.#files.values()) file.close();
    return new Map(
      [...this.#readers].map(([book, reader]) => [book, { model: MODELS[book], history: reader.finish() }]),
    );
  }

  #add(book: Book, event: object): void {
    const [file, reader] = [this.#files.get(book), this.#readers.get(book)];
    // A dropped line would never be checked, and the drill would pass.
    invariant(file !== undefined && reader !== undefined, `the history ${book} is open before it gets a line`);
    const text = JSON.stringify(event);
    file.add(text);
    reader.event(JSON.parse(text));
  }

  /** To the microsecond, as far as clocks of processes go. */
  #nowMs(): number {
    return Math.round((performance.now() - this.beganMs) * 1_000) / 1_000;
  }
}

function named(key: string | undefined): { readonly key?: string } {
  return key === undefined ? {} : { key };
}
