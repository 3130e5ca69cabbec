// Encodes the holders and item kinds of a saved ledger.
//
// `ledger.ts` calls it.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError } from '../../base/errors.ts';
import type { BalanceRow, HeldItem } from './holder-view.ts';

/** Writes each player, then their items. Kinds are few and items many, so each kind is spelled out only once. */
export function holderWriter(
  itemsOf: (player: number) => readonly HeldItem[],
): (writer: ByteWriter, balance: BalanceRow) => void {
  const kinds = new Map<string, number>();
  return (writer, { player, gold, goldLocked }) => {
    const items = itemsOf(player);
    writer.varint(player).varint(gold).varint(goldLocked).varint(items.length);
    for (const { id, lockedIn, kind } of items) {
      const known = kinds.get(kind);
      writer
        .varint(id)
        .varint(lockedIn)
        .varint(known ?? kinds.size);
      if (known !== undefined) continue;
      kinds.set(kind, kinds.size);
      writer.text(kind);
    }
  };
}

export function loadKind(reader: ByteReader, kinds: string[]): string {
  const number = reader.varint();
  if (number === kinds.length) kinds.push(reader.text());
  const kind = kinds[number];
  if (kind === undefined) throw new CorruptionError(`kind ${number} is not spelled out`);
  return kind;
}
