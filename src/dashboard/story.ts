// A stretch of time that one can go through: what was told of a world, and what it looked like at any moment of it.
//
// `main.tsx` keeps one of the page's own last minutes, and opens others from files. Pure. Bounded: beyond `KEPT_MS` or
// `KEPT_LENGTH` the oldest part is dropped, up to the next moment at which everybody was told of.
import { InvalidInputError } from '../base/errors.ts';
import { crowdLine, crowdOf, frameLine, readHead, readLine, storyHead } from '../wire/page/story.ts';
import type { Crowd, PlayerActions, FromWorld, Happening, WorldFacts } from '../wire/page/watch.ts';
import { LOOKS_MAX, WorldModel } from './world-model.ts';

const KEPT_MS = 600_000;
const KEPT_LENGTH = 12_000_000;
/** So often a growing story notes where everybody is, to be entered from there. */
const WHOLE_EVERY_MS = 30_000;

interface Kept {
  readonly atMs: number;
  readonly kind: FromWorld['kind'] | 'crowd' | 'whole';
  /** A line of the file. */
  readonly text: string;
  readonly happenings: readonly Happening[];
}

export class Story {
  readonly title: string;
  readonly #limits: { readonly ms: number; readonly length: number };
  #lines: Kept[] = [];
  #length = 0;
  #facts: WorldFacts | undefined;
  #wholeAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(
    title: string,
    limits: { readonly ms: number; readonly length: number } = { ms: KEPT_MS, length: KEPT_LENGTH },
  ) {
    this.title = title;
    this.#limits = limits;
  }

  /** Out of a file. Throws `InvalidInputError` that names the line where it is none. */
  static read(text: string): Story {
    const [head = '', ...lines] = text.split('\n');
    const story = new Story(readHead(head).title, { ms: Infinity, length: Infinity });
    for (const [place, line] of lines.entries()) {
      if (line.trim() === '') continue;
      try {
        const read = readLine(line);
        if ('frame' in read) story.notify(read.frame, read.atMs);
        else story.crowd(crowdOf(read), read.atMs);
      } catch (cause) {
        if (!(cause instanceof InvalidInputError)) throw cause;
        throw new InvalidInputError(`line ${place + 2}: ${cause.message}`, { cause });
      }
    }
    if (story.#lines.length === 0) throw new InvalidInputError('the story is empty');
    return story;
  }

  /** From when on there is something to see. */
  get fromMs(): number {
    return (this.#lines.find(({ kind }) => kind === 'look') ?? this.#lines[0])?.atMs ?? 0;
  }

  get toMs(): number {
    return this.#lines.at(-1)?.atMs ?? 0;
  }

  notify(frame: FromWorld, atMs: number): void {
    if (frame.kind === 'world') this.#facts = frame;
    const happenings = frame.kind === 'look' ? frame.happenings : [];
    this.#keep({ atMs, kind: frame.kind, text: frameLine(atMs, frame), happenings });
  }

  crowd(crowd: Crowd, atMs: number): void {
    if (crowd.isWhole) this.#wholeAtMs = atMs;
    this.#keep({ atMs, kind: crowd.isWhole ? 'whole' : 'crowd', text: crowdLine(atMs, crowd), happenings: [] });
  }

  /** To be called now and then with who tells of everybody there is, so that the story can be entered later. */
  mark(everybody: () => Crowd, atMs: number): void {
    if (atMs - this.#wholeAtMs >= WHOLE_EVERY_MS) this.crowd(everybody(), atMs);
  }

  /** The world as it was shown at that moment. */
  at(atMs: number): WorldModel {
    const model = new WorldModel();
    const reported = this.#lines.filter((line) => line.atMs <= atMs);
    const facts = reported.findLast(({ kind }) => kind === 'world');
    if (facts !== undefined) take(model, facts.text);
    else if (this.#facts !== undefined) model.heard(this.#facts, atMs);
    for (const { text } of reported.filter(({ kind }) => kind === 'look').slice(-LOOKS_MAX)) take(model, text);
    const land = reported.findLast(({ kind }) => kind === 'land');
    if (land !== undefined) take(model, land.text);
    for (const { text } of this.#lines.filter(({ kind }) => kind === 'named')) take(model, text);
    model.remember(reported.flatMap(({ happenings }) => happenings));
    const whole = reported.findLastIndex(({ kind }) => kind === 'whole');
    for (const { kind, text } of reported.slice(Math.max(0, whole))) {
      if (kind === 'whole' || kind === 'crowd') take(model, text);
    }
    model.seen(atMs);
    return model;
  }

  /** What players did between two moments, the second included. */
  deeds(afterMs: number, toMs: number): readonly PlayerActions[] {
    return this.#lines
      .filter((line) => line.kind === 'deeds' && line.atMs > afterMs && line.atMs <= toMs)
      .flatMap(({ text }) => {
        const line = readLine(text);
        return 'frame' in line && line.frame.kind === 'deeds' ? [line.frame] : [];
      });
  }

  /** As a file. */
  get text(): string {
    const facts = this.#facts === undefined ? [] : [frameLine(this.fromMs, this.#facts)];
    return [storyHead(this.title), ...facts, ...this.#lines.map(({ text }) => text), ''].join('\n');
  }

  #keep(line: Kept): void {
    this.#lines.push(line);
    this.#length += line.text.length;
    const isOver = line.atMs - this.fromMs > this.#limits.ms || this.#length > this.#limits.length;
    if (!isOver) return;
    const next = this.#lines.findIndex(({ kind }, place) => kind === 'whole' && place > 0);
    if (next < 0) return;
    for (const { text } of this.#lines.splice(0, next)) this.#length -= text.length;
  }
}

function take(model: WorldModel, text: string): void {
  const line = readLine(text);
  if ('frame' in line) model.heard(line.frame, line.atMs);
  else model.crowd.take(crowdOf(line));
}
