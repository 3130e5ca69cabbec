// An entry still reports its facts after an exception has reloaded its states. Checksums of outcomes cover those facts.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { findFeature } from '../../src/presets/registry.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup, reasonOf } from '../support/asked-group.ts';
import { fragile } from '../support/fragile-feature.ts';

for (const isRestored of [false, true])
  test(`a call that throws reports no row of the entry before it, on a copy that ${isRestored ? 'was restored' : 'ran on'}`, () => {
    const lines: AuditLine[] = [];
    const stock = ['holdings', 'auctions'].map((name) => findFeature(name) ?? assert.fail(name));
    const here = { number: 0, name: 'alone', otherRegions: [], homeOf: () => undefined };
    const group = new AskedGroup(
      [...stock, fragile({ needs: true }) as Feature],
      here,
      (features) => createVersionedMachine(onlyThese(features), here, undefined, (line) => lines.push(line)).machine,
    );
    group.ask(1, 'holdings.open');
    group.ask(1, 'auctions.open', { items: [1], gold: 5, forMs: 3_600_000 });
    assert.equal(lines.splice(0).at(-1)?.facts?.length, 1);
    if (isRestored) group.restart();
    assert.equal(reasonOf(group.serve('fragile.serve', { key: 1, how: 'throw' })), 'faulty-call');
    assert.deepEqual(lines, []);
  });
