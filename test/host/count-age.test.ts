// A figure in `status` is fresh, or says its age.
import assert from 'node:assert/strict';
import test from 'node:test';
import { renderScreen } from '../../src/host/status/screen.ts';
import { viewOf } from '../../src/host/status/view.ts';
import { factsOf, sampleOf, topology } from '../support/world-views.ts';

const gold = { goldMinted: 200_000_000, goldHeld: 200_000_000, goldLocked: 0 };
const items = { itemsMinted: 600_000, itemsHeld: 600_000, itemsLocked: 0, itemsConsumed: 0 };
const facts = { 'holdings.audit': { players: 200_000, ...gold, ...items }, 'undo.unfinished': [{ plan: 1, left: 2 }] };

function shown(ageMs: number) {
  const sample = sampleOf({ economy: { leader: 1, term: 1, facts } });
  const audits = new Map(
    [...sample.audits].map(([name, audit]) => [
      name,
      { ...audit, groups: audit.groups.map((copy) => ({ ...copy, ageMs })) },
    ]),
  );
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf(topology, { ...sample, audits }, undefined, around);
  const lines = renderScreen(view, [], { columns: 80, rows: 60 });
  return { view, text: lines.map((line) => line.map(({ text }) => text).join('')).join('\n') };
}

test('old totals and troubles say their age, even on a narrow screen', () => {
  const { view, text } = shown(42_000);
  assert.equal(view.holdings?.ageMs, 42_000);
  assert.match(text, /^GOLD .*\n.*\(counted 42 s ago\)$/m);
  assert.match(view.troubles[0]?.text ?? '', /\(counted 42 s ago\)$/);
});

test('fresh ones say nothing about it', () => {
  assert.doesNotMatch(shown(900).text, / ago\)/);
});
