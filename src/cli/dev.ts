// `bluemarble dev`: a world that takes each saved file while players stay connected.
//
// `main` registers it.
import { dirname, relative } from 'node:path';
import { type Command, InvalidArgumentError } from 'commander';
import { bucketAddress } from '../adapters/buckets/address.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { PING_MS_MAX, pingOf } from '../base/ping.ts';
import { indentFurtherLines } from '../base/plain-text.ts';
import type { News } from '../dev/development.ts';
import type { PastTime } from '../host/core/past-time.ts';
import { EXIT_HELP, folder, names, pastTime, PORT, refuseUnused, wholeNumber } from './options.ts';
import { DATA_FOLDER, DEV_FOLDER } from './running-dev.ts';
import { version } from './version.ts';
import { besidePage } from './beside-page.ts';

const PORT_MIN = 1_024;
const PORT_MAX = 65_435;
/** `EX_SOFTWARE` of sysexits. */
const EXIT_FAULT = 70;
const BELOW_WORLD = 10;
/** `dev --at` keeps its copy here while it runs. */
const PAST_FOLDER = '.bluemarble-past';

interface DevOptions {
  readonly data: string;
  readonly reset: boolean;
  readonly port: number;
  readonly page?: string;
  readonly types?: string;
  readonly realms?: readonly string[];
  readonly json: boolean;
  readonly ping: number;
  readonly jitter: number;
  readonly at?: PastTime;
  readonly backup?: string;
}

export function devCommand(program: Command, script: string): void {
  program
    .command('dev')
    .summary('run your features, and reload them when you save')
    .description(
      'Runs a small world until Ctrl-C. When you save a file, the world uses it at once, and players stay connected.',
    )
    .argument('[file]', 'a module whose default export lists your features', folder, folder('world.ts'))
    .option('--port <n>', 'the first of the 100 ports that the world uses', wholeNumber(PORT_MIN, PORT_MAX), PORT)
    .option('--page <folder>', "serve your game's web page from this folder, on --port minus 10", folder)
    .option('--types <file>', "write your game's types to this .gd or .cs file after each save", typesFile)
    .option('--data <folder>', 'where the world stores its data', folder, folder(DEV_FOLDER))
    .option('--reset', 'delete the data of earlier runs first', false)
    .option('--realms <names>', 'run these realms: eu,asia', names)
    .option(
      '--ping <ms>',
      "delay players' frames, so that a round trip takes this long",
      wholeNumber(0, PING_MS_MAX),
      0,
    )
    .option('--jitter <ms>', 'with --ping: vary each round trip by up to this much', wholeNumber(0, PING_MS_MAX), 0)
    .option('--at <time>', 'run a copy of your real world as it was then, such as 14:05 (UTC) or "10m ago"', pastTime)
    .option('--backup <address>', "with --at: the continuous backup (default: the real world's)", bucketAddress)
    .option('--json', 'print events as lines of JSON', false)
    .addHelpText(
      'after',
      `
If a file has an error, the world keeps the last version that worked.
Data is kept for the next start.
While it runs, commands such as \`status\`, \`feature call\` and \`player who\` find it from the same folder.

--types writes all features, as \`feature types\` does. The file keeps its class name or namespace.

--realms needs \`realms: true\` in tilemaps(). A stored world gains the new names, and never loses a realm.
To see a queue, lower a realm's limit with \`realm set\`.

With --at, --data names the real world (default: ${DATA_FOLDER}). The copy runs the code of that time in
${PAST_FOLDER}, on free ports, and calls nothing outside. To try other code in it, use \`publish\`.

Examples:
  bluemarble dev
  bluemarble dev my-world.ts --page ./page
  bluemarble dev --types game/world.gd
  bluemarble dev --reset
  bluemarble dev --realms eu,asia
  bluemarble dev --ping 150 --jitter 30
  bluemarble dev --at "10m ago"
${EXIT_HELP}`,
    )
    .action((file: string, options: DevOptions, command: Command) =>
      (options.at ?? options.backup) === undefined ? run(file, options) : runPast(options, command, script),
    );
}

function typesFile(text: string): string {
  if (/\.(?:gd|cs)$/i.test(text)) return folder(text);
  throw new InvalidArgumentError('It must be a file that ends in .gd or .cs, such as game/world.gd.');
}

async function runPast(options: DevOptions, command: Command, script: string): Promise<void> {
  const { runCopy } = await import('./restore-options.ts');
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  const { systemEntropy: entropy } = await import('../adapters/node/keys/secrets.ts');
  if (command.args.length > 0) {
    throw new StartError(
      `The copy runs the code of its time. Leave the file out, and then run \`bluemarble publish FILE --data ${PAST_FOLDER}\`.`,
    );
  }
  if (options.ping + options.jitter > 0)
    throw new StartError("A copy of your real world can't delay frames. Leave out --ping and --jitter, or --at.");
  refuseUnused(command, ['--realms'], 'The copy has the realms of your real world.');
  refuseUnused(command, ['--types'], 'The copy takes no saved files. Run `bluemarble feature types` instead.');
  const isGiven = (name: string): boolean => command.getOptionValueSource(name) !== 'default';
  const copy = {
    of: { folder: isGiven('data') ? options.data : folder(DATA_FOLDER), address: options.backup },
    at: options.at ?? pastTime('now'),
    folder: folder(PAST_FOLDER),
    basePort: isGiven('port') ? options.port : undefined,
    isJson: options.json,
  };
  const ports = { terminal: openTerminal(), clock, entropy, script };
  process.exitCode = await besidePage({ ...options, data: copy.folder }, (servePage) =>
    runCopy({ ...copy, servePage }, ports),
  );
}

async function run(file: string, options: DevOptions): Promise<void> {
  const { port, page, types, data, reset, json: isJson, ping: pingMs, jitter: jitterMs } = options;
  if (jitterMs > pingMs) throw new StartError("--jitter can't be larger than --ping. Try --ping 150 --jitter 30.");
  const { Development } = await import('../dev/development.ts');
  const { endReadSkips, isRestart, skipLastHang, watchDevHangs } = await import('../dev/dev-hangs.ts');
  const { catchStrayFaults } = await import('../adapters/node/processes/stray-faults.ts');
  const terminal = openTerminal();
  const isAnew = reset && !isRestart;
  if (!isAnew) for (const line of await skipLastHang(data)) terminal.note(`${line}\n`);
  watchDevHangs(data);
  (await import('../adapters/node/processes/rule-meter.ts')).startRuleMeter();
  const ended = Promise.withResolvers<number>();
  let address = '';
  const development = new Development({
    file,
    basePort: port,
    realms: options.realms,
    folder: data,
    isAnew,
    version: version(),
    ping: pingOf(pingMs, jitterMs),
    types: types === undefined ? undefined : { file: types, folder: dirname(types), option: '--types' },
    notify(news) {
      if (news.kind === 'ready') ({ address } = news);
      if (news.kind === 'saved') endReadSkips();
      terminal.print(`${isJson ? JSON.stringify({ ...news, sentence: sentenceOf(news) }) : sentenceOf(news)}\n`);
    },
    fail(cause) {
      terminal.note(`${cause instanceof Error ? String(cause.stack) : String(cause)}\n`);
      process.exit(EXIT_FAULT);
    },
  });
  catchStrayFaults({
    ofStudio: (cause) => development.showStray(cause),
    ofEngine: (cause) => development.strayed(cause),
  });
  const undo = terminal.onStop(() => ended.resolve(0));
  let closePage: (() => Promise<void>) | undefined;
  try {
    await development.start();
    if (pingMs > 0) terminal.note(`Players have a ping of ${pingMs} ms, with ${jitterMs} ms of jitter.\n`);
    if (page !== undefined) {
      const { openGamePage } = await import('../adapters/node/http/game-page.ts');
      const served = await openGamePage({ folder: page, port: port - BELOW_WORLD, gateways: () => address });
      closePage = () => served.close();
      terminal.note(`The page of your game: ${served.address}\n`);
    }
    process.exitCode = await ended.promise;
  } finally {
    await closePage?.();
    await development.stop();
    undo();
  }
}

function sentenceOf(news: News): string {
  switch (news.kind) {
    case 'ready':
      return [
        `Your world runs at ${news.address}. Save a file to change it, and press Ctrl-C to end it.`,
        `See it and its tables:  ${news.page}`,
        `The staff's console:    ${news.console}`,
        ...realmLines(news.realms.map(({ name }) => name)),
        `Its data is in ${here(news.folder)}. \`--reset\` begins with an empty world.`,
      ].join('\n');
    case 'saved':
      return `${here(news.file)} is in force after ${news.tookMs} ms. Connected: ${news.players}`;
    case 'types-written':
      return `${here(news.file)} has the new types.`;
    case 'refused':
      return `${here(news.file)} changed nothing, and the world goes on as it was: ${news.why}`;
    case 'threw':
      return (
        `${news.call} threw ${indentFurtherLines(news.error)}${news.place === undefined ? '' : ` (${here(news.place)})`}` +
        (news.advice === undefined ? '' : `\n  ${news.advice}`)
      );
    case 'printed':
      return indentFurtherLines(news.text);
    case 'not-kept':
    case 'warning':
    case 'type-error':
      return news.text;
  }
}

function realmLines(realms: readonly string[]): readonly string[] {
  if (realms.length === 0) return [];
  return [
    `Its realms: ${realms.join(', ')}. To see a queue, run \`bluemarble realm set ${realms.at(-1)} --players-max 1\`.`,
  ];
}

function here(path: string): string {
  return relative(process.cwd(), path);
}
