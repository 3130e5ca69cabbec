import assert from 'node:assert/strict';
import test from 'node:test';
import { againLine, describeStop, exitCodeOf } from '../../src/chaos/leave-traces.ts';
import { NEMESES } from '../../src/chaos/schedule.ts';

const OPTIONS = {
  command: 'npm run bluemarble -- fault chaos',
  forMs: 60_000,
  seed: 7,
  nemeses: NEMESES,
  clients: 12,
  world: undefined,
  out: '/tmp/out',
  basePort: undefined,
  isFight: false,
  isWan: false,
  isKernel: false,
};

test('a drill that its operator ended is not OK, and one that saw a promise broken says so', () => {
  const codes = (['ok', 'violated', 'unknown'] as const).map((verdict) => {
    return [exitCodeOf(verdict, false), exitCodeOf(verdict, true)];
  });
  assert.deepEqual(codes, [
    [0, 130],
    [1, 1],
    [3, 130],
  ]);
});

test('a drill that was ended says how much of it was drilled', () => {
  assert.match(describeStop(4_210, 60_000), /^stopped: 4\.2 s of 1 min 00 s were drilled/);
  assert.match(describeStop(-3, 60_000), /^stopped: 0\.0 s of/);
  assert.match(describeStop(61_000, 60_000), /^stopped: 1 min 00 s of 1 min 00 s/);
});

test('the line to have a drill again holds all that shapes it, as a shell takes it', () => {
  assert.equal(
    againLine(OPTIONS),
    'again: npm run bluemarble -- fault chaos --for 60s --seed 7 --clients 12 --out /tmp/out',
  );
  const nemeses = ['kill', 'stop'] as const;
  const faults = { nemeses, isFight: true, isWan: true, isKernel: true };
  const own = { ...faults, world: { file: '/my world.ts' }, basePort: 31_000, out: "/tmp/it's mine" };
  assert.equal(
    againLine({ ...OPTIONS, ...own }),
    'again: npm run bluemarble -- fault chaos --for 60s --seed 7 --fight --nemesis kill,stop --wan --kernel ' +
      "--world '/my world.ts' --clients 12 --port 31000 --out '/tmp/it'\\''s mine'",
  );
});
