// `bluemarble world deploy` writes the files that run a project on servers.
import { relative, sep } from 'node:path';
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { DeployTarget } from '../host/deploy/deploy.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';
import { EXIT_HELP, folder, topologyOption, withJson } from './options.ts';

const TARGETS: readonly DeployTarget[] = ['docker', 'systemd', 'nginx', 'kubernetes'];
const domainName = matching(/^[a-z\d][a-z\d-]*(?:\.[a-z\d-]+)*$/, 'play.example.com');
const imageName = matching(/^[a-z\d][\w./:-]*:\w[\w.-]*$/, 'registry.example/my-game:1, with a tag');

interface DeployWords {
  readonly world: string;
  readonly data: string;
  readonly topology?: TopologyName;
  readonly domain?: string;
  readonly image?: string;
  readonly force: boolean;
  readonly json: boolean;
}

export function deployCommand(program: Command): void {
  const command = program
    .command('deploy')
    .summary('write files for Docker, systemd, nginx or Kubernetes')
    .description("Writes the files that run this project on your servers, into the project's folder `deploy`.")
    .addArgument(new Argument('<targets...>', 'the tools that you use').choices(TARGETS))
    .option('--world <file>', 'your world file', 'world.ts')
    .option('--domain <name>', 'for nginx: the name that players call', domainName)
    .option('--image <name>', 'for Kubernetes: the image in your registry', imageName)
    .addOption(topologyOption())
    .option('--data <folder>', 'a world whose external services the servers also use', '.bluemarble')
    .option('--force', 'replace files that have other contents', false);
  withJson(command)
    .addHelpText(
      'after',
      `
It starts and uploads nothing. It refuses a project that lacks a package which its servers need.

Examples:
  bluemarble world deploy systemd nginx --domain play.example.com
  bluemarble world deploy docker
  bluemarble world deploy kubernetes --image registry.example/my-game:1
${EXIT_HELP}`,
    )
    .action(async (targets: readonly DeployTarget[], words: DeployWords) => {
      const { writeDeployment } = await import('../host/deploy/deploy.ts');
      const { world, data, topology: topologyName, domain, image, force: isForced, json: isJson } = words;
      const places = { folder: folder('.'), data: folder(data), topologyName };
      const worldFile = relative(places.folder, folder(world)).replaceAll(sep, '/');
      await writeDeployment({ ...places, worldFile, targets, domain, image, isForced, isJson }, openTerminal());
    });
}

function matching(pattern: RegExp, example: string): (text: string) => string {
  return (text) => {
    if (!pattern.test(text)) throw new InvalidArgumentError(`Write it like ${example}.`);
    return text;
  };
}
