// Gives fast-check its seed, which it would otherwise take from the clock. `tools/test.ts` loads this before each file.
//
// The quick and long sets always play the same cases. The whole suite looks for new ones, by the commit's hash.
import * as fc from 'fast-check';
import { untilNight } from './nightly.ts';
import { SAMPLE } from './sample.ts';

fc.configureGlobal({ seed: untilNight === false ? SAMPLE : 1 });

// Processes that the tests start inherit these flags.
process.execArgv = process.execArgv.filter((flag) => !flag.includes(import.meta.url));
