// Describes a preview: the effects that a call would have. The log applies none of them.
import { shape } from './call-shape.ts';
import type { Fact, Move } from '../staff/audit-log.ts';
import { MOVED_GOODS } from '../staff/moved-goods.ts';
import { COMMAND_BYTES_MAX } from './command.ts';
import { octets, type Schema } from '../schema.ts';

/** No feature has such a call. */
export const PREVIEW = '$preview';

/** Whether this query runs a command and takes it back. It may then touch any row. */
export function isTry(query: string): boolean {
  return query === PREVIEW || query === MOVED_GOODS;
}

export interface Preview<Value = unknown> {
  readonly outcome:
    | { readonly kind: 'done'; readonly value: Value }
    | { readonly kind: 'rejected'; readonly reason: string; readonly detail?: string };
  /** Gold and items that would change hands. */
  readonly moves: readonly Move[];
  /** Rows that would change, as the archive has them. */
  readonly rows: readonly Fact[];
}

const asText: Schema<Preview> = {
  parse: (input) => input as Preview,
  encode: (writer, preview) => void writer.text(JSON.stringify(preview)),
  decode: (reader) => JSON.parse(reader.text()) as Preview,
};

/** Takes the command as it would stand in the log. */
export const previewCall = shape(octets(COMMAND_BYTES_MAX), asText, ['no-preview']);
