// What the nodes of a drill write down of features without one order: it says which changes each answer told of,
// and the history that comes of it is judged.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../src/base/id.ts';
import { type Loss, StoreBook } from '../../src/chaos/store-book.ts';
import { type StoreReplay, storeTruth } from '../../src/chaos/store-truth.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { CHANGES } from '../../src/verify/changes/changes.ts';
import { HistoryReader } from '../../src/verify/history.ts';
import { type Report, reportOf } from '../../src/verify/report.ts';
import type { AckLevel } from '../../src/wire/calls/levels.ts';
import { bondsFeature } from '../support/bonds-feature.ts';
import { Stores } from '../support/stores.ts';

const [NA, WEST, EU, ASIA] = [nodeId(6), nodeId(7), nodeId(8), nodeId(9)];

type Where = readonly [node: NodeId, player: number];

/** Stores whose players' calls are entered in a book as a drill does it. */
class Drilled {
  readonly stores: Stores = new Stores({ features: [bondsFeature('tunable')] });
  readonly book: StoreBook = new StoreBook();

  ask(where: Where, f: string, args: unknown, level: AckLevel): void {
    assert.equal(this.#enter(where, { f, args, level }), 'done');
  }

  refused(where: Where, f: string, args: unknown): void {
    assert.equal(this.#enter(where, { f, args, level: 'all' }), 'rejected');
  }

  #enter(
    where: Where,
    { f, args, level }: { readonly f: string; readonly args: unknown; readonly level: AckLevel },
  ): unknown {
    const { clock } = this.stores;
    const askedMs = clock.monotonicMs();
    const outcome = this.stores.now(where, f, args, { level });
    const kind = f === 'bonds.of' ? 'query' : 'command';
    const call = { process: String(where[1]), f, kind, args, level, order: this.stores.lastOrder } as const;
    this.book.answered({ ...call, askedMs, answeredMs: clock.monotonicMs() });
    clock.advance(1);
    return outcome?.kind;
  }

  truth(): StoreReplay {
    const features = this.stores.features;
    return storeTruth({
      topology: seedTopology({ world: 'drilled' }),
      features,
      own: features,
      taken: this.stores.tapped,
    });
  }

  judged(truth: StoreReplay, losses: readonly Loss[] = []): Report {
    const reader = new HistoryReader();
    reader.event({ type: 'init', model: CHANGES, value: { copies: truth.copies } });
    for (const line of this.book.lines(truth, { losses, beganMs: 0 })) reader.event(JSON.parse(JSON.stringify(line)));
    return reportOf(reader.finish(), CHANGES);
  }
}

function drill(): Drilled {
  const drilled = new Drilled();
  const { stores } = drilled;
  drilled.ask([EU, 1], 'bonds.bind', { to: 2, note: 'a friend' }, 'quorum');
  drilled.ask([NA, 2], 'bonds.of', { player: 1 }, 'quorum');
  stores.part([ASIA]);
  drilled.ask([ASIA, 3], 'bonds.bind', { to: 1, note: 'alone' }, 'one');
  drilled.ask([WEST, 1], 'bonds.part', { to: 2 }, 'quorum');
  stores.kill(WEST);
  stores.restart(WEST);
  stores.heal();
  stores.clock.advance(1_500);
  drilled.ask([WEST, 2], 'bonds.of', { player: 1 }, 'quorum');
  stores.clock.advance(100);
  return drilled;
}

test('what copies wrote down explains every answer, and nothing is missing at any of them', () => {
  const drilled = drill();
  const truth = drilled.truth();
  assert.deepEqual([truth.copies, truth.wrong, truth.differing], [4, [], []]);
  const report = drilled.judged(truth);
  assert.deepEqual([report.verdict, report.operations], ['ok', 9], JSON.stringify(report.invariants));
});

test('a call that is refused tells of no change, though a later one names the same place', () => {
  const drilled = new Drilled();
  drilled.refused([EU, 1], 'bonds.bind', { to: 1, note: 'oneself' });
  drilled.ask([NA, 2], 'bonds.of', { player: 1 }, 'quorum');
  drilled.ask([EU, 1], 'bonds.bind', { to: 2, note: 'a friend' }, 'quorum');
  drilled.stores.clock.advance(100);
  const report = drilled.judged(drilled.truth());
  assert.equal(report.verdict, 'ok', JSON.stringify(report.invariants));
});

test('a try that died with its copy is not taken for the repeat that another copy answered at the same place', () => {
  const drilled = new Drilled();
  const { stores } = drilled;
  const args = { to: 2, note: 'a friend' };
  const unanswered = stores.ask([EU, 1], 'bonds.bind', args, { level: 'quorum' });
  stores.kill(EU);
  drilled.ask([NA, 1], 'bonds.bind', args, 'quorum');
  stores.restart(EU);
  stores.clock.advance(1_500);
  drilled.ask([WEST, 2], 'bonds.of', { player: 1 }, 'quorum');
  stores.clock.advance(100);
  assert.deepEqual(unanswered, []);
  const report = drilled.judged(drilled.truth());
  assert.equal(report.verdict, 'ok', JSON.stringify(report.invariants));
});

test('a change that one copy lacks in the end is told, with the feature', () => {
  const drilled = drill();
  const truth = drilled.truth();
  const ends = truth.ends.map((end) => (end.copy === String(NA) ? { ...end, changes: end.changes.slice(1) } : end));
  const report = drilled.judged({ ...truth, ends });
  assert.equal(report.verdict, 'violated');
  assert.match(report.invariants.flatMap(({ broken }) => broken).join('\n'), /6 lacks change \d+ of bonds/);
});

test('an answer that misses what a quorum had is told, unless a disk was being lost', () => {
  const drilled = drill();
  const truth = drilled.truth();
  const reported: StoreReplay['reported'] = (call) => (call.f === 'bonds.of' ? [] : truth.reported(call));
  assert.equal(drilled.judged({ ...truth, reported }).verdict, 'violated');
  assert.equal(drilled.judged({ ...truth, reported }, [{ fromMs: 0, toMs: 60_000 }]).verdict, 'ok');
});
