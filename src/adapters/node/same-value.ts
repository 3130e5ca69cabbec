// Gives Node's deep comparison to the rooms that run only in Node.js, and may import no module of it.
//
// Unlike a comparison of JSON texts, it ignores the order of fields. But it counts prototypes, and fields with `undefined`.
export { isDeepStrictEqual } from 'node:util';
