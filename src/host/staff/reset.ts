// `bluemarble player reset-password`: creates a login code for a player who has lost their password or device.
//
// The code is created here and only printed. The world gets its SHA-256, so no log, audit line or backup has the code.
import { digest, systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { CODE_BYTES, formatCode } from '../../wire/accounts/access-code.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { callOrReport } from './calls.ts';
import { charactersInWorld, playerInWorld } from './find-player.ts';
import { printResult } from '../core/lines.ts';

export async function resetPlayer(
  { name, why }: { readonly name: string; readonly why: string },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const meant = await playerInWorld(folder, name, ports);
  if (typeof meant === 'number') return meant;
  const { world, found } = meant;
  const characters = await charactersInWorld(world, found.player, ports);
  if (typeof characters === 'number') return characters;
  // Only the account logs in.
  const [player = found.player] = characters;
  const code = formatCode(player, systemEntropy.bytes(CODE_BYTES));
  const added = await callOrReport(world, { call: 'proofs.addCode', args: { player, code: digest(code) }, why }, ports);
  if (added === undefined) return EXIT_NOT_DONE;
  const { endsAtMs } = added.value;
  printResult(terminal, isJson, { player, code, endsAtMs, staffCall: added.staffCall }, [code]);
  if (!isJson)
    terminal.note(
      `For player ${player}: good once, for an hour. It sets a new password, signs all devices out, and unlinks all accounts such as Steam. Ask the player to link theirs again before they log in with it. For a day the player can't give anything away.\n`,
    );
  return 0;
}
