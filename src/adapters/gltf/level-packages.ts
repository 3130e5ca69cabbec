// Names the optional packages that a glTF file needs, and refuses the file while one is missing.
import { MissingPackagesError } from './level-faults.ts';

export const DRACO = 'KHR_draco_mesh_compression';
export const MESHOPT = 'EXT_meshopt_compression';

export interface LevelNeeds {
  readonly hasDraco: boolean;
  readonly hasMeshopt: boolean;
  readonly hasPng: boolean;
}

export function packagesFor({ hasDraco, hasMeshopt, hasPng }: LevelNeeds): readonly string[] {
  return [
    '@gltf-transform/core',
    'recast-navigation',
    ...(hasDraco || hasMeshopt ? ['@gltf-transform/extensions'] : []),
    ...(hasDraco ? ['draco3dgltf'] : []),
    ...(hasMeshopt ? ['meshoptimizer'] : []),
    ...(hasPng ? ['fast-png'] : []),
  ];
}

/** Names all missing packages at once, so one command helps. */
export function requirePackages(names: readonly string[]): void {
  const missing = names.filter((name) => !isInstalled(name)).join(' ');
  if (missing !== '') throw new MissingPackagesError(`It needs more packages. Run \`npm install ${missing}\`.`);
}

function isInstalled(name: string): boolean {
  try {
    return import.meta.resolve(name) !== '';
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ERR_MODULE_NOT_FOUND') return false;
    throw cause;
  }
}
