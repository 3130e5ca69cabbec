// `bluemarble player ban`, `mute` and `hold` with what lifts them, `sign-out`, `close`, `open`, and `sanctions`, which lists all of it.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { parseSpanOrGood } from '../base/typed-amounts.ts';
import { spellingOf } from './command-tree.ts';
import { type AskOptions, EXIT_HELP, wholeNumber, withData, withJson } from './options.ts';

const IN_REALM = 'without the hub, for a realm that is cut off. Name the player by number';
const WHO = 'the number, the log-in name, or the name in the game';

interface Imposing extends AskOptions {
  /** Without end for good. */
  readonly for: number;
  readonly reason: string;
  readonly note: string;
  readonly report?: number;
  readonly shorten?: boolean;
  readonly realm?: string;
}
interface Reasoned extends AskOptions {
  readonly why: string;
  readonly realm?: string;
}

const IMPOSED = [
  {
    name: 'ban',
    lift: 'unban',
    summary: 'ban a player for a time, or for good',
    does: 'Takes a player out of the game at once and everywhere. The player can still log in and read the reason.',
  },
  {
    name: 'mute',
    lift: 'unmute',
    summary: 'stop a player from writing to others',
    does: 'The player can play, but send no text that others see: no chat, letters, names or notes.',
  },
  {
    name: 'hold',
    lift: 'release',
    summary: "freeze a player's gold and items while you look",
    does: "The player can play, but nothing leaves the player's holdings, whoever asks for it.",
  },
] as const;

export function banCommands(program: Command): void {
  imposingCommands(program);
  signOutCommand(program);
  sanctionsCommand(program);
}

function imposingCommands(program: Command): void {
  for (const { name: kind, lift, summary, does } of IMPOSED) {
    const impose = reading(program, kind)
      .summary(summary)
      .description(does)
      .argument('<player>', WHO)
      .requiredOption('--for <time>', 'how long, such as 12h or 7d, or `good`', span)
      .requiredOption('--reason <text>', 'why. The player reads it')
      .option('--shorten', `replace a ${kind} that ends later, which would stay otherwise`)
      .option('--note <text>', 'what only staff read', '')
      .option(
        '--report <number>',
        'the report that led to it, which is closed then',
        wholeNumber(1, Number.MAX_SAFE_INTEGER),
      )
      .addOption(new Option('--realm <name>', IN_REALM).conflicts(['note', 'report']))
      .addHelpText(
        'after',
        `\nExample:\n  bluemarble player ${kind} ada --for 7d --reason "sold gold for money"\n${EXIT_HELP}`,
      );
    impose.action(async (player: string, options: Imposing) => {
      process.exitCode = await runImposing(kind, player, options);
    });
    reasoned(
      reading(program, lift)
        .summary(`end a ${kind} before its time`)
        .description(`Ends a player's ${kind} at once.`)
        .argument('<player>', WHO),
      'ada',
      '"appeal 5"',
    )
      .option('--realm <name>', `end only a ${kind} that this realm has imposed during its cut`)
      .action(async (player: string, options: Reasoned) => {
        process.exitCode = await runLifting(kind, player, options);
      });
  }
}

type Kind = (typeof IMPOSED)[number]['name'];

async function runImposing(kind: Kind, player: string, options: Imposing): Promise<number> {
  const { data: folder, json: isJson, for: spanMs, reason, note, report, shorten, realm } = options;
  const asked = { kind, player, forMs: spanMs === Infinity ? null : spanMs, reason, mayShorten: shorten === true };
  const rest = [
    { folder, isJson },
    { terminal: openTerminal(), clock },
  ] as const;
  if (realm !== undefined)
    return (await import('../host/staff/realm-sanctions.ts')).sanctionInRealm({ ...asked, realm }, ...rest);
  return (await import('../host/staff/sanctions.ts')).imposeOn({ ...asked, note, report }, ...rest);
}

async function runLifting(
  kind: Kind,
  player: string,
  { data: folder, json: isJson, why, realm }: Reasoned,
): Promise<number> {
  const rest = [
    { folder, isJson },
    { terminal: openTerminal(), clock },
  ] as const;
  if (realm === undefined) return (await import('../host/staff/sanctions.ts')).liftFrom({ kind, player, why }, ...rest);
  const lifting = { kind, player, realm, forMs: 0, reason: why, mayShorten: true };
  return (await import('../host/staff/realm-sanctions.ts')).sanctionInRealm(lifting, ...rest);
}

function signOutCommand(program: Command): void {
  const signOut = reading(program, 'sign-out')
    .summary('end all sessions of a player')
    .description('Logs a player out on all devices. The player can log in again.')
    .argument('<player>', WHO);
  reasoned(signOut, 'ada', '"stolen phone"').action(
    async (player: string, { data: folder, json: isJson, why }: Reasoned) => {
      const { signOut: end } = await import('../host/staff/sanctions.ts');
      process.exitCode = await end({ player, why }, { folder, isJson }, { terminal: openTerminal(), clock });
    },
  );
}

export function closingCommands(program: Command): void {
  const CALLS = 'a call such as trade.give, or a feature such as trade';
  const close = reading(program, 'close')
    .summary('close calls for all players')
    .description('Refuses calls to all players at once, for example while an exploit is open.')
    .argument('<calls...>', CALLS);
  const open = reading(program, 'open')
    .summary('open closed calls again')
    .description('Lets players make calls again that you have closed.')
    .argument('<calls...>', CALLS);
  for (const [command, isClosed] of [
    [reasoned(close, 'trade mail.send', '"gold out of nothing"'), true],
    [reasoned(open, 'trade mail.send', '"fixed"'), false],
  ] as const) {
    command.option('--realm <name>', 'only in this realm, and without the hub: for a realm that is cut off');
    command.action(async (calls: readonly string[], { realm, ...options }: Reasoned) => {
      const { closeCalls } = await import('../host/staff/sanctions.ts');
      const { closeCallsInRealm } = await import('../host/staff/realm-closings.ts');
      const closing = { calls, why: options.why, isClosed };
      const rest = [
        { folder: options.data, isJson: options.json },
        { terminal: openTerminal(), clock },
      ] as const;
      process.exitCode = await (realm === undefined
        ? closeCalls(closing, ...rest)
        : closeCallsInRealm({ ...closing, realm }, ...rest));
    });
  }
}

function sanctionsCommand(program: Command): void {
  reading(program, 'sanctions')
    .summary('list bans, mutes, held players and closed calls')
    .description(
      'Lists everything that is in force, the newest first, and each group, region or gateway that may not know all of it yet.',
    )
    .addHelpText('after', `\nExample:\n  bluemarble player sanctions\n${EXIT_HELP}`)
    .action(async ({ data: folder, json: isJson }: AskOptions) => {
      const { listSanctions } = await import('../host/staff/sanctions.ts');
      process.exitCode = await listSanctions({ folder, isJson }, { terminal: openTerminal(), clock });
    });
}

function reading(program: Command, name: string): Command {
  return withJson(withData(program.command(name)), 'print one line of JSON');
}

function reasoned(command: Command, example: string, why: string): Command {
  return command
    .requiredOption('--why <reason>', 'the reason, for the audit log')
    .addHelpText('after', `\nExample:\n  bluemarble ${spellingOf(command)} ${example} --why ${why}\n${EXIT_HELP}`);
}

/** Milliseconds. An option can't be `null`. */
function span(text: string): number {
  const spanMs = parseSpanOrGood(text);
  if (spanMs !== undefined && spanMs >= 1_000) return spanMs;
  throw new InvalidArgumentError('It must be a time such as 30m, 12h or 7d, or `good`.');
}
