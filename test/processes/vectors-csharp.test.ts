// The C# client against the test vectors.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { compileCSharp, CSHARP, librarySources, startMono, withoutMono } from '../support/mono.ts';
import { lineDriver, runAllVectors } from '../support/vectors/runner.ts';

async function run(t: TestContext, option: string, culture: string): Promise<void> {
  const program = await compileCSharp(t, 'vectors.exe', [...librarySources(), ...globSync(join(CSHARP, 'tests/vectors/*.cs'))], option);
  await runAllVectors(t, lineDriver(startMono(t, program, culture)));
}

test('the C# client passes the vectors', { skip: withoutMono }, (t) => run(t, '-checked-', 'invariant'));

test('the C# client passes the vectors with overflow checks, in a culture that writes numbers differently', { skip: withoutMono }, (t) => run(t, '-checked+', 'awkward'));
