// `bluemarble player unlink`: lists the accounts at other services that a player has linked, or removes one of them.
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import { EMAIL_ISSUER, HIDDEN_ADDRESS, readAddress } from '../../wire/accounts/email.ts';
import { callOrReport } from './calls.ts';
import type { AnswerOf } from './operator-calls.ts';
import { playerInWorld } from './find-player.ts';
import { plainText, printResult } from '../core/lines.ts';

type Identity = AnswerOf<'proofs.of'>['identities'][number];

export interface Unlinking {
  readonly name: string;
  /** An ID, a service, or both as the list shows them. Without it, the command only lists. */
  readonly identity: string | undefined;
  readonly why: string | undefined;
}

export async function unlinkIdentity(
  { name, identity, why }: Unlinking,
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  if (identity !== undefined && why === undefined) {
    terminal.note('Nothing was done. Give a reason for the audit log with --why.\n');
    return EXIT_USAGE;
  }
  const named = await playerInWorld(folder, name, ports);
  if (typeof named === 'number') return named;
  const { world, found } = named;
  const { player } = found;
  const known = await callOrReport(world, { call: 'proofs.of', args: { player } }, ports);
  if (known === undefined) return EXIT_NOT_DONE;
  const { identities, hasPassword } = known.value;
  const lines = identities.length === 0 ? [`Player ${player} has no linked account.`] : identities.map(lineOf);
  if (identity === undefined) {
    printResult(terminal, isJson, { player, identities }, lines);
    return 0;
  }
  const [meant, ...others] = identitiesMeant(identities, identity);
  if (meant === undefined || others.length > 0) {
    const fault = meant === undefined ? 'no linked account' : 'several linked accounts';
    terminal.note(
      `"${plainText(identity)}" fits ${fault} of player ${player}, so nothing was done.\n${lines.join('\n')}\n`,
    );
    return meant === undefined ? EXIT_NOT_DONE : EXIT_USAGE;
  }
  if (isHidden(meant)) {
    terminal.note("Nothing was done, because your role can't read addresses. Type the whole address, or ask a lead.\n");
    return EXIT_USAGE;
  }
  const done = await callOrReport(world, { call: 'proofs.removeIdentity', args: { player, ...meant }, why }, ports);
  if (done === undefined) return EXIT_NOT_DONE;
  const reset = `\`bluemarble player reset-password "#${player}"\``;
  printResult(terminal, isJson, { player, ...meant, staffCall: done.staffCall }, [
    `${lineOf(meant)} is unlinked, and player ${player} is signed out on all devices.`,
    hasPassword || identities.length > 1
      ? `If a thief knows the password, run ${reset} too.`
      : `The player has no other way to log in. Give them a code with ${reset}.`,
  ]);
  return 0;
}

function isHidden({ issuer, subject }: Identity): boolean {
  return issuer === EMAIL_ISSUER && subject === HIDDEN_ADDRESS;
}

/** Returns the identities that a text names. A typed address stands in for a hidden one, and the log compares them. */
export function identitiesMeant(identities: readonly Identity[], text: string): readonly Identity[] {
  const address = readAddress(text);
  return identities.flatMap((each) => {
    if (address !== undefined && each.issuer === EMAIL_ISSUER)
      return isHidden(each) || each.subject === address ? { ...each, subject: address } : [];
    return [each.subject, each.issuer, lineOf(each)].includes(text) ? each : [];
  });
}

function lineOf({ issuer, subject }: Identity): string {
  return plainText(`${issuer} ${subject}`);
}
