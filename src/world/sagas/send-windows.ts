// Numbers for what sagas ask of other logs, so that each log does each of them once.
//
// To a log, all that a group's sagas ask is one session: commands with rising numbers, of which it remembers the
// answers until it is told that they have arrived. `saga-states.ts` has a send window for each log that it asks.
// Invariant: a log takes every number that is given out. It refuses those that are too far ahead of the lowest
// one without an answer, so that here questions wait in line for theirs.
import { type ByteReader, type ByteWriter, readList } from '../../base/bytes.ts';
import { Queue } from '../../base/queue.ts';
import { SERVICE_OUTSTANDING_MAX } from '../../wire/calls/command.ts';
import type { Undoable, UndoLog } from '../tables/undo-log.ts';
import { UndoableMap } from '../tables/undoable-map.ts';

/** More at once would make no log quicker. */
const ASKED_AT_ONCE = 256;

/** A step of a saga, or what takes it back. */
export interface Question {
  readonly saga: number;
  /** Its place. */
  readonly step: number;
  readonly isUndo: boolean;
}

export interface NumberedQuestion extends Question {
  readonly number: number;
}

interface SendWindow {
  /** The highest number that was given out. */
  readonly last: number;
  readonly waiting: Queue<Question>;
  /** The numbers without an answer. All versions of a window share this set. */
  readonly open: Set<number>;
  /** The lowest open number, or else the next number. */
  readonly answeredBelow: number;
  /** The highest number that has an answer, or 0. */
  readonly lastAnswered: number;
}

const NOBODY: Queue<Question> = Queue.of();
const OPENING: Undoable = { undo: (number, open) => void (open as Set<number>).delete(number) };
const ANSWERING: Undoable = { undo: (number, open) => void (open as Set<number>).add(number) };

/** Each step passes through here, so windows are written as literals of one shape, without spreads. */
export class SendWindows {
  readonly #undoLog: UndoLog;
  /** By the number of the log that is asked. */
  readonly #windows: UndoableMap<SendWindow>;

  constructor(undoLog: UndoLog) {
    this.#undoLog = undoLog;
    this.#windows = new UndoableMap(undoLog);
  }

  wait(home: number, question: Question): void {
    const { last, waiting, open, answeredBelow, lastAnswered } = this.#windows.get(home) ?? windowOf(0, [], NOBODY);
    this.#windows.set(home, { last, waiting: waiting.with(question), open, answeredBelow, lastAnswered });
  }

  /** The question whose turn has come, with its number; `undefined` while there is none. */
  next(home: number): NumberedQuestion | undefined {
    const window = this.#windows.get(home);
    const question = window?.waiting.at(0);
    if (window === undefined || question === undefined) return undefined;
    const { last, waiting, open, answeredBelow, lastAnswered } = window;
    const number = last + 1;
    // Only the latest numbers count here, so a question that waits for an absent player holds up no others.
    const isBusy = number - lastAnswered >= ASKED_AT_ONCE;
    if (isBusy || number >= answeredBelow + SERVICE_OUTSTANDING_MAX) return undefined;
    const rest = waiting.size === 1 ? NOBODY : waiting.without(1);
    this.#windows.set(home, { last: number, waiting: rest, open, answeredBelow, lastAnswered });
    this.#undoLog.begin(OPENING, number, open);
    open.add(number);
    this.#undoLog.end();
    return { saga: question.saga, step: question.step, isUndo: question.isUndo, number };
  }

  answered(home: number, number: number): void {
    const window = this.#windows.get(home);
    if (window === undefined || !window.open.has(number)) return;
    const { last, waiting, open } = window;
    this.#undoLog.begin(ANSWERING, number, open);
    open.delete(number);
    this.#undoLog.end();
    let { answeredBelow } = window;
    while (answeredBelow <= last && !open.has(answeredBelow)) answeredBelow++;
    this.#windows.set(home, {
      last,
      waiting,
      open,
      answeredBelow,
      lastAnswered: Math.max(window.lastAnswered, number),
    });
  }

  answeredBelow(home: number): number {
    return this.#windows.get(home)?.answeredBelow ?? 1;
  }

  save(writer: ByteWriter): void {
    writer.varint(this.#windows.size);
    for (const [home, { last, waiting, open }] of this.#windows) {
      writer.varint(home).varint(last).varint(open.size);
      for (const number of [...open].sort((a, b) => a - b)) writer.varint(number);
      writer.varint(waiting.size);
      for (const question of waiting) saveQuestion(writer, question);
    }
  }

  /** Into empty ones. */
  load(reader: ByteReader): void {
    for (let windows = reader.varint(); windows > 0; windows--) {
      const [home, last] = [reader.varint(), reader.varint()];
      const open = readList(reader, () => reader.varint());
      const waiting = readList(reader, () => loadQuestion(reader));
      this.#windows.set(home, windowOf(last, open, Queue.of(waiting)));
    }
  }
}

function windowOf(last: number, numbers: readonly number[], waiting: Queue<Question>): SendWindow {
  const open = new Set(numbers);
  let lastAnswered = last;
  while (open.has(lastAnswered)) lastAnswered--;
  const answeredBelow = numbers.reduce((least, number) => Math.min(least, number), last + 1);
  return { last, waiting, open, answeredBelow, lastAnswered };
}

export function saveQuestion(writer: ByteWriter, { saga, step, isUndo }: Question): void {
  writer
    .varint(saga)
    .varint(step)
    .u8(isUndo ? 1 : 0);
}

export function loadQuestion(reader: ByteReader): Question {
  return { saga: reader.varint(), step: reader.varint(), isUndo: reader.u8() === 1 };
}
