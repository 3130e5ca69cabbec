// Says what an operator must still do after `backup --to` has named another address.
//
// `set-backup.ts` prints it. A restore from the former address succeeds, but lacks all play since the move.
import { s3Address } from '../../adapters/buckets/address.ts';

const NESTED =
  'Warning: the new backup lies inside the former one, and would be deleted with it. Run `backup --to` with an address beside it.';

/** Returns lines for the terminal. Both addresses are in the form that a topology stores. */
export function movedBackupNotes(former: string, to: string): readonly string[] {
  if (former === to) return [];
  return [
    `Earlier times stay in ${former}, until you delete it. Later erasures don't reach it.`,
    ...(isInside(to, former) ? [NESTED] : []),
    "Put the new address into your service's --backup. Otherwise an empty disk restores the former one, without later play.",
  ];
}

/** Returns whether deleting `outer` would also delete `inner`. */
export function isInside(inner: string, outer: string): boolean {
  return placeOf(inner).startsWith(placeOf(outer));
}

function placeOf(address: string): string {
  const s3 = s3Address(address);
  if (s3 === undefined) return `${address.replaceAll('\\', '/')}/`;
  return `${s3.endpoint ?? 's3'} ${s3.bucket}/${s3.prefix}`;
}
