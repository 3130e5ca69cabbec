// Counts what a player does against their address, and against the networks around that address.
//
// Log-ins use it wherever one address has a share. Anybody can rent thousands of IPv6 addresses in one network. A
// network's share is a few times that of an address, so one address can't use it up.
import type { Pace } from '../../base/pace.ts';
import type { Cache, Clock, Secrets } from '../../runtime/ports.ts';
import { MemoryCache } from '../cache/memory-cache.ts';

/** Each wider network has this many times the share. */
export const WIDER_SHARE = 4;

export interface Counting {
  readonly cache: Pick<Cache, 'charge'>;
  readonly secrets: Pick<Secrets, 'digest'>;
}

/** Returns an address as `PlayerLink` has it, its site (/24 or /48), and its provider (/16 or /32). */
export function networksOf(address: string): readonly string[] {
  const [parts, joint] = address.includes(':') ? [address.split(':'), ':'] : [address.split('.'), '.'];
  return [address, parts.slice(0, 3).join(joint), parts.slice(0, 2).join(joint)];
}

/** Returns the address and its site. A launch can bring any number of honest players from one provider. */
export function siteOf(address: string): readonly string[] {
  return networksOf(address).slice(0, 2);
}

/** Returns the share of the network at this index of `networksOf`. */
export function widened({ everyMs, burst }: Pace, width: number): Pace {
  const times = WIDER_SHARE ** width;
  return { everyMs: Math.ceil(everyMs / times), burst: burst * times };
}

/** Returns a cache that counts at this gateway while the shared one is down. */
export function alwaysCounting(shared: Cache, clock: Pick<Clock, 'monotonicMs'>): Cache {
  const own = new MemoryCache(clock);
  return {
    get: (keys) => shared.get(keys),
    put: (values) => shared.put(values),
    close: () => shared.close(),
    async charge(key, pace) {
      const early = await shared.charge(key, pace);
      return early.kind === 'done' ? early : own.charge(key, pace);
    },
  };
}

/** Returns how many milliseconds too early a call is, or 0. Without an answer, the call may pass. */
export async function earlyAt(cache: Counting['cache'], key: string, pace: Pace): Promise<number> {
  const early = await cache.charge(key, pace);
  return early.kind === 'done' ? early.value : 0;
}

/** Counts one call in each network, narrowest first, and stops at the first that has no room. */
export async function earlyIn(
  { cache, secrets }: Counting,
  networks: readonly string[],
  { name, ...pace }: Pace & { readonly name: string },
): Promise<number> {
  for (const [width, network] of networks.entries()) {
    const early = await earlyAt(cache, `${name}/${secrets.digest(network)}`, widened(pace, width));
    if (early > 0) return early;
  }
  return 0;
}
