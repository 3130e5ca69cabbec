// Finds the syntax and the built-ins in a browser's code that the manual's oldest browsers lack.
//
// The compiler checks the code against a list of what those browsers have. So anything new fails until somebody lists it.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { transformSync } from 'oxc-transform';
import { rolldown } from 'rolldown';
import { runTool } from './run-tool.ts';

export const OLDEST_BROWSERS = { Safari: '16.4', Chrome: '111', Firefox: '119' } as const;

/** All three browsers have these parts of the language. */
const LIBRARIES = [
  ...['es2021', 'es2022.array', 'es2022.error', 'es2022.object', 'es2022.regexp', 'es2022.string'],
  ...['es2023.array', 'es2024.string'],
];
/** They also have these web APIs. Check a new name at developer.mozilla.org before you add it. */
const WEB_CLASSES = {
  URL: 'href protocol host hostname port origin pathname search searchParams hash',
  URLSearchParams: 'get set',
  TextEncoder: 'encode encodeInto',
  TextDecoder: 'decode',
  MessageChannel: 'port1 port2',
  WebSocket: '',
  DOMException: 'name message',
};
const WEB_OBJECTS = { crypto: 'getRandomValues subtle', performance: 'now timeOrigin', console: 'error warn' };
const WEB_FUNCTIONS = 'setTimeout clearTimeout setInterval clearInterval queueMicrotask structuredClone atob btoa';
/** A missing name or member, an option or argument that came later, and a newer flag of a regular expression. */
const LACKS = /^(.+)\((\d+),\d+\): error TS(?:2304|2339|2550|2551|2552|2554|2580|2583|2584|2591|7017|1501): (.*)/gm;

/**
 * Returns a line for each use of something newer. It checks all that a bundler keeps for the exports of `entries`.
 * `typeFiles` have the types that this code imports.
 */
export async function newerUses(
  entries: readonly string[],
  typeFiles: readonly string[] = [],
): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-browsers-'));
  try {
    const bundle = await rolldown({ input: [...entries], platform: 'browser', external: /^react(?:\/|$)/ });
    const { output } = await bundle.generate({ format: 'esm', sourcemap: true, dir: folder });
    const files = await bundle.watchFiles;
    await bundle.close();
    const chunks = output.filter((each) => each.type === 'chunk');
    const kept = new Set(chunks.flatMap(({ code, map }) => keptLines(code, JSON.parse(String(map)), folder)));
    const builtIns = [...compilerErrors(files, typeFiles, folder).matchAll(LACKS)]
      .map(([, file = '', line, message]) => ({ place: `${resolve(folder, file)}:${line}`, message }))
      .filter(({ place }) => kept.has(place));
    return [
      ...chunks.flatMap(({ code }) => newerSyntax(code)),
      ...builtIns.map((each) => `${each.place}: ${each.message}`),
    ];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Returns each `file:line` from which the bundle has code. */
function keptLines(code: string, payload: SourceMapPayload, folder: string): readonly string[] {
  const map = new SourceMap(payload);
  return code.split('\n').flatMap((text, line) =>
    [...text.matchAll(/\w+/g)].flatMap(({ index }) => {
      const found = map.findEntry(line, index);
      return 'originalSource' in found ? [`${resolve(folder, found.originalSource)}:${found.originalLine + 1}`] : [];
    }),
  );
}

/** Returns the first line that a compiler would rewrite for the oldest browsers. */
function newerSyntax(code: string): readonly string[] {
  const oldest = Object.entries(OLDEST_BROWSERS).map(([name, version]) => name.toLowerCase() + version);
  const [written = [], lowered = []] = ['esnext', oldest].map((target) =>
    transformSync('bundle.mjs', code, { target }).code.split('\n'),
  );
  const kept = new Set(lowered);
  return written
    .filter((line) => !kept.has(line))
    .slice(0, 1)
    .map((line) => `newer syntax: ${line.trim()}`);
}

/** It reads only the given files, because imports of types lead into the whole server. */
function compilerErrors(files: readonly string[], typeFiles: readonly string[], folder: string): string {
  const members = (names: string): string => names.replaceAll(/\w+/g, '$&: any;');
  const declarations = [
    ...Object.entries(WEB_CLASSES).map(
      ([name, names]) => `declare class ${name} { constructor(...given: any[]); ${members(names)} }`,
    ),
    ...Object.entries(WEB_OBJECTS).map(([name, names]) => `declare var ${name}: { ${members(names)} };`),
    WEB_FUNCTIONS.replaceAll(/\w+/g, 'declare function $&(...given: any[]): any;'),
  ];
  writeFileSync(join(folder, 'web.d.ts'), declarations.join('\n'));
  const compilerOptions = {
    ...{ target: 'es2022', lib: LIBRARIES, types: [], module: 'preserve', strict: true, skipLibCheck: true },
    ...{ noResolve: true, noEmit: true, allowImportingTsExtensions: true },
  };
  const sources = [...new Set([...files.filter((file) => file.endsWith('.ts')), ...typeFiles])];
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['web.d.ts', ...sources] }));
  const { stdout, stderr } = runTool('typescript/bin/tsc', ['--pretty', 'false', '--singleThreaded'], folder);
  // After an error in its settings, the compiler checks nothing.
  assert.doesNotMatch(stdout, /^(?:error (?!TS2318)|tsconfig\.json|web\.d\.ts)/m);
  assert.equal(stderr, '');
  return stdout;
}
