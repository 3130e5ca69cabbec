import assert from 'node:assert/strict';
import test from 'node:test';
import { unknownName } from '../../../src/host/core/refusals.ts';
import { topology } from '../../support/world-views.ts';

test('names that are all there need no sentence', () => {
  assert.equal(unknownName(topology, { region: 'eu', node: 'asia' }), undefined);
  assert.equal(unknownName(topology, { group: 'economy', node: 'global-2' }), undefined);
  assert.equal(unknownName(topology, {}), undefined);
});

test('a name that is not there is answered by those of its kind', () => {
  assert.equal(
    unknownName(topology, { region: 'mars', node: 'eu' }),
    'There is no region "mars": name one of na-west, na-east, eu, asia.',
  );
  assert.match(unknownName(topology, { region: 'eu', node: '' }) ?? '', /^There is no node "": .*global-1, /);
  assert.match(
    unknownName(topology, { region: 'economy' }) ?? '',
    /^There is no region "economy": .* "economy" is a group\.$/,
  );
  assert.match(unknownName(topology, { group: 'eu' }) ?? '', /^There is no group "eu": .*auth, economy/);
});

test('a node that has no part in what is named with it is answered by those that have', () => {
  assert.equal(
    unknownName(topology, { group: 'auth', node: 'eu' }),
    'eu is no member of auth: name one of global-1, global-2, global-3.',
  );
  const copyless = unknownName(topology, { region: 'eu', node: 'global-1' });
  assert.match(copyless ?? '', /^global-1 holds no copy of eu: /);
});
