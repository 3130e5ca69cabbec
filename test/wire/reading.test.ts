// What supervisors read in copies, on its way.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  decodeReadings,
  encodeReadings,
  parseReadingQuery,
  READINGS_MAX,
  readingQuery,
} from '../../src/wire/calls/reading.ts';

test('queries and replies arrive as they were', () => {
  const queries = [Uint8Array.of(0, 1, 255), Uint8Array.of(16)];
  const parsed = parseReadingQuery(readingQuery({ log: 'economy-2', queries }));
  assert.deepEqual(parsed, { log: 'economy-2', queries });
  assert.deepEqual(decodeReadings(encodeReadings(queries)), queries);
});

test('what no supervisor asks is refused', () => {
  const tooMany = `log=economy${'&ask=00'.repeat(READINGS_MAX + 1)}`;
  for (const query of [
    '',
    'economy',
    'ask=00',
    'log=economy&ask=',
    'log=economy&ask=0',
    'log=economy&ask=0g',
    'log=economy&00',
    tooMany,
  ]) {
    assert.throws(() => parseReadingQuery(query), /ask with log=NAME/, query);
  }
});
