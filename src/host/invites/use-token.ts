// `bluemarble up --join --token`: a new machine trades its token for its nodes and the world's key.
//
// `up.ts` calls it before `join-world.ts`, which then finds certificates in the folder.
// Invariant: the machine's authority is on disk before the world hears of it, so a start that was cut off can repeat.
// No message repeats the token.
import { keepOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { hasFile, makeFolder, publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { presentToken } from '../../adapters/node/http/invite-server.ts';
import { whyNotOwnAddress } from '../../adapters/node/http/listen.ts';
import { CERTS_FOLDER } from '../../adapters/node/keys/certificates.ts';
import { digestOfSecret } from '../../adapters/node/keys/machine-authority.ts';
import type { Pem } from '../../adapters/node/keys/tls-files.ts';
import { writeWorldKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost, hostFault } from '../../base/host.ts';
import type { CommandPorts } from '../core/commands.ts';
import { addressOf, type JoinOptions, keepAsking } from '../growth/join-world.ts';
import { keepCertificates, machineAuthority } from '../machines/own-certificates.ts';
import { findWorld, KEY_FILE } from '../core/world-folder.ts';
import { type Admission, invitePort } from './invite-desk.ts';

export const SECRET_BYTES = 18;
/** Holds the digest of the token that has admitted this folder. A service file keeps that token for years. */
const USED_FILE = '.token.json';
const TOKEN = /^bm1\.([\w-]{24})\.([\w-]{43})@([^@\s]+)$/;

export interface Token {
  readonly secret: string;
  /** Names the certificate of the inviting machine. */
  readonly pin: string;
  /** The address of the invited machine. */
  readonly host: string;
}

export function tokenText({ secret, pin, host }: Token): string {
  return `bm1.${secret}.${pin}@${host}`;
}

/** Does nothing in a folder that has joined with this token. Throws `StartError` for what an operator must change. */
export async function useToken({ folder, join = [] }: JoinOptions, text: string, ports: CommandPorts): Promise<void> {
  const token = parseToken(text);
  const [host, digest] = [token.host, digestOfSecret(token.secret)];
  const used = readJson(folder, USED_FILE);
  const hasWorld = findWorld(folder) !== undefined;
  if ((hasWorld || hasFile(`${folder}/${KEY_FILE}`)) && !(used.kind === 'json' && used.value === digest))
    throw new StartError(
      `${folder} belongs to a world already, so this new token wasn't used. To join with it, move that folder away. ` +
        'To start the folder as it is, leave --join and --token out.',
    );
  if (hasWorld) return;
  const why = await whyNotOwnAddress(host);
  if (why !== undefined)
    throw new StartError(`This token is for the machine ${host}, but ${why.message}. Use this machine's own line.`, {
      cause: why,
    });
  keepOutOfGit(makeFolder(folder), [CERTS_FOLDER, '*.key', USED_FILE]);
  const own = await machineAuthority(folder, host);
  const { topology, key } = await keepAsking(() => askInviter(join, own, token), ports);
  publishJson(folder, USED_FILE, digest);
  writeWorldKey(`${folder}/${KEY_FILE}`, Buffer.from(key, 'base64'));
  const here = topology.nodes.filter((node) => node.host === host).map(({ name }) => name);
  await keepCertificates({ folder, topology, here });
}

function parseToken(text: string): Token {
  const [, secret, pin, host = ''] = TOKEN.exec(text) ?? [];
  if (secret !== undefined && pin !== undefined && hostFault(host) === undefined) return { secret, pin, host };
  throw new StartError('The token is damaged. Copy the whole line that `bluemarble world invite` has printed.');
}

/** Returns a sentence if a later attempt may succeed. */
async function askInviter(
  join: readonly string[],
  own: Pem,
  token: Token,
): Promise<Extract<Admission, { kind: 'admitted' }> | string> {
  const tried: string[] = [];
  for (const machine of join.map(addressOf)) {
    const to = { ...machine, port: invitePort(machine.port) };
    const reply = await presentToken(to, own, token);
    if (reply.kind === 'nobody') tried.push(`${atHost(to.host, to.port)} (${reply.why})`);
    if (reply.kind !== 'answered') continue;
    const answer = reply.answer as Admission;
    if (answer.kind === 'refused') throw new StartError(answer.sentence);
    return answer.kind === 'later' ? answer.sentence : answer;
  }
  if (tried.length === 0)
    throw new StartError(
      `${join.join(', ')} didn't make this token, so it wasn't sent there. Check --join and the token.`,
    );
  return `Nobody takes tokens at ${tried.join(', ')}. If yours is used or has expired, repeat the command that has printed it: \`bluemarble world invite\` or \`bluemarble realm restore\`.`;
}
