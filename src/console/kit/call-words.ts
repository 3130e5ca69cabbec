// Says in sentences what a staff call does, and which goods and rows it changes. Pure.
//
// Previews, approvals, histories and the staff log all use these words. A call without its own sentence, such as a
// studio's, is written from its name and its arguments.
import { grouped } from '../../base/grouped.ts';
import type { Preview } from '../../wire/calls/preview.ts';
import { isObject } from '../../wire/json-checks.ts';
import type { Fact, Move } from '../../wire/staff/audit-log.ts';
import { CORRECT } from '../../wire/staff/row-search.ts';
import { capitalized, count, joined, labelOf, untilText, valueText } from './words.ts';

/** Returns what staff call a player or a bag. */
export type NameOf = (player: number) => string;

type Args = Readonly<Record<string, unknown>>;

interface Said {
  readonly args: Args;
  /** The name of the player in the arguments. */
  readonly who: string;
  /** The end of a span in `forMs`. */
  readonly until: string;
}

/** A preview lists this many changes, and counts the others. */
const CHANGES_MAX = 12;

const imposing =
  (verb: string) =>
  ({ who, until }: Said) =>
    `${verb} ${who} ${until}`;
const replacing = ({ args, who, until }: Said): string => `Replace the ${args['kind']} of ${who} with one ${until}`;
const ending =
  (kind: string) =>
  ({ who }: Said) =>
    `End the ${kind} of ${who}`;

const SENTENCES: Readonly<Record<string, (said: Said) => string>> = {
  who: ({ who }) => `Look at ${who}`,
  'holdings.give': ({ args, who }) => `Give ${goodsText(args)} to ${who}`,
  'holdings.take': ({ args, who }) => `Take ${goodsText(args)} from ${who}`,
  'moderation.mute': imposing('Mute'),
  'moderation.ban': imposing('Ban'),
  'moderation.banLonger': imposing('Ban'),
  'moderation.hold': imposing('Hold the goods of'),
  'moderation.replace': replacing,
  'moderation.replaceLonger': replacing,
  'moderation.unmute': ending('mute'),
  'moderation.unban': ending('ban'),
  'moderation.unbanLonger': ending('ban'),
  'moderation.release': ({ who }) => `Release the goods of ${who}`,
  'moderation.close': ({ args }) => `Close ${args['call']} for all players`,
  'moderation.open': ({ args }) => `Open ${args['call']} for all players`,
  'moderation.announce': ({ args }) =>
    `Announce "${args['text']}"${typeof args['untilMs'] === 'number' ? ` ${untilText(args['untilMs'])}` : ''}`,
  'moderation.endAnnouncement': () => 'Take the announcement down',
  'moderation.startMaintenance': ({ args }) =>
    `Close the world ${args['startsAtMs'] ? `on ${valueText(args['startsAtMs'], 'atMs')}` : 'now'}, with the text "${args['text']}"`,
  'moderation.endMaintenance': () => 'End the maintenance',
  'moderation.requireVersion': ({ args }) => `Admit only games of version ${args['version']} or later`,
  'moderation.allowAllVersions': () => 'Admit games of any version',
  '$calendar.plan': ({ args }) => {
    const values = Object.entries(isObject(args['values']) ? args['values'] : {});
    const where = Array.isArray(args['realms']) ? ` in ${joined(args['realms'])}` : '';
    const times = ['from', 'until'].flatMap((end) =>
      args[end] ? ` ${end} ${String(args[end]).replace('T', ' ')}` : [],
    );
    const clock = times.length === 0 ? '' : args['isLocal'] ? ' local time' : ' UTC';
    return `Set ${joined(values.map(([name, value]) => `${name} to ${valueText(value)}`))}${where}${times.join('')}${clock}`;
  },
  '$calendar.end': ({ args }) => `End entry ${args['entry']} of the calendar`,
  '$calendar.setTimeZone': ({ args }) => `Set the time zone of ${args['realm'] ?? 'the world'} to ${args['timeZone']}`,
  'moderation.decideAppeal': ({ args, who }) => `${args['isAccepted'] ? 'Accept' : 'Reject'} the appeal of ${who}`,
  'cases.close': ({ args, who }) =>
    `Close report ${args['case']} about ${who} as "${args['isActedOn'] ? 'acted on' : 'no rule broken'}"`,
  'names.assign': ({ args, who }) =>
    `Rename ${who === args['name'] ? `player ${args['player']}` : who} to "${args['name']}"`,
  'names.free': ({ who }) => `Take the name of ${who} away`,
  'proofs.signOut': ({ who }) => `Sign ${who} out on every device`,
  'proofs.addCode': ({ who }) => `Make a reset code for ${who}`,
  'proofs.removeIdentity': ({ args, who }) => `Unlink the ${args['issuer']} account of ${who}`,
  '$characters.restore': ({ who }) => `Restore the character ${who}`,
  'erasures.erase': ({ who }) => `Erase the account of ${who}`,
  'erasures.keep': ({ who }) => `Cancel the erasure of ${who}`,
  'gifts.open': ({ args }) => `Send ${goodsText(args)} to each of ${count(Number(args['players']), 'player')}`,
  'purchases.forgive': ({ args, who }) => `Forgive the ${args['kind']} that ${who} owes`,
  'purchases.assign': ({ args, who }) => `Deliver order ${args['order']} to ${who}`,
  'purchases.allowSandbox': ({ who, until }) => `Deliver the test purchases of ${who} without payment ${until}`,
  'purchases.endSandbox': ({ who }) => `Stop delivering the test purchases of ${who}`,
  'undo.approve': ({ args }) => `Take back the gains of an exploit, by plan ${args['plan']}`,
  'staff.decline': ({ args }) => `Decline request ${args['staffCall']}`,
  'staff.addCaller': ({ args }) => `Give ${args['name']} access${args['role'] ? ` as ${args['role']}` : ''}`,
  'staff.revokeCaller': ({ args }) => `End the access of ${args['name']}`,
};

/** Returns the deed without a full stop, such as `Mute Bao Lin until 6 January, 10:00`. `atMs` is the call's time. */
export function callSentence(
  { call, args }: { readonly call: string; readonly args?: unknown },
  nameOf: NameOf,
  atMs: number,
): string {
  if ((args ?? null) === null && Object.hasOwn(SENTENCES, call)) return callSentence({ call, args: {} }, nameOf, atMs);
  if (!isObject(args)) return `${callTitle(call)}${args === null || args === undefined ? '' : `: ${valueText(args)}`}`;
  if (call.endsWith(`.${CORRECT}`)) return correctionText(call, args);
  const { player, by: _by, ...others } = args;
  const who = typeof player === 'number' ? nameOf(player) : '';
  const until = untilText(typeof args['forMs'] === 'number' ? atMs + args['forMs'] : null);
  const known = Object.hasOwn(SENTENCES, call) ? SENTENCES[call]?.({ args, who, until }) : undefined;
  if (known !== undefined) return known;
  const details = Object.keys(others).length === 0 ? '' : ` (${valueText(others)})`;
  return `${callTitle(call)}${who === '' ? '' : ` for ${who}`}${details}`;
}

function correctionText(call: string, { table, was, set }: Args): string {
  const of = `${call.split('.')[0]}.${table}`;
  if (!isObject(set)) return `Delete a row of ${of}`;
  const changes = Object.entries(set).map(([name, value]) => {
    return `${labelOf(name).toLowerCase()} from ${valueText(isObject(was) ? was[name] : null, name)} to ${valueText(value, name)}`;
  });
  return `In a row of ${of}, change ${joined(changes)}`;
}

/** `vendor.buyBack` becomes `Vendor: buy back`. */
export function callTitle(call: string): string {
  const dot = call.lastIndexOf('.');
  return dot < 0 ? labelOf(call) : `${labelOf(call.slice(0, dot))}: ${labelOf(call.slice(dot + 1)).toLowerCase()}`;
}

/** Lists the arguments `gold`, `items` and `stacks`, as in `1,000 gold, 2 × sword and 5 × gems`. */
export function goodsText({ gold, items, stacks }: Args): string {
  const kinds = Map.groupBy(Array.isArray(items) ? items : [], (item) =>
    typeof item === 'number' ? `item ${item}` : valueText(item),
  );
  const parts = [
    ...(typeof gold === 'number' && gold > 0 ? [`${grouped(gold)} gold`] : []),
    ...[...kinds].map(([kind, all]) => (typeof all[0] === 'number' ? kind : `${all.length} × ${kind}`)),
    ...(Array.isArray(stacks) ? stacks.map((stack) => valueText(stack)) : []),
  ];
  return joined(parts) || 'nothing';
}

/** `1,000 gold`, `5 × gems` or `sword #77` */
export function thingOf(move: Move): string {
  if ('gold' in move) return `${grouped(move.gold)} gold`;
  return 'count' in move ? `${grouped(move.count)} × ${move.kind}` : `${move.kind} #${move.item}`;
}

/** Lists what a call would change. It leaves out what the call's own sentence has said. */
export function changeSentences(
  { call }: { readonly call: string },
  { moves, rows }: Pick<Preview, 'moves' | 'rows'>,
  nameOf: NameOf,
): readonly string[] {
  const isSaid = Object.hasOwn(SENTENCES, call) || call.endsWith(`.${CORRECT}`);
  if (isSaid && call !== 'holdings.take') return [];
  const all = [
    ...moves.map((move) => moveSentence(move, nameOf)),
    ...(isSaid ? [] : rows.map((row) => rowSentence(row, nameOf))),
  ];
  if (all.length <= CHANGES_MAX) return all;
  return [...all.slice(0, CHANGES_MAX), `And ${count(all.length - CHANGES_MAX, 'more change')}.`];
}

function moveSentence(move: Move, nameOf: NameOf): string {
  const { from, to, isLocked } = move;
  // A new item gets its number only when the call is made.
  if (from === 0) return `${nameOf(to)} gets ${'item' in move ? `1 × ${move.kind}` : thingOf(move)}.`;
  if (to === 0) return `${nameOf(from)} loses ${thingOf(move)}.`;
  if (from !== to) return `${nameOf(from)} gives ${thingOf(move)} to ${nameOf(to)}.`;
  return `${capitalized(thingOf(move))} of ${nameOf(to)} is ${isLocked ? 'set aside' : 'free again'}.`;
}

function rowSentence({ of, key, row }: Fact, nameOf: NameOf): string {
  if (row === null) return `The row ${key} of ${of} is deleted.`;
  const { player, ...others } = row;
  const whose =
    typeof player === 'number' && player > 0 ? `The row of ${nameOf(player)} in ${of}` : `The row ${key} of ${of}`;
  return `${whose} becomes (${valueText(others)}).`;
}

/** Lists the players whom these sentences name. */
export function playersIn(args: unknown, moves: readonly Move[] = []): readonly number[] {
  const named = isObject(args) && typeof args['player'] === 'number' ? [args['player']] : [];
  return [...named, ...moves.flatMap(({ from, to }) => [from, to])];
}
