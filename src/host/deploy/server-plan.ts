// Records in the project what `world ship` needs to know about its server. It holds no secret.
import { bucketAddress, s3Address } from '../../adapters/buckets/address.ts';
import { hasFile, readGivenJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { isPlainPath, OUT, type Project } from './project.ts';

export const SERVER_PLAN = 'server.json';
const DOMAIN = /^[a-z\d][a-z\d.-]*$/;
const EXAMPLE = 'bluemarble world deploy server --domain play.example.com --backup s3://my-bucket/my-game';

export interface ServerPlan {
  readonly name: string;
  readonly domain: string;
  readonly worldFile: string;
  /** The project's folder that players get. It's absent for a game without a page. */
  readonly page?: string;
  /** The name at which staff open the console, if the server serves one. */
  readonly console?: string;
}

/** Returns the bucket's address as a world stores it. Throws `StartError` if the server couldn't back up there. */
export function serverBackup({ hasS3, add }: Project, backup: string | undefined): string {
  if (backup === undefined || s3Address(backup) === undefined)
    throw new StartError(`A server needs a bucket in S3, or its world is lost with its disk. Run \`${EXAMPLE}\`.`);
  if (!hasS3)
    throw new StartError(`The backup needs a package. Run \`${add} @aws-sdk/client-s3\`, and then this command again.`);
  return bucketAddress(backup);
}

/** Returns the folder of the page. Throws `StartError` for one that would show players the game's rules. */
export function pageOf(
  { worldFile, hasBuild }: Project,
  folder: string,
  given: string | undefined,
): string | undefined {
  const page = given ?? (hasBuild ? 'dist' : hasFile(`${folder}/page/index.html`) ? 'page' : undefined);
  if (page === undefined || isPage(page, worldFile)) return page;
  throw new StartError(
    `Everybody can read the page, so it needs a folder in the project without ${worldFile}. Name it with --page.`,
  );
}

/** Throws `StartError` if `world deploy server` hasn't written it. */
export function readServerPlan(folder: string): ServerPlan {
  const file = readGivenJson(`${folder}/${OUT}/${SERVER_PLAN}`);
  const given: Record<string, unknown> = file.kind === 'json' ? Object(file.value) : {};
  const { name, domain, worldFile, page, console: staff } = given;
  if (isText(name, /^[a-z][a-z\d-]*$/) && isText(domain, DOMAIN) && isText(worldFile, /./)) {
    const plan = { name, domain, worldFile, ...(isText(staff, DOMAIN) && { console: staff }) };
    if (page === undefined) return plan;
    if (typeof page === 'string' && isPage(page, worldFile)) return { ...plan, page };
  }
  throw new StartError(`${OUT}/${SERVER_PLAN} is missing or damaged. In your project, run \`${EXAMPLE}\`.`);
}

function isPage(page: string, worldFile: string): boolean {
  return isPlainPath(page) && !worldFile.startsWith(`${page}/`);
}

function isText(value: unknown, pattern: RegExp): value is string {
  return typeof value === 'string' && pattern.test(value);
}
