// Says where a sanction doesn't apply yet. The commands of `sanctions.ts` ask after each change.
import { listed } from '../../base/listed.ts';
import { CLOSED_IN_REALMS, UNREACHED_LOGS } from '../../wire/staff/sanction-calls.ts';
import type { CommandPorts } from '../core/commands.ts';
import { plainText } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callWorld } from './calls.ts';

/** Returns a sentence if some players may not notice the latest sanctions yet, and otherwise `undefined`. */
export async function whyNotEverywhere(world: World, { clock }: CommandPorts): Promise<string | undefined> {
  const answer = await callWorld(world, { call: UNREACHED_LOGS, args: null }, clock);
  // A gateway of 0.4.0 doesn't know the call, and a program's key may not ask.
  if (answer.kind === 'rejected' || (answer.kind === 'done' && answer.value.length === 0)) return undefined;
  const where = answer.kind === 'done' ? `hasn't reached ${listed(answer.value)}` : 'may not have reached all logs';
  return (
    `The change is recorded, but ${where}. Players there go on as before, until the connection is back. ` +
    "You needn't repeat the command. `bluemarble player sanctions` shows what is still missing."
  );
}

/** Returns a sentence for each call that a realm has closed by itself. With `calls`, it returns only those. */
export async function realmClosings(
  world: World,
  { clock }: CommandPorts,
  calls?: readonly string[],
): Promise<readonly string[]> {
  const answer = await callWorld(world, { call: CLOSED_IN_REALMS, args: null }, clock);
  const overlaps = (call: string): boolean =>
    calls?.some((each) => `${each}.`.startsWith(`${call}.`) || call.startsWith(`${each}.`)) ?? true;
  return (answer.kind === 'done' ? answer.value : [])
    .filter(({ call }) => overlaps(call))
    .map(({ realm, call, reason }) =>
      plainText(
        `${call} is closed in ${realm} (${reason}). \`bluemarble feature open ${call} --realm ${realm} --why REASON\` ends that.`,
      ),
    );
}
