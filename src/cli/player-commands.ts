// `bluemarble feature call`, `key`, `audit`, `sagas` and `locks`: how operators and a studio's services look after players.
import { Argument, type Command } from 'commander';
import { systemClock as clock } from '../adapters/node/clock.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { AuditRequest } from '../host/staff/audit.ts';
import { type AskOptions, askWorld, EXIT_HELP, EXIT_INTERRUPTED, wholeNumber, withData, withJson } from './options.ts';

const KEY_DAYS_MAX = 3_650;
const A_YEAR = 365;

interface CallOptions extends AskOptions {
  readonly id?: string;
  readonly region?: string;
  readonly why?: string;
  readonly as?: number;
  readonly preview: boolean;
}
interface KeyOptions extends AskOptions {
  readonly days: number;
  readonly all: boolean;
}

/** Calls that players may not make. */
export function callCommand(program: Command): void {
  const call = withData(program.command('call'))
    .summary('call one of your features as an operator')
    .description('Calls one of your features as an operator, and prints the result as JSON.')
    .argument('<feature.call>', 'the call')
    .argument('[arguments]', 'its arguments as JSON')
    .option('--id <id>', 'a command ID: if you repeat the call with it, nothing happens twice')
    .option('--region <name>', 'the region, if the feature is regional')
    .option('--why <reason>', 'the reason, for the audit log')
    .option('--as <player>', 'ask a query as the player with this number', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .option('--preview', 'show what the call would change, and change nothing', false);
  withJson(call, 'print the whole outcome with its ID as one line of JSON')
    .addHelpText(
      'after',
      `
Examples:
  bluemarble feature call shop.grant '{"player":7,"gold":50}'
  bluemarble feature call shop.grant '{"player":7,"gold":50}' --id order-4711 --json
  bluemarble feature call holdings.give '{"player":7,"gold":50}' --why "ticket 812" --preview
  bluemarble feature call holdings.mine --as 7 --why "ticket 812"
${EXIT_HELP}`,
    )
    .action(
      async (
        name: string,
        args: string | undefined,
        { data, json: isJson, preview: isPreview, id, region, why, as }: CallOptions,
      ) => {
        const { makeCall, sentenceOf } = await import('../host/staff/calls.ts');
        const terminal = openTerminal();
        let interrupted = 'Stopped. Nothing was sent.';
        const begins = (sent: string): void => void (interrupted = sentenceOf(name, sent, { kind: 'uncertain' }));
        const stopListening = terminal.onStop(() => {
          terminal.note(`${interrupted}\n`);
          process.exit(EXIT_INTERRUPTED);
        });
        process.exitCode = await makeCall(
          { call: name, args, id, region, why, isPreview, as },
          { folder: data, isJson, begins },
          { terminal, clock },
        ).finally(stopListening);
      },
    );
}

export function confirmCommand(program: Command): void {
  withJson(withData(program.command('confirm')), 'print the whole outcome as one line of JSON')
    .summary("confirm another person's call")
    .description(
      'Confirms a call that needs two people. It is then made at once. Without a number, it lists the calls that wait, with their totals of gold, items and players.',
    )
    .argument('[staff-call]', 'its number, as `feature call` printed it', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .option('--preview', "show the call and a gift's receivers, and confirm nothing", false)
    .addHelpText(
      'after',
      `\nExamples:\n  bluemarble access confirm\n  bluemarble access confirm 4711 --preview\n  bluemarble access confirm 4711\n${EXIT_HELP}`,
    )
    .action(
      async (
        confirms: number | undefined,
        { data, json: isJson, preview }: AskOptions & { readonly preview: boolean },
      ) => {
        const { confirmCall, listWaiting, previewWaiting } = await import('../host/staff/confirm/confirm.ts');
        const [options, ports] = [
          { folder: data, isJson },
          { terminal: openTerminal(), clock },
        ];
        process.exitCode = await (confirms === undefined
          ? listWaiting(options, ports)
          : (preview ? previewWaiting : confirmCall)(confirms, options, ports));
      },
    );
}

export function serviceKeyCommand(program: Command): void {
  const key = withData(program.command('service-key'))
    .summary('create a key for a service, such as a web shop')
    .description('Prints a key that lets a service of yours make the calls that you name.')
    .argument('<name>', 'the name of the service')
    .argument('[feature.call...]', 'the calls that it may make')
    .option('--all', 'allow every call that an operator may make', false)
    .option('--days <n>', 'how many days it is valid', wholeNumber(1, KEY_DAYS_MAX), A_YEAR);
  withJson(key, 'print one line of JSON')
    .addHelpText(
      'after',
      `
The service sends the key with each call, to any region node:
  curl -X POST http://127.0.0.1:7408/v1/call/shop.grant -H "Authorization: Bearer $KEY" \\
    -H 'Idempotency-Key: order-4711' -d '{"player":7,"gold":50}'

You can't revoke such a key. For a program that acts on players, use \`bluemarble access keys add\` instead.

Example:
  bluemarble access service-key web-shop shop.grant shop.refund --days 90
${EXIT_HELP}`,
    )
    .action(
      async (name: string, calls: readonly string[], { data, json: isJson, days, all: isOperator }: KeyOptions) => {
        const { makeKey } = await import('../host/staff/calls.ts');
        process.exitCode = await makeKey(
          { name, calls, days, isOperator },
          { folder: data, isJson },
          { terminal: openTerminal(), clock },
        );
      },
    );
}

export function auditCommand(program: Command): void {
  const command = withData(program.command('audit'));
  withJson(command, 'print one line of JSON')
    .summary('show the history of a player or an item, or what staff did')
    .description(
      'Lists every change to the gold and items of a player, or to the owner of an item, with the command that made it.',
    )
    .usage('[options] <kind> <id>')
    .addArgument(new Argument('<kind>', 'what to look up').choices(['player', 'item', 'bag']))
    .argument('<id>', 'its number; for a player any name, while the world runs')
    .helpCommand(false)
    .addHelpText(
      'after',
      `
It reads the audit logs of all machines. The world may run or not. If a part of the history is missing, it says so
and exits with 1. With a staff key, it asks a gateway, which records the look.

Examples:
  bluemarble world audit item 77
  bluemarble world audit player ada
  bluemarble world audit staff --json
${EXIT_HELP}`,
    )
    .action((kind: 'player' | 'item' | 'bag', of: string, options: AskOptions) => audit({ kind, of }, options));
  withJson(withData(command.command('staff')), 'print one line of JSON')
    .description('Lists every call that staff made, with its reason.')
    .addHelpText('after', `\nExample:\n  bluemarble world audit staff --json\n${EXIT_HELP}`)
    .action((options: AskOptions) => audit({ kind: 'staff', of: undefined }, options));
  withJson(withData(command.command('topology')), 'print one line of JSON')
    .description("Lists every change of the world's nodes, logs and addresses, with its author.")
    .addHelpText('after', `\nExample:\n  bluemarble world audit topology --json\n${EXIT_HELP}`)
    .action((options: AskOptions) => audit({ kind: 'topology', of: undefined }, options));
}

async function audit(request: AuditRequest, { data, json: isJson }: AskOptions): Promise<void> {
  const { showAudit } = await import('../host/staff/audit.ts');
  process.exitCode = await showAudit(request, { folder: data, isJson }, { terminal: openTerminal(), clock });
}

export function sagasCommand(program: Command): void {
  const command = withData(program.command('sagas'))
    .summary('list sagas, and undo stuck ones')
    .description('Lists open effects and recent sagas, stuck ones first, or shows the steps of one.')
    .argument('[saga]', 'its name in the list: shop/74')
    .option('--skip-undo <why>', 'mark a failing undo step as done by hand, and say how');
  withJson(command, 'print one line of JSON')
    .addHelpText(
      'after',
      `
A stuck saga retries its undo step every minute. If you have undone the step by hand, use \`--skip-undo\`.
For a stuck effect, such as effect:12, that option gives up at once.
Your text is stored in its log.

Examples:
  bluemarble feature sagas
  bluemarble feature sagas shop/74
  bluemarble feature sagas shop/74 --skip-undo "refunded by hand, ticket 12"
${EXIT_HELP}`,
    )
    .action(async (saga: string | undefined, options: AskOptions & { readonly skipUndo?: string }) => {
      const { data, json: isJson, skipUndo: why } = options;
      if (why === undefined) {
        const { showSagas } = await import('../host/control/operator-commands.ts');
        process.exitCode = await showSagas(saga, { folder: data, isJson }, openTerminal());
      } else if (saga === undefined) throw new StartError('Name the saga whose undo is to be skipped.');
      else await askWorld({ kind: 'skip-undo', saga, why }, options);
    });
}

export function locksCommand(program: Command): void {
  withJson(withData(program.command('locks')), 'print one line of JSON')
    .summary('list locks, their holders, and who waits')
    .description('Lists the locks that players hold. Those with the longest queue come first.')
    .argument('[name]', 'show only this one')
    .addHelpText('after', `\nExamples:\n  bluemarble feature locks\n  bluemarble feature locks boss\n${EXIT_HELP}`)
    .action((name: string | undefined, options: AskOptions) =>
      askWorld({ kind: 'locks', name: name ?? null }, options),
    );
}
