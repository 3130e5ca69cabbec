// Runs the pure tests of the simulator and the services in one process.
import { importTests, isOfSimulator } from './import-tests.ts';

await importTests(isOfSimulator);
