// The protocol's page lists the reasons for which the world may refuse any call.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { reserved } from '../../src/authoring/core/reject.ts';
import type { CommonRefusal } from '../../src/wire/clients/player.ts';
import type { SanctionRefusal } from '../../src/wire/staff/sanction-calls.ts';
import { ACROSS_ZONES } from '../../src/wire/zones/zones.ts';

/** The code has these lists only as types, so the compiler keeps this one complete. */
const TYPED: Record<CommonRefusal | SanctionRefusal, true> = {
  'unknown-call': true,
  'not-allowed': true,
  'bad-arguments': true,
  'not-logged-in': true,
  'already-logged-in': true,
  'command-id-missing': true,
  'foreign-command-id': true,
  'player-banned': true,
  'player-muted': true,
  'goods-held': true,
  'may-not-give': true,
  'call-closed': true,
  'session-expired': true,
};

test("the protocol's page has each refusal of the world itself, and no other", () => {
  const page = readFileSync(new URL('../../docs/reference/protocol.md', import.meta.url), 'utf8');
  const table = page.split('\n## ').find((section) => section.startsWith('Refusals of any call')) ?? '';
  const listed = (table.match(/^\| `[^|]+/gm) ?? []).flatMap((cell) => cell.match(/[a-z-]+/g) ?? []);
  const known = [
    ...reserved,
    ...Object.keys(TYPED),
    ACROSS_ZONES,
    'across-shards',
    'other-realm',
    'stunned',
    'too-busy',
    'answer-too-long',
  ];
  assert.deepEqual(new Set(listed), new Set(known));
});
