// Lists the system's calls that staff can make, and the least role for each. Other stock features declare their own.
//
// Gateways decide by this table (`permissions.ts`), and `npm run reference` writes the manual's table from it.
// Logs record the role with each call, so a change here doesn't change how old entries replay.
import { CHART_PLAYERS, CHARTS } from '../../wire/staff/charts.ts';
import { HISTORY, STAFF_LOG } from '../../wire/staff/gateway-questions.ts';
import type { StaffRight } from '../../world/hooks/stock-traits.ts';

/** These stand for a kind of call, and not for one name. */
export const AS_PLAYER = '--as';
export const ROW_COUNTS = '*.row-counts';
export const WHOLE_TABLES = '*.rows-of';

export const staffRights: readonly StaffRight[] = [
  {
    role: 'staff',
    does: 'read the settings and their calendar',
    calls: '$calendar.settings $calendar.cells $calendar.entries $calendar.reach',
  },
  { role: 'designer', does: 'plan settings, or end an entry', calls: '$calendar.plan $calendar.end' },
  { role: 'lead', does: "set a realm's time zone", calls: '$calendar.setTimeZone' },
  {
    role: 'support',
    does: 'find players',
    calls: 'accounts.find accounts.named accounts.ranges names.find names.named proofs.find attendance.on',
  },
  {
    role: 'support',
    does: "look at a player's goods, log-ins, sanctions and region",
    calls: 'holdings.of proofs.of moderation.list position.of',
  },
  { role: 'support', does: 'read the history of a player or an item', calls: HISTORY },
  { role: 'support', does: 'see the announcement, maintenance and the lowest version', calls: 'moderation.door' },
  { role: 'staff', does: 'read the charts', calls: CHARTS },
  { role: 'support', does: 'see the top earners, and the players of errors and slow calls', calls: CHART_PLAYERS },
  { role: 'support', does: 'list the bags that hold goods', calls: 'holdings.bags' },
  { role: 'support', does: 'see what a player sees, also their letters', calls: AS_PLAYER },
  {
    role: 'support',
    does: 'read totals',
    calls: `accounts.count names.audit holdings.audit shards.audit undo.unfinished ${ROW_COUNTS}`,
  },
  {
    role: 'support',
    does: 'list gifts, their receivers, and erasures',
    calls: 'gifts.sent gifts.receivers erasures.list erased.upTo',
  },
  {
    role: 'support',
    does: 'list keys, and calls that wait for a second person',
    calls: 'staff.callers staff.paused staff.pausedCount staff.waiting',
  },
  {
    role: 'support',
    does: 'give or take gold and items, up to a daily limit',
    calls: 'holdings.give holdings.take',
  },
  { role: 'support', does: 'print a reset code', calls: 'proofs.addCode', refusesErased: true },
  { role: 'support', does: 'remove a linked identity from an account', calls: 'proofs.removeIdentity' },
  { role: 'support', does: 'sign a player out', calls: 'proofs.signOut' },
  { role: 'support', does: "free a player's name", calls: 'names.free' },
  {
    role: 'moderator',
    does: 'read reports and appeals',
    calls: 'cases.list cases.get cases.about moderation.appeals',
  },
  { role: 'moderator', does: 'close a report', calls: 'cases.close' },
  {
    role: 'moderator',
    does: 'mute, hold, or ban for up to 30 days',
    calls: 'moderation.mute moderation.hold moderation.ban moderation.replace',
  },
  { role: 'moderator', does: 'end such a sanction', calls: 'moderation.unmute moderation.release moderation.unban' },
  {
    role: 'lead',
    does: 'ban for longer, or end such a ban',
    calls: 'moderation.banLonger moderation.replaceLonger moderation.unbanLonger',
  },
  { role: 'lead', does: 'decide an appeal', calls: 'moderation.decideAppeal' },
  { role: 'lead', does: 'close or open a call for all players', calls: 'moderation.close moderation.open' },
  { role: 'lead', does: 'show or end an announcement', calls: 'moderation.announce moderation.endAnnouncement' },
  { role: 'lead', does: 'give a player a name', calls: 'names.assign', refusesErased: true },
  { role: 'lead', does: 'let guests give goods away', calls: 'proofs.letGuestsGive' },
  { role: 'lead', does: 'prepare or withdraw a gift', calls: 'gifts.address gifts.withdraw' },
  { role: 'lead', does: 'send a gift', calls: 'gifts.open', needsSecond: true },
  { role: 'lead', does: 'read the plans of `world undo`', calls: 'undo.plans undo.losses' },
  { role: 'lead', does: 'approve a plan', calls: 'undo.approve', needsSecond: true },
  { role: 'lead', does: 'carry out a plan, or give back what it took', calls: 'undo.take undo.giveBack' },
  { role: 'lead', does: "export a player's data", calls: '$personal' },
  { role: 'lead', does: 'find rows of your own features', calls: '$find-rows' },
  { role: 'lead', does: 'correct rows of your own features', calls: '$edit-rows *.$correct' },
  { role: 'lead', does: 'erase players', calls: 'erasures.erase erasures.repeat', needsSecond: true },
  { role: 'lead', does: 'cancel an erasure', calls: 'erasures.keep' },
  { role: 'lead', does: 'read the staff log', calls: STAFF_LOG },
  { role: 'lead', does: 'decline a call that waits', calls: 'staff.decline' },
  {
    role: 'operator',
    does: 'add, renew or revoke keys (a staff key only revokes, or keeps those of programs)',
    calls: 'staff.addCaller staff.renewCaller staff.revokeCaller staff.bindAccount',
  },
  {
    role: 'operator',
    does: 'remove guests who never played',
    calls: 'idle-guests.among idle-guests.remove idle-guests.bringBack idle-holdings.among idle-holdings.close $played',
  },
  {
    role: 'operator',
    does: 'start or end maintenance',
    calls: 'moderation.startMaintenance moderation.endMaintenance',
  },
  {
    role: 'operator',
    does: "set or remove the game's lowest version",
    calls: 'moderation.requireVersion moderation.allowAllVersions',
  },
  { role: 'operator', does: 'end all sessions', calls: 'sessions.endAll' },
  { role: 'operator', does: 'skip numbers after a restore', calls: 'accounts.jumpNumbers' },
  { role: 'operator', does: 'read whole tables', calls: WHOLE_TABLES },
  { role: 'operator', does: "bring a table's rows back from the backup", calls: '*.$restore' },
  { role: 'operator', does: 'free the goods of a removed feature', calls: '$release-goods' },
  { role: 'operator', does: 'retry or drop skipped events', calls: 'events.retry events.drop' },
  {
    role: 'operator',
    does: 'make a plan of `world undo`',
    calls: 'undo.open undo.add undo.judge',
    needsNoReason: true,
  },
  {
    role: 'operator',
    does: "move a region's primary",
    calls: 'placement.move',
    needsNoReason: true,
    isAboutServers: true,
  },
  {
    role: 'operator',
    does: 'place things in the world',
    calls: 'spawns.set spawns.remove',
    needsNoReason: true,
  },
];

const byCall: ReadonlyMap<string, StaffRight> = new Map(
  staffRights.flatMap((right) => right.calls.split(' ').map((call) => [call, right])),
);

/** Returns the row with this name, or the row for such a call of every feature. */
export function rightNamed(name: string): StaffRight | undefined {
  return byCall.get(name) ?? byCall.get(name.replace(/^[^.]+\./, '*.'));
}
