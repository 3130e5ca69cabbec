// Says where a realm's own closings make a change incomplete. The commands of `sanctions.ts` ask it.
import { CLOSED_IN_REALMS } from '../../wire/staff/sanction-calls.ts';
import type { CommandPorts } from '../core/commands.ts';
import { plainText } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callWorld } from './calls.ts';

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
