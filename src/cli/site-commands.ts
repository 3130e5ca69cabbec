// `bluemarble world site add`: a site appoints the primaries of its own regions.
import type { Command } from 'commander';
import { sendChange, CHANGE_HELP, type ChangeCommandOptions, withChangeOptions } from './growth-commands.ts';
import { names } from './options.ts';

interface SiteOptions extends ChangeCommandOptions {
  readonly acceptLoss?: boolean;
}

export function siteCommand(program: Command): void {
  const site = program
    .command('site')
    .summary('let a site keep its regions running when it is cut off')
    .description('A site is a few data centres within 2 ms of each other.')
    .addHelpText(
      'after',
      `\nExample:\n  bluemarble world site add europe global-6,global-7,global-8,eu,eu-2,eu-3\n${CHANGE_HELP}`,
    );
  withChangeOptions(site.command('add'))
    .summary('give a site its own witnesses while players play')
    .description('Gives a site its own witnesses, and hands it each region whose copies all lie in the site.')
    .argument('<name>', 'the name of the site')
    .argument('[nodes]', 'the nodes that join it. Nodes added with --site belong to it already', names)
    .option(
      '--accept-loss',
      'if all witnesses of a new site are gone for good, start again with its running global nodes',
    )
    .addHelpText(
      'after',
      `
The site needs three running global nodes. A region can't leave its site again.

Example:
  bluemarble world site add europe global-6,global-7,global-8,eu,eu-2,eu-3
${CHANGE_HELP}`,
    )
    .action((name: string, nodes: readonly string[] | undefined, options: SiteOptions) => {
      const finished = `Site ${name} appoints the primaries of all regions whose copies lie in it.`;
      const loss = options.acceptLoss === true && { acceptsLoss: true };
      return sendChange({ kind: 'add-site', name, nodes: [...new Set(nodes)], ...loss }, options, finished);
    });
}
