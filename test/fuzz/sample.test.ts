// The first seeds of each target of `npm run fuzz` pass.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { type Draw, moduleOf, TARGETS, type Verdict } from './target.ts';

for (const [target, { about }] of Object.entries(TARGETS)) {
  test(`parsers survive mutated ${about}`, async () => {
    const { draw } = (await import(moduleOf(target))) as { readonly draw: Draw };
    const verdicts = new Set<Verdict>();
    for (let seed = 1; seed <= 40; seed++) {
      const run = await draw(new Random(seed), seed);
      await assert.doesNotReject(
        async () => verdicts.add(await run()),
        `npm run fuzz -- ${target} --from ${seed} --cases 1`,
      );
    }
    // A target whose inputs all fail the first check would test nothing.
    assert.ok(verdicts.has('taken') && verdicts.has('refused'));
  });
}
