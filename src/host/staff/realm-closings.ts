// `bluemarble feature close --realm`: closes or opens calls in one realm, also while it's cut off from the hub.
//
// The command asks only that realm's gateways, which tell the realm's logs (`services/sanctions/realm-closings.ts`).
import { staffKey } from '../../adapters/node/keys/staff-key.ts';
import { listed } from '../../base/listed.ts';
import { shortened } from '../../base/shortened.ts';
import { nodesOfRealm } from '../../services/topology/realms.ts';
import { CLOSE_IN_REALM, SANCTION_REASON_MAX, SANCTIONS_AT_ONCE } from '../../wire/staff/sanction-calls.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE } from '../core/commands.ts';
import { plainText, printResult } from '../core/lines.ts';
import type { World } from '../core/world-folder.ts';
import { callOrReport, worldIn } from './calls.ts';
import { alwaysOpen, type Closing, whyNotClosable } from './sanctions.ts';

export async function closeCallsInRealm(
  { realm, calls, why, isClosed }: Closing & { readonly realm: string },
  { folder, isJson }: AskOptions,
  ports: CommandPorts,
): Promise<number> {
  const { terminal } = ports;
  const whole = worldIn(folder, terminal);
  if (whole === undefined) return EXIT_NOT_DONE;
  const world = onlyRealm(whole, realm);
  const fault = typeof world === 'string' ? world : isClosed ? await whyNotClosable(world, calls) : undefined;
  if (typeof world === 'string' || fault !== undefined) {
    terminal.note(`${fault}\n`);
    return EXIT_USAGE;
  }
  const [changed, unreached] = [new Array<string>(), new Set<string>()];
  for (const call of calls) {
    const args = { realm, call, reason: shortened(why, SANCTION_REASON_MAX), isClosed };
    const done = await callOrReport(world, { call: CLOSE_IN_REALM, args, why }, ports, (reason) =>
      explain(call, reason),
    );
    if (done?.value.length === 0) changed.push(call);
    for (const log of done?.value ?? []) unreached.add(log);
  }
  const lines = changed.map((call) =>
    isClosed
      ? `The commands of ${call} are closed in ${realm}.`
      : `${realm} has no closing of its own for ${call} any more.`,
  );
  printResult(terminal, isJson, { calls: changed, isClosed, realm }, lines);
  if (unreached.size > 0) {
    terminal.note(
      `The change hasn't reached ${listed([...unreached])}, and won't by itself. ` +
        'Run this command again when those logs answer. It needs a world that has finished its upgrade.\n',
    );
  }
  return changed.length === calls.length ? 0 : EXIT_NOT_DONE;
}

/** Returns the world with only this realm's nodes, or why the command can't use that realm. */
export function onlyRealm(world: World, name: string): World | string {
  if (staffKey() !== undefined)
    return "--realm needs the world's key, so nothing was done. Run it on a machine of the realm.";
  const { topology } = world;
  const added = (topology.realms ?? []).filter(({ site, state }) => site !== null && state !== 'merged');
  const realm = added.find((each) => each.name === name);
  if (realm !== undefined) return { ...world, topology: { ...topology, nodes: nodesOfRealm(topology, realm) } };
  const names = added.length === 0 ? '' : `, or name one of ${listed(added.map((each) => each.name))}`;
  return `No realm "${plainText(name)}" runs apart from the hub, so nothing was done. Leave --realm out${names}.`;
}

function explain(call: string, reason: string): string | undefined {
  if (reason === 'always-open') return alwaysOpen(call);
  if (reason !== 'too-many-closed') return undefined;
  return `${call} stays open, because a realm closes at most ${SANCTIONS_AT_ONCE} calls. Close whole features instead.`;
}
