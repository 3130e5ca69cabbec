// Reads the key of a staff member whose computer doesn't have the world's folder.
//
// `host/staff/calls.ts` calls a gateway with it. It comes from the environment, because a key on the command line would
// stay in the shell's history.
import { isLoopback } from '../../../base/host.ts';
import { StartError } from '../start-error.ts';

const KEY = 'BLUEMARBLE_STAFF_KEY';
const URL_NAME = 'BLUEMARBLE_STAFF_URL';

export interface StaffKey {
  readonly key: string;
  /** Of a gateway, without a slash at its end. */
  readonly url: string;
}

/** `undefined` where there is none. Throws `StartError` with what is missing. */
export function staffKey(
  { [KEY]: key = '', [URL_NAME]: url = '' }: Readonly<Record<string, string | undefined>> = process.env,
): StaffKey | undefined {
  if (key === '') return undefined;
  const { protocol, hostname } = URL.parse(url) ?? { protocol: '', hostname: '' };
  if (protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname.replace(/^\[|\]$/g, ''))))
    return { key, url: url.replace(/\/+$/, '') };
  throw new StartError(
    `${KEY} is set, so ${URL_NAME} must name a gateway of the world, such as https://eu.game.example.`,
  );
}
