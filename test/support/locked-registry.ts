// A program that serves the packages of some lock files as an npm registry, out of npm's cache.
//
// `shipping-studio.ts` runs it on a server without a network. npm's own offline mode misses what another version has cached.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { basename, join } from 'node:path';

const [port = '', cache = '', ...locks] = process.argv.slice(2);
const versionsByPath = new Map<string, Record<string, object>>();
const filesByPath = new Map<string, string>();

for (const lock of locks) {
  const packages: Record<string, Record<string, string>> = JSON.parse(readFileSync(lock, 'utf8')).packages;
  for (const [place, { version = '', integrity }] of Object.entries(packages)) {
    if (integrity === undefined) continue;
    const name = place.replace(/^.*node_modules\//, '');
    const path = `/${name}/-/${basename(name)}-${version}.tgz`;
    const dist = { integrity, tarball: `http://127.0.0.1:${port}${path}` };
    versionsByPath.set(`/${name}`, { ...versionsByPath.get(`/${name}`), [version]: { name, version, dist } });
    const sum = Buffer.from(integrity.replace('sha512-', ''), 'base64').toString('hex');
    filesByPath.set(path, join(cache, '_cacache/content-v2/sha512', sum.slice(0, 2), sum.slice(2, 4), sum.slice(4)));
  }
}

createServer(({ url = '' }, response) => {
  const path = decodeURIComponent(url);
  const [versions, file] = [versionsByPath.get(path), filesByPath.get(path)];
  // The cache lacks the optional packages of other systems.
  if (file !== undefined && existsSync(file)) response.end(readFileSync(file));
  else if (versions !== undefined) response.end(JSON.stringify({ name: path.slice(1), versions }));
  else response.writeHead(404).end('{}');
}).listen(Number(port), '127.0.0.1');
