// Reads where staff open the console, and where it listens.
//
// `up` and `world deploy` check their options with it, before they start or write anything.
import { StartError } from '../../adapters/node/start-error.ts';
import { isLoopback } from '../../base/host.ts';

/** The console listens this far below the world's first port, beside the game's page. */
export const CONSOLE_BELOW_WORLD = 9;
const PORT_MAX = 65_535;

export interface ConsoleAddress {
  /** Staff open it, such as `https://staff.example.com`. */
  readonly origin: string;
  readonly host: string;
  /** It's `undefined` for the port below the world's. */
  readonly port: number | undefined;
}

/** Takes the values of `--console` and `--console-listen`. Throws `StartError`. */
export function readConsoleAddress(address: string, listen: string | undefined): ConsoleAddress {
  const url = URL.parse(address);
  const name = withoutBrackets(url?.hostname ?? '');
  const isHere = url?.protocol === 'http:' && isLoopback(name);
  if (url === null || url.href !== `${url.origin}/` || !(url.protocol === 'https:' || isHere)) {
    throw new StartError(
      '--console takes the address that staff open, without a path. Write https://staff.example.com, or http://localhost:7391.',
    );
  }
  const { origin } = url;
  if (listen === undefined)
    return {
      origin,
      host: isHere && name !== 'localhost' ? name : '127.0.0.1',
      port: isHere ? Number(url.port || 80) : undefined,
    };
  const [, host, port] = /^(\[[\da-f:]+\]|[\w.-]+):(\d{1,5})$/i.exec(listen) ?? [];
  if (host === undefined || !(Number(port) >= 1 && Number(port) <= PORT_MAX))
    throw new StartError('--console-listen takes a host and a port, such as 10.0.0.5:7391.');
  if (isHere && !isLoopback(withoutBrackets(host)))
    throw new StartError(
      'Other machines may reach the console only by HTTPS. Give --console an address with https://.',
    );
  return { origin, host: withoutBrackets(host), port: Number(port) };
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '');
}
