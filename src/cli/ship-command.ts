// `bluemarble world ship` takes a project to its server.
import { type Command, InvalidArgumentError } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { duration, EXIT_HELP, folder, withJson } from './options.ts';

/** An authority usually issues a certificate within seconds. */
const WAIT_MS = 120_000;

interface ShipWords {
  readonly new: boolean;
  readonly replace: boolean;
  readonly restart: boolean;
  readonly secret?: readonly string[];
  readonly tests: boolean;
  readonly wait?: number;
  readonly json: boolean;
}

export function shipCommand(program: Command): void {
  const command = program
    .command('ship')
    .summary('install the game on its server, or ship a change')
    .description('Tests and builds your project, and takes its rules and its page to a Debian server over ssh.')
    .argument('[server]', 'where ssh logs in, such as admin@203.0.113.7 (default: root at your domain)', destination)
    .option('--new', 'found a world if neither the server nor the bucket has one', false)
    .option('--replace', "restore the bucket's world on a server that your domain doesn't point at", false)
    .option('--restart', 'restart the world, as a new release of BlueMarble or a new secret needs', false)
    .option('--secret <names...>', 'send these environment variables, also if the server has them')
    .option('--no-tests', "ship without your project's tests")
    .option('--wait <span>', 'how long to wait for HTTPS (default: 2m)', duration);
  withJson(command)
    .addHelpText(
      'after',
      `
Run \`bluemarble world deploy server\` once before. A server without a world restores the one in the bucket.
If the publish is refused, players keep the former rules and the former page. It's safe to run the command again.
A secret that the server lacks comes from your environment, or the command asks for it.
With --new, the backup is encrypted. Unless you set BLUEMARBLE_BACKUP_KEY, the command saves a new key in ~/.config/bluemarble.

Examples:
  bluemarble world ship --new
  bluemarble world ship
  bluemarble world ship --secret SMTP_URL --restart
${EXIT_HELP}`,
    )
    .action(async (server: string | undefined, words: ShipWords) => {
      const { secret: secrets = [], new: mayFound, restart: restarts, tests: hasTests, json: isJson } = words;
      // The parser would quote a wrong word, which may be the secret itself.
      if (!secrets.every((name) => /^[A-Za-z_]\w*$/.test(name)))
        throw new StartError('--secret takes only names, such as SMTP_URL. The command asks for their values.');
      const { shipProject } = await import('../host/deploy/ship.ts');
      const { systemClock: clock } = await import('../adapters/node/clock.ts');
      const [waitMs, replaces] = [words.wait ?? WAIT_MS, words.replace];
      const options = { folder: folder('.'), server, secrets, mayFound, replaces, restarts, hasTests, waitMs, isJson };
      process.exitCode = await shipProject(options, { clock, terminal: openTerminal() });
    });
}

function destination(text: string): string {
  if (/^\w[\w.@:/[\]-]*$/.test(text)) return text;
  throw new InvalidArgumentError('Write it like root@203.0.113.7, or ssh://admin@203.0.113.7:2222.');
}
