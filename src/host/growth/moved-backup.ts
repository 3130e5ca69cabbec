// Says what an operator must still do after `backup --to` has named another address.
//
// `set-backup.ts` prints it. The former address lacks all play since the move.
import { isInside } from '../../adapters/buckets/address.ts';

const NESTED =
  'Warning: the new backup lies inside the former one, and would be deleted with it. Run `backup --to` with an address beside it.';

/** Returns lines for the terminal. Both addresses are in the form that a topology stores. */
export function movedBackupNotes(former: string, to: string): readonly string[] {
  if (former === to) return [];
  return [
    `Earlier times stay in ${former}, until you delete it. Later erasures don't reach it.`,
    ...(isInside(to, former) ? [NESTED] : []),
    "Put the new address into your service's --backup. Otherwise it can't restore the world on an empty disk.",
  ];
}

/** Returns a warning for a former bucket that didn't take the mark of `left-backup.ts`. */
export function unmarkedNote(former: string): string {
  return `Warning: ${former} couldn't be marked as outdated. It lacks all later play, so don't restore it with --replace.`;
}
