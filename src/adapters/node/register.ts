// `node --import bluemarble/register` lets a program import data files, as a world file does.
//
// `bluemarble test` passes it to Node's test runner.
import { registerDataImports } from './data-imports.ts';

registerDataImports();
