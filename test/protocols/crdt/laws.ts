// The laws of convergent types. Each is a function of a drawn script that throws when it is broken.
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { encode, RecentDeltas, State } from '../../../src/protocols/crdt/index.ts';
import type { Dots, Store } from '../../../src/protocols/crdt/dot-store.ts';
import { History, type Machinery, type Regime, type Replica } from './history.ts';
import type { Subject } from './subjects.ts';

type Law = (subject: Subject, machinery: Machinery, script: readonly number[]) => void;

const CAUSAL: Regime = { isCausal: true, restarts: false };
const ANYHOW: Regime = { isCausal: false, restarts: false };
const STEPS_MAX = 14;
const STEP_MAX = 2 ** 24;
const SEED = 1;

export const LAWS = {
  'joins commute, associate and are idempotent': (subject, machinery, script) => {
    const history = new History(subject, machinery).play(script, ANYHOW);
    const deltas = history.operations.map(({ delta }) => delta);
    const parts = [...deltas.slice(-3), ...history.replicas.map(({ copy }) => copy.state)];
    const joined = (...states: readonly (State | undefined)[]): State => {
      const whole = new State(subject.type.shape, { listsRemoved: true });
      for (const state of states) if (state !== undefined) machinery.join(whole, state);
      return whole;
    };
    for (const [i, a] of parts.entries()) {
      const b = parts[(i + 1) % parts.length];
      const c = parts[(i + 2) % parts.length];
      const all = describe(joined(a, b, c));
      assert.equal(describe(joined(c, b, a)), all);
      assert.equal(describe(joined(a, joined(b, c))), all);
      assert.equal(describe(joined(a, b, c, a, joined(a, b))), all);
    }
  },

  'a delta does what the full state does': (subject, machinery, script) => {
    const before = new History(subject, machinery).play(script.slice(0, -1), CAUSAL);
    const after = new History(subject, machinery).play(script, CAUSAL);
    const delta = after.operations[before.operations.length]?.delta;
    if (delta === undefined) return;
    const actor = (script.at(-1) ?? 0) % before.replicas.length;
    for (const [i, { copy }] of before.replicas.entries()) {
      const whole = copyOf(copy.state);
      whole.join(after.replicas[actor]?.copy.state as State);
      // The others may lack more than the last change: they get what the replica knew before.
      if (i !== actor) machinery.join(copy.state, before.replicas[actor]?.copy.state as State);
      machinery.join(copy.state, delta);
      assert.equal(describe(copy.state), describe(whole));
    }
  },

  'order, loss with resending, and duplicates change nothing': (subject, machinery, script) => {
    const history = new History(subject, machinery).play(script, ANYHOW);
    const { operations, replicas } = history;
    for (const replica of replicas) for (const each of operations) history.deliver(replica, each);
    const [first, ...others] = replicas.map(({ copy }) => describe(copy.state));
    for (const other of others) assert.equal(other, first);
    assert.deepEqual(replicas[0]?.copy.show(), subject.expected(new Set(operations)));
  },

  'the value is what the visible operations say': (subject, machinery, script) => {
    new History(subject, machinery).play(script, CAUSAL, ({ copy, known }) => {
      assert.deepEqual(copy.show(), subject.expected(known));
    });
  },

  'bytes keep the whole state': (subject, machinery, script) => {
    const { operations, replicas } = new History(subject, machinery).play(script, ANYHOW);
    for (const state of [...operations.map(({ delta }) => delta), ...replicas.map(({ copy }) => copy.state)]) {
      const copy = machinery.copy(subject, state);
      assert.equal(describe(copy), describe(state));
      assert.equal(copy.listsRemoved, state.listsRemoved);
    }
  },

  'a restart at any point loses nothing acknowledged': (subject, machinery, script) => {
    const without = new History(subject, machinery).play(script, CAUSAL);
    const restarted = new History(subject, machinery).play(script, { isCausal: true, restarts: true });
    for (const [i, { copy }] of restarted.replicas.entries()) {
      assert.equal(describe(copy.state), describe(without.replicas[i]?.copy.state as State));
    }
  },

  'what a copy lacks makes it level': (subject, machinery, script) => {
    const { replicas } = new History(subject, machinery).play(script, ANYHOW);
    for (const { copy } of replicas) {
      for (const other of replicas) {
        const whole = copyOf(copy.state);
        whole.join(other.copy.state);
        const level = copyOf(copy.state);
        level.join(machinery.copy(subject, machinery.since(other.copy.state, copy.state)));
        assert.equal(describe(level), describe(whole));
      }
    }
  },

  'a transaction that is taken back leaves nothing': (subject, machinery, script) => {
    for (const replica of new History(subject, machinery).play(script, ANYHOW).replicas) {
      const { state } = replica.copy;
      const [before, bytes] = [describe(state), encode(state)];
      state.begin();
      for (const step of script) act(replica, step);
      machinery.rollback(state);
      assert.equal(describe(state), before);
      assert.deepEqual(encode(state), bytes);
    }
  },

  'a transaction has one delta with all of its changes': (subject, machinery, script) => {
    for (const replica of new History(subject, machinery).play(script, ANYHOW).replicas) {
      const { state, show } = replica.copy;
      const other = copyOf(state);
      const single = { ...replica, copy: subject.open() };
      single.copy.state.join(state);
      state.begin();
      for (const step of script) {
        assert.ok(act(replica, step)?.delta.isEmpty !== false);
        act(single, step);
      }
      const delta = machinery.commit(state);
      assert.equal(other.join(delta), !delta.isEmpty);
      assert.equal(describe(other), describe(state));
      assert.deepEqual(show(), single.copy.show());
    }
  },

  'pieces make a copy level in any order, while more is changed': (subject, machinery, script) => {
    const { replicas } = new History(subject, machinery).play(script, ANYHOW);
    const [from, to] = replicas as [Replica, Replica];
    const together = new State(subject.type.shape);
    for (const piece of machinery.pieces(from.copy.state, to.copy.state)) together.join(piece);
    assert.equal(describe(together), describe(from.copy.state.since(to.copy.state.context)));
    const whole = copyOf(to.copy.state);
    const sent: State[] = [];
    for (const piece of machinery.pieces(from.copy.state, to.copy.state)) {
      const change = act(from, script[sent.length] ?? 0);
      if (change !== undefined) sent.push(change.delta);
      sent.push(machinery.copy(subject, piece));
    }
    // From a drawn place on, backwards, and some of them again.
    const cut = (script[0] ?? 0) % (sent.length + 1);
    const level = copyOf(to.copy.state);
    for (const piece of [...sent.slice(cut), ...sent.toReversed()]) level.join(piece);
    whole.join(from.copy.state);
    assert.equal(describe(level), describe(whole));
  },

  'recent deltas give what the state would': (subject, machinery, script) => {
    const { operations, replicas } = new History(subject, machinery).play(script, ANYHOW);
    const state = new State(subject.type.shape);
    const remembered = (script[0] ?? 0) % (script.length + 1);
    const recent = new RecentDeltas(state, remembered);
    for (const { delta } of operations) {
      state.join(delta);
      machinery.remember(recent, delta);
    }
    const news = operations.slice(-remembered || operations.length);
    for (const { copy, known } of replicas) {
      const missing = recent.since(copy.state.context);
      const mayLack = operations.every((each) => known.has(each) || news.includes(each));
      assert.ok(missing !== undefined || !mayLack);
      if (missing === undefined) continue;
      const [level, whole] = [copyOf(copy.state), copyOf(copy.state)];
      level.join(missing);
      whole.join(state);
      assert.equal(describe(level), describe(whole));
    }
  },
} satisfies Record<string, Law>;

export type LawName = keyof typeof LAWS;

/** Rejects, with the shortest script found, when one of the laws is broken. */
export function uphold(laws: readonly LawName[], subject: Subject, machinery: Machinery, cases: number): Promise<void> {
  return fc.assert(propertyOf(laws, subject, machinery), { numRuns: cases, seed: SEED });
}

/** What a law says of a faulty type; undefined when it finds nothing. */
export function findFault(law: LawName, subject: Subject, machinery: Machinery): Promise<unknown> {
  const options = { numRuns: 1_000, seed: SEED, endOnFailure: true };
  return fc.assert(propertyOf([law], subject, machinery), options).catch((error: Error) => error.cause);
}

function propertyOf(laws: readonly LawName[], subject: Subject, machinery: Machinery): fc.Property<[number[]]> {
  const scripts = fc.array(fc.integer({ min: 0, max: STEP_MAX }), { maxLength: STEPS_MAX, size: 'max' });
  return fc.property(scripts, (script) => {
    for (const law of laws) LAWS[law](subject, machinery, script);
  });
}

/** One more change of a replica, which no other one hears of. */
function act({ id, copy, known }: Replica, step: number): { readonly delta: State } | undefined {
  return copy.act({ replica: id, number: step % 1_000, nowMs: 1_000 + (step % 3), known });
}

function copyOf(state: State): State {
  const copy = new State(state.shape);
  copy.join(state);
  return copy;
}

/** All of a state but how it came about, in a form of its own: not by the codec, which is judged too. */
function describe({ store, context, dots }: State): string {
  return JSON.stringify([describeStore(store, dots), context.rows]);
}

function describeStore(store: Store | undefined, dots: Dots): unknown {
  if (!(store instanceof Map)) {
    const reported: unknown[] = [];
    for (let row = store ?? 0; row > 0; row = dots.next(row)) {
      reported.push([dots.replica(row), dots.number(row), dots.value(row), dots.stamp(row)]);
    }
    return reported.length > 0 ? reported : undefined;
  }
  const there = [...store].flatMap(([key, below]) => {
    const part = describeStore(below, dots);
    return part === undefined ? [] : [JSON.stringify([key, part])];
  });
  return there.length === 0 ? undefined : there.sort();
}
