// Lines for a terminal: pieces of text with a tone, figures as people read them, and names that fit.
//
// `screen.ts` and `report.ts` make them, the terminal colours them. Pure, and written
// without `Intl`, so that output is the same everywhere.
import type { Terminal, Tone } from '../../adapters/node/terminal.ts';
import { grouped } from '../../base/grouped.ts';
import { plainText } from '../../base/plain-text.ts';

export { grouped, plainText };

const NAME_MAX = 32;
/** Fewer tell nothing: beyond it the line is cut at its end. */
const NAME_MIN = 4;

export interface Piece {
  readonly text: string;
  readonly tone: Tone;
}

export type Line = readonly Piece[];

export function piece(text: string, tone: Tone = 'plain'): Piece {
  return { text, tone };
}

/** The line cut to `columns`; what is longer ends in an ellipsis. Blanks at its end count for nothing. */
export function fit(line: Line, columns: number): Line {
  const text = line.map((each) => each.text).join('');
  if (text.length <= columns) return line;
  const isCut = text.trimEnd().length > columns;
  const kept: Piece[] = [];
  let left = Math.max(0, isCut ? columns - 1 : columns);
  for (const { text: part, tone } of line) {
    if (left === 0) break;
    kept.push({ text: part.slice(0, left), tone });
    left -= Math.min(left, part.length);
  }
  return isCut ? [...kept, piece('…')] : kept;
}

/** The line as text, each piece painted by `paint`. A piece may quote a player, so it can't break the line. */
export function paintLine(line: Line, paint: (tone: Tone, text: string) => string): string {
  return line.map(({ tone, text }) => paint(tone, plainText(text))).join('');
}

/** The result of a command: one line of JSON for programs, or lines for people. */
export function printResult(terminal: Terminal, isJson: boolean, json: unknown, lines: readonly string[]): void {
  terminal.print((isJson ? [JSON.stringify(json)] : lines).map((line) => `${line}\n`).join(''));
}

/** The end of a ban or its like, `null` for none: `until 2026-12-24 10:00 UTC`, `for good`. */
export function untilWhen(untilMs: number | null): string {
  return untilMs === null ? 'for good' : `until ${new Date(untilMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** `1 player`, `1,000 players` */
export function count(number: number, thing: string): string {
  return `${grouped(number)} ${thing}${number === 1 ? '' : 's'}`;
}

/** Milliseconds with as many digits as tell something: `0.42`, `3.1`, `128`. */
export function milliseconds(value: number): string {
  if (value === 0) return '-';
  if (value < 1) return value.toFixed(2);
  return value < 100 ? value.toFixed(1) : grouped(value);
}

/** Bytes in the unit that keeps them short: `640 B`, `12 kB`, `3.4 MB`, `128 MB`. */
export function byteCount(value: number): string {
  if (value < 1_000) return `${Math.round(value)} B`;
  if (value < 1_000_000) return `${grouped(value / 1_000)} kB`;
  const megabytes = value / 1_000_000;
  return `${megabytes < 100 ? megabytes.toFixed(1) : grouped(megabytes)} MB`;
}

// Names in tables of the live screen: as long as there is room for them, else with a gap in the middle. Names may have 32
// characters, and what one looks at are the figures behind them. The middle goes, since names of one world mostly differ
// at their ends. Pure.

/** The longest that names may be shown so that `widthOf` them is within `columns`. */
export function roomForNames(columns: number, widthOf: (max: number) => number): number {
  let max = NAME_MAX;
  while (max > NAME_MIN && widthOf(max) > columns) max -= 1;
  return max;
}

/** What is longer than `max` loses its middle. */
export function shortened(name: string, max: number): string {
  if (name.length <= max) return name;
  const end = Math.floor((max - 1) / 2);
  return `${name.slice(0, max - 1 - end)}…${name.slice(name.length - end)}`;
}

/**
 * Of a row with all of these names but the one that stands elsewhere in it (the leader, the primary), each
 * with so much behind it; the longest count, so that it is no matter which one that is.
 */
export function rowWidth(names: readonly string[], max: number, behind: number): number {
  const widths = names.map(({ length }) => Math.min(length, max) + behind).sort((a, b) => b - a);
  return widths.slice(0, -1).reduce((sum, width) => sum + width, 0);
}

/** Of a column with these names and its head, and a blank behind them. */
export function columnWidth(head: string, names: readonly string[], max: number): number {
  return 1 + Math.max(head.length, ...names.map(({ length }) => Math.min(length, max)));
}
