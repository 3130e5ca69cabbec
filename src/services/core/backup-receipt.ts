// The receipt in a node's folder, which says how far the node has shipped its backup.
//
// `NodePorts` has its file, and `backup/shelf-guard.ts` compares it with the bucket.
import { boolean, type Infer, integer, list, object, text } from '../../wire/schema.ts';

/** Each writer has stored only bundles before `next`. `hasIndex` means that the bucket has confirmed an index. */
export const receipt = object({
  timeline: text(1, 64),
  hasIndex: boolean(),
  writers: list(object({ name: text(1, 16), next: integer(0, Number.MAX_SAFE_INTEGER) }), 3),
});

export type Receipt = Infer<typeof receipt>;

/** Keeps the receipt in the node's folder. A write is durable when it resolves. */
export interface ReceiptFile {
  read(): Promise<Receipt | undefined>;
  write(receipt: Receipt): Promise<void>;
}
