// `bluemarble backup`: the continuous backup, and a one-time copy. `bluemarble up --backup` is the way back.
import { type Command, InvalidArgumentError, Option } from 'commander';
import { bucketAddress } from '../adapters/buckets/address.ts';
import { newBackupKey } from '../adapters/buckets/backup-key.ts';
import { StartError } from '../adapters/node/start-error.ts';
import { openTerminal } from '../adapters/node/terminal.ts';
import { parseSpan } from '../base/typed-amounts.ts';
import { printResult } from '../host/core/lines.ts';
import { DEFAULT_LOSS_MS, KEEP_MS_MAX, KEEP_MS_MIN, LOSS_MS_MAX } from '../services/topology/backup-plan.ts';
import { type AskOptions, duration, EXIT_HELP, folder, withData, withJson } from './options.ts';

const WAIT_MS = 600_000;
const HELP = `
For S3, the nodes need a key in their environment, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
A new backup is encrypted. The command saves its key in ~/.config/bluemarble/backup-keys, and names the file.
Copy that key into your password manager. On another computer, put it into BLUEMARBLE_BACKUP_KEY.
To choose the key yourself, start all nodes with one from --new-key in that variable.

Examples:
  bluemarble backup --to s3://my-bucket/my-game --keep 30d
  bluemarble backup --max-loss 1m
  bluemarble backup --list
  bluemarble backup --rehearse                             exits with 1 if the backup fails a check
  bluemarble backup --lost-work --json
  bluemarble backup /backups/monday
  bluemarble backup /backups/monday --check
  bluemarble up --backup /backups/monday --replace --data my-world   start a world from it
${EXIT_HELP}`;
const KEEP_KEY =
  'Keep this key in your password manager, and give it to your nodes as BLUEMARBLE_BACKUP_KEY. Nobody can restore without it.';

interface BackupOptions extends AskOptions {
  readonly check: boolean;
  readonly to?: string;
  readonly keep?: number;
  readonly maxLoss?: number;
  readonly stop?: boolean;
  readonly list?: string | true;
  readonly rehearse?: string | true;
  readonly lostWork?: string | true;
  readonly deliver?: boolean;
  readonly newKey?: boolean;
  readonly plain?: boolean;
  readonly wait: number;
}

export function backupCommand(program: Command, script: string): void {
  const command = withData(program.command('backup'))
    .usage(
      '[options] <folder>\n   or: bluemarble backup [options] --to <address> | --keep <span> | --stop | --list | --rehearse',
    )
    .summary('back up the whole world while players play')
    .description(
      'Starts, changes or lists the continuous backup. With a folder instead, it writes one moment there. Neither pauses play.',
    )
    .argument('[folder]', 'a new folder for a one-time copy', folder)
    .option('--to <address>', 'back up continuously to s3://BUCKET/PREFIX, or to a folder that all machines share')
    .option('--keep <span>', 'how far the world can go back, such as 12h or 30d (default at first: 7d)', retention)
    .addOption(
      new Option(
        '--max-loss <span>',
        'how much play a disaster may cost, up to 2m; more is cheaper (default at first: 10s)',
      )
        .argParser(loss)
        .conflicts('stop'),
    )
    .addOption(
      new Option('--wait <span>', 'how long to wait for the first moment, or 0')
        .argParser((text) => (text === '0' ? 0 : duration(text)))
        .default(WAIT_MS, '10m'),
    )
    .addOption(new Option('--stop', 'stop the continuous backup, and leave its data').conflicts(['to', 'keep']))
    .addOption(new Option('--plain', "don't encrypt the new backup").conflicts(['stop', 'newKey', 'check']))
    .addOption(
      new Option('--new-key', 'print a new key for encrypted backups, and change nothing').conflicts([
        'to',
        'keep',
        'maxLoss',
        'stop',
        'list',
        'rehearse',
        'lostWork',
        'check',
      ]),
    );
  withReadingOptions(command).option('--check', 'check the one-time copy in that folder instead', false);
  withJson(command)
    .addHelpText('after', HELP)
    .action(async (into: string | undefined, options: BackupOptions) => {
      if (options.newKey === true) return runNewKey(into, options);
      if (options.rehearse !== undefined) return runRehearsal(into, options, script);
      const { to, keep, stop, list, check } = options;
      if (options.deliver === true && options.lostWork === undefined)
        throw new StartError('--deliver takes its orders from the lost work. Add --lost-work.');
      const isContinuous = (to ?? keep ?? options.maxLoss ?? stop ?? list ?? options.lostWork) !== undefined;
      if (isContinuous ? into !== undefined || check : into === undefined)
        throw new StartError('Either name a folder for a one-time copy, or use --to, --keep, --stop or --list.');
      if (options.plain === true && (into ?? to) === undefined)
        throw new StartError('--plain is for a new backup. Name its address with --to.');
      process.exitCode = await (into === undefined ? runContinuous(options) : runOnce(into, options));
    });
}

/** Each of these reads the bucket, and changes nothing there. */
function withReadingOptions(command: Command): Command {
  const reading = (flags: string, text: string, ...others: readonly string[]): Option =>
    new Option(flags, text).conflicts(['to', 'keep', 'maxLoss', 'stop', 'plain', ...others]);
  const rehearsal = 'restore into a temporary copy, check its goods, and delete it';
  const lostWork = 'list the outside work that the last restore took back, such as purchases';
  return command
    .addOption(reading('--list [address]', 'show the times that can be restored'))
    .addOption(reading('--rehearse [address]', rehearsal, 'list', 'lostWork', 'check'))
    .addOption(reading('--lost-work [address]', lostWork, 'list'))
    .addOption(reading('--deliver', 'with --lost-work: deliver its purchases again', 'list', 'rehearse'));
}

/** Commander would quote a wrong address, which may hold a secret. So this function checks it. */
async function runContinuous(options: BackupOptions): Promise<number> {
  const { data, json: isJson, to, keep, maxLoss: lossMs, stop, list, lostWork, wait } = options;
  if (lostWork !== undefined) return runLostWork(lostWork, options);
  const [terminal, asked] = [openTerminal(), { folder: data, isJson }];
  if (list !== undefined) {
    const { runListBackup } = await import('../host/backup/list-backup.ts');
    return runListBackup(list === true ? undefined : bucketAddress(list), asked, terminal);
  }
  const request = { to: to === undefined ? to : bucketAddress(to), keepMs: keep, stops: stop === true, waitMs: wait };
  const { runSetBackup } = await import('../host/growth/set-backup.ts');
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  return runSetBackup({ ...asked, ...request, lossMs, isPlain: options.plain }, { clock, terminal });
}

function runNewKey(into: string | undefined, { json: isJson }: BackupOptions): void {
  if (into !== undefined) throw new StartError('--new-key takes no folder or file. It prints the key.');
  const [terminal, made] = [openTerminal(), newBackupKey()];
  printResult(terminal, isJson, made, [made.key]);
  terminal.note(`${KEEP_KEY}\n`);
}

async function runRehearsal(into: string | undefined, options: BackupOptions, script: string): Promise<void> {
  if (into !== undefined) throw new StartError('--rehearse takes one address. Write it after the option.');
  const { addressIn } = await import('../host/backup/list-backup.ts');
  const { rehearseRestore } = await import('../host/rehearse-restore.ts');
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  const { systemEntropy: entropy } = await import('../adapters/node/keys/secrets.ts');
  const { rehearse, data, json: isJson } = options;
  const address =
    typeof rehearse === 'string' ? bucketAddress(rehearse) : addressIn(data, '`bluemarble backup --rehearse ADDRESS`');
  process.exitCode = await rehearseRestore(address, isJson, { terminal: openTerminal(), clock, entropy, script });
}

async function runLostWork(given: string | true, options: BackupOptions): Promise<number> {
  const { data, json: isJson, deliver: delivers = false } = options;
  const { showLostWork } = await import('../host/staff/show-lost-work.ts');
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  const address = given === true ? undefined : bucketAddress(given);
  return showLostWork(address, { folder: data, isJson, delivers }, { clock, terminal: openTerminal() });
}

async function runOnce(into: string, { data, check, json: isJson, plain: isPlain }: BackupOptions): Promise<number> {
  const terminal = openTerminal();
  if (check) return (await import('../host/backup/contents.ts')).checkBackup(into, { isJson, terminal });
  const { takeBackup } = await import('../host/backup/take.ts');
  const { systemClock: clock } = await import('../adapters/node/clock.ts');
  return takeBackup({ folder: data, into, isJson, isPlain }, { clock, terminal });
}

function loss(text: string): number {
  const lossMs = parseSpan(text) ?? 0;
  if (lossMs >= DEFAULT_LOSS_MS && lossMs <= LOSS_MS_MAX) return lossMs;
  throw new InvalidArgumentError('It must be a span from 10s to 2m, such as 30s.');
}

function retention(text: string): number {
  const keepMs = parseSpan(text) ?? 0;
  if (keepMs >= KEEP_MS_MIN && keepMs <= KEEP_MS_MAX) return keepMs;
  throw new InvalidArgumentError('It must be a span from 1m to 3650d, such as 12h or 30d.');
}
