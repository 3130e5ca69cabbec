// `bluemarble player ban --realm`, `mute` and `hold` with what lifts them: they work while a realm is cut off.
//
// The command asks only that realm's gateways, which tell the realm's logs (`services/sanctions/realm-sanctions.ts`).
import { listed } from '../../base/listed.ts';
import { shortened } from '../../base/shortened.ts';
import { OWN_SANCTIONS_MAX, type RealmSanction, SANCTION_IN_REALM } from '../../wire/staff/realm-sanctions.ts';
import { SANCTION_REASON_MAX } from '../../wire/staff/sanction-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import { plainText, printResult, untilWhen } from '../core/lines.ts';
import { callOrReport, worldIn } from './calls.ts';
import { onlyRealm } from './realm-closings.ts';

const DONE = { ban: 'banned', mute: 'muted', hold: 'held' } as const;

export async function sanctionInRealm(
  { player: text, ...asked }: Omit<RealmSanction, 'player'> & { readonly player: string },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const { realm, kind, forMs } = asked;
  const whole = worldIn(folder, terminal);
  if (whole === undefined) return EXIT_NOT_DONE;
  const world = onlyRealm(whole, realm);
  const player = Number(/^#?(\d{1,15})$/.exec(text)?.[1] ?? 0);
  if (typeof world === 'string' || player === 0) {
    const byNumber = `A realm can't look names up by itself, so nothing was done. Name the player by number, such as "#12".`;
    terminal.note(`${typeof world === 'string' ? world : byNumber}\n`);
    return EXIT_USAGE;
  }
  const args = { ...asked, player, reason: shortened(asked.reason, SANCTION_REASON_MAX) };
  const done = await callOrReport(world, { call: SANCTION_IN_REALM, args, why: args.reason }, ports, (refusal) =>
    explain(refusal, args),
  );
  if (done === undefined) return EXIT_NOT_DONE;
  const { untilMs, isLongerKept, unreached } = done.value;
  const lines =
    forMs === 0
      ? [`${realm} has no ${kind} of its own for player ${player} any more. One in the world's record stays.`]
      : [
          `Player ${player} is ${DONE[kind]} in ${realm}, ${untilWhen(untilMs)}.`,
          ...(isLongerKept
            ? [`An earlier ${kind} ends later than yours, so it stays. To replace it, add --shorten.`]
            : []),
          `The ${kind} joins the world's record as soon as ${realm} reaches the first realm.`,
        ];
  if (isJson || unreached.length === 0) printResult(terminal, isJson, { player, kind, realm, ...done.value }, lines);
  if (unreached.length === 0) return 0;
  terminal.note(
    `The change hasn't reached ${listed(unreached)}. Run this command again when those logs answer. ` +
      'It needs a world that has finished its upgrade.\n',
  );
  return EXIT_NOT_DONE;
}

function explain(refusal: string, { player, realm }: RealmSanction): string | undefined {
  if (refusal === 'no-such-player') return `Player ${player} doesn't live in ${plainText(realm)}, so nothing was done.`;
  if (refusal !== 'too-many-sanctions') return undefined;
  return `Nothing was done, because a realm has at most ${OWN_SANCTIONS_MAX} sanctions of its own. Close the abused call instead.`;
}
