// What `audit` and `export` say about a gap that no mark explains.
import assert from 'node:assert/strict';
import test from 'node:test';
import { missingHistory } from '../../../src/host/audit/missing-history.ts';

const LATER = { log: 'eu', after: 40, upTo: 50 };

test("a gap at a log's start has two possible causes, and a later gap isn't blamed on the world's age", () => {
  assert.match(missingHistory([LATER], []).missing.join(), /1 to 40 of eu.*drained.*older than its audit log/);
  const { missing } = missingHistory([{ log: 'eu', after: 0, upTo: 10 }, LATER], []);
  assert.match(missing.join(), /11 to 40 of eu\. See/);
});
