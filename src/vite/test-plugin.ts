// The plug-in for Vitest: a world's modules load through `bluemarble/register`, as under `bluemarble test`.
//
// `index.ts` makes it. Vitest still transforms the tests and the page's code.
import { extname, resolve } from 'node:path';
import { asGlob } from './as-glob.ts';
import { DATA_FILES, type Resolver, WorldFiles } from './world-files.ts';

const REGISTER = new URL(`../adapters/node/register${extname(import.meta.url)}`, import.meta.url).href;
/** No such file exists, because the plug-in supplies its text. */
const SETUP = 'bluemarble-setup.js';
/** `sim/simulate/this-process.ts` reads this symbol, and then checks each game when its test ends. */
const SETUP_TEXT = `
import { beforeEach } from 'vitest';
const hook = Symbol.for('bluemarble.at-test-end');
beforeEach(({ onTestFinished }) => {
  globalThis[hook] = (run) => onTestFinished(async ({ task }) => void (await run(task.result?.errors?.[0])));
  return () => void (globalThis[hook] = undefined);
});
`;

/** The parts of Vitest's types that this file uses. */
interface UserConfig {
  readonly root?: string;
}
interface VitestContext {
  readonly vitest: { readonly config: { readonly forceRerunTriggers: string[] } };
  readonly project: {
    readonly config: { readonly root: string; readonly pool: string };
    readonly vite: {
      readonly pluginContainer: { readonly resolveId: Resolver };
      readonly config: { assetsInclude(file: string): boolean };
    };
  };
}

export function testPlugin(world: string): { readonly name: string } {
  const files = new WorldFiles();
  const plugin = {
    name: 'bluemarble',
    enforce: 'pre',
    config: ({ root = '.' }: UserConfig): object => ({
      test: {
        execArgv: ['--import', REGISTER],
        setupFiles: [resolve(root, SETUP)],
        server: { deps: { external: [files] } },
      },
    }),
    resolveId: (id: string): string | undefined => (id.endsWith(`/${SETUP}`) ? id : undefined),
    load: (id: string): string | undefined => (id.endsWith(`/${SETUP}`) ? SETUP_TEXT : undefined),
    async configureVitest({ vitest, project: { config, vite } }: VitestContext): Promise<void> {
      requireForks(config.pool);
      // Vitest doesn't see what Node.js imports, so it can't tell which tests a saved file concerns.
      const triggers = vitest.config.forceRerunTriggers;
      triggers.push(DATA_FILES);
      files.found = (file) => triggers.push(asGlob(file));
      files.isAsset = (file) => vite.config.assetsInclude(file);
      await files.follow(resolve(config.root, world), (...asked) => vite.pluginContainer.resolveId(...asked));
    },
  };
  return plugin;
}

function requireForks(pool: string): void {
  if (pool !== 'forks') {
    throw new Error(`BlueMarble can't check your rules in Vitest's pool "${pool}". Set test.pool to "forks".`);
  }
}
