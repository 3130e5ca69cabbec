// Describes the query by which a merge counts the rows that stay in a realm's region and zones.
import { shape } from '../calls/call-shape.ts';
import { type Infer, integer, list, nothing, object, oneOf, text } from '../schema.ts';
import { REALMS } from './realms.ts';

const MANY = Number.MAX_SAFE_INTEGER;

/** `of` is `feature.table`. A hand-written feature has no tables, so it reports one `state` under its own name. */
const counted = object({ of: text(1, MANY), unit: oneOf(['row', 'edited tile', 'state']), count: integer(1, MANY) });
export type CountedRows = Infer<typeof counted>;

export const COUNT_ROWS = { name: `${REALMS}.rows`, shape: shape(nothing, list(counted, MANY), []) };
