// Names the ways to read a table, and the values in them, alike on every copy.
//
// `read-set.ts` names reads with it, and `table-changes.ts` names changes. `wire/clients/live-news.ts` explains the words.
import { DIGESTS, MARK_MAX } from '../../wire/clients/live-news.ts';
import { compoundValue } from '../tables/compound-key.ts';
import type { Value } from '../tables/slots.ts';
import type { ReadRange } from '../tables/table-reader.ts';

/** `TableReader` has a method for each kind. */
export type ReadKind = 'value' | 'range' | 'members' | 'whole';
export type TableTopic = readonly [table: string, kind: ReadKind, index: string];
/** A topic with only a part changes with all of that part. */
export type Topic = readonly [part: string] | readonly [part: string, ...TableTopic];

export interface MarkRange {
  readonly from: string;
  readonly to: string;
}

/** Half a surrogate pair can't travel as UTF-8, so a mark ends at the first unit from this one on. */
const HIGH_UNIT = '\ud7ff';
const HIGH_REST = /[\ud7ff-\uffff].*/s;
const AFTER_ALL = '\ue000';
const MAX: number = Number.MAX_SAFE_INTEGER;

export function topicName(topic: Topic): string {
  return JSON.stringify(topic);
}

/** Returns `undefined` for a text that names no topic. */
export function topicNamed(name: string): Topic | undefined {
  try {
    const words: unknown = JSON.parse(name);
    const isTopic =
      Array.isArray(words) && [1, 4].includes(words.length) && words.every((word) => typeof word === 'string');
    return isTopic ? (words as unknown as Topic) : undefined;
  } catch (cause) {
    if (cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

/** Source: FNV-1a. A rule may pass any value, and all that no row can have share one digest. */
export function digestOf(value: Value): number {
  if (typeof value !== 'number' && typeof value !== 'string') return value === true ? 1 : 0;
  if (typeof value === 'number' && value >= 0 && value < DIGESTS) return value | 0;
  const text = String(value);
  let hash = 0x81_1c_9d_c5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01_00_01_93);
  return hash & (DIGESTS - 1);
}

/** A higher value never has a lower mark. Flags compare as 0 and 1. */
export function markOf(value: Value): string {
  if (typeof value === 'string') return value.slice(0, MARK_MAX).replace(HIGH_REST, HIGH_UNIT);
  return compoundValue([Math.max(-MAX, Math.min(MAX, Math.floor(Number(value))))]);
}

/** Returns `undefined` if an end has another type than `least`, because it then has no place in the order. */
export function marksOf({ from, to, below }: ReadRange, least: Value): MarkRange | undefined {
  const fits = (end: Value | undefined): boolean => end === undefined || sortOf(end) === sortOf(least);
  if (!fits(from) || !fits(to) || !fits(below)) return undefined;
  const last = to ?? (typeof below === 'number' ? Math.ceil(below) - 1 : below);
  return { from: from === undefined ? '' : markOf(from), to: last === undefined ? AFTER_ALL : markOf(last) };
}

function sortOf(value: Value): string {
  if (Number.isNaN(value)) return 'none';
  return typeof value === 'boolean' ? 'number' : typeof value;
}
