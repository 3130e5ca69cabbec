// A studio's world for generated C# types: the auction of the examples, every form, and things in sight.
import { feature, t, table, takes, world } from 'bluemarble';
import { auction } from '../../../examples/auction.ts';
import { trees } from './every-form.ts';
import { DEMO_OPTIONS } from '../demo-options.ts';

const garden = feature('regional', {
  herbs: table({ id: t.id, place: t.place, kind: t.word('mint', 'sage').seen, worth: t.int }),
}).commands({
  sow: takes({ place: t.place }, ({ herbs }, { place }) => void herbs.insert({ place, kind: 'sage', worth: 9 })),
});

export default world({ auction, trees, garden }, DEMO_OPTIONS);
