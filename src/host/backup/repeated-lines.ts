// Tells the operator which later decisions a restore repeats.
import type { RepeatedAccess } from '../../services/restore/later-access.ts';
import { isDoorRow } from '../../wire/staff/door-calls.ts';
import { isInForce, type Sanction } from '../../wire/staff/sanction-calls.ts';
import { count } from '../core/lines.ts';

/** A line names this many players or calls, and counts the others. */
const NAMED_MAX = 10;
const REVERTED =
  'Later sanctions, passwords and ways to log in are NOT repeated. Ban cheaters and secure stolen accounts again.';
const ADVICE = 'If a thief or a rogue staff member made these changes, restore again with --revert-access.';

/** `warns` says whether a real world has left the later changes out. */
export function repeatedLines(
  repeated: RepeatedAccess,
  o: { readonly warns: boolean; readonly nowMs: number },
): string[] {
  const { passwords, otherProofs, callers, signedOut, refused } = repeated;
  const {
    imposed = [],
    lifted = [],
    door = [],
  } = Object.groupBy(repeated.sanctions, (each) =>
    isDoorRow(each) ? 'door' : isInForce(each, o.nowMs) ? 'imposed' : 'lifted',
  );
  const subjects = (kind: Sanction['kind']) => imposed.filter((each) => each.kind === kind).map(subjectOf);
  const revertible = [
    line('bans of players', subjects('ban')),
    line('mutes of players', subjects('mute')),
    line('holds on the goods of', subjects('hold')),
    line('closed calls, until `bluemarble feature open`', subjects('closed')),
    line(
      'lifted sanctions',
      lifted.map((each) => `${each.kind} ${subjectOf(each)}`),
    ),
    line(
      'the door, as `bluemarble world door show` shows it',
      door.map(({ call }) => call.slice(call.indexOf('$') + 1)),
    ),
    line('passwords of players', passwords),
    line('addresses, linked accounts and devices of players', otherProofs),
  ].flat();
  const all = [...revertible, ...line('sign-outs of players', signedOut), ...line('revoked or replaced keys', callers)];
  return [
    ...(all.length > 0 ? ['The world repeats these later changes before anybody gets in:', ...all] : []),
    ...(revertible.length > 0 ? [ADVICE] : []),
    ...(o.warns ? [REVERTED] : []),
    ...(refused > 0
      ? [`The world refused ${count(refused, 'later change')}. Check its bans, keys and stolen accounts.`]
      : []),
  ];
}

function subjectOf({ kind, call, player }: Sanction): string | number {
  return kind === 'closed' ? call : player;
}

function line(title: string, all: readonly (string | number)[]): string[] {
  const more = all.length > NAMED_MAX ? ` and ${all.length - NAMED_MAX} more` : '';
  return all.length === 0 ? [] : [`  ${title}: ${all.slice(0, NAMED_MAX).join(', ')}${more}`];
}
