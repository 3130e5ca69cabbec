// Finds the address of the running world that a page should use instead of `bluemarble dev`.
//
// `page-plugin.ts` calls it. Vite reads its `.env` files only after plug-ins have configured it, so this file reads them too.
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseEnv } from 'node:util';

const VARIABLE = 'BLUEMARBLE_URL';
/** A URL with a host, or a path on the page's own host. */
const ADDRESS = /^(?:(?:ws|http)s?:\/\/[^\s/$]|\/(?!\/))/i;

/** The part of Vite's config that says where the `.env` files are. */
export interface EnvConfig {
  readonly root?: string;
  readonly envDir?: string | false;
}

/** The option comes first, then the environment, then the files. Throws for an address that no page could dial. */
export function pageAddress(option: string | undefined, config: EnvConfig, mode: string): string | undefined {
  const address = option ?? process.env[VARIABLE] ?? addressInFiles(config, mode);
  if (address === undefined || address === '') return undefined;
  if (address.split(',').every((each) => ADDRESS.test(each.trim()))) return address;
  throw new Error(
    `The page can't reach a world at "${address}". Set ${option === undefined ? VARIABLE : '`address`'} to a URL such as wss://play.example.com, or to a path such as /game/.`,
  );
}

function addressInFiles({ root = '.', envDir = '.' }: EnvConfig, mode: string): string | undefined {
  if (envDir === false) return undefined;
  return [`.env.${mode}.local`, `.env.${mode}`, '.env.local', '.env']
    .map((name) => resolve(root, envDir, name))
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile())
    .map((file) => parseEnv(readFileSync(file, 'utf8'))[VARIABLE])
    .find((address) => address !== undefined);
}
