// Opens the staff's console beside a running world.
//
// `run.ts` and `dev` open it once the world is ready, and close it with the world.
import { type ConsoleServer, openConsoleServer } from '../../adapters/node/http/console-server.ts';
import { loadOrCreateKey, operatorToken } from '../../adapters/node/keys/world-key.ts';
import { KEY_FRAGMENT } from '../../wire/console/session.ts';
import { StaffConsole, type StaffConsoleOptions } from './console-service.ts';

/** The console listens this far below the world's first port, beside the game's page. */
export const CONSOLE_BELOW_WORLD = 9;
const DEVELOPER_KEY_FILE = 'console.key';

/**
 * Opens the console of `dev` on loopback. Its address has a key that signs the developer in. Only the owner of the
 * world's folder can read that key, and it opens no other console.
 */
export async function openDevConsole(
  o: Pick<StaffConsoleOptions, 'world' | 'clock'> & { failed(cause: unknown): void },
): Promise<ConsoleServer> {
  const { folder, basePort } = o.world();
  const developerKey = operatorToken(loadOrCreateKey(`${folder}/${DEVELOPER_KEY_FILE}`, 'operator'));
  const service = new StaffConsole({ ...o, stage: 'dev', developerKey });
  const server = await openConsoleServer({ port: basePort - CONSOLE_BELOW_WORLD, service, failed: o.failed });
  return { ...server, address: `${server.address}${KEY_FRAGMENT}${developerKey}` };
}
