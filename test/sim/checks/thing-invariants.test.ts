// When the simulator accepts that rules see a player leap.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import type { CopiedSpace } from '../../../src/services/regions/region-copies.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { ThingInvariants, type ThingSetting } from '../../../src/sim/wilds/thing-invariants.ts';

const FAR = 1_000_000;

/** The player appears somewhere in one second. `looks` has the latitude that rules see in each other second. */
function verdictOf(appearedSecond: number, looks: Readonly<Record<number, number>>): string {
  const [queue, verdicts] = [{ nowUs: 0 }, new Verdicts()];
  const setting = { topology: { regions: [] }, histories: new Map(), queue, verdicts };
  const checks = new ThingInvariants(setting as unknown as ThingSetting);
  checks.appearedUs = () => appearedSecond * 1e6;
  const seenAt = (): unknown => ({ lat: looks[queue.nowUs / 1e6], lon: 0 });
  const space = checks.watched({ seenAt } as unknown as CopiedSpace, () => true);
  for (const second of Object.keys(looks)) {
    queue.nowUs = Number(second) * 1e6;
    space.seenAt(101, playerId(7));
  }
  return verdicts.first?.invariant ?? 'ok';
}

test('a new primary may accept a leap that rules look at later, or that a former stay has hidden', () => {
  assert.equal(verdictOf(6, { 0: 0, 8: 100, 13: FAR }), 'ok');
  assert.equal(verdictOf(2, { 0: 0, 1: 100, 8: 100, 9: FAR }), 'ok');
});

test('rules may see no leap at an older primary, or of a player who has only walked', () => {
  assert.equal(verdictOf(14, { 0: 0, 13: 0, 15: FAR }), 'LOOK');
  assert.equal(verdictOf(2, { 0: 0, 8: 100, 9: FAR }), 'LOOK');
});
