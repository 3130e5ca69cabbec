// `bluemarble world deploy` writes the files that run a project on servers.
import { relative, sep } from 'node:path';
import { Argument, type Command, InvalidArgumentError } from 'commander';
import { openTerminal } from '../adapters/node/terminal.ts';
import type { DeployTarget } from '../host/deploy/deploy.ts';
import type { TopologyName } from '../wire/topology/topology-names.ts';
import { EXIT_HELP, folder, names, topologyOption, withJson } from './options.ts';

const TARGETS: readonly DeployTarget[] = ['server', 'docker', 'systemd', 'caddy', 'nginx', 'kubernetes'];
const domainName = matching(/^[a-z\d][a-z\d-]*(?:\.[a-z\d-]+)*$/, 'play.example.com');
const imageName = matching(/^[a-z\d][\w./:-]*:\w[\w.-]*$/, 'registry.example/my-game:1, with a tag');

interface DeployWords {
  readonly world: string;
  readonly data: string;
  readonly topology?: TopologyName;
  readonly domain?: string;
  readonly console?: string;
  readonly backup?: string;
  readonly page?: string | false;
  readonly image?: string;
  readonly realm?: readonly string[];
  readonly force: boolean;
  readonly json: boolean;
}

export function deployCommand(program: Command): void {
  const command = program
    .command('deploy')
    .summary('write files for a server, Docker or Kubernetes')
    .description("Writes the files that run this project on your servers, into the project's folder `deploy`.")
    .addArgument(new Argument('<targets...>', 'the tools that you use').choices(TARGETS))
    .option('--world <file>', 'your world file', 'world.ts')
    .option('--domain <name>', 'for a server, Caddy, nginx or a realm: the name that players call', domainName)
    .option('--console <name>', "serve the staff's console under this second name: staff.example.com", domainName)
    .option('--backup <address>', 'for a server or Kubernetes: the bucket, as s3://BUCKET/PREFIX')
    .option('--page <folder>', 'for a server: the page (default: dist with a `build` script, or else page)')
    .option('--no-page', 'for a server: the game has no web page')
    .option('--image <name>', 'for Kubernetes: the image in your registry', imageName)
    .option('--realm <names>', 'for Kubernetes: write only the manifests that add these realms', names)
    .addOption(topologyOption())
    .option('--data <folder>', 'a world whose external services the servers also use', '.bluemarble')
    .option('--force', 'replace files that have other contents', false);
  withJson(command)
    .addHelpText(
      'after',
      `
It starts and uploads nothing. It refuses a project that lacks a package which its servers need.
\`server\` writes all that \`bluemarble world ship\` needs. It uses Caddy, unless you also name nginx.

Examples:
  bluemarble world deploy server --domain play.example.com --backup s3://my-bucket/my-game
  bluemarble world deploy systemd nginx --domain play.example.com
  bluemarble world deploy docker
  bluemarble world deploy kubernetes --image registry.example/my-game:1 --backup s3://my-bucket/my-game
  bluemarble world deploy kubernetes --realm asia --domain play.example.com
${EXIT_HELP}`,
    )
    .action(async (targets: readonly DeployTarget[], words: DeployWords) => {
      const { writeDeployment } = await import('../host/deploy/deploy.ts');
      const { world, data, topology: topologyName, domain, backup, image, force: isForced, json: isJson } = words;
      const places = { folder: folder('.'), data: folder(data), topologyName };
      const inProject = (path: string): string => relative(places.folder, folder(path)).replaceAll(sep, '/');
      const paths = { worldFile: inProject(world), page: words.page && inProject(words.page) };
      const wanted = { targets, domain, console: words.console, backup, image, realms: words.realm, isForced, isJson };
      await writeDeployment({ ...places, ...paths, ...wanted }, openTerminal());
    });
}

function matching(pattern: RegExp, example: string): (text: string) => string {
  return (text) => {
    if (!pattern.test(text)) throw new InvalidArgumentError(`Write it like ${example}.`);
    return text;
  };
}
