// Faults planted in features without one order: how their copies tell each other, wait for each other and merge.
//
// `all.ts` lists them; `test/protocols/gossip/planted-faults.test.ts` finds those of the protocol, too.
import type { PlantedFault } from './fault.ts';

/** What copies of a store say to each other, and what their states are made of. */
export const inSpread: readonly PlantedFault[] = [
  {
    name: 'removed-value-kept',
    what: 'a copy keeps a value though others have seen it and have it no more',
    changes: [
      {
        file: 'protocols/crdt/dot-store.ts',
        from: `(order === 0 || isUnseen(mine, row, theirs))`,
        to: `(order <= 0 || isUnseen(mine, row, theirs))`,
      },
    ],
  },
  {
    name: 'copy-counted-twice',
    what: 'a copy that holds a change is counted twice towards a quorum',
    changes: [
      {
        file: 'protocols/gossip/gossip.ts',
        from: `.map(({ holds }) => holds).sort`,
        to: `.flatMap(({ holds }) => [holds, holds]).sort`,
      },
    ],
  },
  {
    name: 'read-not-repaired',
    what: 'what a read at a quorum shows is not written to the copies that lacked it',
    changes: [
      {
        file: 'protocols/gossip/gossip.ts',
        from: `    if (this.#replica.isAllIn(seen)) this`,
        to: `    if (seen.length > 0) this`,
      },
    ],
  },
  {
    name: 'repair-awaits-one-less',
    what: 'a read at a quorum is answered while the last copy of it is still being repaired',
    changes: [
      {
        file: 'protocols/gossip/gossip.ts',
        from: `holding.size + 1 < needs`,
        to: `holding.size + 2 < needs`,
      },
    ],
  },
];

/** Of the same, what the simulator finds too seldom: `test/protocols/gossip` has schedules of its own for it. */
export const inSwarm: readonly PlantedFault[] = [
  {
    name: 'gap-in-stream-unseen',
    what: 'a copy that missed a part of what another one told says that it holds all of it',
    changes: [
      {
        file: 'protocols/gossip/gossip.ts',
        from: `    if (number !== peer.inNumber + 1) return`,
        to: `    if (number <= peer.inNumber) return`,
      },
    ],
  },
  {
    name: 'blank-copy-counted',
    what: 'a copy that has lost its disk answers reads at a quorum before others have brought it level',
    changes: [
      {
        file: 'protocols/gossip/gossip.ts',
        from: `    if (!replica.isOpen) return;`,
        to: ``,
      },
    ],
  },
];

/** What a node does with a copy of a store. */
export const inStores: readonly PlantedFault[] = [
  {
    name: 'store-answers-before-disk',
    what: 'a copy answers callers, and tells others, before its disk has what it did',
    changes: [
      {
        file: 'runtime/store-copy.ts',
        from: `    if (isStaged) this.#afterFlush.flush(steps);`,
        to: `    if (isStaged) {
      for (const step of steps) step();
      this.#afterFlush.flush([]);
    }`,
      },
    ],
  },
  {
    name: 'shared-answer-dropped',
    what: "a copy doesn't remember the answers that other copies send",
    changes: [
      {
        file: 'world/convergent/states.ts',
        from: `for (const answer of record.answers) this.#sessions.learn(answer);`,
        to: ``,
      },
    ],
  },
];

/** Seeded worlds seldom repeat a delta after its removal, so a scenario does. */
export const inRemovals: readonly PlantedFault[] = [
  {
    name: 'removed-value-comes-back',
    what: 'a copy takes a value that it has seen and has no more, when another one still has it',
    changes: [
      {
        file: 'protocols/crdt/dot-store.ts',
        from: `else if (isUnseen(theirs, others, mine)) kept`,
        to: `else if (order > 0) kept`,
      },
    ],
  },
];
