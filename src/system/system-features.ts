// Lists the features that every world has, because nodes and staff tools call them.
//
// `presets/registry.ts` adds the stock features that a world lists. A world with options can't use these names.
import type { Feature } from '../world/core/feature.ts';
import { shards } from '../world/shards/older/feature.ts';
import { accounts } from './accounts.ts';
import { attendance } from './attendance.ts';
import { cases } from './cases.ts';
import { erased } from './erased.ts';
import { erasures } from './erasures.ts';
import { gifts } from './gifts.ts';
import { holdings } from './holdings.ts';
import { holdingsStaff } from './holdings-staff.ts';
import { idleGuests } from './idle-guests.ts';
import { idleHoldings } from './idle-holdings.ts';
import { looks } from './looks.ts';
import { moderation } from './moderation.ts';
import { names } from './names.ts';
import { namesStaff } from './names-staff.ts';
import { placement } from './placement.ts';
import { proofs } from './proofs.ts';
import { restrictions } from './restrictions.ts';
import { sanctions } from './sanctions.ts';
import { sessions } from './sessions.ts';
import { spawns } from './spawns.ts';
import { staff } from './staff.ts';
import { trade } from './trade.ts';
import { undo } from './undo.ts';

/** Each feature comes after the features that it needs. */
export const systemFeatures: readonly Feature[] = [
  accounts,
  sanctions,
  moderation,
  proofs,
  sessions,
  staff,
  looks,
  erasures,
  cases,
  names,
  namesStaff,
  holdings,
  holdingsStaff,
  trade,
  shards,
  gifts,
  attendance,
  undo,
  idleGuests,
  idleHoldings,
  restrictions,
  placement,
  erased,
  spawns,
];

export function isSystemName(name: string): boolean {
  return systemFeatures.some((feature) => feature.name === name);
}
