// Writes the Dockerfile of a game, and the list of files that stay out of its image.
import { FOUND_FILE } from '../backup/empty-machine.ts';
import { OUT, PLAYERS_PORT, type Project, upWords } from './project.ts';

/** Node's images give this number to the user `node`. Kubernetes can check only a number. */
export const IMAGE_USER = 1_000;

export function dockerfile(project: Project): string {
  const { name, worldFile, install, needsGit } = project;
  return `# Builds the servers of ${name}. In the project's folder:
#
#   docker build -t ${name} -f ${OUT}/Dockerfile .
#   docker run --rm --volume ${name}:/data --entrypoint touch ${name} /data/${FOUND_FILE}    # only for a new world
#   docker run --detach --name ${name} --init --restart unless-stopped --stop-timeout 30 \\
#     --network host --volume ${name}:/data ${name}
#   docker exec ${name} bluemarble status --data /data
#
# The world listens on 127.0.0.1:${PLAYERS_PORT} of the host, for a proxy: run \`bluemarble world deploy nginx\`.
# Pass secrets with --env-file. A start runs only published code. To publish changed features, build again, and run:
#
#   docker run --rm --network host --pid container:${name} --volume ${name}:/data ${name} publish ${worldFile} --data /data
#
# On a further machine, end \`docker run\` with the line that \`bluemarble world invite\` has printed, from \`up\` on.
FROM node:26${needsGit ? '' : '-slim'} AS packages
WORKDIR /game
COPY . .
RUN ${install}
RUN rm -f .npmrc && chmod -R a+rX,go-w .

FROM node:26-slim
WORKDIR /game
COPY --from=packages /game /game
RUN install -d -m 700 -o ${IMAGE_USER} -g ${IMAGE_USER} /data
ENV PATH=/game/node_modules/.bin:$PATH
USER ${IMAGE_USER}:${IMAGE_USER}
VOLUME /data
ENTRYPOINT ["bluemarble"]
CMD ${JSON.stringify([...upWords(project, '/data'), '--service'])}
`;
}

const IGNORED_HEADING = '# These hold secrets, or are installed again.';
const KEY_ENDINGS = ['env', 'key', 'p8', 'p12', 'pfx', 'ppk', 'jks', 'keystore'];
/** The manifest for Kubernetes reads this file. */
const TLS_KEY = 'privkey.pem';

/**
 * Returns the project's `.dockerignore` with our lines at its end, where no `!` line can undo them. `secrets` lists the
 * project's paths that hold worlds, backups or keys. A second call with the result changes nothing.
 */
export function dockerignore(own: string, secrets: readonly string[]): string {
  const names = ['node_modules', '.bluemarble*', '.env*', ...KEY_ENDINGS.map((ending) => `*.${ending}`), TLS_KEY];
  const further = secrets.filter((path) => !`/${path}`.endsWith(`/${TLS_KEY}`));
  const paths = new Set([`${OUT}/keys`, ...further.map((path) => path.replaceAll(/[^\w./ -]/gu, '?'))]);
  const ours = [IGNORED_HEADING, '.git', ...names.map((name) => `**/${name}`), ...paths];
  const lines = own.trim().split(/\r?\n/);
  const heading = lines.indexOf(IGNORED_HEADING);
  const kept = lines.filter((line, at) => heading < 0 || at < heading || !ours.includes(line));
  return `${[...kept, ...ours].join('\n').trim()}\n`;
}
