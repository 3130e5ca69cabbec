// Calls that say all of what they do: their answers have the bytes of their columns, and nothing that is not described.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, feature, reject, t, table, world } from 'bluemarble';
import { connect } from 'bluemarble/client';
import { mail } from 'bluemarble/stock';
import { formOf } from '../../src/wire/schema.ts';
import { AuthoredGroup } from '../support/authored-group.ts';

const notes = feature('linearizable', {
  notes: table({ note: t.id, owner: t.player.index, text: t.text(40), secret: t.int }),
})
  .commands({
    write: call(
      { takes: { text: t.text(40) }, returns: { note: t.int }, refuses: ['empty'] },
      ({ notes, player }, { text }) => {
        if (text === '') return reject('empty');
        return notes.insert({ owner: player, text, secret: 7 });
      },
    ),
    clear: call({}, ({ notes, player }) => {
      for (const { note } of notes.by('owner', player)) notes.delete(note);
    }),
    // Node runs this file without its types.
    spoil: call({ returns: { note: t.int } }, () => ({ note: 'no number' }) as never),
  })
  .queries({
    mine: call({ returns: t.list(t.text(40), 9) }, ({ notes, player }) =>
      notes.by('owner', player).map(({ text }) => text),
    ),
  });
const described = world({ notes });
const withMail = world({ notes }, { stock: [mail] });

test('callers get what is described, and the list of refusals is there without the compiler', () => {
  const group = new AuthoredGroup(described);
  const ask = group.player(1);
  assert.deepEqual(ask('notes.write', { text: 'a rope' }), { note: 1 });
  assert.equal(ask('notes.write', { text: '' }), 'empty');
  assert.deepEqual(ask('notes.mine'), ['a rope']);
  assert.equal(ask('notes.clear'), null);
  assert.deepEqual(ask('notes.mine'), []);
  const [{ commands }] = described as unknown as [(typeof group.features)[number]];
  assert.deepEqual(commands['write']?.refusals, ['empty']);
  assert.deepEqual(Object.keys((formOf(commands['write']?.value ?? assert.fail()) as { fields: object }).fields), [
    'note',
  ]);
});

test('an answer that is none of those fails the call, and nothing has happened', () => {
  const group = new AuthoredGroup(described);
  assert.equal(group.player(1)('notes.spoil'), 'faulty-call');
});

/** Never run: the compiler holds it to the description. */
export async function typed(): Promise<void> {
  const me = await connect<typeof withMail>().enter({ name: 'ann', password: 'a long password' });
  const written = await me.notes.write({ text: 'a map' });
  if (written.kind === 'rejected') written.reason satisfies 'empty' | string;
  const { note } = await me.notes.write({ text: 'a map' }).orThrow();
  note satisfies number;
  // @ts-expect-error What is not described stays on the server.
  void (await me.notes.write({ text: 'a map' }).orThrow()).secret;
  (await me.notes.clear().orThrow()) satisfies null;
  (await me.mail.send({ to: 2, text: 'for you', gold: 0, items: [] }).orThrow()).letter satisfies number;
}
