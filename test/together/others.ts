// Runs the pure tests that `simulator.ts` leaves out, in one process.
import { importTests, isOfSimulator } from './import-tests.ts';

await importTests((path) => !isOfSimulator(path));
