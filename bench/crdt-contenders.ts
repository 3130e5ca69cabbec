// Who takes part in `npm run bench -- crdt`: ours, plain structures, and document engines of the field.
//
// All do the same operations on a set, a counter or a map. An engine without such a type uses its nearest,
// and its name says so.
import { decode, encode, GCounter, LWWRegister, ORMap, ORSet, type State } from '../src/protocols/crdt/index.ts';
import { Automerge, type AutomergeDoc, Loro, Y } from './crdt-engines.ts';

export type Job = 'set' | 'counter' | 'map';

/** One replica's copy. */
export interface Copy {
  /** The operation with this number, on this key. */
  act(key: number, number: number): void;
  /** Makes one transaction of all that `run` does. Returns what the others have to join. */
  transact(run: () => void): Uint8Array;
  join(delta: Uint8Array): void;
  /** The same on all copies that have joined the same. */
  sum(): number;
}

export interface Contender {
  readonly name: string;
  open(replica: number): Copy;
}

const NOTHING: Uint8Array = new Uint8Array();
const NOW_MS = 1_800_000_000_000;
const isRemoval = (number: number): boolean => number % 3 === 2;
const amountOf = (number: number): number => number % 5;
const valueOf = (number: number): number => number % 100;

/** Tells nobody, and so shows what the operations themselves cost. */
function plain(name: string, start: () => Pick<Copy, 'act' | 'sum'>): Contender {
  const transact: Copy['transact'] = (run) => {
    run();
    return NOTHING;
  };
  return { name, open: () => ({ ...start(), transact, join: () => {} }) };
}

/** `act` changes the state, at a time that moves on with each transaction. */
function ours(state: State, act: (key: number, number: number, nowMs: number) => void, sum: () => number): Copy {
  let nowMs = NOW_MS;
  return {
    act: (key, number) => act(key, number, nowMs),
    transact: (run) => {
      nowMs += 1;
      state.begin();
      run();
      return encode(state.commit());
    },
    join: (bytes) => {
      const delta = decode(state, bytes, { nowMs: NOW_MS * 2 });
      if (delta.kind === 'rejected') throw new Error(delta.reason);
      state.join(delta.value);
    },
    sum,
  };
}

function yjs(job: Job): Contender {
  return {
    name: `Yjs, ${job === 'counter' ? 'a count of each replica in a Y.Map' : 'Y.Map'}`,
    open: (replica) => {
      const doc = new Y.Doc();
      doc.clientID = replica;
      const map = doc.getMap('all');
      const acts: Record<Job, Copy['act']> = {
        set: (key, number) => void (isRemoval(number) ? map.delete(`${key}`) : map.set(`${key}`, 1)),
        counter: (_, number) => void map.set(`${replica}`, (map.get(`${replica}`) ?? 0) + amountOf(number)),
        map: (key, number) => void map.set(`${key}`, valueOf(number)),
      };
      return {
        act: acts[job],
        transact: (run) => {
          let update: Uint8Array = NOTHING;
          const hear = (bytes: Uint8Array): void => void (update = bytes);
          doc.on('update', hear);
          doc.transact(run);
          doc.off('update', hear);
          return update;
        },
        join: (update) => Y.applyUpdate(doc, update),
        sum: () => (job === 'counter' ? [...map.values()].reduce((a, b) => a + b, 0) : map.size),
      };
    },
  };
}

function loro(job: Job): Contender {
  return {
    name: `Loro, ${job === 'counter' ? 'LoroCounter' : 'LoroMap'}`,
    open: (replica) => {
      const doc = new Loro.LoroDoc();
      doc.setPeerId(BigInt(replica));
      const [map, counter] = [doc.getMap('all'), doc.getCounter('count')];
      const acts: Record<Job, Copy['act']> = {
        set: (key, number) => (isRemoval(number) ? map.delete(`${key}`) : map.set(`${key}`, true)),
        counter: (_, number) => counter.increment(amountOf(number)),
        map: (key, number) => map.set(`${key}`, valueOf(number)),
      };
      return {
        act: acts[job],
        transact: (run) => {
          const from = doc.oplogVersion();
          run();
          doc.commit();
          return doc.export({ mode: 'update', from });
        },
        join: (update) => void doc.import(update),
        sum: () => (job === 'counter' ? counter.value : map.size),
      };
    },
  };
}

function automerge(job: Job): Contender {
  const begun = Automerge.save(Automerge.from({ all: {}, count: new Automerge.Counter() }, 'ff'));
  return {
    name: `Automerge, ${job === 'counter' ? 'Counter' : 'an object'}`,
    open: (replica) => {
      let doc = Automerge.load(begun, replica.toString(16).padStart(4, '0'));
      let draft: AutomergeDoc = doc;
      const acts: Record<Job, Copy['act']> = {
        set: (key, number) => {
          if (isRemoval(number)) delete draft.all[key];
          else draft.all[key] = 1;
        },
        counter: (_, number) => void draft.count.increment(amountOf(number)),
        map: (key, number) => void (draft.all[key] = valueOf(number)),
      };
      return {
        act: acts[job],
        transact: (run) => {
          const before = doc;
          doc = Automerge.change(doc, (proxy) => {
            draft = proxy;
            run();
          });
          return doc === before ? NOTHING : (Automerge.getLastLocalChange(doc) ?? NOTHING);
        },
        join: (change) => {
          [doc] = Automerge.applyChanges(doc, [change]);
        },
        sum: () => (job === 'counter' ? doc.count.value : Object.keys(doc.all).length),
      };
    },
  };
}

/** The plain one comes first. */
export const CONTENDERS: Readonly<Record<Job, readonly Contender[]>> = {
  set: [
    plain('Set', () => {
      const set = new Set<number>();
      return { act: (key, number) => void (isRemoval(number) ? set.delete(key) : set.add(key)), sum: () => set.size };
    }),
    {
      name: 'ORSet',
      open: (replica) => {
        const set = new ORSet<number>();
        const act: Copy['act'] = (key, number) => {
          if (isRemoval(number)) set.remove(replica, key);
          else set.add(replica, key);
        };
        return ours(set.state, act, () => set.size);
      },
    },
    yjs('set'),
    loro('set'),
    automerge('set'),
  ],
  counter: [
    plain('Map', () => {
      const map = new Map<number, number>();
      return { act: (key, number) => void map.set(key, (map.get(key) ?? 0) + amountOf(number)), sum: () => map.size };
    }),
    {
      name: 'GCounter',
      open: (replica) => {
        const counter = new GCounter();
        return ours(
          counter.state,
          (_, number) => void counter.add(replica, amountOf(number)),
          () => counter.value,
        );
      },
    },
    yjs('counter'),
    loro('counter'),
    automerge('counter'),
  ],
  map: [
    plain('Map', () => {
      const map = new Map<number, number>();
      return { act: (key, number) => void map.set(key, valueOf(number)), sum: () => map.size };
    }),
    {
      name: 'ORMap of LWWRegister',
      open: (replica) => {
        const map = new ORMap<LWWRegister, number>(LWWRegister);
        const act = (key: number, number: number, nowMs: number): void => {
          map.at(key).set(replica, valueOf(number), nowMs);
        };
        return ours(map.state, act, () => map.size);
      },
    },
    yjs('map'),
    loro('map'),
    automerge('map'),
  ],
};
