// Names a call by its place in a log, as messages print it and `bluemarble replay` reads it.
//
// `economy:812` is an entry. A query writes no entry, and neither does a convergent call that fails. A node keeps such a
// call in a file, and `economy:812+5f3a09c1` names the one that ran after that entry.
import { crc32c } from '../../base/crc32c.ts';

const NAME = /^([a-z0-9][\w.-]*(?:@[a-z0-9-]+)?)[:/](\d{1,15})(?:\+([0-9a-f]{8}))?$/i;

/** Holds all that a replay needs of a call without an entry. */
export interface UnloggedCall {
  readonly kind: 'query' | 'command';
  readonly request: Uint8Array;
  readonly timeMs: number;
  /** The digest of the studio's code. The CRDT store records none. */
  readonly code: string;
}

export interface CallPlace {
  /** Each copy of the CRDT store is a log of its own, such as `store@eu-1`. */
  readonly log: string;
  readonly index: number;
  readonly unlogged?: UnloggedCall | undefined;
  /** The time of the call's rules. */
  readonly timeMs?: number;
}

export interface CallName extends Pick<CallPlace, 'log' | 'index'> {
  /** Only a call without an entry has one. */
  readonly id?: string | undefined;
}

export function nameOfPlace({ log, index, unlogged }: CallPlace): CallName {
  if (unlogged === undefined) return { log, index };
  const id = (crc32c(unlogged.request) ^ unlogged.timeMs) >>> 0;
  return { log, index, id: id.toString(16).padStart(8, '0') };
}

export function callNameText({ log, index, id }: CallName): string {
  return id === undefined ? `${log}:${index}` : `${log}:${index}+${id}`;
}

/** It also reads `economy/812`, as `world undo` does. Returns `undefined` for any other text. */
export function parseCallName(text: string): CallName | undefined {
  const [, log, index, id] = NAME.exec(text) ?? [];
  return log === undefined ? undefined : { log, index: Number(index), id };
}
