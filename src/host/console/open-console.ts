// Opens the staff's console beside a running world.
//
// `run.ts` and `dev` open it once the world is ready, and close it with the world.
import { type ConsoleServer, openConsoleServer } from '../../adapters/node/http/console-server.ts';
import { loadOrCreateKey, loadWholeKey, operatorToken } from '../../adapters/node/keys/world-key.ts';
import { KEY_FRAGMENT } from '../../wire/console/session.ts';
import { proxiesAt } from '../../adapters/node/http/http-calls.ts';
import { PlayersCertificate } from '../../adapters/node/keys/players-certificate.ts';
import type { IssuerLogIn } from '../../wire/accounts/log-ins.ts';
import { KEY_FILE } from '../core/world-folder.ts';
import { CONSOLE_BELOW_WORLD, type ConsoleAddress } from './console-address.ts';
import { StaffConsole, type StaffConsoleOptions } from './console-service.ts';

const DEVELOPER_KEY_FILE = 'console.key';

/** What `up` was asked for. */
export interface ConsolePlan extends ConsoleAddress {
  readonly provider: IssuerLogIn | undefined;
  readonly isStaging: boolean;
  readonly trustProxy: readonly string[];
}

interface Surroundings extends Pick<StaffConsoleOptions, 'world' | 'clock' | 'troubled'> {
  /** Reports a fault of ours. */
  failed(cause: unknown): void;
}

/** Throws `StartError` if it can't listen, and on a machine that has only a gateway's key. */
export async function openConsole(plan: ConsolePlan, o: Surroundings): Promise<ConsoleServer> {
  const { folder, basePort } = o.world();
  const { origin, host, port = basePort - CONSOLE_BELOW_WORLD, provider } = plan;
  loadWholeKey(`${folder}/${KEY_FILE}`);
  const service = new StaffConsole({ ...o, stage: plan.isStaging ? 'staging' : 'real', provider });
  const tls = { proxies: proxiesAt(plan.trustProxy), certificate: PlayersCertificate.in(folder) };
  return openConsoleServer({ origin, host, port, ...tls, service, failed: o.failed });
}

/**
 * Opens the console of `dev` on loopback. Its address has a key that signs the developer in. Only the owner of the
 * world's folder can read that key, and it opens no other console.
 */
export async function openDevConsole(o: Surroundings): Promise<ConsoleServer> {
  const { folder, basePort } = o.world();
  const developerKey = operatorToken(loadOrCreateKey(`${folder}/${DEVELOPER_KEY_FILE}`, 'operator'));
  const service = new StaffConsole({ ...o, stage: 'dev', developerKey });
  const server = await openConsoleServer({ port: basePort - CONSOLE_BELOW_WORLD, service, failed: o.failed });
  return { ...server, address: `${server.address}${KEY_FRAGMENT}${developerKey}` };
}
