import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, push, t, world } from 'bluemarble';
import { type Game, type Player, simulate } from 'bluemarble/test';
import { CAST, north, plazaWorld, walkersInPlaza, ZONES } from '../support/plaza-world.ts';

type Talker = Pick<Player<typeof plazaWorld>, 'plaza' | 'chat' | 'reports' | 'session'>;
type Plaza = Record<keyof typeof CAST, Talker> & { readonly game: Pick<Game<typeof plazaWorld>, 'pass' | 'call'> };

async function placedInPlaza(): Promise<Plaza> {
  const game = await simulate(plazaWorld, { zones: ZONES });
  const enter = async (name: keyof typeof CAST) => {
    const me = await game.player(name);
    me.position.enter(north(CAST[name]));
    return me;
  };
  const all = { ann: await enter('ann'), bob: await enter('bob'), eve: await enter('eve'), far: await enter('far') };
  await all.bob.plaza.side({ side: 'red', isCloaked: false }).orThrow();
  return { game, ...all };
}

/** Returns a function that says who has heard the result of a call. */
function listening({ game, ...all }: Plaza): (call: { orThrow(): Promise<unknown> }) => Promise<string> {
  const heard: string[] = [];
  for (const [name, me] of Object.entries(all)) {
    me.plaza.heard.on(() => heard.push(name));
    me.chat.said.on(() => heard.push(name));
  }
  return async (call) => {
    await call.orThrow();
    await game.pass('1 s');
    return heard.splice(0).sort().join(' ');
  };
}

for (const [who, start] of [
  ['walking', walkersInPlaza],
  ['placed', placedInPlaza],
] as const) {
  test(`${who} players hear what is near, also across a zone's edge, unless its author is hidden from them`, async () => {
    const plaza: Plaza = await start();
    const { ann, bob, eve } = plaza;
    const hearers = listening(plaza);
    await assert.rejects(ann.plaza.shout({ word: 'hey', metres: 201 }), /reaches 0 to 200 metres/);
    const thrown = (metres: number, evenIfHidden = false) => ({ word: 'boom', place: north(metres), evenIfHidden });
    assert.equal(await hearers(ann.plaza.shout({ word: 'hey', metres: 12 })), 'ann bob eve');
    assert.equal(await hearers(bob.plaza.shout({ word: 'psst', metres: 3 })), 'bob eve');
    assert.equal(await hearers(eve.plaza.shout({ word: 'HEY', metres: 200 })), 'ann bob eve far');
    assert.equal(await hearers(bob.plaza.throw(thrown(85))), 'far');
    assert.equal(await hearers(ann.chat.say({ channel: 'near', text: 'hello' })), 'ann bob eve');
    assert.equal(await hearers(ann.plaza.poke({ other: bob.session.player })), 'ann bob eve');
    assert.equal(await hearers(ann.plaza.side({ side: 'red', isCloaked: true })), '');
    assert.equal(await hearers(ann.plaza.shout({ word: 'hey', metres: 12 })), 'ann bob');
    assert.equal(await hearers(ann.plaza.throw(thrown(-2))), 'ann bob');
    assert.equal(await hearers(ann.plaza.poke({ other: bob.session.player })), 'ann bob');
    assert.equal(await hearers(eve.plaza.poke({ other: ann.session.player })), 'ann bob');
    assert.equal(await hearers(ann.plaza.throw(thrown(-2, true))), 'ann bob eve');
    assert.equal(await hearers(ann.chat.say({ channel: 'near', text: 'hello' })), 'ann bob');
    assert.equal(await hearers(eve.chat.say({ channel: 'near', text: 'anybody?' })), 'ann bob eve');
    // A push around a player whom the rule has moved sounds at the destination, also in another zone.
    assert.equal(await hearers(bob.plaza.blink({ place: north(85) })), 'bob far');
    assert.equal(await hearers(ann.plaza.blink({ place: north(80) })), 'ann bob');
    assert.equal(await hearers(bob.plaza.blink({ place: north(-15) })), 'bob eve');
  });
}

test('a nearby message is in no history, can be reported, and a mute stops the next one', async () => {
  const { game, ann, bob } = await placedInPlaza();
  const { region, number } = await ann.chat.say({ channel: 'near', text: 'rude' }).orThrow();
  for (const channel of ['region', 'world']) assert.deepEqual(await bob.chat.history({ channel }).orThrow(), []);
  assert.equal((await bob.chat.history({ channel: 'near' })).kind, 'rejected');
  await bob.reports.message({ region, number, why: 'insult' }).orThrow();
  const evidence = await game.call('reports.evidence', { subject: `${region}/${number}` }).orThrow();
  assert.match(JSON.stringify(evidence), /"channel":"near".*"text":"rude"/);
  await game
    .call('moderation.mute', { player: ann.session.player, reason: 'spam', by: 'mia', forMs: 3_600_000 })
    .orThrow();
  assert.match(JSON.stringify(await ann.chat.say({ channel: 'near', text: 'ruder' })), /player-muted/);
});

test('tellNear throws for a long value', async () => {
  const horn = () =>
    feature('regional', { blown: push({ tune: t.text(9_000) }) }).commands({
      blow: ({ tellNear, player }) => tellNear(player, 5, 'blown', { tune: 'a'.repeat(9_000) }),
    });
  await simulate(world({ horn: horn() }, { stock: [] }), {}, async (game) => {
    const bob = await game.player('bob');
    await assert.rejects(bob.horn.blow(), /at most 8192 characters/);
  });
});
