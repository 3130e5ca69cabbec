// Describes the push by which a gateway names other gateways to a client.
//
// A client asks for it with the field `gateways` of its log-in. `docs/reference/protocol.md` has the rules.
import { boolean, type Infer, list, object, text } from '../schema.ts';

export const GATEWAYS_PUSH = 'gateways';
export const NAMED_GATEWAYS_MAX = 8;
export const ADDRESS_MAX = 255;
/** The form of a gateway's public address. */
export const GATEWAY_URL: RegExp = /^wss?:\/\/[\w.:[\]-]+(\/[\w./~-]*)?$/;

/**
 * `here` is the sender's own address, or empty if it has none. `others` lists gateways with room, the nearest first.
 * `isFull` asks a client that hasn't logged in yet to go to the first of them.
 */
export const gatewayList = object({
  here: text(0, ADDRESS_MAX),
  others: list(text(1, ADDRESS_MAX), 64),
  isFull: boolean(),
});
export type GatewayList = Infer<typeof gatewayList>;
