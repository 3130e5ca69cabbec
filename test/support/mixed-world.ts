// A studio's world of both forms: the auction of the authoring API, and a candle that was written by hand.
import { world } from 'bluemarble';
import { auction, waves } from './auction-world.ts';
import { candle } from './candle-feature.ts';
import { DEMO_OPTIONS } from './demo-options.ts';

export default world({ waves, auction }, DEMO_OPTIONS, candle('linearizable', true));
