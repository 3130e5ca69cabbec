// `bluemarble player export`, `erase` and `erasures`: what a world has of a player, and how it forgets them.
import type { Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { type AskOptions, EXIT_HELP, wholeNumber, withData, withJson } from './options.ts';

const DAYS_MAX = 30;

interface EraseOptions extends AskOptions {
  readonly why: string;
  readonly in: number;
  readonly cancel: boolean;
}

export function erasureCommands(program: Command): void {
  withData(program.command('export'))
    .summary('print all data of a player')
    .description('Prints all that the world has of a player as JSON: for the player who asks for it.')
    .argument('<player>', 'the number, the log-in name, or the name in the game')
    .option('--why <reason>', 'the reason, for the audit log', 'export for the player')
    .addHelpText(
      'after',
      `
It has rows of all features, what the player gave and got, and what staff did and why. It leaves out staff's notes,
and who reported the player. Read staff's reasons before you send them.

Example:
  bluemarble player export ada > ada.json
${EXIT_HELP}`,
    )
    .action(async (player: string, { data: folder, why }: AskOptions & { readonly why: string }) => {
      const { exportPlayer } = await import('../host/staff/export-player.ts');
      process.exitCode = await exportPlayer({ player, why }, { folder }, { terminal: openTerminal(), clock });
    });
  const erase = withData(program.command('erase'))
    .summary('have the world forget a player')
    .description(
      'Erases a player after a few days: log-in, names, and all that they wrote. A second person has to confirm it.',
    )
    .argument('<player>', 'the number, the log-in name, or the name in the game')
    .requiredOption('--why <reason>', 'the reason, for the audit log')
    .option('--in <days>', 'how many days the player can cancel it', wholeNumber(0, DAYS_MAX), 3)
    .option('--cancel', 'call off an erasure that has not begun', false);
  withJson(erase)
    .addHelpText(
      'after',
      `
Gold and items stay with the player's number, so sums balance. Files and the audit log forget the texts within four days.
Your own backups don't: delete them by a rule of yours. Kafka and etcd keep their logs as you have set them up.
It's safe to run twice: it never postpones an erasure. A smaller --in brings one forward.

Examples:
  bluemarble player erase ada --why "asked on 3 January"
  bluemarble player erase 12 --cancel --why "asked to stay"
${EXIT_HELP}`,
    )
    .action(
      async (player: string, { data: folder, json: isJson, why, in: days, cancel: isCancelled }: EraseOptions) => {
        const { erasePlayer } = await import('../host/staff/erasures.ts');
        process.exitCode = await erasePlayer(
          { player, why, days, isCancelled },
          { folder, isJson },
          { terminal: openTerminal(), clock },
        );
      },
    );
  erasuresCommand(program);
}

function erasuresCommand(program: Command): void {
  withJson(withData(program.command('erasures')))
    .summary('list erased players, and what still has something of them')
    .description(
      'Lists players who are to be erased, or were, with the logs and files that still have something of them.',
    )
    .option('--repeat <file>', 'after you restored a backup of the whole world: erase those whom an earlier list has')
    .option('--why <reason>', 'the reason, for the audit log', 'repeated after a backup was restored')
    .addHelpText(
      'after',
      `
A backup may have players who were erased later. So keep this list beside your backups.

Examples:
  bluemarble player erasures
  bluemarble player erasures --json > erased.json
  bluemarble player erasures --repeat erased.json
${EXIT_HELP}`,
    )
    .action(
      async ({
        data: folder,
        json: isJson,
        repeat: file,
        why,
      }: AskOptions & { readonly repeat?: string; readonly why: string }) => {
        const { listErasures, repeatErasures } = await import('../host/staff/erasures.ts');
        const ports = { terminal: openTerminal(), clock };
        process.exitCode = await (file === undefined
          ? listErasures({ folder, isJson }, ports)
          : repeatErasures({ file, why }, { folder }, ports));
      },
    );
}
