// What a studio's developer reads when a test fails: the seed, what happened, and the error of the rule itself.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import { tollWorld } from '../../support/toll-feature.ts';

test('a failed assertion is thrown as it is, with the seed and a timeline in its message', async () => {
  const failed = simulate(tollWorld(), { seed: 5 }, async (game) => {
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await ann.tolls.pay({ gold: 3 });
    game.kill('leader of economy');
    assert.deepEqual(await bob.tolls.pay({ gold: 4 }).orThrow(), { paid: 8 });
  });
  await assert.rejects(failed, (error: assert.AssertionError) => {
    assert.ok(error instanceof assert.AssertionError);
    assert.deepEqual([error.actual, error.expected], [{ paid: 7 }, { paid: 8 }]);
    for (const shown of [error.message, error.stack ?? '']) {
      assert.match(shown, /^seed 5: /m);
      assert.match(shown, /^ {2}0:00:\d\d\.\d{3} {2}ann +tolls\.pay\(\{ gold: 3 \}\) → \{ paid: 3 \}$/m);
      assert.match(shown, /^ .* world +the leader of economy is killed: node \d$/m);
      assert.match(shown, /^ .* node \d +leads economy in term \d+$/m);
      assert.match(shown, /^ .* bob +tolls\.pay\(\{ gold: 4 \}\) → \{ paid: 7 \} after \d+ ms$/m);
    }
    return true;
  });
});

test('under Node’s own runner a test needs no function around it to fail with the timeline', () => {
  const program = `import assert from 'node:assert/strict';
    import test from 'node:test';
    import { simulate } from 'bluemarble/test';
    import { tollWorld } from ${JSON.stringify(new URL('../../support/toll-feature.ts', import.meta.url).href)};
    const paid = async (gold) => {
      const game = await simulate(tollWorld({ dueMs: 50, due: () => { if (gold === 2) throw new RangeError('no such hour'); } }), { seed: 5 });
      const ann = await game.player('ann');
      assert.deepEqual(await ann.tolls.pay({ gold }).orThrow(), { paid: gold === 1 ? 7 : gold });
      for (let call = 0; call < 100; call++) await ann.tolls.paid();
    };
    test('asserted', () => paid(1));
    test('never looked at', () => paid(2));
    test('sound', () => paid(3));`;
  const { NODE_TEST_CONTEXT: _, ...environment } = process.env;
  const words = [
    ...process.execArgv.filter((word) => !word.startsWith('--test')),
    '--test-reporter=tap',
    '--input-type=module',
    '--eval',
    program,
  ];
  const { stdout, stderr } = spawnSync(process.execPath, words, {
    cwd: import.meta.dirname,
    encoding: 'utf8',
    env: environment,
  });
  assert.match(
    stdout,
    /^not ok 1 - asserted$[^]*seed 5: [^]*tolls\.pay\(\{ gold: 1 \}\) → \{ paid: 1 \}[^]*^not ok 2 - never looked at$[^]*no such hour[^]*^ok 3 - sound$/m,
    stderr,
  );
});

test('a call that is not done and was to throw says so, with the seed', async () => {
  const game = await simulate(tollWorld(), { seed: 6 });
  const ann = await game.player('ann');
  await assert.rejects(ann.tolls.pay({ gold: 0 }).orThrow(), {
    name: 'CallError',
    reason: 'too-little',
    message: /too-little[^]*^seed 6: [^]*ann/m,
  });
});

test('what a rule throws comes out of the call itself, with the line of the rule', async () => {
  const own = new TypeError('the bridge is down');
  const game = await simulate(
    tollWorld({
      rule: () => {
        throw own;
      },
    }),
  );
  const ann = await game.player('ann');
  await assert.rejects(
    async () => ann.tolls.try(),
    (error) => error === own,
  );
  // Nothing of it has happened, and the world goes on.
  assert.deepEqual(await ann.tolls.pay({ gold: 1 }).orThrow(), { paid: 1 });
  game.check();
});

test('waiting in a rule throws what to use instead, at the line of the rule', async () => {
  for (const [rule, sentence] of [
    [() => setTimeout(() => {}, 1), /calls setTimeout\(\).*into \.at\(\)/],
    [() => Promise.resolve(), /tolls\.try waits for something/],
  ] as const) {
    const game = await simulate(tollWorld({ rule }));
    const ann = await game.player('ann');
    await assert.rejects(
      async () => ann.tolls.try(),
      (error: Error) => {
        assert.match(error.message, sentence);
        if (!sentence.source.includes('waits'))
          assert.match(error.stack?.split('\n    at ')[1] ?? '', /failures\.test\.ts/);
        return true;
      },
    );
  }
});

test("a hand-written rule's clocks give the log's time, and all copies draw the same numbers", async () => {
  const seen = new Set<string>();
  const rule = (nowMs: number): void =>
    void seen.add(`${Date.now() - nowMs} ${new Date().getTime() - nowMs} ${Math.random()}`);
  const game = await simulate(tollWorld({ rule }));
  await (await game.player('ann')).tolls.try().orThrow();
  game.check();
  assert.match([...seen].join(), /^0 0 0\.\d+$/);
  assert.ok(Math.random() < 1 && Date.now() > 0, 'outside of rules all is as it was');
});

test('what due work throws is thrown where the test lets time pass', async () => {
  const game = await simulate(
    tollWorld({
      due: () => {
        throw new RangeError('no such hour');
      },
    }),
  );
  const ann = await game.player('ann');
  await ann.tolls.pay({ gold: 1 }).orThrow();
  await assert.rejects(game.pass('2 h'), { name: 'RangeError', message: /no such hour[^]*seed 1/ });
  await game.pass('1 s');
});

test('what due work throws fails a test that looks at nothing', async () => {
  const missed = simulate(
    tollWorld({
      dueMs: 50,
      due: () => {
        throw new RangeError('no such hour');
      },
    }),
    { seed: 3 },
    async (game) => {
      const ann = await game.player('ann');
      await ann.tolls.pay({ gold: 1 }).orThrow();
      game.kill('leader of economy');
      for (let call = 0; call < 100; call++) await ann.tolls.paid();
    },
  );
  await assert.rejects(missed, /no such hour[^]*seed 3/);
});

test('copies that come to different states break a guarantee, which is named', async () => {
  let copies = 0;
  const uneven = tollWorld({ rule: () => ((copies += 1) % 2 === 0 ? { kind: 'rejected', reason: 'odd' } : undefined) });
  const failed = simulate(uneven, { seed: 11 }, async (game) => {
    const ann = await game.player('ann');
    await ann.tolls.try();
    await game.pass('1 s');
    game.check();
  });
  await assert.rejects(failed, /a guarantee is broken[^]*economy[^]*seed 11/);
});
