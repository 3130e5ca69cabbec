// The README's first example runs unchanged in a large world.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { type AnyCalls, simulate } from 'bluemarble/test';
import type { Feature } from '../../src/world/core/feature.ts';
import { studioFolder } from '../support/studio-folder.ts';

test("the README's shop sells each player 20 torches on eight shards", async (context) => {
  const [, source = ''] =
    /```ts\n(.*?)```/s.exec(readFileSync(new URL('../../README.md', import.meta.url), 'utf8')) ?? [];
  const file = join(studioFolder(context), 'world.ts');
  writeFileSync(file, source);
  const { default: shop } = (await import(pathToFileURL(file).href)) as { readonly default: readonly Feature[] };
  const game = await simulate(shop, { shards: 8 });
  for (let player = 1; player <= 8; player++) {
    const me = await game.player<AnyCalls>(`player${player}`);
    const outcomes = await Promise.all(Array.from({ length: 21 }, async () => me['shop']?.['buyTorch']?.({})));
    assert.equal(outcomes.filter((outcome) => outcome?.kind === 'done').length, 20);
    assert.partialDeepStrictEqual(outcomes, [{ kind: 'rejected', reason: 'not-enough-gold' }]);
    assert.partialDeepStrictEqual(await me['holdings']?.['mine']?.(), { value: { gold: 0 } });
  }
  game.check();
});
