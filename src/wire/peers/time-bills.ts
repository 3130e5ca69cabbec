// The bills by which a node tells another how long the handlers of its events took.
//
// `peer.ts` carries them, and `runtime/later-time.ts` makes and pays them.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';

/** A message has at most so many. A node drops further ones. */
export const TIME_BILLS_MAX = 512;

export interface TimeBill {
  /** The log that has caused the work. */
  readonly log: number;
  /** The checksum of the event or timer. */
  readonly work: number;
  readonly ms: number;
  /** Counts the rules that have passed the bill on. */
  readonly hops: number;
}

export function writeTimeBills(writer: ByteWriter, bills: readonly TimeBill[]): ByteWriter {
  writer.varint(bills.length);
  for (const { log, work, ms, hops } of bills) writer.varint(log).varint(work).varint(ms).u8(hops);
  return writer;
}

export function readTimeBills(reader: ByteReader): readonly TimeBill[] {
  const length = reader.varint();
  if (length > TIME_BILLS_MAX) throw new InvalidInputError(`a message has at most ${TIME_BILLS_MAX} bills`);
  return Array.from({ length }, () => ({
    log: reader.varint(),
    work: reader.varint(),
    ms: reader.varint(),
    hops: reader.u8(),
  }));
}
