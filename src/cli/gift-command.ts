// `bluemarble player gift`: gold, items and letters for many players at once.
import { type Command, InvalidArgumentError } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { parseStacks } from '../base/typed-amounts.ts';
import type { Stacks } from '../wire/economy/goods.ts';
import { type AskOptions, EXIT_HELP, refuseUnused, wholeNumber, withData, withJson } from './options.ts';

const GOLD_MAX = 1_000_000_000;
const DAYS_MAX = 365;
const ITEMS_MAX = 10;
const STACKS_MAX = 16;
const CONTENT = ['--column', '--gold', '--items', '--stacks', '--text', '--days'];

interface GiftOptions extends AskOptions {
  readonly to?: string;
  readonly column?: string;
  readonly preview: boolean;
  readonly gold: number;
  readonly items?: readonly string[];
  readonly stacks?: Stacks;
  readonly text: string;
  readonly days: number;
  readonly why?: string;
  readonly withdraw?: number;
}

export function giftCommand(program: Command): void {
  const command = withData(program.command('gift'))
    .summary('send gold, items or a letter to many players')
    .description(
      'Sends gold, items or a letter to many players at once. Without options, it lists the gifts that players can take.',
    )
    .option(
      '--to <players>',
      'all, "online yesterday", "online 2026-12-24", a file, or a query of the archive: "select player from …"',
    )
    .option('--column <heading>', 'the column of the file that has the players')
    .option('--preview', 'list the players by name, and send nothing', false)
    .option('--gold <n>', 'gold for each of them', wholeNumber(0, GOLD_MAX), 0)
    .option('--items <kinds>', 'new items for each of them, separated by commas', kinds)
    .option('--stacks <counts>', 'stacks and currencies of your catalogue for each of them: gems=50,flask=3', counts)
    .option('--text <letter>', 'what they read', '')
    .option('--days <n>', 'how many days they have to take it', wholeNumber(1, DAYS_MAX), 30)
    .option('--why <reason>', 'the reason, for the audit log')
    .option(
      '--withdraw <gift>',
      'end this gift: players who took it keep what they have',
      wholeNumber(1, Number.MAX_SAFE_INTEGER),
    );
  withJson(command)
    .addHelpText(
      'after',
      `
Players see a gift once a second person has confirmed it. If the command is stopped, run it again: nobody gets it twice.
A file has one player a line, or a column "player". Write a name, or a number such as #12. Days are in UTC.

Examples:
  bluemarble player gift --to "online yesterday" --gold 100 --text "Sorry for the restart." --why outage
  bluemarble player gift --to answers.csv --column Nickname --preview
  bluemarble player gift --to winners.csv --items crown --why "summer contest"
  bluemarble player gift --to all --stacks gems=50,flask=3 --why anniversary
  bluemarble player gift
  bluemarble player gift --withdraw 7 --why "wrong players"
${EXIT_HELP}`,
    )
    .action(async (options: GiftOptions) => {
      if (options.withdraw !== undefined)
        refuseUnused(command, ['--to', ...CONTENT], '--withdraw ends the whole gift.');
      if (options.to === undefined) refuseUnused(command, CONTENT, 'Name the players with --to.');
      process.exitCode = await runGift(options);
    });
}

async function runGift({
  data: folder,
  json: isJson,
  to,
  why,
  withdraw,
  items = [],
  preview: isPreview,
  ...rest
}: GiftOptions): Promise<number> {
  const { listGifts, sendGift, withdrawGift } = await import('../host/staff/gift/send-gift.ts');
  const options = { folder, isJson };
  const ports = { terminal: openTerminal(), clock };
  if (isPreview) {
    if (to !== undefined && withdraw === undefined)
      return sendGift({ ...rest, items, to, why: '', isPreview }, options, ports);
    throw new StartError('--preview lists the players of --to. Use it with --to, and without --withdraw.');
  }
  if (to === undefined && withdraw === undefined) return listGifts(options, ports);
  if (why === undefined) throw new StartError('Say why, for the audit log: --why "outage on Monday".');
  if (withdraw !== undefined) return withdrawGift(withdraw, why, options, ports);
  if (rest.gold === 0 && items.length === 0 && rest.stacks === undefined && rest.text === '')
    throw new StartError('The gift is empty. Add --gold, --items, --stacks or --text.');
  return sendGift({ ...rest, items, to: to ?? '', why }, options, ports);
}

/** A repeated option adds to the earlier ones. */
function counts(text: string, before: Stacks = []): Stacks {
  const stacks = parseStacks([...before.map(({ kind, count }) => `${kind}=${count}`), text].join(', '));
  if (stacks?.every(({ count }) => count <= GOLD_MAX) === true && stacks.length <= STACKS_MAX) return stacks;
  throw new InvalidArgumentError(`Write 1 to ${STACKS_MAX} different kinds, each with its count: gems=50,flask=3.`);
}

/** The same kind may come twice. */
function kinds(text: string, before: readonly string[] = []): readonly string[] {
  const all = [...before, ...text.split(',').map((kind) => kind.trim())];
  if (all.length <= ITEMS_MAX && !all.includes('')) return all;
  throw new InvalidArgumentError(`Write 1 to ${ITEMS_MAX} kinds separated by commas: lantern,rope.`);
}
