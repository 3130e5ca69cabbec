// Lets a whole process import the same TypeScript and data files as a world file can.
//
// Tests, bots and `bluemarble run` call it.
import { registerHooks } from 'node:module';
import { BundlerImports } from './bundler-imports.ts';
import { compiledSource } from './compiled-source.ts';
import { stepCounter } from './counted-source.ts';
import { registerDataImports } from './data-imports.ts';
import { OURS } from './import-trace.ts';
import { WorldModules } from './world-modules.ts';

/** `isCounted` chooses the modules whose steps count. `modules` chooses those that load as on a server. */
export function registerStudioImports(
  isCounted?: (url: string) => boolean,
  modules: WorldModules = new WorldModules(() => false, false),
): void {
  const imports = new BundlerImports();
  const compiled = (url: string): string | undefined =>
    url.startsWith(OURS) ? undefined : compiledSource(url, imports);
  const registerLoad = (): void => {
    const countSteps = stepCounter(modules);
    registerHooks({
      load(url, context, next) {
        const source = compiled(url);
        if (source !== undefined)
          return countSteps(url, { format: 'module', source, shortCircuit: true }, isCounted?.(url) === true);
        if (isCounted === undefined || !url.startsWith('file:') || url.startsWith(OURS)) return next(url, context);
        return countSteps(url, next(url, context), isCounted(url));
      },
    });
  };
  let hasLoadHook = isCounted !== undefined;
  if (hasLoadHook) registerLoad();
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = imports.resolve(specifier, context, next);
      if (context.parentURL?.startsWith(OURS) === false) modules.noteImport(context.parentURL, specifier, resolved.url);
      if (!hasLoadHook && compiled(resolved.url) !== undefined) {
        hasLoadHook = true;
        registerLoad();
      }
      return resolved;
    },
  });
  registerDataImports();
}
