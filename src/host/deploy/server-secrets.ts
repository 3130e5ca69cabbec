// Chooses the secrets that `world ship` sends to a server, and writes them as systemd reads them.
//
// A server keeps the secrets that it has. So a colleague's own AWS key never replaces the bucket's by accident.
// Invariant: the studio has the backup's key before any server gets it.
import { BACKUP_KEY, backupKeys } from '../../adapters/buckets/backup-key.ts';
import { makeStudioKey, readStudioKey } from '../../adapters/buckets/studio-key-file.ts';
import { readSecret } from '../../adapters/node/processes/shipping.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';

const BUCKET_KEY = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'];

export interface SecretNames {
  /** The game's effects and mails read these. */
  readonly ofGame: readonly string[];
  /** The operator wants these sent, even if the server has them. */
  readonly named: readonly string[];
  readonly onServer: readonly string[];
  /** The ship may found a world, whose backup is then encrypted. */
  readonly mayFound: boolean;
  /** This computer keeps the backup's key there, unless its environment has one. */
  readonly keyFile: string;
}

/** Returns the values by their names. Throws `StartError` if the bucket's key or a named secret is missing. */
export async function secretsToSend(wanted: SecretNames, terminal: Terminal): Promise<ReadonlyMap<string, string>> {
  const { ofGame, named, onServer } = wanted;
  const lacking = [...BUCKET_KEY, ...ofGame].filter((name) => !onServer.includes(name));
  const names = new Set([...lacking, ...named].filter((name) => name !== BACKUP_KEY));
  if (BUCKET_KEY.some((name) => names.has(name)) && (await readSecret('AWS_SESSION_TOKEN')) !== undefined)
    throw new StartError(
      'Your AWS key is temporary, so the backup would stop. Unset all AWS variables, and ship again.',
    );
  const secrets = new Map<string, string>();
  for (const name of names) {
    const isNeeded = BUCKET_KEY.includes(name) || named.includes(name);
    const value = await readSecret(name, `${name} for the server${isNeeded ? '' : ', or Enter to go on without'}: `);
    if (value === undefined && isNeeded)
      throw new StartError(`The server needs ${name}. Set that variable, or ship from a terminal, which asks for it.`);
    if (value === undefined) terminal.note(`The server lacks ${name}, so the mails or effects that need it fail.\n`);
    else secrets.set(name, asOneLine(name, value));
  }
  const key = await backupKeyToSend(wanted, terminal);
  if (key !== undefined) secrets.set(BACKUP_KEY, key.replaceAll(/\s/g, ''));
  // This refuses a mistyped key before the tests and the upload.
  backupKeys(key ?? '');
  return secrets;
}

/** A server keeps each secret in one line. JSON, such as Google's key file, means the same without its line breaks. */
function asOneLine(name: string, value: string): string {
  if (value === '{')
    throw new StartError(`The prompt reads only one line. Set the variable instead: export ${name}="$(cat FILE)"`);
  if (!/[\r\n]/.test(value)) return value;
  try {
    JSON.parse(value.trim());
  } catch {
    // The parser's error quotes the secret, so it's no cause.
    throw new StartError(`${name} has several lines, and isn't JSON. Encode it in Base64, and decode it in your code.`);
  }
  return value
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .join('');
}

/** A server that has run without a key has a plain backup, and a new secret would only make it restart. */
async function backupKeyToSend(wanted: SecretNames, terminal: Terminal): Promise<string | undefined> {
  const { named, onServer, mayFound, keyFile } = wanted;
  if (named.includes(BACKUP_KEY)) {
    const given = (await readSecret(BACKUP_KEY, `${BACKUP_KEY} for the server: `)) ?? readStudioKey(keyFile);
    if (given !== undefined) return given;
    throw new StartError(
      `The server needs ${BACKUP_KEY}. Set that variable, or ship from a terminal, which asks for it.`,
    );
  }
  const isNewServer = BUCKET_KEY.some((name) => !onServer.includes(name));
  if (onServer.includes(BACKUP_KEY) || !(mayFound || isNewServer)) return undefined;
  const known = (await readSecret(BACKUP_KEY)) ?? readStudioKey(keyFile);
  if (known !== undefined) return known;
  if (!mayFound) return readSecret(BACKUP_KEY, `${BACKUP_KEY} of the backup, or Enter if it isn't encrypted: `);
  const key = makeStudioKey(keyFile);
  terminal.note(`Made the backup's key, and saved it in ${keyFile}\n`);
  return key;
}

/** Returns the secrets that this computer's environment has, whether they are sent or not. */
export async function secretsHere(ofGame: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const secrets = new Map<string, string>();
  for (const name of [...BUCKET_KEY, BACKUP_KEY, ...ofGame]) secrets.set(name, (await readSecret(name)) ?? '');
  return secrets;
}

export function environmentFile(secrets: ReadonlyMap<string, string>): string {
  return [...secrets].map(([name, value]) => `${name}="${value.replaceAll(/[\\"$`]/g, '\\$&')}"\n`).join('');
}
