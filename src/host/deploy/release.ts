// Gathers what `world ship` uploads: the project, its built page, the server's files, and the finder of Node.js.
//
// The web server gets only `page`. `installer.ts` relies on these four folders.
import { hasFile, makeFolder } from '../../adapters/node/files/process-files.ts';
import { pageFiles, projectFiles, refuseMissed, ReleaseWriter } from '../../adapters/node/files/shipped-files.ts';
import { readTextFile } from '../../adapters/node/files/text-files.ts';
import { exportedPage } from '../../adapters/node/http/exported-page.ts';
import { PACKAGE_ROOT } from '../../adapters/node/processes/shipping.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CADDY_SITE } from './caddy.ts';
import { INSTALLER } from './installer.ts';
import { OUT, type Project } from './project.ts';
import type { ServerPlan } from './server-plan.ts';
import { WRAPPER } from './wrapper.ts';

const LAUNCHER = ['bin/find-node.cjs', 'bin/node/package.json', 'bin/node/package-lock.json'];

export interface ReleaseSource {
  readonly folder: string;
  readonly plan: ServerPlan;
  readonly project: Project;
  /** No file may have one of these values. */
  readonly secrets: ReadonlyMap<string, string>;
}

/** Fills the empty folder `into`, and returns the paths that it left out as secrets or links. Throws `StartError`. */
export async function writeRelease(source: ReleaseSource, into: string): Promise<readonly string[]> {
  const { folder, plan, project } = source;
  const writer = new ReleaseWriter(into, source.secrets);
  for (const path of LAUNCHER) writer.copy(PACKAGE_ROOT + path, `launcher/${path}`);
  for (const name of [INSTALLER, WRAPPER, `${plan.name}.service`, CADDY_SITE, 'nginx.conf']) {
    // Git may have given the file Windows' line ends, which a shell doesn't read.
    const text = readTextFile(`${folder}/${OUT}/${name}`)?.replaceAll('\r\n', '\n');
    if (text !== undefined) writer.write(`${OUT}/${name}`, Buffer.from(text));
    else if (name !== CADDY_SITE && name !== 'nginx.conf')
      throw new StartError(`${OUT}/${name} is missing. Run \`bluemarble world deploy server\` again.`);
  }
  const built = project.hasBuild && plan.page !== undefined ? [plan.page] : [];
  const { files, leftOut } = projectFiles(folder, project.installedFrom, [`${OUT}/keys`, ...built]);
  refuseMissed(folder, project.loaded, { files, leftOut });
  for (const path of files) writer.copy(`${folder}/${path}`, `project/${path}`);
  makeFolder(`${into}/page`);
  return [...new Set([...leftOut, ...(await writePage(source, writer))])];
}

async function writePage(source: ReleaseSource, writer: ReleaseWriter): Promise<readonly string[]> {
  const { page } = source.plan;
  if (page === undefined) return [];
  const folder = `${source.folder}/${page}`;
  if (!hasFile(`${folder}/index.html`)) {
    throw new StartError(
      `Nothing was shipped, because ${page} has no index.html. Name your page with --page of \`bluemarble world deploy server\`.`,
    );
  }
  const { files, leftOut } = pageFiles(folder);
  const isSource = (path: string): boolean => !source.project.hasBuild && /^[^.].*\.(?:ts|html)$/.test(path);
  for (const path of files) if (!isSource(path)) writer.copy(`${folder}/${path}`, `page/${path}`);
  if (!source.project.hasBuild)
    for await (const [path, bytes] of exportedPage(folder, files.filter(isSource))) writer.write(`page/${path}`, bytes);
  return leftOut.map((path) => `${page}/${path}`);
}
