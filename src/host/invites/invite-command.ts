// `bluemarble world invite`: makes a token for each new machine, and prints the line that starts it.
//
// Invariant: a token's secret goes only to standard output. The supervisor gets its digest.
import { isPublicHost } from '../../adapters/node/http/player-address.ts';
import { digestOfSecret } from '../../adapters/node/keys/machine-authority.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { userName } from '../../adapters/node/terminal.ts';
import { shellWord } from '../../base/shell-word.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, EXIT_USAGE, noWorld } from '../core/commands.ts';
import { askUntilAnswered } from '../growth/change-command.ts';
import { printResult } from '../core/lines.ts';
import { type InviteAnswer, type InviteQuestion, type NotDone, VALID_MS_MAX } from './invite-desk.ts';
import { SECRET_BYTES, tokenText } from './use-token.ts';

const AS_SERVICE =
  'For the unit of `bluemarble world deploy`, put the words from --join on into its UP_OPTIONS instead.';

export interface InviteOptions extends AskOptions, Pick<InviteQuestion, 'host' | 'replaces' | 'validMs'> {
  /** Says that the operator has named the data folder. The printed lines then name it too. */
  readonly isFolderNamed: boolean;
  /** The operator says that a firewall closes the ports at public addresses. */
  readonly hasFirewall: boolean;
}

export interface Invited {
  /** The value for `up --join`. */
  readonly join: string;
  readonly invited: readonly { readonly host: string; readonly token: string }[];
  readonly endsAt: string;
  /** Tell the operator how to start each machine. */
  readonly lines: readonly string[];
}

/** Returns the exit code. Throws `StartError` for options that don't go together. */
export async function invite(
  hosts: readonly string[],
  options: InviteOptions,
  { terminal, clock }: CommandPorts,
): Promise<number> {
  const { isJson, replaces, validMs } = options;
  if (validMs > VALID_MS_MAX) throw new StartError('A token lasts 24h at most. Give --valid a shorter span.');
  if (replaces !== null && hosts.length > 1)
    throw new StartError('One machine replaces one. Name only one with --replace.');
  if (validMs > 0 && !options.hasFirewall) await refusePublic([options.host ?? [], hosts].flat());
  const answer = await makeTokens(hosts, options, clock);
  if ('sentence' in answer) {
    const again = answer.kind === 'later' ? " It's safe to run this command again." : '';
    terminal.note(`${answer.sentence}${again}\n`);
    return answer.kind === 'refused' && answer.isUsage === true ? EXIT_USAGE : EXIT_NOT_DONE;
  }
  const { join, invited, endsAt, lines } = answer;
  const joined = hosts.filter((host) => invited.every((each) => each.host !== host));
  const known = joined.map((host) => `${host} has nodes already. If its data folder is empty, add --replace ${host}.`);
  if (validMs === 0) {
    const cancelled = invited.map(({ host }) => host);
    const ended = cancelled.map((host) => `No token for ${host} is valid now.`);
    printResult(terminal, isJson, { cancelled, joined }, [...known, ...ended]);
    return joined.length === 0 ? 0 : EXIT_NOT_DONE;
  }
  printResult(terminal, isJson, { join, invited, joined, endsAt }, [...known, ...lines]);
  if (replaces !== null && invited.length > 0) terminal.note(lostKeyWarning(replaces));
  return 0;
}

/** Has the world invite these machines. The result leaves out those that have joined before. */
export async function makeTokens(
  hosts: readonly string[],
  options: InviteOptions,
  clock: CommandPorts['clock'],
): Promise<Invited | NotDone> {
  const { folder, host: own, replaces, validMs } = options;
  const secrets = hosts.map((host) => ({
    host,
    secret: Buffer.from(systemEntropy.bytes(SECRET_BYTES)).toString('base64url'),
  }));
  const machines = secrets.map(({ host, secret }) => ({ host, digest: digestOfSecret(secret) }));
  const question: InviteQuestion = { kind: 'invite', host: own, machines, replaces, validMs, by: userName() };
  const answer = await askUntilAnswered<InviteAnswer>(folder, question, clock);
  if (answer.kind === 'no-world') return { kind: 'refused', sentence: noWorld(folder) };
  if (answer.kind !== 'invited') return answer;
  const { join, pin, playersPort, trustProxy = [] } = answer;
  const invited = secrets
    .filter(({ host }) => answer.hosts.includes(host))
    .map(({ host, secret }) => ({ host, token: tokenText({ secret, pin, host }) }));
  const endsAt = new Date(answer.endsAtMs).toISOString();
  const data = options.isFolderNamed ? ` --data ${shellWord(folder)}` : '';
  const port = playersPort === undefined ? '' : ` --players-port ${playersPort}`;
  const up = ['npx bluemarble up', data, port].join('');
  const proxies = trustProxy.length === 0 ? '' : ` --trust-proxy ${shellWord(trustProxy.join())}`;
  const starts = invited.flatMap(({ host, token }) => [
    `On ${host}, in your project and with an empty data folder:`,
    `  ${up} --join ${shellWord(join)}${proxies} --token ${token}`,
  ]);
  const ending = `Keep each line secret until its machine has joined, which it can do until ${endsAt}.`;
  return { join, invited, endsAt, lines: invited.length === 0 ? [] : [...starts, AS_SERVICE, ending] };
}

function lostKeyWarning(host: string): string {
  return `The lost world.key of ${host} can still make tokens and keys. If others may get it, run \`bluemarble access replace-key\`.\n`;
}

/** Each node serves its status and audit pages at its machine's address, and asks for no key. */
export async function refusePublic(hosts: readonly string[]): Promise<void> {
  for (const host of hosts) {
    if (!(await isPublicHost(host))) continue;
    throw new StartError(
      `Nothing was changed, because ${host} is a public address. Everybody could read the world's status there. ` +
        "Use a private network. Or close the world's ports to all but your machines, and add --behind-firewall.",
    );
  }
}
