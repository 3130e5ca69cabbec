// `bluemarble/client` against the test vectors. The driver replaces the global clock, so this file has its own process.
import test from 'node:test';
import { runAllVectors } from '../../support/vectors/runner.ts';
import { typescriptDriver } from '../../support/vectors/typescript-driver.ts';

test('the TypeScript client passes the vectors', (t) => runAllVectors(t, typescriptDriver(t)));
