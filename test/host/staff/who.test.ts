// What `bluemarble player who` says of a player, for people.
import assert from 'node:assert/strict';
import test from 'node:test';
import { linesOf } from '../../../src/host/staff/who.ts';
import { sections } from '../../../src/host/staff/who-sections.ts';

const ADA = 12;
const NOW_MS = Date.parse('2026-12-23T10:00Z');

/** The words of a section for what its call returned. */
function words(title: string, value: unknown): string {
  return (
    sections.find((section) => section.title === title)?.words(value, { player: ADA, nowMs: NOW_MS }) ??
    assert.fail(title)
  );
}

test('each section says what matters, and nothing where there is nothing', () => {
  const items = ['rope', 'lantern', 'rope', 'crown', 'axe', 'gem', 'fang'].map((kind, place) => ({
    id: place + 1,
    kind,
    locked: false,
  }));
  assert.equal(
    words('holdings', { gold: 2_410, goldLocked: 30, items }),
    '2,410 gold and 30 set aside, 7 items: 2 rope, lantern, crown, axe and 2 others',
  );
  assert.equal(words('holdings', { gold: 0, goldLocked: 0, items: [] }), '0 gold, 0 items');
  const letter = { to: ADA, from: 7, gold: 0, items: [] };
  assert.equal(
    words('letters', [letter, { ...letter, gold: 5 }, { ...letter, to: 7, from: ADA }]),
    '2 in the letterbox, 1 with goods; 1 sent that nobody has taken',
  );
  assert.equal(words('letters', []), '');
  assert.equal(words('land', [{ gold: 0 }, { gold: 70 }]), '2 parcels, 1 for sale');
  assert.equal(
    words('guild', { member: { rank: 'officer' }, guild: { name: 'Lamplighters' } }),
    'officer of Lamplighters',
  );
  assert.equal(words('guild', null), '');
  const ban = { kind: 'ban', reason: 'sold gold', untilMs: NOW_MS + 86_400_000 };
  assert.equal(
    words('bans', [{ ...ban, untilMs: 0 }, ban, { kind: 'mute', reason: 'rude', untilMs: null }]),
    'ban until 2026-12-24 10:00 UTC: sold gold; mute for good: rude',
  );
  assert.equal(
    words('bans', [
      { ...ban, kind: 'signed-out', reason: '' },
      { ...ban, kind: 'ended', reason: '' },
    ]),
    '',
    'sessions end all the time',
  );
  assert.equal(
    words('reports', [{ isOpen: true }, { isOpen: false }, { isOpen: false }]),
    '1 case open; 2 cases closed',
  );
  assert.equal(
    words('log-ins', { hasPassword: true, identities: [{ issuer: 'steam' }], devices: [{}, {}] }),
    'password, steam, 2 devices',
  );
});

test("a player is shown in a few lines, and what can't be read is left to a note", () => {
  const shown = {
    player: ADA,
    name: 'Ada',
    logIn: 'ann',
    region: 'eu',
    sections: [
      { title: 'land', of: 'land', words: '2 parcels' },
      { title: 'guild', of: 'guilds', words: '' },
      { title: 'holdings', of: 'holdings', trouble: 'no node answers', words: '' },
    ],
  };
  assert.match(linesOf({ ...shown, region: 'realm-asia' }).join(), /online in the realm asia,/);
  assert.deepEqual(linesOf(shown), ['player 12  Ada (log-in ann)  online in eu', '  land  2 parcels']);
  const held = { ...shown, sections: [{ title: 'bans', of: 'moderation', words: 'hold for good: we look' }] };
  assert.equal(linesOf(held)[1], '  sanctions  hold for good: we look');
  const hostile = { ...shown, sections: [{ title: 'guild', of: 'guilds', words: 'officer of \u009b2J' }] };
  assert.deepEqual(
    linesOf(hostile),
    ['player 12  Ada (log-in ann)  online in eu', '  guild  officer of \ufffd2J'],
    'no text of players moves the cursor',
  );
  assert.deepEqual(linesOf({ ...shown, name: undefined, region: undefined, sections: [] }), [
    'player 12  without a name (log-in ann)  offline or out of sight',
  ]);
});
