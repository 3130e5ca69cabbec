// Says whether a player is online, for `bluemarble player who` and the console.
import { realmRegionName } from '../topology/realms.ts';
import type { ShownPlayer } from './support-questions.ts';

/** Gateways name no region for a player who is hidden, or who has no position. */
export function presenceText({ region, isRegionUnknown }: ShownPlayer): string {
  const prefix = realmRegionName('');
  if (region?.startsWith(prefix) === true) return `online in the realm ${region.slice(prefix.length)}`;
  if (region !== undefined) return `online in ${region}`;
  return isRegionUnknown ? "may be online at a gateway that wasn't checked" : 'offline or out of sight';
}
