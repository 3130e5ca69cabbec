// `bluemarble fault kill` and its like, `transfer`, `promote`, `replace`, and checkpoints of regions: how a world is repaired.
//
// A supervisor of the world does nearly all of it. Checkpoints are listed and restored in the world's folder.
import { type Command, InvalidArgumentError } from 'commander';
import { openTerminal, userName } from '../adapters/node/terminal.ts';
import type { RestoreTarget } from '../runtime/copy-restore.ts';
import { type AskOptions, askWorld, EXIT_HELP, host, withData, withJson } from './options.ts';

const NODES_HELP = `
NODE is one of
  global-1, eu, ...   by name (see \`bluemarble status\`)
  leader:GROUP        the leader of the group: leader:economy
  follower:GROUP      one of its followers that runs
  primary:REGION      the primary of the region: primary:eu
  replica:REGION      one of its other copies that runs; replicas:REGION all of them
  realm:NAME          all nodes of a realm
  all                 every node
`;

const NODE_ACTIONS = {
  kill: ['kill nodes', 'Kills nodes (SIGKILL). They stay down until you restart them.'],
  pause: ['freeze nodes', 'Freezes nodes (SIGSTOP), as a long pause of their machine would.'],
  resume: ['continue paused nodes', 'Continues paused nodes (SIGCONT).'],
  restart: ['restart nodes', 'Stops nodes in order, also paused ones, and starts them again.'],
} as const;

export function nodeActions(program: Command, actions: readonly (keyof typeof NODE_ACTIONS)[]): void {
  for (const action of actions) {
    const [summary, description] = NODE_ACTIONS[action];
    withJson(withData(program.command(action)))
      .summary(summary)
      .description(description)
      .argument('<node...>', 'see below')
      .addHelpText(
        'after',
        `${NODES_HELP}
Examples:
  bluemarble ${program.name()} ${action} leader:economy
  bluemarble ${program.name()} ${action} global-2 eu
${EXIT_HELP}`,
      )
      .action((nodes: readonly string[], options: AskOptions) => askWorld({ kind: action, nodes }, options));
  }
}

/** Chooses the leader of a group, the primary of a region, or the successor of a node. */
export function memberCommands(program: Command): void {
  withJson(withData(program.command('transfer')))
    .summary('choose the leader of a group')
    .description('Makes a member of a group its leader.')
    .argument('<group>', 'the group')
    .argument('<node>', 'the new leader')
    .addHelpText('after', `\nExample:\n  bluemarble node transfer economy global-3\n${EXIT_HELP}`)
    .action((group: string, node: string, options: AskOptions) => askWorld({ kind: 'transfer', group, node }, options));
  withJson(withData(program.command('promote')))
    .summary("choose a region's primary, or continue after most copies are lost")
    .description('Makes a copy of a region its primary. Nothing is lost, unless you accept a loss.')
    .argument('<region>', 'the region, or a group that lost most of its members')
    .argument('<node>', 'the node whose copy becomes primary, or that continues the group')
    .option('--accept-loss', 'if most copies are gone for good: continue with the data of this one', false)
    .addHelpText(
      'after',
      `
If most copies of a region or group are gone, the command first refuses and says what
would be lost. Begin with a group: regions need the groups. One command is enough for all
groups that lost the same nodes.

Examples:
  bluemarble node promote eu asia
  bluemarble node promote eu asia --accept-loss
  bluemarble node promote economy global-2
  bluemarble node promote economy global-2 --accept-loss
${EXIT_HELP}`,
    )
    .action((region: string, node: string, options: AskOptions & { readonly acceptLoss: boolean }) => {
      return askWorld({ kind: 'promote', region, node, acceptLoss: options.acceptLoss }, options);
    });
  withJson(withData(program.command('replace')))
    .summary('replace a lost node')
    .description(
      'Replaces a node that will never come back. Its successor starts empty and copies the data from the others.',
    )
    .argument('<node>', 'the lost node')
    .option('--host <address>', "the new node's address, if it runs on another machine", host)
    .addHelpText(
      'after',
      `
If the machine is gone, start the new node on another one with \`bluemarble up --only\`, before or after.

Examples:
  bluemarble node replace global-3
  bluemarble node replace global-3 --host 10.0.0.9
${EXIT_HELP}`,
    )
    .action((node: string, options: AskOptions & { readonly host?: string }) => {
      const { host: address } = options;
      return askWorld(
        { kind: 'replace', node, by: userName(), ...(address === undefined ? {} : { host: address }) },
        options,
      );
    });
}

interface RestoreOptions extends AskOptions {
  readonly to: RestoreTarget;
  readonly force: boolean;
  readonly acceptLoss: boolean;
  readonly skipReplay: boolean;
}

const UNFINISHED_RESTORE = {
  whenStopped:
    'The restore continues, because it must start the nodes again. Press Ctrl-C again to let it finish in the background.',
  whenKilled: 'The restore was killed, so nodes may be down. Run the same command again to finish it.',
};

/** Whole states of regions on disk. */
export function checkpointCommands(program: Command): void {
  withJson(withData(program.command('checkpoint')), 'print one line of JSON')
    .summary('save checkpoints of regions now')
    .description('Saves a checkpoint in each copy of a region and its zones, or of all regions.')
    .argument('[region]', 'the region')
    .addHelpText(
      'after',
      `\nExamples:\n  bluemarble region checkpoint\n  bluemarble region checkpoint eu\n${EXIT_HELP}`,
    )
    .action(async (region: string | undefined, { data, json: isJson }: AskOptions) => {
      const { saveCheckpoints } = await import('../host/repair/save-command.ts');
      const { systemClock: clock } = await import('../adapters/node/clock.ts');
      process.exitCode = await saveCheckpoints(region, { folder: data, isJson }, { terminal: openTerminal(), clock });
    });
  withJson(withData(program.command('checkpoints')), 'print one line of JSON')
    .summary('list the checkpoints of regions')
    .description('Lists the checkpoints of a region, or of all regions, and checks each file.')
    .argument('[region]', 'the region')
    .addHelpText(
      'after',
      `
Examples:
  bluemarble region checkpoints eu
  bluemarble region checkpoints --json

Exit codes: 0 all are intact; 1 one is damaged, or from another world or a newer version;
2 wrong usage, or something on this machine needs a change first.`,
    )
    .action(async (region: string | undefined, { data, json: isJson }: AskOptions) => {
      const { listAll } = await import('../host/repair/checkpoint-commands.ts');
      process.exitCode = await listAll({ folder: data, isJson, region }, openTerminal());
    });
  restoreCommand(program);
}

function restoreCommand(program: Command): void {
  withJson(withData(program.command('restore')), 'print one line of JSON')
    .summary('restore a region to an earlier state')
    .description(
      'Restores all copies of a region to an earlier state. The current data is kept beside it. ' +
        'Afterwards, you can no longer go to any other point from before the restore.',
    )
    .argument('<region>', 'the region')
    .requiredOption('--to <place>', 'a log position (1234) or a time (2026-11-26T12:00:00Z)', target)
    .option('--force', "restart the region's nodes, if the world runs", false)
    .option('--accept-loss', 'restore even if goods may be doubled or lost', false)
    .option('--skip-replay', 'read no later entry, and take all rows back; needs --accept-loss', false)
    .addHelpText(
      'after',
      `
The region gets its newest state up to that position, from a checkpoint and the log entries after it.
Its log then continues with new positions. A position or time after the end of the log is refused.
Times without a zone are UTC, as in the output of \`region checkpoints\`.

Other logs don't go back. So the command replays the later entries, and rows that record a request or
an event keep their newest state. If it can't keep them all, it names the reasons and refuses.

With --force, all nodes with a copy of the region restart. Their players are disconnected, and other
regions pause for two to six seconds. To avoid that, stop the world first. A restore with --force
continues after Ctrl-C, and after its terminal has closed.

Examples:
  bluemarble region checkpoints eu
  bluemarble region restore eu --to 1234
  bluemarble region restore eu --to 2026-11-26T12:00:00Z --force
${EXIT_HELP}`,
    )
    .action(async (region: string, { data, json: isJson, to, force, acceptLoss, skipReplay }: RestoreOptions) => {
      const { restore } = await import('../host/repair/checkpoint-commands.ts');
      const { runLasting } = await import('../adapters/node/processes/lasting-command.ts');
      const terminal = openTerminal();
      const work = (): Promise<number> =>
        restore({ folder: data, isJson, region, target: to, isForced: force, acceptLoss, skipReplay }, terminal);
      process.exitCode = await (force ? runLasting(work, terminal, UNFINISHED_RESTORE) : work());
    });
}

function target(text: string): RestoreTarget {
  const found = parseRestoreTarget(text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError('Write a log position such as 1234, or a time such as 2026-11-26T12:00:00Z.');
}

const PLACE = /^\d{1,15}$/;
const TIME = /^\d{4}-\d{2}-\d{2}(T\d{2}:\d{2}(:\d{2}(\.\d{1,3})?)?)?(Z|[+-]\d{2}:\d{2})?$/;

/**
 * Where a region shall go back to, as an operator writes it: a place of its log, or a time. What names no zone is UTC, as
 * everything that is printed. `undefined` for what is neither.
 */
export function parseRestoreTarget(text: string): RestoreTarget | undefined {
  if (PLACE.test(text)) return { kind: 'sequence', sequence: Number(text) };
  const [, clock, , , zone] = TIME.exec(text) ?? [];
  if (!TIME.test(text) || (clock === undefined && zone !== undefined)) return undefined;
  const ms = Date.parse(clock === undefined || zone !== undefined ? text : `${text}Z`);
  return Number.isFinite(ms) ? { kind: 'time', ms } : undefined;
}
