// `bluemarble invite`: makes a token for each new machine, and prints the line that starts it.
//
// Invariant: a token's secret goes only to standard output. The supervisor gets its digest.
import { digestOfSecret } from '../../adapters/node/keys/machine-authority.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { userName } from '../../adapters/node/terminal.ts';
import { shellWord } from '../../base/shell-word.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, noWorld } from '../ask.ts';
import { askUntilAnswered } from '../growth/change-command.ts';
import { printResult } from '../lines.ts';
import { type InviteAnswer, type InviteQuestion, VALID_MS_MAX } from './invite-desk.ts';
import { SECRET_BYTES, tokenText } from './use-token.ts';

export interface InviteOptions extends AskOptions, Pick<InviteQuestion, 'host' | 'replaces' | 'validMs'> {
  /** Says that the operator has named the data folder. The printed lines then name it too. */
  readonly isFolderNamed: boolean;
}

/** Returns the exit code. Throws `StartError` for options that don't go together. */
export async function invite(
  hosts: readonly string[],
  options: InviteOptions,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const { folder, isJson, replaces, validMs } = options;
  if (validMs > VALID_MS_MAX) throw new StartError('A token lasts 24h at most. Give --valid a shorter span.');
  if (replaces !== null && hosts.length > 1)
    throw new StartError('One machine replaces one. Name only one with --replace.');
  const secrets = hosts.map((host) => ({
    host,
    secret: Buffer.from(systemEntropy.bytes(SECRET_BYTES)).toString('base64url'),
  }));
  const digests = secrets.map(({ host, secret }) => ({ host, digest: digestOfSecret(secret) }));
  const question: InviteQuestion = {
    kind: 'invite',
    host: options.host,
    machines: digests,
    replaces,
    validMs,
    by: userName(),
  };
  const answer = await askUntilAnswered<InviteAnswer>(folder, question, clock);
  if (answer.kind !== 'invited') {
    const again = answer.kind === 'later' ? " It's safe to run this command again." : '';
    terminal.note(`${answer.kind === 'no-world' ? noWorld(folder) : answer.sentence}${again}\n`);
    return answer.kind === 'refused' && answer.isUsage === true ? EXIT_USAGE : EXIT_NOT_DONE;
  }
  const { join, pin, playersPort } = answer;
  const joined = hosts.filter((host) => !answer.hosts.includes(host));
  const known = joined.map((host) => `${host} has joined already.`);
  if (validMs === 0) {
    const ended = answer.hosts.map((host) => `No token for ${host} is valid now.`);
    printResult(terminal, isJson, { cancelled: answer.hosts, joined }, [...known, ...ended]);
    return joined.length === 0 ? 0 : EXIT_NOT_DONE;
  }
  const invited = secrets
    .filter(({ host }) => !joined.includes(host))
    .map(({ host, secret }) => ({ host, token: tokenText({ secret, pin, host }) }));
  const endsAt = new Date(answer.endsAtMs).toISOString();
  const data = options.isFolderNamed ? ` --data ${shellWord(folder)}` : '';
  const up = `npx bluemarble up${data}${playersPort === undefined ? '' : ` --players-port ${playersPort}`}`;
  const lines = invited.flatMap(({ host, token }) => [
    `On ${host}, with an empty data folder:`,
    `  ${up} --join ${shellWord(join)} --token ${token}`,
  ]);
  const ending = `Keep each line secret until its machine has joined, which it can do until ${endsAt}.`;
  printResult(terminal, isJson, { join, invited, joined, endsAt }, [
    ...known,
    ...lines,
    ...(invited.length > 0 ? [ending] : []),
  ]);
  return 0;
}
