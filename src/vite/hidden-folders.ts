// Keeps Vite from serving a world's folder, which has its keys.
//
// `page-plugin.ts` calls it. Where Vite would ignore its list of denied files, the plug-in refuses to start.
import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute, relative, resolve, sep } from 'node:path';
import { asGlob } from './as-glob.ts';

/** Vite's own list, which any other list replaces. */
const DENIED_BY_VITE = ['.env', '.env.*', '*.{crt,pem,key,p12,pfx,cer,der}', '.npmrc', '.yarnrc.yml', '**/.git/**'];

/** The part of Vite's type that this file uses. */
export interface ResolvedConfig {
  readonly command: string;
  readonly root: string;
  /** It's empty if Vite has none. */
  readonly publicDir: string;
  readonly server: { readonly fs: { readonly strict: boolean } };
}

/** Returns options for Vite's `server`. Vite doesn't watch the folders either, because they change all the time. */
export function hidingOptions(root: string, data: string, hasOwnList: boolean): object {
  // Vite follows a link to its root, unless it has `preserveSymlinks`.
  const roots = new Set([resolve(root), ...(existsSync(root) ? [realpathSync(root)] : [])]);
  const folders = ['**/.bluemarble*/**', ...[...roots].map((each) => `${asGlob(resolve(each, data))}/**`)];
  return { fs: { deny: [...(hasOwnList ? [] : DENIED_BY_VITE), ...folders] }, watch: { ignored: folders } };
}

/** Throws if Vite would serve the folder, or copy it into a build. */
export function checkHidden({ command, root, publicDir, server }: ResolvedConfig, data: string): void {
  const way = relative(publicDir, resolve(root, data));
  if (publicDir !== '' && way.split(sep)[0] !== '..' && !isAbsolute(way))
    throw new Error(`Vite publishes all of ${publicDir}, and so your world's keys. Move \`data\` out of that folder.`);
  if (command === 'serve' && !server.fs.strict)
    throw new Error("With server.fs.strict off, Vite serves your world's keys. List your folders in server.fs.allow.");
}
