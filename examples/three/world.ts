// The features of this world. The page calls them by the names that they have here: `me.valley.strike()`.
import { world } from 'bluemarble';
import { valley } from './rules/valley.ts';

export default world({ valley }, { stock: [] });
