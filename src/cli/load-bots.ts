// The process of a load test's bots, with the machine's ports opened for it.
//
// `load.ts` runs it for `--as-bots`. It ends with its parent, and at the first error that no bot catches.
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { WebSocket } from 'ws';
import { registerStudioImports } from '../adapters/node/code/studio-imports.ts';
import { openParentLink } from '../adapters/node/processes/children.ts';
import { watchOwnUsage } from '../adapters/node/processes/usage.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { connect } from '../client/index.ts';
import { worldAddresses } from '../client/world-addresses.ts';
import { OWN_VERSION } from '../wire/clients/door.ts';
import { BotRunner, type BotsMessage, type BotsModule, type BotsOrder } from '../host/load/bot-runner.ts';

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

/** `missing` is the message for a file without `startBot`. */
export function runBots(file: string, missing: string): void {
  const parent = openParentLink();
  if (parent === undefined) throw new StartError('Only `bluemarble world load` itself passes --as-bots. Leave it out.');
  process.on('uncaughtException', (cause) => {
    process.stderr.write(`${cause instanceof StartError ? cause.message : inspect(cause)}\n`);
    process.exit(cause instanceof StartError ? EXIT_USAGE : EXIT_FAILED);
  });
  const gateways = worldAddresses(undefined, process.env);
  const send = (message: BotsMessage): void => void parent.deliver(message);
  registerStudioImports();
  const runner = import(pathToFileURL(file).href).then((module: BotsModule) => {
    if (typeof module.startBot !== 'function') throw new StartError(missing);
    return new BotRunner(module, {
      entranceOf(number) {
        const first = number % gateways.length;
        return connect([...gateways.slice(first), ...gateways.slice(0, first)], { WebSocket, version: OWN_VERSION });
      },
      nowMs: () => performance.now(),
      usage: watchOwnUsage(),
      entered: (players) => send({ kind: 'entered', players }),
    });
  });
  parent.listen({
    message: async (order) => send({ kind: 'answer', value: await (await runner).obey(order as BotsOrder) }),
    closed: () => process.exit(),
  });
}
