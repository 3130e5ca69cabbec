// Decides which of the gateways that a world names a client may dial.
//
// `dialer.ts` calls it. The client will send its token there, so a named address must be as safe as the one in use.
import type { GatewayList } from '../wire/clients/gateway-list.ts';
import { gatewayAddresses, isOnThisMachine, parsedUrl, storedAddress } from './world-addresses.ts';

/** Returns the usable addresses, in the world's order. `dialled` is the address of the gateway that has sent the list. */
export function usableGateways(
  { here, others }: Pick<GatewayList, 'here' | 'others'>,
  dialled: string,
): readonly string[] {
  // Behind a proxy or a tunnel, the world's 127.0.0.1 may be another machine than the client's.
  const isDirect = isAddress(here) && portOf(here) === portOf(dialled) && isOnThisMachine(storedAddress(dialled));
  return others
    .filter(isAddress)
    .flatMap(gatewayAddresses)
    .filter((url) => url.startsWith('wss:') || !dialled.startsWith('wss:'))
    .filter((url) => isDirect || !isOnThisMachine(storedAddress(url)));
}

function isAddress(url: string): boolean {
  return /^wss?:\/\/[^/]/.test(url) && parsedUrl(url) !== undefined;
}

function portOf(url: string): string {
  return new URL(url).port;
}
