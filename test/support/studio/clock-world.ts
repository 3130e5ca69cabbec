// A world whose rules use what each copy has another of.
import { feature, t, table, world } from 'bluemarble';
import { DEMO_OPTIONS } from '../demo-options.ts';

export const odd = feature('linearizable', { notes: table({ note: t.id, at: t.time }) })
  .commands({
    clock: ({ notes }) => notes.insert({ at: Date.now() }),
    date: ({ notes }) => notes.insert({ at: new Date().getTime() }),
    chance: () => Math.floor(Math.random() * 6),
    timer: () => {
      setTimeout(() => {}, 1);
    },
    fair: ({ notes, now, random }) => notes.insert({ at: new Date(now).getTime() + random.int(0, 0) }),
  })
  .queries({ age: ({ notes }) => Date.now() - (notes.get(1)?.at ?? 0) });

export default world({ odd }, DEMO_OPTIONS);
