// Lists the console's pages, in the order of its navigation. To add a page, add one line.
import type { JSX } from 'preact';
import { Approvals } from './approvals/approvals.tsx';
import { Calendar } from './calendar/calendar.tsx';
import { Cases } from './cases/cases.tsx';
import { DoorPage } from './door/door.tsx';
import { Charts } from './charts/charts.tsx';
import type { Address } from './kit/address.ts';
import { ItemPage } from './players/history.tsx';
import { Players } from './players/players.tsx';
import { StaffLog } from './staff-log/staff-log.tsx';
import { hasTools, Tools } from './tools/tools.tsx';

export interface ConsolePage {
  /** The first part of its addresses. */
  readonly path: string;
  readonly title: string;
  /** People see the page only if the world has this call, and they may make it. The gateway still checks each call. */
  readonly needs: string | (() => boolean);
  /** Only links lead to it. */
  readonly isUnlisted?: boolean;
  /** `parts` has the address after the page's path. */
  View(address: Address): JSX.Element;
}

export const pages: readonly ConsolePage[] = [
  { path: 'players', title: 'Players', needs: 'accounts.find', View: Players },
  { path: 'items', title: 'Items', needs: '$history', View: ItemPage, isUnlisted: true },
  { path: 'cases', title: 'Cases', needs: 'moderation.appeals', View: Cases },
  { path: 'approvals', title: 'Approvals', needs: 'staff.waiting', View: Approvals },
  { path: 'calendar', title: 'Calendar', needs: '$calendar.settings', View: Calendar },
  { path: 'door', title: 'Door', needs: 'moderation.door', View: DoorPage },
  { path: 'charts', title: 'Charts', needs: '$charts', View: Charts },
  { path: 'tools', title: 'Tools', needs: hasTools, View: Tools },
  { path: 'staff-log', title: 'Staff log', needs: '$staff-log', View: StaffLog },
];
