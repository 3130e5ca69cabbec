// Lets a restore ask through the bucket which sites of a world still run.
//
// The restore stores a knock for each placement group, and that group's site removes it. Silence in the bucket proves too
// little. An idle world uploads rarely, and a world whose uploads fail may still read and remove.
import type { Bucket } from '../../runtime/ports.ts';
import type { GroupPlan } from '../topology/topology.ts';
import { valueOf } from './backup-error.ts';

const KNOCK = 'files/knock';
/** Each restore waits longer than this. These reads cost each site $0.17 a month at Amazon. */
export const KNOCK_CHECK_MS = 6_000;

/** A site's placement group. The hub's has no `site`. */
export type KnockedSite = Pick<GroupPlan, 'number' | 'site'>;

export interface Knock {
  /** Returns the sites that have answered so far. Throws `BackupError` if the bucket fails. */
  answered(): Promise<readonly KnockedSite[]>;
}

/** A full or read-only bucket refuses the knocks, which must not stop a restore. Nobody answers then. */
export async function knock(bucket: Bucket, sites: readonly KnockedSite[]): Promise<Knock> {
  const stored = await filtered(sites, async (key) => (await bucket.put(key, new Uint8Array(1))).kind === 'done');
  return { answered: () => filtered(stored, async (key) => valueOf(await bucket.get(key)) === undefined) };
}

/** Throws `BackupError` if the bucket fails. */
export async function answerKnocks(bucket: Bucket, sites: readonly KnockedSite[]): Promise<void> {
  const knocked = await filtered(sites, async (key) => valueOf(await bucket.get(key)) !== undefined);
  if (knocked.length > 0) valueOf(await bucket.remove(knocked.map(keyOf)));
}

async function filtered(
  sites: readonly KnockedSite[],
  passes: (key: string) => Promise<boolean>,
): Promise<readonly KnockedSite[]> {
  const results = await Promise.all(sites.map((site) => passes(keyOf(site))));
  return sites.filter((_, at) => results[at]);
}

function keyOf({ number, site }: KnockedSite): string {
  return site === undefined ? KNOCK : `${KNOCK}-${number}`;
}
