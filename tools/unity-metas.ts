// Writes the `.meta` files of the Unity package, and removes those whose file is gone.
//
// `npm run metas` runs it, and a test fails while there is anything to do. Unity can't write into a package from git,
// and ignores each file without a `.meta`. A GUID comes from the path, so two people who add one file write the same.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';

export const UNITY_PACKAGE: string = join(import.meta.dirname, '../clients/csharp/bluemarble');

const NO_OBJECTS = '  externalObjects: {}';
const platform = (name: string, isOn: boolean): readonly string[] => ['  - first:', `      ${name}`, '    second:', `      enabled: ${Number(isOn)}`, '      settings: {}'];

/** By file name or extension. */
const IMPORTERS: Readonly<Record<string, readonly string[]>> = {
  'package.json': ['PackageManifestImporter:', NO_OBJECTS],
  '.asmdef': ['AssemblyDefinitionImporter:', NO_OBJECTS],
  '.cs': ['MonoImporter:', NO_OBJECTS, '  serializedVersion: 2', '  defaultReferences: []', '  executionOrder: 0', '  icon: {instanceID: 0}'],
  '.jslib': ['PluginImporter:', NO_OBJECTS, '  serializedVersion: 2', '  platformData:', ...platform('Any: ', false), ...platform('Editor: Editor', false), ...platform('WebGL: WebGL', true)],
  '.md': ['TextScriptImporter:', NO_OBJECTS],
  '.xml': ['TextScriptImporter:', NO_OBJECTS],
};
const DEFAULT: readonly string[] = ['DefaultImporter:', NO_OBJECTS];

/** Each `.meta` that is missing or wrong, by its path in the package, with its text. `undefined`: it must go. */
export function staleMetas(root: string, folder = ''): ReadonlyMap<string, string | undefined> {
  const stale = new Map<string, string | undefined>();
  // Unity skips names that begin with a dot or end with a tilde. It imports what is inside of `Samples~` on request.
  const entries = readdirSync(join(root, folder), { withFileTypes: true }).filter(({ name }) => !name.startsWith('.'));
  const assets = entries.filter(({ name }) => !name.endsWith('.meta') && !name.endsWith('~'));
  for (const entry of entries) {
    const path = folder + entry.name;
    if (entry.isDirectory()) for (const [inner, text] of staleMetas(root, `${path}/`)) stale.set(inner, text);
    if (path.endsWith('.meta') && !assets.some(({ name }) => `${name}.meta` === entry.name)) stale.set(path, undefined);
    if (!assets.includes(entry)) continue;
    const text = metaOf(path, entry.isDirectory());
    const file = join(root, `${path}.meta`);
    if (!existsSync(file) || readFileSync(file, 'utf8') !== text) stale.set(`${path}.meta`, text);
  }
  return stale;
}

export function writeMetas(root: string): void {
  for (const [path, text] of staleMetas(root)) {
    if (text === undefined) rmSync(join(root, path));
    else writeFileSync(join(root, path), text);
  }
}

function metaOf(path: string, isFolder: boolean): string {
  const guid = createHash('sha256').update(`com.bluemarble.client/${path}`).digest('hex').slice(0, 32);
  const importer = isFolder ? ['folderAsset: yes', ...DEFAULT] : (IMPORTERS[path] ?? IMPORTERS[extname(path)] ?? DEFAULT);
  // Unity ends empty values with a space.
  return ['fileFormatVersion: 2', `guid: ${guid}`, ...importer, '  userData: ', '  assetBundleName: ', '  assetBundleVariant: ', ''].join('\n');
}

if (process.argv[1] === import.meta.filename) writeMetas(UNITY_PACKAGE);
