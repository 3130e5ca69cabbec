// Finds the address that a player connects from, also behind proxies that the operator trusts.
//
// `players.ts` asks it for each link, and gateways limit new accounts by it.
// 1. Players can write anything into X-Forwarded-For. So it counts from the right, and only as far as proxies are trusted.
// 2. An address of a private network is no player's own: it's a proxy, an office or a test.
import { lookup } from 'node:dns/promises';
import { BlockList, isIP, SocketAddress } from 'node:net';
import type { RequestOrigin } from './http-calls.ts';

/** Providers give a home a network of this size. */
const IPV6_HOME_BITS = 56;
const LOOPBACK_NETWORKS = ['127.0.0.0/8', '::1/128'];
const PRIVATE_NETWORKS = [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.168.0.0/16',
  'fc00::/7',
  'fe80::/10',
];
const LOOPBACK = networks(LOOPBACK_NETWORKS);
const PRIVATE = networks(PRIVATE_NETWORKS);
/** No player on the internet connects from these. */
export const INNER_NETWORKS: readonly string[] = [...LOOPBACK_NETWORKS, ...PRIVATE_NETWORKS];

/** Returns an IPv4 address or an IPv6 network. It returns `undefined` for a proxy, this machine and private networks. */
export function playerAddress({ socket, headers }: RequestOrigin, proxies: BlockList | undefined): string | undefined {
  const forwarded = String(headers['x-forwarded-for'] ?? '').split(',');
  const here = plain(socket.localAddress ?? '');
  for (const hop of [socket.remoteAddress ?? '', ...forwarded.toReversed()]) {
    const address = plain(hop);
    if (address === undefined) return undefined;
    const family = familyOf(address);
    if (address === here || LOOPBACK.check(address, family) || proxies?.check(address, family) === true) continue;
    if (PRIVATE.check(address, family)) return undefined;
    return family === 'ipv4' ? address : homeOf(address);
  }
  return undefined;
}

/** Says whether this address or name lies outside of private networks. A name that DNS doesn't know yet passes. */
export async function isPublicHost(host: string): Promise<boolean> {
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.some(({ address }) => ![LOOPBACK, PRIVATE].some((list) => list.check(address, familyOf(address))));
}

/** Returns one spelling for each address. Some load balancers add the port. */
function plain(text: string): string | undefined {
  const withoutPort = text.trim().replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
  // `isIP` accepts a zone such as %eth0, and `SocketAddress` throws for one behind a long address.
  const address = withoutPort.replace(/%.*/, '');
  if (isIP(address) === 0) return undefined;
  return new SocketAddress({ address, family: familyOf(address) }).address.replace(/^::ffff:(?=\d+\.)/, '');
}

function homeOf(address: string): string {
  const [front = [], back = []] = address.split('::').map((part) => (part === '' ? [] : part.split(':')));
  const groups = [...front, ...Array.from({ length: 8 - front.length - back.length }, () => '0'), ...back];
  const last = Number.parseInt(groups[3] ?? '0', 16) & 0xff00;
  return `${groups.slice(0, 3).join(':')}:${last.toString(16)}::/${IPV6_HOME_BITS}`;
}

export function familyOf(address: string): 'ipv4' | 'ipv6' {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}

function networks(all: readonly string[]): BlockList {
  const list = new BlockList();
  for (const [address = '', bits] of all.map((each) => each.split('/'))) {
    list.addSubnet(address, Number(bits), familyOf(address));
  }
  return list;
}
