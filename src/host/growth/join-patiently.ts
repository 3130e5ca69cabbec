// Lets a joining machine outlast a cut between the world's first answer and the start of its nodes.
//
// `up.ts` uses it after `join-world.ts`. Other machines can start from their own data, but this one has none yet.
import { loadWorldKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { CommandPorts } from '../core/commands.ts';
import { isCodeKept } from '../core/kept-code.ts';
import { type AskOthers, CODE_UNSENT, type KnownWorld } from '../joining/joining.ts';
import { lacksWholeKey } from '../machines/booting.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { keepAsking } from './join-world.ts';

/** Repeats `ask` until the machine has all that its nodes need. */
export function askPatiently(ask: AskOthers, ports: CommandPorts): AskOthers {
  return (known) =>
    keepAsking(async () => {
      try {
        const world = await ask(known);
        // Without an answer, a returning machine gets its own old topology, which lacks its new nodes.
        if (world?.others === undefined) return 'The world stopped answering while this machine joined.';
        // A returning machine fetches only published code, and `ask` checks that itself.
        return lackOf(world, known.here, known.found !== undefined) ?? world;
      } catch (cause) {
        if (cause instanceof StartError && cause.mayPass) return cause.message;
        throw cause;
      }
    }, ports);
}

function lackOf({ folder, topology, own }: KnownWorld, here: readonly string[], hasCode: boolean): string | undefined {
  if (!hasCode && own !== undefined && !isCodeKept(folder, own.digest)) return CODE_UNSENT;
  if (!lacksWholeKey(loadWorldKey(`${folder}/${KEY_FILE}`), topology, here)) return undefined;
  return `No machine has sent the whole ${KEY_FILE} yet. If that lasts, run \`bluemarble world certs\` again, and copy this machine's folder here.`;
}
